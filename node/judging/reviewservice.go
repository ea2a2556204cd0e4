package judging

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"truceline/node/evidence"
	"truceline/node/internal/pending"
	"truceline/treaty"
)

const (
	// A duty officer's decision on an event, such as a barrage, also covers later findings of that event, for at most
	// continueFor. The decision expires sooner if no finding is queued for continueIdle.
	continueFor, continueIdle = time.Hour, 10 * time.Minute
	// maxRecent bounds the list of recently queued attestations. The whole list is grouped into events again whenever
	// an attestation is added.
	maxRecent = 1000
)

// An ReviewService applies one decision of the duty officer to all attestations of an event, such as a barrage, that
// wait for review. The decision then continues: it also applies to attestations that join the event later. Continuing
// decisions are held only in memory, so after a restart the officer is asked again. They also end when their officer is
// revoked. An ReviewService is safe for concurrent use.
type ReviewService struct {
	officer     *officer
	withdrawals *withdrawals

	mu     sync.Mutex
	recent []recentAnswer // oldest first
}

// recentAnswer is an attestation that was recently queued for review. `decided` is nil unless the officer's decision on
// a whole event has covered the attestation.
type recentAnswer struct {
	*treaty.Attestation
	at      treaty.Time
	decided *eventDecision
}

// eventDecision is the duty officer's decision on a whole event, with the claims (finding, party and clause) that the
// officer saw. It never changes.
type eventDecision struct {
	Decision
	lead   treaty.Hash
	made   treaty.Time
	claims []evidence.Claim
}

// covers reports whether the decision applies to a later assessment of its event. A BREACH or NO_BREACH is covered only
// if the officer has seen the same finding, party and clause, and the count of an incursion never.
func (d *eventDecision) covers(a *treaty.Assessment) bool {
	return a.Incursion == nil && (a.Finding == treaty.Inconclusive || slices.Contains(d.claims, evidence.ClaimOf(a)))
}

// ReviewService returns the desk for decisions on events.
func (p *Pipeline) ReviewService() *ReviewService { return p.cases.desk }

// Decide applies a decision to the attestations of one event, as they were shown to the officer, and returns the signed
// records. The decision is stored for the first incident, and recorded as carried over from there for the others
// (evidence.Decision.Again). An attestation that cannot be decided stays in the review queue, and the error reports it.
func (e *ReviewService) Decide(ctx context.Context, shown []*treaty.Attestation, d Decision) ([]*treaty.Record, error) {
	decision := &eventDecision{Decision: d, made: e.officer.cfg.Clock()}
	var records []*treaty.Record
	var done []*treaty.Attestation
	var failed error
	for _, a := range shown {
		r, err := e.decideOne(ctx, a, decision)
		if err != nil {
			if failed == nil || errors.Is(failed, evidence.ErrNotFound) {
				failed = err
			}
			continue
		}
		if done = append(done, a); len(done) == 1 {
			decision.lead = a.Incident
		}
		if claim := evidence.ClaimOf(&a.Assessment); !slices.Contains(decision.claims, claim) {
			decision.claims = append(decision.claims, claim)
		}
		if r != nil {
			records = append(records, r)
		}
	}
	if len(done) == 0 {
		return nil, failed
	}
	e.officer.decideRest(ctx, decision.lead)
	if failed != nil && !errors.Is(failed, evidence.ErrNotFound) { // ErrNotFound: another officer decided first
		return records, fmt.Errorf("%d of the event's %d findings are decided, and the others still wait: %w",
			len(done), len(shown), failed)
	}
	if !d.OnlyWaiting {
		e.remember(decision, done...)
		e.continueDecisions(ctx)
	}
	return records, nil
}

func (e *ReviewService) decideOne(ctx context.Context, a *treaty.Attestation, d *eventDecision) (*treaty.Record, error) {
	one := d.Decision
	one.Seen = SeenOf(&a.Assessment)
	if one.Action == "change" && one.Finding == a.Assessment.Finding && one.Finding != treaty.Breach {
		one.Action = "approve"
	}
	if err := errors.Join(ctx.Err(), e.withdrawals.checkDecision(a.Incident, one)); err != nil {
		return nil, err
	}
	return e.officer.decide(ctx, a.Incident, one, d.lead)
}

// remember adds the given attestations to e.recent, replacing any earlier ones to the same incidents.
func (e *ReviewService) remember(decided *eventDecision, answers ...*treaty.Attestation) {
	now, replaced := e.officer.cfg.Clock(), map[treaty.Hash]bool{}
	for _, a := range answers {
		replaced[a.Incident] = true
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.recent = slices.DeleteFunc(e.recent, func(r recentAnswer) bool { return replaced[r.Incident] })
	for _, a := range answers {
		e.recent = append(e.recent, recentAnswer{a, now, decided})
	}
	e.recent = e.recent[max(0, len(e.recent)-maxRecent):]
}

// current removes the expired attestations from e.recent, and returns a copy of the rest.
func (e *ReviewService) current() []recentAnswer {
	now := e.officer.cfg.Clock()
	e.mu.Lock()
	defer e.mu.Unlock()
	over := map[*eventDecision]bool{nil: false}
	e.recent = slices.DeleteFunc(e.recent, func(r recentAnswer) bool {
		d := r.decided
		if _, known := over[d]; !known {
			over[d] = now.Sub(d.made) > continueFor || e.officer.revoked(d.Officer, d.made)
		}
		return now.Sub(r.at) > continueIdle || over[d]
	})
	return slices.Clone(e.recent)
}

// continueDecisions applies the officer's recent decisions on events to the queued attestations that have since joined
// those events.
func (e *ReviewService) continueDecisions(ctx context.Context) {
	cfg, recent := e.officer.cfg, e.current()
	var all []*treaty.Attestation
	decided := map[treaty.Hash]*eventDecision{}
	for _, r := range recent {
		if all = append(all, r.Attestation); r.decided != nil {
			decided[r.Incident] = r.decided
		}
	}
	if len(decided) == 0 {
		return
	}
	for _, event := range pending.Join(cfg.Net.Accord, all) {
		var decisions []*eventDecision
		for _, m := range event.Members {
			if d := decided[m.Incident]; d != nil && !slices.Contains(decisions, d) {
				decisions = append(decisions, d)
			}
		}
		slices.SortStableFunc(decisions, func(a, b *eventDecision) int { return int(b.made.Sub(a.made)) })
		for _, m := range event.Members {
			i := slices.IndexFunc(decisions, func(d *eventDecision) bool { return d.covers(&m.Assessment) })
			if i < 0 || decided[m.Incident] != nil {
				continue
			}
			log := cfg.Log.With(slog.String("incident", m.Incident.Short()),
				slog.String("decided_on", decisions[i].lead.Short()), slog.String("officer", decisions[i].Officer))
			switch _, err := e.decideOne(ctx, m, decisions[i]); {
			case err == nil:
				e.remember(decisions[i], m)
				log.Info("the duty officer's decision applies to a further finding of the event")
			case !errors.Is(err, evidence.ErrNotFound):
				log.Warn("a decision is not carried over", slog.Any("error", err))
			}
		}
	}
}

// Continuing returns the number of decisions on events that still apply to new findings of their event.
func (e *ReviewService) Continuing() int {
	decisions := map[*eventDecision]bool{}
	for _, r := range e.current() {
		if r.decided != nil {
			decisions[r.decided] = true
		}
	}
	return len(decisions)
}

// Stop ends all decisions on events that still apply to new findings, and returns their number.
func (e *ReviewService) Stop() int {
	n := e.Continuing()
	e.mu.Lock()
	defer e.mu.Unlock()
	e.recent = nil
	return n
}
