package sound

import (
	"slices"

	"truceline/attribution/num"
)

// A robust fit discards the arrivals that do not agree with it, so its misfit stays small even if it has merely picked
// the agreeing few out of many scattered arrivals. The discarded arrivals reveal such a fit. A stray is a sensor that
// heard something at about the time of the event, but has no arrival in the fit.

const (
	// A fit is poor if it has at least minStrays strays, and at least one for every arrivalsPerStray arrivals.
	minStrays, arrivalsPerStray = 3, 3
	// strayWindowS is a generous length of a review's gate, the interval in which a sensor's arrival makes it a stray.
	strayWindowS = 4
)

// hasManyStrays reports whether too many sensors are strays of f. Only sensors within the distance of f's farthest
// sensor count, and the strays that their false-alarm rates explain are subtracted. The count omits the e nations that
// speak most against the fit, and at least one, so that liars gain nothing by reporting scattered arrivals.
func (s *scene) hasManyStrays(f *fit) bool {
	type tally struct{ strays, arrivals float64 }
	byNation := make([]tally, len(s.nations))
	used, farthestM := make([]bool, len(s.sensors)), 0.0
	for _, p := range f.picks {
		i := s.picks[p].sensor
		used[i], farthestM = true, max(farthestM, s.distanceTo(&s.sensors[i], f))
		byNation[s.sensors[i].nation].arrivals++
	}
	for i := range s.sensors {
		if sn := &s.sensors[i]; !used[i] && len(sn.picks) > 0 && s.distanceTo(sn, f) < farthestM {
			byNation[sn.nation].strays += max(0, 1-num.Mul(strayWindowS, sn.falseAlarmRate))
		}
	}
	// withoutWorst returns the sum of a value over the nations, except those with the largest values.
	omitted := max(1, s.resilienceAt(f))
	withoutWorst := func(value func(tally) float64) (sum float64) {
		values := make([]float64, len(byNation))
		for n, t := range byNation {
			values[n] = value(t)
		}
		slices.Sort(values)
		for _, v := range values[:max(0, len(values)-omitted)] {
			sum += v
		}
		return sum
	}
	return withoutWorst(func(t tally) float64 { return t.strays }) >= minStrays &&
		withoutWorst(func(t tally) float64 { return num.Mul(arrivalsPerStray, t.strays) - t.arrivals }) >= 0
}
