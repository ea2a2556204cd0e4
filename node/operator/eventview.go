package operator

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/internal/messages"
	"truceline/node/evidence"
	"truceline/node/inspect"
	"truceline/node/operator/internal/inquirypage"
	"truceline/publish/report"
	"truceline/treaty"
)

// memberRow is one of an event's findings.
type memberRow struct{ ID, Head, About string }

// eventView describes the event that a form decides. Members lists the event's findings, and is empty if there is only
// one.
type eventView struct {
	ID, About string
	Findings  []string
	Members   []memberRow
}

// wholeEvent is the parameter with which an incident's address stands for its event. Unlike the event's id, that
// address stays valid when the event gains a finding.
const wholeEvent = "whole"

// fillEvent makes the review form decide the whole event, if the URL names the event or its only finding.
func (s *api) fillEvent(p *reviewPage, b *inspect.Briefing, isEventID bool) {
	t, c, e := p.Words, p.Case, b.Event
	switch {
	case e == nil:
		return
	case !isEventID && len(e.Items) > 1:
		c.PartOf = &struct{ ID, Text string }{e.ID.String(), t.Text("review.event.part", messages.Args{"n": len(e.Items)})}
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
	if c.IsCount {
		c.Key = e.ID.String()
	}
	p.Address = e.Lead.String() + "?" + wholeEvent + strings.Replace(p.Query, "?", "&", 1)
	if len(e.Items) == 1 {
		return
	}
	for _, it := range e.Items {
		a := &it.Assessment
		if c.IsCount {
			c.Event.Members = append(c.Event.Members, memberRow{
				ID: it.Incident.String(), Head: s.formatAssessment(t, a),
				About: a.Incursion.CountedAt.Std().UTC().Format(time.TimeOnly),
			})
			continue
		}
		c.Presumed = c.Presumed || it.Basis == treaty.BasisPresumed
		c.Event.Members = append(c.Event.Members, memberRow{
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
func (s *api) aboutEvent(t *messages.Catalogue, e *inspect.ReviewEvent) string {
	period := formatTime(t, e.Items[0].Assessment.Time)
	if len(e.Items) > 1 && e.Items[0].Assessment.Incursion == nil {
		last := e.Items[len(e.Items)-1].Assessment.Time.Std().UTC()
		period = strings.TrimSuffix(period, " UTC") + last.Format("\u201315:04:05 UTC")
	}
	return period + " \u00b7 " + inquirypage.Place(t, s.Places, e.Item(e.Lead).Assessment.Position)
}

func (s *api) findingCounts(t *messages.Catalogue, e *inspect.ReviewEvent) (lines []string) {
	if e.Items[0].Assessment.Incursion != nil { // a decision signs every count, so all are shown
		for _, it := range slices.Backward(e.Items) {
			lines = append(lines, s.formatAssessment(t, &it.Assessment))
		}
		return slices.Compact(lines)
	}
	for _, f := range e.Findings {
		lines = append(lines, fmt.Sprintf("%s \u00d7 %s: %s", t.Number(int64(f.Acts)),
			t.Text("class."+f.Class.String()), s.formatClaim(t, f.Claim, f.Basis)))
	}
	return lines
}
