package judge

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/internal/flight"
	"truceline/attribution/sight"
	"truceline/attribution/sound"
	"truceline/treaty"
)

// Scene is evidence made ready for a search and for any number of assessments. It is immutable.
type Scene struct {
	// Sounds holds the evidence itself.
	Sounds *sound.PreparedEvidence

	acts    []*sight.JointAct
	air     *flight.Picture
	history []*event.Evidence // earlier statuses of radars
}

// Prepare makes sorted evidence ready.
func (j *Judge) Prepare(m *sound.PreparedEvidence) *Scene {
	return &Scene{Sounds: m, acts: j.movers.JointActs(m.Evidence()), air: j.flights.Follow(m.Evidence())}
}

// Seen returns the events that are not blasts: what was seen done, and passages.
func (s *Scene) Seen() (events []event.Event) {
	for _, g := range s.acts {
		events = append(events, g.Event())
	}
	for _, g := range s.air.Passages {
		events = append(events, g.Event())
	}
	return events
}

// Passages returns all passages, including those that are not events: glimpses, and what may be birds.
func (s *Scene) Passages() treaty.Passages { return s.air.Open }

// WithHistory returns the scene with statuses and gaps of radars from before its evidence.
func (s *Scene) WithHistory(history []*event.Evidence) *Scene {
	with := *s
	with.history = history
	return &with
}

// AssessIn judges one event of a scene.
func (j *Judge) AssessIn(s *Scene, e *event.Event, docket *treaty.Docket) treaty.Assessment {
	switch e.Act {
	case 0:
		return j.assessSound(s, e, docket)
	case treaty.ActPassage:
		return j.assessPassage(s, e, docket)
	}
	return j.AssessSeen(s.Sounds.Evidence(), s.acts, e, docket)
}

// notConfirmed returns the assessment of an event that is not found again.
func notConfirmed(e *event.Event) treaty.Assessment {
	return treaty.Assessment{
		Finding: treaty.Inconclusive, Class: e.ClassGuess, Time: e.Time, Position: e.Position, Covariance: e.Covariance,
		Confidence: treaty.ConfidenceLow, Control: treaty.PartyOdds{Neither: treaty.Certain},
		Cites: treaty.NewCites(event.Citable(e.Members)), Method: Method,
		Reasons: []treaty.Reason{treaty.ReasonNotConfirmed},
	}
}

// listReasons returns a set of reasons in ascending order, each as the accord's rules have it.
func (j *Judge) listReasons(why map[treaty.Reason]bool) (reasons []treaty.Reason) {
	for r := treaty.Reason(1); r.Valid(); r++ {
		if why[r] {
			reasons = append(reasons, j.accord.Policy.NearestReason(r))
		}
	}
	slices.Sort(reasons)
	return slices.Compact(reasons)
}
