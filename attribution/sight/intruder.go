package sight

import (
	"cmp"
	"math"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

const (
	// For the period contestedFor after an intruder is sighted, a shot within contestedRadiusM of the sighting may be
	// the intruder's.
	contestedRadiusM, contestedFor = 500, event.SightingLookback
	// sightedAfter is how long after a shot a sighting can still place an intruder at it.
	sightedAfter = 15 * time.Second
	// intruderReachM is the distance from a shot within which people and vehicles are tracked.
	intruderReachM = 10_000
	// A track that starts less than borderStripM inside a party's ground and advances by minAdvanceM may have crossed
	// the line unseen.
	borderStripM, minAdvanceM = 1000, 50
	// A new track continues an intruder's track if it starts close to one of the intruder's plots: within rejoinRadiusM
	// in distance, and rejoinWithin in time.
	rejoinRadiusM, rejoinWithin = 150, 5 * time.Minute
	// maxCoastM is how far a lost track is extrapolated.
	maxCoastM = 500
	// maxIntruders bounds how many intruder tracks of one nation are kept for comparison with later tracks.
	maxIntruders = 64
)

// Intruders returns the number of nations that [Finder.IntruderWitnesses] returns.
func (j *Finder) Intruders(ev []*event.Evidence, shot *event.Event, party int) (nations int) {
	return len(j.IntruderWitnesses(ev, shot, party))
}

// IntruderWitnesses returns the nations that saw an intruder near a shot. An intruder is a person or a vehicle that has
// come over the line onto the given party's ground. `party` is an index into the accord's parties.
func (j *Finder) IntruderWitnesses(ev []*event.Evidence, shot *event.Event, party int) (nations []treaty.Nation) {
	var seen []*event.Evidence
	for _, e := range ev {
		d, age := e.Detection, shot.Time.Sub(e.Detection.Time.Value)
		if event.OnGround(d) && !event.SelfReported(d) && event.Counts(j.accord, d) &&
			age >= -sightedAfter && age <= contestedFor {
			seen = append(seen, e)
		}
	}
	if len(seen) == 0 {
		return nil
	}
	s := j.surroundingsOf(shot, party)
	for _, n := range s.tracks(seen, intruderReachM, func(*plot) int { return 0 }) {
		if s.contested(n.tracks, j.accord.Parties[1-party].Code) {
			nations = append(nations, n.nation)
		}
	}
	return nations
}

// contested reports whether the tracks show an intruder from the enemy's side near the shot.
func (s *surroundings) contested(tracks []*track, enemy treaty.Party) bool {
	slices.SortStableFunc(tracks, func(a, b *track) int { return cmp.Compare(a.plots[0].t, b.plots[0].t) })
	isNear := func(p plot) bool { return s.near(&p, contestedRadiusM) && s.depth(&p) > 0 }
	last := -1 // index of the last track that comes near the shot; later tracks need not be examined
	for i, tr := range tracks {
		s.extrapolate(tr, tracks[i+1:])
		if slices.ContainsFunc(tr.plots, isNear) {
			last = i
		}
	}
	var intruders []*track
	for _, tr := range tracks[:last+1] {
		if !s.cameOver(tr, enemy) && !slices.ContainsFunc(intruders, tr.continues) {
			continue
		}
		if slices.ContainsFunc(tr.plots, isNear) {
			return true
		}
		intruders = append(intruders[max(0, len(intruders)-maxIntruders):], tr)
	}
	return false
}

// extrapolate extends a lost track along its last course until the time of the shot, by at most maxCoastM. A track on
// the enemy's ground that is too brief to have a course is extended towards the shot instead, unless a later track
// continues it.
func (s *surroundings) extrapolate(tr *track, later []*track) {
	last := *tr.last()
	from := &tr.plots[slices.IndexFunc(tr.plots, func(p plot) bool { return last.t.Sub(p.t) <= walkerLost })]
	lost, course := seconds(s.time.Sub(last.t)), last.at.Sub(from.at)
	length, speed := last.distance(from.at), speedOf(last.class)
	switch {
	case lost <= 0:
		return
	case last.t > from.t && length > float64(4*math.Sqrt(max(last.ee, last.nn))):
		speed = length / seconds(last.t.Sub(from.t))
	case from == &tr.plots[0] && s.near(&last, maxCoastM+contestedRadiusM) && s.depth(&last) < 0 &&
		!slices.ContainsFunc(later, func(next *track) bool { return next.continues(tr) }):
		course, length = ground.Vec{}.Sub(last.at), max(1, last.distance(ground.Vec{}))
		speed = min(speed, length/lost)
	default:
		return
	}
	part := min(num.Mul(speed, lost), maxCoastM) / length
	for i := range last.at {
		last.at[i] += num.Mul(part, course[i])
	}
	tr.plots = append(tr.plots, last)
}

// cameOver reports whether a track on the party's ground is an intruder's: it started on the enemy's ground, it started
// near the line and moved inwards, or it bears the enemy's markings.
func (s *surroundings) cameOver(tr *track, enemy treaty.Party) bool {
	start := s.depth(&tr.plots[0])
	return slices.ContainsFunc(tr.plots, func(p plot) bool {
		if start >= borderStripM && p.owner != enemy {
			return false
		}
		depth := s.depth(&p)
		return depth > 0 && (p.owner == enemy || start < 0 || depth-start >= minAdvanceM)
	})
}

// continues reports whether tr may show the same object as the earlier track, after the sensor lost and reacquired it.
func (tr *track) continues(earlier *track) bool {
	first := &tr.plots[0]
	return slices.ContainsFunc(earlier.plots, func(p plot) bool {
		return event.Within(first.t, p.t, rejoinWithin) && first.distance(p.at) <= rejoinRadiusM
	})
}
