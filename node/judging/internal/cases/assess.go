package cases

import (
	"maps"
	"time"

	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// Assessment is the result of an Assess effect.
type Assessment = search.Assessment

// onAssessed caches the assessment of event e, unless it has become stale while it was computed. It also forgets which
// incidents were matched to e, because that match depends on the assessment (see tallyAcceptsBreach).
func (m *Machine) onAssessed(e *event, a Assessment) {
	changed := m.queue.running[e]
	delete(m.queue.running, e)
	if changed == nil || changed.predecessor || changed.passage && a.DependsOnPassage() {
		return
	}
	for _, c := range m.incidentsAbout(e) {
		delete(m.subjects, c)
	}
	m.events.assessments[e] = a
}

// strikeAfter is the longest time between a passage and the strike in which it ends. The tally has the same bound.
const strikeAfter = 10 * time.Minute

// reassessStrikes handles a new verdict on a passage (rule M6 in doc.go). It discards the cached assessments that
// depend on such a verdict. It also schedules the reassessment of the strikes to which this node attested INCONCLUSIVE
// before that verdict.
func (m *Machine) reassessStrikes(passage *treaty.Verdict) {
	for _, changed := range m.queue.running {
		changed.passage = true
	}
	for _, c := range m.incidents.since(passage.Time) {
		c.postponed = search.AssessedState{}
		if t := m.plausibleTime(c); c.dependsOnPassage && c.answer != nil && !c.hasFinding() &&
			m.citedUntil(c) >= passage.Time && t <= passage.Time.Add(strikeAfter) {
			c.dependsOnPassage, c.answer.arrivals, c.reconsidered.Arrivals = false, 0, 0
			m.emit(Search{Time: t, For: m.cfg.Nation})
		}
	}
	maps.DeleteFunc(m.events.assessments, func(_ *event, a Assessment) bool { return a.DependsOnPassage() })
	maps.DeleteFunc(m.events.passed, func(_ *event, p passedOver) bool { return p.dependsOnPassage })
}

// assess returns the cached assessment of e. It makes the result INCONCLUSIVE if a finding on the act was withdrawn, or
// if the accord was not in force at the time (rules S1 and S3 to S5 in doc.go). If the assessment is missing or stale,
// assess requests a new one and returns false. It also returns false if the assessment failed.
func (m *Machine) assess(e *event) (a Assessment, ok bool) {
	a, ok = m.events.assessments[e]
	switch {
	case !ok || a.Phase != m.phase(e) && (a.NothingToJudge || a.AwaitsPassage() || a.AwaitsLanding ||
		e.Act != 0 && !a.Failed && !search.Settled(m.cfg.Net, e, &a, search.Complete)):
		m.requestAssessment(e)
		return Assessment{}, false
	case a.Failed:
		return a, false
	case m.isWithdrawn(e, &a.Assessment):
		return dismissed(a, e), true
	}
	return m.view.Term().restrict(a, e), true
}

// dismissed returns a copy of the assessment, changed to INCONCLUSIVE (see [NotConfirmed]) and marked as needing no
// verdict. The mark keeps event e from being proposed.
func dismissed(a Assessment, e *event) Assessment {
	a.Assessment = NotConfirmed(&treaty.Incident{Time: e.Time, Position: e.Position, Cites: a.Cites})
	a.NothingToJudge = true
	return a
}

// NotConfirmed returns the INCONCLUSIVE assessment that a nation attests to an incident which it cannot confirm.
func NotConfirmed(in *treaty.Incident) treaty.Assessment {
	const unknownMm2 = 1_000_000_000_000 // a variance of (1 km)²
	return treaty.Assessment{
		Finding: treaty.Inconclusive, Class: treaty.ClassUndetermined, Time: in.Time, Position: in.Position,
		Covariance: treaty.Covariance{EE: unknownMm2, NN: unknownMm2}, Confidence: treaty.ConfidenceLow,
		Control: treaty.PartyOdds{Neither: treaty.Certain}, Reasons: []treaty.Reason{treaty.ReasonNotConfirmed},
		Cites: in.Cites, Method: attribution.Method,
	}
}

// settled reports whether the assessment is final enough to sign, without waiting for more detections of e (rules S2,
// S6 and S7 in doc.go).
func (m *Machine) settled(e *event, a *Assessment) bool {
	return search.Settled(m.cfg.Net, e, a, m.phase(e))
}
