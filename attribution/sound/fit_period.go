package sound

import (
	"math"
	"slices"

	"truceline/attribution/num"
	"truceline/treaty"
)

// All sensors measure about the same dominant period for one shot: it grows by only 10 to 50 % over 10 km. An arrival
// with a very different period has another source, however well its time fits.

// logPeriodSigma is the standard deviation of log10 of the periods that sensors measure for one shot.
const logPeriodSigma = 0.15

// medianLogPeriod returns the weighted median of the log periods of f's arrivals. Each nation has the same total
// weight, so that a nation with many sensors cannot make the others' arrivals look like outliers. It returns 0 if fewer
// than three arrivals have a period, because no outlier can then be identified.
func (s *scene) medianLogPeriod(f *fit) float64 {
	type period struct {
		log          float64
		pick, nation int
	}
	measured := make([]period, 0, usualRays)
	var room [treaty.MaxNations]int
	by := room[:len(s.nations)]
	for _, p := range f.picks {
		if k := &s.picks[p]; k.logPeriod > 0 {
			nation := s.sensors[k.sensor].nation
			measured = append(measured, period{k.logPeriod, p, nation})
			by[nation]++
		}
	}
	if len(measured) < 3 {
		return 0
	}
	slices.SortFunc(measured, func(a, b period) int {
		switch {
		case a.log < b.log:
			return -1
		case a.log > b.log:
			return 1
		}
		return a.pick - b.pick
	})
	half := 0.0
	for _, n := range by {
		if n > 0 {
			half += 0.5
		}
	}
	for _, p := range measured {
		if half -= 1 / float64(by[p.nation]); half < 1e-9 {
			return p.log
		}
	}
	return 0
}

// periodDeviation returns the difference between k's log period and logPeriod, in sigmas, or 0 if either is unknown.
func (k *pick) periodDeviation(logPeriod float64) float64 {
	if k.logPeriod == 0 || logPeriod == 0 {
		return 0
	}
	return math.Abs(k.logPeriod-logPeriod) / logPeriodSigma
}

// maxPeriodDeviation is the deviation from an event's dominant period, in sigmas, beyond which an arrival is excluded
// from the event. It corresponds to a factor of 2.8 in the period.
const maxPeriodDeviation = 3

// logPeriodOf returns log10 of a period in microseconds, or 0 if the period is unknown.
func logPeriodOf(us int64) float64 {
	if us <= 1 {
		return 0
	}
	return num.Log10(float64(us))
}
