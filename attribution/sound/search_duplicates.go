package sound

import (
	"math"
	"slices"

	"truceline/attribution/num"
	"truceline/internal/sameshot"
)

// coda is how long echoes of a first arrival trouble a sensor, in seconds.
const coda = sameshot.Coda

// echoTime is how long after the sound itself a hill or a wood may still throw it back, in seconds.
const echoTime = sameshot.EchoTime

// hearing is how an event comes to one sensor: when, after what travel, and how much later or earlier than that an
// arrival there may be and still be of this event.
type hearing struct {
	at, travel, slack float64
	outOfReach        bool // as far as the sensor says itself
	inaudible         bool // however loud it was, and the wind
}

// hearing predicts an event at a sensor. An event is fitted to the sensors within reach of each other, but those
// further off hear it too, unless they say that they do not hear so far, and there the air on the way makes the
// prediction vague. What is not counted as the event's own there would be left over and look like an event elsewhere.
func (s *scene) hearing(f *fit, sn *sensor) hearing {
	h := hearing{at: s.predict(&f.v, sn, nil)}
	h.travel = h.at - f.v[nT]
	r := float64(h.travel * s.air.c)
	if r > float64(1.2*sn.reach) {
		most := s.p.HearingRange // of a sensor that does not say how far it hears
		if sn.stated > 0 {
			most = min(most, sn.stated)
		}
		h.outOfReach, h.inaudible = r > float64(1.2*most), r > float64(1.2*s.p.HearingRange)
		h.slack = float64(2 * h.travel * math.Sqrt(num.Sq(s.air.speedSigma)+num.Sq(s.air.windSigma/s.air.c)))
	}
	return h
}

// own reports whether an arrival is the event's sound or its coda.
func (h *hearing) own(s *scene, k *pick) bool {
	return !h.outOfReach && h.explains(s, k, coda)
}

// explains reports whether an arrival is at the predicted time, or at most late seconds after it.
func (h *hearing) explains(s *scene, k *pick, late float64) bool {
	d := k.t - h.at
	return d < max(late, h.slack) && d > -float64(sameshot.ArrivalSigmas*s.sigmaAt(k, h.travel))-h.slack
}

// dropDuplicates drops what is not an event of its own. Three quarters of its arrivals are another's: its sound far off,
// or, if they are also fewer than half as many, its echoes. A second shot from there would be heard as widely as the
// first. Nor is it an event of its own if it is patched together.
func (s *scene) dropDuplicates(fs []found) []found {
	gone := make([]bool, len(fs))
	far := s.farthestApart()
	for i := range slices.Backward(fs) { // the best were found first
		for k := range fs {
			if k == i || math.Abs(fs[k].fit.v[nT]-fs[i].fit.v[nT]) > far {
				continue
			}
			own, echo := s.ofAnother(&fs[i].fit, &fs[k].fit)
			// liars are few: their event swallows no large one
			own = own && len(fs[k].fit.picks) >= len(fs[i].fit.picks)/3
			if own && fs[k].rank <= fs[i].rank { // each other's: the better one stays
				mutual, _ := s.ofAnother(&fs[k].fit, &fs[i].fit)
				own = !mutual
			}
			if own || echo && len(fs[i].fit.picks) < len(fs[k].fit.picks)/2 {
				gone[i] = true
			}
		}
		gone[i] = gone[i] || s.patched(fs, gone, i)
	}
	i := -1
	return slices.DeleteFunc(fs, func(found) bool { i++; return gone[i] })
}

// ofAnother reports whether three quarters of a fit's arrivals are those of another, and whether they are if its echoes
// count too.
func (s *scene) ofAnother(f, other *fit) (own, echo bool) {
	owned, echoed := 0, 0
	for _, p := range f.picks {
		k := &s.picks[p]
		h := s.hearing(other, &s.sensors[k.sensor])
		switch d := k.t - h.at; {
		case h.own(s, k):
			owned++
		case !h.outOfReach && d > 0 && d < echoTime:
			echoed++
		}
	}
	bulk := sameshot.Bulk(len(f.picks))
	return owned >= bulk, owned+echoed >= bulk
}
