package judge

import (
	"maps"
	"math"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// One shot has one breach. Two searches, or one search that a liar has misled, can make two events of it, and both can
// pass every test. A breach therefore needs detections of its own: most of those from which it was located, and beside
// another breach, separate ones at the sensors of an honest nation.

// Repeats reports whether the BREACH `a`, which is an assessment of e, counts a shot again that has one of the other
// breaches. `between` returns the evidence of a period.
func (j *Judge) Repeats(
	between func(from, until treaty.Time) []*event.Evidence, e *event.Event, a *treaty.Assessment, others []*treaty.Assessment,
) bool {
	// Reports that merely corroborate e do not count, because in a barrage many of them fit several shots.
	own := slices.DeleteFunc(slices.Clone(e.Members), func(r treaty.Ref) bool { return !a.Cites.Has(r) })
	if len(own) == 0 {
		own = slices.Collect(a.Cites.All())
	}
	free := slices.Clone(own)
	for _, other := range others {
		free = slices.DeleteFunc(free, other.Cites.Has)
		near := isNear(e, a, other)
		if !near && !slices.ContainsFunc(own, other.Cites.Has) {
			continue
		}
		w := j.atlas.Watches.At(a.Position, a.Time)
		w.Resilience = w.ResilienceOr(max(1, int(a.Resilience)))
		same, separate := compareCited(between(a.Time.Add(-time.Minute), a.Time.Add(time.Minute)), own, other.Cites)
		if w.Honest(same) > 0 || near && w.Honest(separate) == 0 {
			return true
		}
	}
	return len(free) < sameshot.Majority(len(own))
}

// isNear reports whether the origins of two breaches are so close that they may be one act. `a` is an assessment of e.
func isNear(e *event.Event, a, other *treaty.Assessment) bool {
	variance := float64(a.Covariance.EE+a.Covariance.NN+other.Covariance.EE+other.Covariance.NN) / 1e6
	window := sameshot.BreachWindow
	radiusM := min(sameshot.BreachRadius+num.Mul(3, math.Sqrt(variance)), sameshot.PlaceRadius(variance))
	isPassage := other.Flight != nil && other.Flight.Act == treaty.ActPassage
	switch {
	case isPassage != (e.Act == treaty.ActPassage), a.Party != other.Party, e.Act != 0 && !isPassage:
		return false // sight.Finder.StillThere compares the acts on the ground
	case isPassage:
		window, radiusM = sameshot.PassageWindow, sameshot.PassageRadius
	case e.Absence != nil && (locatedByTracks(e) || !slices.Contains(other.Modalities, treaty.ModalityAcoustic)):
		window, radiusM = sameshot.RoundWindow, sameshot.PlaceRadius(variance)
	}
	return event.Within(a.Time, other.Time, window) && groundDistanceM(a.Position, other.Position) <= radiusM
}

type sensor struct {
	nation treaty.Nation
	id     treaty.SensorID
}

// compareCited compares the detections of two breaches, sensor by sensor. `same` lists the nations for which the other
// breach cites most of the detections in `own`. `separate` lists those whose sensors mostly have one detection for each
// breach, and not just its reverberation.
func compareCited(ev []*event.Evidence, own []treaty.Ref, other treaty.Cites) (same, separate []treaty.Nation) {
	ofOther := map[sensor][]treaty.Time{}
	for _, x := range ev {
		if k := (sensor{x.Nation, x.Detection.Sensor}); other.Has(x.Ref) {
			ofOther[k] = append(ofOther[k], x.Detection.Time.Value)
		}
	}
	shared, apart := map[treaty.Nation]int{}, map[treaty.Nation]int{} // detections for, minus detections against
	vote := map[bool]int{true: 1, false: -1}
	for _, x := range ev {
		if _, is := slices.BinarySearchFunc(own, x.Ref, treaty.Ref.Compare); !is {
			continue
		}
		shared[x.Nation] += vote[other.Has(x.Ref)]
		if times := ofOther[sensor{x.Nation, x.Detection.Sensor}]; len(times) > 0 {
			apart[x.Nation] += vote[!slices.ContainsFunc(times, func(t treaty.Time) bool {
				return t.Sub(x.Detection.Time.Value).Abs().Seconds() <= sameshot.Coda
			})]
		}
	}
	inFavour := func(votes map[treaty.Nation]int) []treaty.Nation {
		return slices.DeleteFunc(slices.Sorted(maps.Keys(votes)), func(k treaty.Nation) bool { return votes[k] <= 0 })
	}
	return inFavour(shared), inFavour(apart)
}
