package cases

import (
	"maps"
	"time"

	"truceline/attribution"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// Assessment is the result of an Assess effect.
type Assessment struct {
	treaty.Assessment
	// NothingToJudge marks an event, such as thunder, that the nations need not be asked about.
	NothingToJudge bool
	// AwaitsLanding marks a finding that depends on whether the round is heard to land (rule S7).
	AwaitsLanding bool
	// Phase is that of the Assess effect.
	Phase Phase
	// Failed marks an internal error. The other fields are then meaningless.
	Failed bool
}

// awaitsPassage reports whether the assessment is of a strike whose passage has no verdict yet (rule S6).
func (a *Assessment) awaitsPassage() bool {
	f := a.Flight
	return f != nil && f.Act == treaty.ActStrike && f.Towards != "" && f.Passage.IsZero()
}

// reassessStrikes discards the assessments that await a verdict on a passage.
func (m *Machine) reassessStrikes() {
	maps.DeleteFunc(m.events.assessments, func(_ *event, a Assessment) bool { return a.awaitsPassage() })
	maps.DeleteFunc(m.events.passed, func(_ *event, p passedOver) bool { return p.awaitsPassage })
}

// assess returns the assessment of an event if there is one. Otherwise it requests one if it can (rules S1, S3 to S5).
func (m *Machine) assess(e *event) (a Assessment, ok bool) {
	a, ok = m.events.assessments[e]
	switch {
	case !ok || (a.NothingToJudge || a.awaitsPassage() || a.AwaitsLanding) && a.Phase != m.phase(e):
		m.requestAssessment(e)
		return Assessment{}, false
	case a.Failed:
		return a, false
	case m.isWithdrawn(e, &a.Assessment):
		return a.dismissed(e), true
	}
	return m.view.Term().restrict(a, e), true
}

func (m *Machine) requestAssessment(e *event) {
	if !m.canAssess {
		return
	}
	if grounds, ok := m.grounds(e.Time); ok {
		m.canAssess = false
		m.emit(Assess{Event: e, Grounds: grounds, Phase: m.phase(e)})
	}
}

// dismissed returns the assessment of an event on which this node makes no finding.
func (a Assessment) dismissed(e *event) Assessment {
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

const (
	// vaguePlace is the variance above which a place is vague: (500 m)² in mm².
	vaguePlace = 500_000 * 500_000
	// maxEarlySigma is the largest uncertainty of its time with which a growing event can be settled: about 170 m of
	// sound's travel. A verdict keeps its time and place, so a vaguer event waits for more arrivals.
	maxEarlySigma = sameshot.SplinterWindow
)

// settled reports whether more arrivals can no longer change an assessment (rule S2). A vague BREACH waits for the
// last look: with a stray or forged sound, the first arrivals of a shot can fit an earlier shot kilometres away, which
// is complete while the sound of the true one is still travelling.
func (m *Machine) settled(e *event, a *Assessment) bool {
	phase := m.phase(e)
	switch {
	case a.awaitsPassage() || a.AwaitsLanding:
		return phase == LastLook
	case e.Act != 0 || a.Finding != treaty.Breach || a.Flight != nil:
		return phase != Growing
	case max(a.Covariance.EE, a.Covariance.NN) > vaguePlace:
		return phase == LastLook
	}
	return phase != Growing || int(a.Resilience) >= m.resilience(e)
}

// maySettleEarly reports whether a growing event is worth assessing.
func (m *Machine) maySettleEarly(e *event) bool {
	return e.Act == 0 && SoundsLikeWeapon(e) && len(e.Nations) > 2*m.resilience(e) &&
		time.Duration(e.TimeSigma) <= maxEarlySigma
}

// resilience returns the most liars that a finding on an event may have to withstand.
func (m *Machine) resilience(e *event) int {
	return m.cfg.Net.Watches.At(e.Position, e.Time).ResilienceOr(treaty.Resilience(m.cfg.Net.N))
}

// SoundsLikeWeapon reports whether the search has classified an event as a weapon.
func SoundsLikeWeapon(e *attribution.Event) bool {
	return e.ClassGuess != treaty.ClassUndetermined && e.ClassGuess != treaty.ClassOther
}
