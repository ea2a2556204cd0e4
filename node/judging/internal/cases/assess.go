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

// onAssessed stores an assessment. Its citations can change which incidents are about the event (see takesBreach).
func (m *Machine) onAssessed(e *event, a Assessment) {
	for _, c := range m.about(e) {
		delete(m.subjects, c)
	}
	if !a.AwaitsPassage() || !m.newPassage {
		m.events.assessments[e] = a
	}
}

// strikeAfter bounds the time from a passage to its strike, as the tally does.
const strikeAfter = 10 * time.Minute

// reassessStrikes discards the assessments that await a verdict on a passage, and queues the strikes that this node
// has left INCONCLUSIVE for want of one (rule M6).
func (m *Machine) reassessStrikes(passage *treaty.Verdict) {
	m.newPassage = true
	for _, c := range m.incidents.since(passage.Time) {
		if t := m.plausibleTime(c); c.awaitsPassage && c.answer != nil && !c.hasFinding() &&
			m.citedUntil(c) >= passage.Time && t <= passage.Time.Add(strikeAfter) {
			c.awaitsPassage, c.answer.arrivals, c.lastLook.Arrivals = false, 0, 0
			m.emit(Search{Time: t, For: m.cfg.Nation})
		}
	}
	maps.DeleteFunc(m.events.assessments, func(_ *event, a Assessment) bool { return a.AwaitsPassage() })
	maps.DeleteFunc(m.events.passed, func(_ *event, p passedOver) bool { return p.awaitsPassage })
}

// assess returns the assessment of an event if there is one. Otherwise it requests one if it can (rules S1, S3 to S5).
func (m *Machine) assess(e *event) (a Assessment, ok bool) {
	a, ok = m.events.assessments[e]
	switch {
	case !ok || (a.NothingToJudge || a.AwaitsPassage() || a.AwaitsLanding) && a.Phase != m.phase(e):
		m.requestAssessment(e)
		return Assessment{}, false
	case a.Failed:
		return a, false
	case m.isWithdrawn(e, &a.Assessment):
		return dismissed(a, e), true
	}
	return m.view.Term().restrict(a, e), true
}

func (m *Machine) requestAssessment(e *event) {
	if !m.canAssess {
		return
	}
	if grounds, ok := m.grounds(e.Time); ok {
		m.canAssess, m.newPassage = false, false
		m.emit(Assess{Event: e, Grounds: grounds, Phase: m.phase(e)})
	}
}

// dismissed returns the assessment of an event on which this node makes no finding.
func dismissed(a Assessment, e *event) Assessment {
	a.Assessment = NotConfirmed(&treaty.Incident{Time: e.Time, Position: e.Position, Cites: a.Cites})
	a.NothingToJudge = true
	return a
}

// NotConfirmed returns the answer of a nation that finds no event behind an incident.
func NotConfirmed(in *treaty.Incident) treaty.Assessment {
	const unknown = 1_000_000_000_000 // (1 km)² in mm²
	return treaty.Assessment{
		Finding: treaty.Inconclusive, Class: treaty.ClassUndetermined, Time: in.Time, Position: in.Position,
		Covariance: treaty.Covariance{EE: unknown, NN: unknown}, Confidence: treaty.ConfidenceLow,
		Control: treaty.PartyOdds{Neither: treaty.Certain}, Reasons: []treaty.Reason{treaty.ReasonNotConfirmed},
		Cites: in.Cites, Method: attribution.Method,
	}
}

// settled reports whether more arrivals can no longer change an assessment (rules S2, S6 and S7).
func (m *Machine) settled(e *event, a *Assessment) bool {
	return search.Settled(m.cfg.Net, e, a, m.phase(e))
}
