package operator

import (
	"log/slog"
	"net/http"
	"strconv"

	"truceline/internal/messages"
	"truceline/node/inspect"
	"truceline/node/judging"
	"truceline/publish/report"
	"truceline/treaty"
)

// ReviewQueue holds the duty officer's pending reviews and latest decisions, grouped by event.
type ReviewQueue struct {
	Waiting []inspect.ReviewEvent  `json:"waiting"` // the most urgent first
	Decided []inspect.DecidedEvent `json:"decided"` // newest first
	// Continuing is the number of decisions that are still applied automatically to new findings of the same event.
	Continuing int `json:"continuing"`
}

func (s *api) reviewQueue() (q ReviewQueue, err error) {
	if q.Waiting, err = s.reviewEvents(); err != nil {
		return q, err
	}
	if q.Decided, err = inspectAll(s, (*inspect.Inspector).DecidedEvents); err != nil {
		return q, err
	}
	err = s.eachAccord(func(a *Config) error {
		q.Continuing += a.Events.Continuing()
		return nil
	})
	return q, err
}

func (s *api) getReviewQueue(w http.ResponseWriter, _ *http.Request) {
	q, err := s.reviewQueue()
	for i := range q.Waiting {
		e := &q.Waiting[i]
		e.Title = report.EventTitle(messages.For("en"), s.Net.Accord, inspect.AsPublic(e))
	}
	writeResult(w, q, err)
}

func (s *api) postReviewStop(w http.ResponseWriter, r *http.Request) {
	n := 0
	err := s.eachAccord(func(a *Config) error {
		n += a.Events.Stop()
		return nil
	})
	s.audit(r, "decisions on events no longer cover further findings", slog.Int("stopped", n))
	writeResult(w, map[string]int{"stopped": n}, err)
}

// decideEvent applies a decision to all pending reviews of an event, and writes it to the audit log. The result has the
// same keys as for a decision on the event's main incident (e.Lead), plus "event" and "findings".
func (s *api) decideEvent(r *http.Request, e *inspect.ReviewEvent, d judging.Decision) (map[string]string, error) {
	d.Officer = deciderName(r, d.Officer)
	records, err := s.Events.Decide(r.Context(), e.Attestations(), d)
	if err == nil || len(records) > 0 {
		s.audit(r, "an event's reviews are decided", slog.String("incident", e.Lead.String()),
			slog.Int("findings", len(e.Items)), slog.String("action", d.Action), slog.String("officer", d.Officer),
			slog.String("why", d.Why), slog.Bool("only_waiting", d.OnlyWaiting))
	}
	var lead *treaty.Record
	if len(records) > 0 {
		lead = records[0]
	}
	result := decisionResult(e.Lead, lead)
	result["event"], result["findings"] = e.ID.String(), strconv.Itoa(len(e.Items))
	return result, err
}

// decisionResult describes a decision on an incident. r is nil if the officer declined.
func decisionResult(incident treaty.Hash, r *treaty.Record) map[string]string {
	if r == nil {
		return map[string]string{"declined": incident.String()}
	}
	return map[string]string{"record": r.ID.String(), "incident": incident.String()}
}

// briefing returns the briefing for an incident. If id names an event that awaits review, it returns the briefing for
// the event's main incident.
func (s *api) briefing(id treaty.Hash) (b *inspect.Briefing, isEventID bool, err error) {
	e, isEventID, err := s.Inspector.FindReviewEvent(id)
	if err != nil {
		return nil, false, err
	}
	if isEventID {
		id = e.Lead
	}
	if b, err = s.Inspector.Briefing(id); err == nil {
		b.Event = e
	}
	return b, isEventID, err
}
