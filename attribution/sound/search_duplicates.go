package sound

import (
	"math"
	"slices"

	"truceline/attribution/num"
	"truceline/internal/sameshot"
)

// codaS is the duration of the reverberation that follows a direct arrival.
const codaS = sameshot.Coda

// echoTimeS is the longest delay of an echo from a hill or a wood after the direct arrival.
const echoTimeS = sameshot.EchoTime

// expectedArrival is an event's predicted time of arrival at one sensor, with the travel time and an extra tolerance.
type expectedArrival struct {
	timeS, travelS, slackS float64
	outOfReach             bool // the event is beyond the sensor's stated range
	inaudible              bool // the event is beyond hearing range, even with a following wind
}

// expectArrival predicts when the sound of f arrives at sn. A sensor beyond the range used for fitting may also hear
// the event, so for such a sensor the result has an extra tolerance that grows with the travel time. Without that
// tolerance, the event's arrivals at distant sensors would stay unassigned, and could form a false event elsewhere.
func (s *scene) expectArrival(f *fit, sn *sensor) expectedArrival {
	h := expectedArrival{timeS: s.predict(&f.state, sn, nil)}
	h.travelS = h.timeS - f.state[iTime]
	r := float64(h.travelS * s.air.speedMps)
	if r > float64(1.2*sn.reachM) {
		most := s.p.HearingRange // the default, for a sensor that reports no range
		if sn.statedRangeM > 0 {
			most = min(most, sn.statedRangeM)
		}
		h.outOfReach, h.inaudible = r > float64(1.2*most), r > float64(1.2*s.p.HearingRange)
		h.slackS = float64(2 * h.travelS *
			math.Sqrt(num.Sq(s.air.speedSigma)+num.Sq(s.air.windSigmaMps/s.air.speedMps)))
	}
	return h
}

// earshot is a square of ground. No sound from outside it can explain an arrival of the event at its centre.
type earshot struct{ x, y, halfM float64 }

// earshotOf returns the earshot of f's sensors, with a wide margin for wind. It saves comparing the events of
// different fronts.
func (s *scene) earshotOf(f *fit) earshot {
	a := earshot{x: f.state[iEast], y: f.state[iNorth]}
	for _, p := range f.picks {
		sn := &s.sensors[s.picks[p].sensor]
		a.halfM = max(a.halfM, s.distanceTo(sn, f)+float64(2*max(sn.reachM, s.p.HearingRange)))
	}
	if len(f.picks) == 0 {
		a.halfM = math.Inf(1)
	}
	return a
}

func (a *earshot) holds(f *fit) bool {
	return math.Abs(f.state[iEast]-a.x) <= a.halfM && math.Abs(f.state[iNorth]-a.y) <= a.halfM
}

// claims reports whether the arrival k is the event's direct sound or part of the reverberation that follows it.
func (h *expectedArrival) claims(s *scene, k *pick) bool {
	return !h.outOfReach && h.explains(s, k, codaS)
}

// explains reports whether k arrived at the predicted time, within its tolerance, or at most `late` seconds after that
// time.
func (h *expectedArrival) explains(s *scene, k *pick, late float64) bool {
	d := k.timeS - h.timeS
	return d < max(late, h.slackS) && d > -float64(sameshot.ArrivalSigmas*s.sigmaAt(k, h.travelS))-h.slackS
}

// dropDuplicates removes each event whose arrivals other events explain. An event is removed in three cases:
//   - Three quarters of its arrivals are another event's direct sound.
//   - Three quarters are another event's direct sound or echoes, and it has fewer than half as many arrivals as that
//     event. A real second shot would be heard as widely as the first.
//   - It is assembled from the arrivals of several events (see isComposite).
//
// In dense fire only the first case applies, because other events explain any arrival by chance.
func (s *scene) dropDuplicates(fs []found) []found {
	dropped := make([]bool, len(fs))
	far := s.maxOverlapS()
	for i := range slices.Backward(fs) { // weakest first: the best events were found first
		if fs[i].dense && fs[i].previous != nil || s.cancelled() { // a settled dense event has passed this test
			continue
		}
		near := s.earshotOf(&fs[i].fit)
		for k := range fs {
			if k == i || math.Abs(fs[k].fit.state[iTime]-fs[i].fit.state[iTime]) > far || !near.holds(&fs[k].fit) {
				continue
			}
			own, echo := s.explainedBy(&fs[i].fit, &fs[k].fit)
			// A few liars could invent a small event. So fs[k] must not cause the removal of fs[i] if it has less than
			// a third as many arrivals.
			own = own && len(fs[k].fit.picks) >= len(fs[i].fit.picks)/3
			if own && fs[k].rank <= fs[i].rank { // if each explains the other, keep the better one
				mutual, _ := s.explainedBy(&fs[k].fit, &fs[i].fit)
				own = !mutual
			}
			if own || echo && !fs[i].dense && len(fs[i].fit.picks) < len(fs[k].fit.picks)/2 {
				dropped[i] = true
			}
		}
		dropped[i] = dropped[i] || !fs[i].dense && s.isComposite(fs, dropped, i)
	}
	i := -1
	return slices.DeleteFunc(fs, func(found) bool { i++; return dropped[i] })
}

// explainedBy reports whether the event `other` explains at least three quarters of f's arrivals. The first result
// counts only that event's direct sound and reverberation. The second result also counts its distant echoes.
func (s *scene) explainedBy(f, other *fit) (own, echo bool) {
	owned, echoed := 0, 0
	for _, p := range f.picks {
		k := &s.picks[p]
		h := s.expectArrival(other, &s.sensors[k.sensor])
		switch d := k.timeS - h.timeS; {
		case h.claims(s, k):
			owned++
		case !h.outOfReach && d > 0 && d < echoTimeS:
			echoed++
		}
	}
	bulk := sameshot.Bulk(len(f.picks))
	return owned >= bulk, owned+echoed >= bulk
}
