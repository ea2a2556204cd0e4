package weapon

import (
	"truceline/attribution/num"
	"truceline/treaty"
)

// Signs collects the evidence on an event's class: levels, periods, radar tracks and the sensors' own classifications.
// Each kind is reduced to one value per nation, and then to the median over nations. So the number of sensors does not
// matter, and a lying minority cannot move the result outside the range of honest values.
type Signs struct {
	level, period  []reading
	logLikelihoods []Classes // by nation: the sum of its reports' log-likelihoods
	reportCounts   []float64 // by nation: the number of its reports
}

// NewSigns returns an empty Signs for the given number of nations.
func NewSigns(nations int) *Signs {
	return &Signs{logLikelihoods: make([]Classes, nations), reportCounts: make([]float64, nations)}
}

// Hear adds the level and period of an arrival at a sensor of nation n, at the given distance from the event.
func (s *Signs) Hear(n treaty.Nation, metres float64, a *treaty.Arrival) {
	if a.AmplitudeMB != 0 {
		s.level = append(s.level, reading{
			n, metres / 1000,
			float64(a.AmplitudeMB)/100 + float64(20*num.Log10(metres/1000)),
		})
	}
	if a.PeriodUs > 0 {
		s.period = append(s.period, reading{n, metres / 1000, num.Log10(float64(a.PeriodUs) / 1e6)})
	}
}

// Call adds the class that a sensor itself reported in d. `nation` is the index of the sensor's nation.
func (s *Signs) Call(nation int, d *treaty.Detection) {
	if row, ok := confusion[d.Class]; ok {
		s.addReport(nation, &row, d.Confidence.Float())
	}
}

// FollowPath adds a round that a nation's radar tracked, given its launch speed in m/s and elevation in radians.
func (s *Signs) FollowPath(nation int, speed, elevation float64) {
	row := flightLikelihoods(speed, elevation)
	s.addReport(nation, &row, 0.98)
}

// addReport adds one report's likelihood of each class to a nation's totals. The lower the report's confidence `conf`,
// the more these likelihoods are blended with a value that is the same for all classes.
func (s *Signs) addReport(nation int, row *[len(densities)]float64, conf float64) {
	for c := range densities {
		s.logLikelihoods[nation][c] += num.Log(num.Mul(conf, row[c]) + float64((1-conf)*0.2))
	}
	s.reportCounts[nation]++
}

// Classes returns the posterior probability of each class. It first corrects level and period for distance, because a
// distant gun is as faint as a mortar, and has as long a period as a rocket.
func (s *Signs) Classes() Classes {
	var combined Classes // the classifiers' log-likelihoods, over all nations
	for c := range densities {
		var votes []float64
		for n := range s.logLikelihoods {
			if s.reportCounts[n] > 0 {
				votes = append(votes, s.logLikelihoods[n][c]/s.reportCounts[n])
			}
		}
		// The nations' classifiers have correlated errors, so their median counts as at most three independent reports.
		if len(votes) > 0 {
			combined[c] = num.Mul(num.Median(votes), min(3, float64(len(votes))))
		}
	}
	return combined.posterior(estimateAt1km(s.level, levelPath), estimateAt1km(s.period, periodPath))
}
