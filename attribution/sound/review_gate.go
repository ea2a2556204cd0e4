package sound

import (
	"math"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// gated is an arrival that was selected for fitting, because its time is plausible for the event that is being located
// again.
type gated struct {
	sound int // index into bundle.sounds
	// roundDelay is 0 if the arrival may belong to the event itself. If the arrival belongs to another shot from the
	// same place, it is the time from the event to that shot.
	roundDelay treaty.Time
}

// gateCandidate is an arrival that may have come from one of the possible locations of a known event.
type gateCandidate struct {
	sound     int     // index into bundle.sounds
	delayS    float64 // time of arrival minus the event's origin time
	distanceM float64 // distance from the location to the sensor
	slackS    float64 // timing tolerance, in addition to the atmosphere's uncertainty
}

// plausible reports whether the sound's delay matches its travel time in the atmosphere a. tol must be a.tolerance().
func (l *gateCandidate) plausible(a *air, tol float64) bool {
	travel := l.distanceM / a.speedMps
	return math.Abs(l.delayS-travel) < l.slackS+num.Mul(float64(3*tol)+0.01, travel)
}

// tolerance returns the relative standard deviation of a travel time due to the uncertain speed of sound and wind.
func (a *air) tolerance() float64 {
	return math.Sqrt(num.Sq(a.speedSigma) + num.Sq(a.windSigmaMps/a.speedMps))
}

// soundsNear returns the arrivals that may be used to locate the event again: those near the time predicted from one of
// its possible locations. This filter only saves work. If it is too narrow, a finding may be lost, but never becomes
// false. The prediction uses only the weather of the nations for which keep[i] is true, so that a nation that is left
// out has no influence. The result is cached, because most sets of nations give the same weather.
func (q *Review) soundsNear(keep []bool) []gated {
	a := q.airOf(keep)
	if q.gate != nil && a == q.air {
		return q.gate
	}
	if q.candidates == nil {
		if q.dense {
			q.explainOthers()
		}
		q.candidates = q.gateCandidates(0, 0, len(q.sounds))
	}
	q.gate, q.air = gateIn(&a, q.candidates, 0), a
	return q.gate
}

// gateIn returns the candidates' arrivals whose times are plausible in the atmosphere a, without duplicates. `later` is
// the time from the event to the shot that they belong to, and is stored in each result's roundDelay.
func gateIn(a *air, candidates []gateCandidate, later treaty.Time) []gated {
	out := make([]gated, 0, len(candidates))
	tol := a.tolerance()
	for i := range candidates {
		l := &candidates[i]
		if n := len(out); (n == 0 || out[n-1].sound != l.sound) && l.plausible(a, tol) {
			out = append(out, gated{l.sound, later})
		}
	}
	return out
}

// gateCandidates returns the arrivals in q.sounds[from:until] whose times could fit the event under the weather of any
// set of nations, in order. An hour has thousands of arrivals, so this filter runs once, and not for each set of
// nations. A nonzero `later` selects the arrivals of another shot from the same place, fired that long after the event.
func (q *Review) gateCandidates(later treaty.Time, from, until int) []gateCandidate {
	e := q.event
	out := []gateCandidate{}
	f := ground.NewFrame(e.Position)
	mix := e.Mixture
	if len(mix) == 0 {
		mix = []event.Component{{Time: e.Time, Position: e.Position}}
	}
	places := make([]ground.Vec, len(mix))
	for k := range mix {
		places[k] = f.Local(mix[k].Position)
	}
	slow, fast, part := q.airBounds()
	// plausible reports whether the delay `after` matches the travel time over the distance `way` in any possible
	// weather.
	plausible := func(after, way, slack float64) bool {
		soon, late := way/fast, way/slow
		most := slack + num.Mul(part, late) + 0.001 // 1 ms for rounding errors
		return after > soon-most && after < late+most
	}
	distancesM := make([]float64, 0, int(len(q.stations)*len(mix)))
	for i := range q.stations {
		at := f.FromECEF(q.stations[i].ecef)
		for k := range places {
			v := at.Sub(places[k])
			distancesM = append(distancesM, num.Norm3(v[0], v[1], v[2]))
		}
	}
	for i := from; i < until; i++ {
		if q.explained != nil && q.explained[i] {
			continue
		}
		n := q.sounds[i].station
		st := &q.stations[n]
		for k := range mix {
			after, way := float64(q.sounds[i].at-later-mix[k].Time)/1e9, distancesM[int(n*len(mix))+k]
			// Test first with the station's largest timing tolerance. Most arrivals fail even then, which saves loading
			// their detections.
			if !st.positionVaries && !plausible(after, way, codaS+st.maxSlackS) {
				continue
			}
			d := q.ev[q.sounds[i].ev].Detection
			if st.positionVaries {
				v := f.Local(d.Pose.Position).Sub(places[k])
				way = num.Norm3(v[0], v[1], v[2])
			}
			l := gateCandidate{i, after, way, codaS + float64(6*float64(d.Time.SigmaNs)/1e9)}
			if plausible(after, way, l.slackS) && !e.OfOther(q.ev[q.sounds[i].ev].Ref) {
				out = append(out, l)
			}
		}
	}
	return out
}

// airBounds returns limits on the weather that bundle.airOf can give for any set of nations: the lowest and highest
// speeds of sound in m/s, and the largest tolerance as a fraction of the travel time. The limits come from the extremes
// of the nations' reports. They hold because airOf takes medians, which lie within the range of their inputs.
func (q *Review) airBounds() (slow, fast, part float64) {
	p := q.p
	low, high := p.Temperature, p.Temperature
	for n := range q.medians {
		if v := &q.medians[n]; v.hasTemp {
			low, high = min(low, v.tempC), max(high, v.tempC)
		}
	}
	slow, fast = speedOfSound(low), speedOfSound(high)
	widest := air{
		speedMps: slow, speedSigma: max(p.MetSpeedSigma, p.SpeedSigma+0.02),
		windSigmaMps: max(p.WindSigma, p.MetWindSigma, p.StillWindSigma),
	}
	return slow, fast, float64(3*widest.tolerance()) + 0.01
}
