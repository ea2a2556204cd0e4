package sound

import (
	"truceline/attribution/num"
	"truceline/treaty"
)

// A blast 2 km away is about 25 dB louder than one 10 km away. In dense fire that tells an event's own arrival from the
// others that have nearly the same time.

// level is the peak level of an arrival, and its standard deviation about the level that distance alone predicts. Both
// are in decibels, and zero if the sensor reports no level.
type level struct{ db, sigmaDB float64 }

const (
	// levelSigmaDB allows for wind, terrain and calibration.
	levelSigmaDB = 6
	// A recorder reports only its signal-to-noise ratio. Its ambient noise is assumed to be ambientDB, which raises the
	// sigma to recorderSigmaDB.
	ambientDB, recorderSigmaDB = 65, 9
	// maxLevelDeviation is the deviation, in sigmas, beyond which an arrival in dense fire is not an event's own.
	maxLevelDeviation = 2.5
	// maxLossDBpm is the greatest attenuation in addition to spherical spreading: 5 dB per kilometre.
	maxLossDBpm = 0.005
)

func levelOf(d *treaty.Detection) level {
	switch a := d.Arrival; {
	case a.AmplitudeMB != 0:
		return level{float64(a.AmplitudeMB) / 100, levelSigmaDB}
	case a.SNRmB != 0:
		return level{float64(a.SNRmB)/100 + ambientDB, recorderSigmaDB}
	}
	return level{}
}

// spreadingDB returns the loss by spherical spreading from 1 m to the given distance.
func spreadingDB(distanceM float64) float64 { return float64(20 * num.Log10(max(1, distanceM))) }

// loudness predicts the level of an event's arrivals. The zero value predicts nothing.
type loudness struct{ sourceDB, lossDBpm float64 }

// loudnessOf fits a resistant line (Tukey) to the levels of f's arrivals over distance. Each nation has the same
// weight. The result is zero unless MinArrivals arrivals have a level.
func (s *scene) loudnessOf(f *fit) loudness {
	type reading struct {
		nation              int
		distanceM, sourceDB float64
	}
	all := make([]reading, 0, len(f.picks))
	for _, p := range f.picks {
		if k := &s.picks[p]; k.level.sigmaDB > 0 {
			r := s.distanceTo(&s.sensors[k.sensor], f)
			all = append(all, reading{s.sensors[k.sensor].nation, r, k.level.db + spreadingDB(r)})
		}
	}
	if len(all) < MinArrivals {
		return loudness{}
	}
	byNation := make([][]float64, len(s.nations))
	median := func(fromM, toM float64, of func(reading) float64) float64 {
		for n := range byNation {
			byNation[n] = byNation[n][:0]
		}
		for _, r := range all {
			if r.distanceM >= fromM && r.distanceM <= toM {
				byNation[r.nation] = append(byNation[r.nation], of(r))
			}
		}
		return medianOfNations(byNation)
	}
	distance, source := func(r reading) float64 { return r.distanceM }, func(r reading) float64 { return r.sourceDB }
	const anyM = 1e9
	middle := median(0, anyM, distance)
	apartM := max(1, median(middle, anyM, distance)-median(0, middle, distance))
	loss := min(maxLossDBpm, max(0, (median(0, middle, source)-median(middle, anyM, source))/apartM))
	return loudness{median(0, anyM, func(r reading) float64 { return r.sourceDB + num.Mul(loss, r.distanceM) }), loss}
}

// deviation returns by how many sigmas k is louder than predicted at the given distance, or 0 if that is unknown.
func (l loudness) deviation(k *pick, distanceM float64) float64 {
	if l.sourceDB == 0 || k.level.sigmaDB == 0 {
		return 0
	}
	return (k.level.db + spreadingDB(distanceM) + num.Mul(l.lossDBpm, distanceM) - l.sourceDB) / k.level.sigmaDB
}

// nats returns the log-likelihood ratio of k's level: for the event at the given distance, against the clutter c.
func (l loudness) nats(k *pick, distanceM float64, c clutter) float64 {
	if l.sourceDB == 0 || k.level.sigmaDB == 0 {
		return 0
	}
	return -num.Log(float64(c.levelDensity*k.level.sigmaDB*2.5066282746310002)) -
		float64(num.Sq(l.deviation(k, distanceM))/2)
}
