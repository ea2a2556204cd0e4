package judge

import (
	"math"
	"slices"
	"sort"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/internal/flight"
	"truceline/attribution/num"
	"truceline/attribution/sight"
	"truceline/attribution/sound"
	"truceline/treaty"
)

// Scene is evidence that has been preprocessed for a search and any number of assessments. It is immutable.
type Scene struct {
	// Sounds holds the evidence itself.
	Sounds *sound.PreparedEvidence

	acts []*sight.JointAct
	air  *flight.Picture

	// drones and onGround index the sightings of drones, and of people and vehicles, which nearly every assessment
	// searches.
	drones, onGround []*event.Evidence

	dropped []treaty.Ref // sightings that a limit excluded from acts
}

// Prepare forms the tracks and joint acts of sorted evidence, and returns the scene.
func (j *Judge) Prepare(m *sound.PreparedEvidence) *Scene {
	ev := m.Evidence()
	s := &Scene{Sounds: m, air: j.flights.Follow(ev)}
	s.acts, s.dropped = j.movers.Search(ev)
	for _, e := range ev {
		if e.Detection.Class == treaty.ClassUAV {
			s.drones = append(s.drones, e)
		} else if event.OnGround(e.Detection) {
			s.onGround = append(s.onGround, e)
		}
	}
	return s
}

// dronesNear returns the drone reports within 30 s and about 5 km of a blast: a coarse gate for sight.Finder.Dived.
func (s *Scene) dronesNear(blast *event.Event) []*event.Evidence {
	const margin = 30 * time.Second
	index := func(t treaty.Time) int {
		return sort.Search(len(s.drones), func(i int) bool { return s.drones[i].Detection.Time.Value >= t })
	}
	return plotsWithin(s.drones[index(blast.Time.Add(-margin)):index(blast.Time.Add(margin))], blast, 5000)
}

// plotsWithin returns ev without the range-and-bearing plots that are certainly more than radiusM from e, allowing for
// the errors of both. It does not change ev.
func plotsWithin(ev []*event.Evidence, e *event.Event, radiusM float64) (near []*event.Evidence) {
	const metresPerE7 = 0.011 // length of 1e-7 degree of latitude, rounded down
	_, shrink := num.Sincos(num.Mul(float64(e.Position.LatE7), math.Pi/180e7))
	radiusM += num.Mul(3, math.Sqrt(float64(e.Covariance.EE+e.Covariance.NN))) / 1000
	for _, x := range ev {
		d := x.Detection
		north := num.Mul(metresPerE7, float64(d.Pose.Position.LatE7-e.Position.LatE7))
		east := num.Mul(num.Mul(metresPerE7, shrink),
			float64((d.Pose.Position.LonE7-e.Position.LonE7+540e7)%360e7-180e7))
		r := d.RangeBearing
		if r == nil || num.Norm3(east, north, 0) <= radiusM+num.Mul(2, float64(r.RangeMm+r.SigmaRangeMm))/1000 {
			near = append(near, x)
		}
	}
	return near
}

// WithDropped returns ev together with the plots that the scene's limits dropped, in evidence order.
func (s *Scene) WithDropped(ev []*event.Evidence) []*event.Evidence {
	if len(s.dropped)+len(s.air.Dropped) == 0 {
		return ev
	}
	dropped := map[treaty.Ref]bool{}
	for _, e := range slices.Concat(ev, s.air.Dropped) {
		dropped[e.Ref] = true
	}
	for _, r := range s.dropped {
		dropped[r] = true
	}
	return slices.DeleteFunc(slices.Clone(s.Sounds.Evidence()), func(e *event.Evidence) bool { return !dropped[e.Ref] })
}

// Seen returns the events that are not blasts: acts that sensors saw, and passages.
func (s *Scene) Seen() (events []event.Event) {
	for _, g := range s.acts {
		if e := g.Event(); !s.isMistakenFlight(g, &e) {
			events = append(events, e)
		}
	}
	for _, g := range s.air.Passages {
		events = append(events, g.Event())
	}
	return events
}

// isMistakenFlight reports whether an act on the ground was seen only by radars, at a place where other radars tracked
// a flight. Radars misclassify one drone in a few dozen as a vehicle.
func (s *Scene) isMistakenFlight(g *sight.JointAct, e *event.Event) bool {
	return e.ClassGuess != treaty.ClassUAV && len(e.Corroborating) == 0 &&
		!slices.ContainsFunc(g.Acts, func(a sight.Act) bool { return a.Modality() != treaty.ModalityRadar }) &&
		s.air.FliesOver(e.Position, e.Time)
}

// Passages returns the scene's confirmed flights over a line.
func (s *Scene) Passages() (all treaty.Passages) {
	for _, g := range s.air.Passages {
		all = append(all, g.Passage)
	}
	return all
}

// WithHistory returns s.
//
// Deprecated: no finding depends on earlier statuses of radars.
func (s *Scene) WithHistory([]*event.Evidence) *Scene { return s }

// Result is an assessment, and whether it is provisional.
type Result struct {
	treaty.Assessment
	// AwaitsLanding is set if the finding depends on evidence up to event.LandingWait after the shot.
	AwaitsLanding bool
}

// AssessIn judges one event of a scene that holds all evidence.
func (j *Judge) AssessIn(s *Scene, e *event.Event, docket *treaty.Docket) treaty.Assessment {
	return j.Examine(s, e, docket, new(Context)).Assessment
}

// Examine judges one event of a scene.
func (j *Judge) Examine(s *Scene, e *event.Event, docket *treaty.Docket, c *Context) Result {
	ev, acts := s.Sounds.Evidence(), s.acts
	switch {
	case e.Act == 0:
		return j.assessSound(s, e, docket, c)
	case e.Act == treaty.ActPassage:
		return j.assessPassage(s, e, docket, c)
	// Older sightings may show that the weapon came over the line.
	case e.Act == treaty.ActPresence && len(c.Sightings) > 0:
		ev = c.withSightings(ev)
		acts = j.movers.JointActs(ev)
	}
	return Result{Assessment: j.assessSeen(ev, acts, e, docket, c)}
}

// notConfirmed returns the INCONCLUSIVE assessment of an event that the judge cannot find again in the evidence.
func notConfirmed(e *event.Event) treaty.Assessment {
	return treaty.Assessment{
		Finding: treaty.Inconclusive, Class: e.ClassGuess, Time: e.Time, Position: e.Position, Covariance: e.Covariance,
		Confidence: treaty.ConfidenceLow, Control: treaty.PartyOdds{Neither: treaty.Certain},
		Cites: treaty.NewCites(event.Citable(e.Members)), Method: Method,
		Reasons: []treaty.Reason{treaty.ReasonNotConfirmed},
	}
}

// listReasons returns the set why as a sorted list, mapping each reason to the nearest one that the accord's rules
// define.
func (j *Judge) listReasons(why map[treaty.Reason]bool) (reasons []treaty.Reason) {
	for r := treaty.Reason(1); r.Valid(); r++ {
		if why[r] {
			reasons = append(reasons, j.accord.Policy.NearestReason(r))
		}
	}
	slices.Sort(reasons)
	return slices.Compact(reasons)
}
