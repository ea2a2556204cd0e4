package operator

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/internal/words"
	"truceline/node/evidence"
	"truceline/node/inspect"
	"truceline/node/observe/report"
	"truceline/node/operator/internal/inquirypage"
	"truceline/treaty"
)

// waitingRow is a row of the review page: an event in the queue, or one of an event's findings.
type waitingRow struct {
	ID, Query, Head, About, State, Said string
	Findings                            []string
}

// eventView describes the event that a form decides. Members lists the event's findings, and is empty if there is only
// one.
type eventView struct {
	ID, About string
	Findings  []string
	Members   []waitingRow
}

// wholeEvent is the parameter with which an incident's address stands for its event. Unlike the event's id, that address
// stays valid when the event gains a finding.
const wholeEvent = "whole"

// fillQueue adds the waiting events and the latest decisions to p.
func (s *api) fillQueue(p *reviewPage, q *ReviewQueue) {
	t, findings := p.Words, 0
	for i := range q.Waiting {
		e := &q.Waiting[i]
		lead, urgent := &e.Item(e.Lead).Assessment, e.MostUrgent()
		row := waitingRow{
			ID: e.ID.String(), Query: p.Query, About: s.aboutEvent(t, e),
			Head:  report.EventTitle(t, s.Net.Accord, inspect.AsPublic(e)),
			State: e.Words(t), Said: t.Text("review.said", words.Args{"a": len(urgent.Nations), "of": s.Net.N}),
			Findings: s.findingCounts(t, e),
		}
		if len(e.Items) == 1 {
			row.ID, row.Findings = e.Lead.String(), []string{s.formatAssessment(t, lead)}
		}
		if e.Settled {
			p.Settled = append(p.Settled, row)
		} else {
			p.Waiting = append(p.Waiting, row)
		}
		findings += len(e.Items)
	}
	for _, d := range q.Decided {
		p.Decided = append(p.Decided, s.decisionRow(p, d))
	}
	if q.Continuing > 0 {
		p.Continuing = t.Text("review.continuing", words.Args{"n": q.Continuing})
	}
	switch n := len(q.Waiting); n {
	case 0:
		p.Head = t.Text("review.nothing")
	case findings:
		p.Head = t.Text("review.waiting", words.Args{"n": n})
	default:
		p.Head = t.Text("review.events", words.Args{"n": n})
	}
}

// fillEvent makes the review form decide the whole event, if the URL names the event or its only finding.
func (s *api) fillEvent(p *reviewPage, b *inspect.Briefing, isEventID bool) {
	t, c, e := p.Words, p.Case, b.Event
	switch {
	case e == nil:
		return
	case !isEventID && len(e.Items) > 1:
		c.PartOf = &struct{ ID, Text string }{e.ID.String(), t.Text("review.event.part", words.Args{"n": len(e.Items)})}
		return
	}
	public := report.LatestOf(t, s.Net.Accord, s.Places, inspect.AsPublic(e))
	p.Head, c.Story, c.State = public.Title, public.Story, e.Words(t)
	c.Event = &eventView{ID: e.ID.String(), About: s.aboutEvent(t, e), Findings: s.findingCounts(t, e)}
	p.Keep, c.Key = wholeEvent+"&", "event"
	for _, f := range slices.SortedFunc(slices.Values(e.Findings), byClaim) {
		if claim := fmt.Sprint(" ", f.Claim); f.Finding != treaty.Inconclusive && !strings.HasSuffix(c.Key, claim) {
			c.Key += claim
		}
		if f.Finding == treaty.Breach {
			c.Changed = p.Text("review.changed.breach")
		}
	}
	p.Address = e.Lead.String() + "?" + wholeEvent + strings.Replace(p.Query, "?", "&", 1)
	if len(e.Items) == 1 {
		return
	}
	for _, it := range e.Items {
		a := &it.Assessment
		c.Presumed = c.Presumed || it.Basis == treaty.BasisPresumed
		c.Event.Members = append(c.Event.Members, waitingRow{
			ID: it.Incident.String(), Head: s.formatClaim(t, evidence.ClaimOf(a), it.Basis),
			About: a.Time.Std().UTC().Format(time.TimeOnly) + " " + t.Text("class."+e.ClassOf(&it).String()),
		})
	}
	common := e.Findings[0].Finding
	if slices.ContainsFunc(e.Findings, func(f inspect.FindingCount) bool { return f.Finding != common }) {
		common = 0
	}
	c.addChoices(t, t.Text("review.approve.event"), common)
}

func byClaim(a, b inspect.FindingCount) int {
	return strings.Compare(fmt.Sprint(a.Claim), fmt.Sprint(b.Claim))
}

// aboutEvent states an event's period, and the place of its main incident.
func (s *api) aboutEvent(t *words.Words, e *inspect.ReviewEvent) string {
	period := formatTime(t, e.Items[0].Assessment.Time)
	if len(e.Items) > 1 {
		last := e.Items[len(e.Items)-1].Assessment.Time.Std().UTC()
		period = strings.TrimSuffix(period, " UTC") + last.Format("\u201315:04:05 UTC")
	}
	return period + " \u00b7 " + inquirypage.Place(t, s.Places, e.Item(e.Lead).Assessment.Position)
}

func (s *api) findingCounts(t *words.Words, e *inspect.ReviewEvent) (lines []string) {
	for _, f := range e.Findings {
		lines = append(lines, fmt.Sprintf("%s \u00d7 %s: %s", t.Number(int64(f.Acts)),
			t.Text("class."+f.Class.String()), s.formatClaim(t, f.Claim, f.Basis)))
	}
	return lines
}
