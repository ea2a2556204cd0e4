package judge

import (
	"cmp"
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
	// Sounds holds all evidence of the scene, prepared for the search for shots.
	Sounds *sound.PreparedEvidence

	seen *sight.Acts
	acts []*sight.JointAct
	air  *flight.Picture

	// In the scene of a second search, `whole` is the scene with all nations, and `absent` lists those that are omitted.
	whole       *Scene
	absent      []treaty.Nation
	absentSeals map[treaty.Hash]bool

	// The field `drones` holds the sightings of drones, and onGround those of people and vehicles. They are stored
	// apart from the other evidence because nearly every assessment searches them.
	drones, onGround []*event.Evidence
	tracks           []*event.Evidence // the sealed tracks of projectiles

	dropped []treaty.Ref // sightings that the search for forbidden acts ignored because of its limits
}

// Prepare returns the Scene for sorted evidence. It tracks the moving objects, and finds the forbidden acts that
// several nations saw.
func (j *Judge) Prepare(m *sound.PreparedEvidence) *Scene {
	ev := m.Evidence()
	s := &Scene{Sounds: m, air: j.flights.Follow(ev), seen: j.movers.ActsIn(ev)}
	s.acts, s.dropped = j.movers.Join(s.seen, s.isPresent)
	for _, e := range ev {
		if e.Detection.Class == treaty.ClassUAV {
			s.drones = append(s.drones, e)
		} else if event.OnGround(e.Detection) {
			s.onGround = append(s.onGround, e)
		} else if t := e.Detection.Trajectory; t != nil && (t.Launch != nil || t.Impact != nil) && e.Independent &&
			event.IsWitness(j.accord, e.Detection) {
			s.tracks = append(s.tracks, e)
		}
	}
	return s
}

// dronesNear returns the drone reports within 30 s and about 5 km of a blast. This coarse filter saves work for
// [sight.Finder.Dived], which looks for a drone that flew into the blast.
func (s *Scene) dronesNear(blast *event.Event) []*event.Evidence {
	const margin = 30 * time.Second
	index := func(t treaty.Time) int {
		return sort.Search(len(s.drones), func(i int) bool { return s.drones[i].Detection.Time.Value >= t })
	}
	return plotsWithin(s.drones[index(blast.Time.Add(-margin)):index(blast.Time.Add(margin))], blast, 5000)
}

// plotsWithin returns a copy of ev without the range-and-bearing measurements that are certainly more than radiusM from
// e. It allows for the errors of the measurement and of e's position.
func plotsWithin(ev []*event.Evidence, e *event.Event, radiusM float64) (near []*event.Evidence) {
	metresTo := roughDistanceFrom(e.Position)
	radiusM += num.Mul(3, math.Sqrt(float64(e.Covariance.EE+e.Covariance.NN))) / 1000
	for _, x := range ev {
		d := x.Detection
		r := d.RangeBearing
		if r == nil || metresTo(d.Pose.Position) <= radiusM+num.Mul(2, float64(r.RangeMm+r.SigmaRangeMm))/1000 {
			near = append(near, x)
		}
	}
	return near
}

// roughDistanceFrom returns a fast estimate of the distance from a position, in metres.
func roughDistanceFrom(from treaty.Position) func(treaty.Position) float64 {
	const metresPerE7 = 0.011 // length of 1e-7 degree of latitude, rounded down
	_, shrink := num.Sincos(num.Mul(float64(from.LatE7), math.Pi/180e7))
	return func(to treaty.Position) float64 {
		north := num.Mul(metresPerE7, float64(to.LatE7-from.LatE7))
		east := num.Mul(num.Mul(metresPerE7, shrink), float64((to.LonE7-from.LonE7+540e7)%360e7-180e7))
		return num.Norm3(east, north, 0)
	}
}

// WithDropped returns ev together with the plots that the trackers ignored because of their size limits. The result is
// in the order of the scene's evidence.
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

// EventsOf returns the given blasts, the forbidden acts that sensors saw and the passages, in time order. It omits the
// events that too few watchers of their place have detected.
func (j *Judge) EventsOf(s *Scene, blasts []event.Event) []event.Event {
	events := blasts
	for _, g := range s.acts {
		if e := g.Event(); !s.isMistakenFlight(g, &e) {
			events = append(events, e)
		}
	}
	for _, g := range s.air.Passages {
		events = append(events, g.Event())
	}
	events = slices.DeleteFunc(events, func(e event.Event) bool { return !j.witnessed(&e) })
	slices.SortStableFunc(events, byOrigin)
	return events
}

func byOrigin(a, b event.Event) int {
	return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Position.LatE7, b.Position.LatE7),
		cmp.Compare(a.Position.LonE7, b.Position.LonE7))
}

// isMistakenFlight reports whether a supposed act on the ground is probably a misclassified drone: only radars saw it,
// and other radars tracked a flight at that place. Radars misclassify one drone in a few dozen as a vehicle.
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

// Result is an assessment, and whether it is provisional.
type Result struct {
	treaty.Assessment
	// AwaitsLanding is set if the finding depends on evidence up to event.LandingWait after the shot.
	AwaitsLanding bool
	// Round says where the shot's round landed. It is empty if the assessment did not depend on that.
	Round string
}

// AssessIn judges one event of the Scene s, which must hold all the evidence. Otherwise use Examine with a Context.
func (j *Judge) AssessIn(s *Scene, e *event.Event, facts *treaty.LedgerFacts) treaty.Assessment {
	return j.Examine(s, e, facts, new(Context)).Assessment
}

// Examine judges one event of a scene.
func (j *Judge) Examine(s *Scene, e *event.Event, facts *treaty.LedgerFacts, c *Context) Result {
	if e.Absence != nil && s.whole == nil {
		return j.examineWithout(s, e, facts, c)
	}
	return j.spareDefender(j.examine(s, e, facts, c), e, facts, c)
}

func (j *Judge) examine(s *Scene, e *event.Event, facts *treaty.LedgerFacts, c *Context) Result {
	switch e.Act {
	case 0:
		return j.assessSound(s, e, facts, c)
	case treaty.ActPassage:
		return j.assessPassage(s, e, facts, c)
	}
	return Result{Assessment: j.assessSeen(s, e, facts, c)}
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

// listReasons returns the given set of reasons as a sorted list. If the accord's version of the rules does not define a
// reason, the closest defined reason replaces it.
func (j *Judge) listReasons(why map[treaty.Reason]bool) (reasons []treaty.Reason) {
	for r := treaty.Reason(1); r.Valid(); r++ {
		if why[r] {
			reasons = append(reasons, j.accord.Policy.NearestReason(r))
		}
	}
	slices.Sort(reasons)
	return slices.Compact(reasons)
}
