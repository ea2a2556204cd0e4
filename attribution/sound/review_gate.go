package sound

import (
	"math"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// gated is a sound that may be fitted, and how much later it came than the same round of the event would have.
type gated struct {
	sound int // into bundle.sounds
	later treaty.Time
}

// lead is a sound that may be of the event of a review, from one of its places.
type lead struct {
	sound int     // into bundle.sounds
	after float64 // how long after the event it came, seconds
	way   float64 // metres
	slack float64 // seconds, beyond what the air on the way leaves open
}

// open reports whether the sound may have come so far so fast, in some air.
func (l *lead) open(a *air, tol float64) bool {
	travel := l.way / a.c
	return math.Abs(l.after-travel) < l.slack+num.Mul(float64(3*tol)+0.01, travel)
}

// tolerance is by which part the air leaves a travel time open.
func (a *air) tolerance() float64 { return math.Sqrt(num.Sq(a.speedSigma) + num.Sq(a.windSigma/a.c)) }

// soundsNear lists the sounds that could belong to the event or to a rival explanation of it: near the predictions of
// any of its places. It only narrows the work; a finding whose event lies outside falls silent, never wrong. The air is
// that of the nations kept, or one left out would still have its say in what the others may tell; most runs share one
// air, and the list with it.
func (q *Review) soundsNear(keep []bool) []gated {
	a := q.airOf(keep)
	if q.gate != nil && a == q.air {
		return q.gate
	}
	if q.leads == nil {
		q.leads = q.findLeads(0, 0, len(q.sounds))
	}
	q.gate, q.air = openIn(&a, q.leads, 0), a
	return q.gate
}

// openIn lists the sounds of leads that are open in some air.
func openIn(a *air, leads []lead, later treaty.Time) []gated {
	out := make([]gated, 0, len(leads))
	tol := a.tolerance()
	for i := range leads {
		l := &leads[i]
		if n := len(out); (n == 0 || out[n-1].sound != l.sound) && l.open(a, tol) {
			out = append(out, gated{l.sound, later})
		}
	}
	return out
}

// findLeads lists what soundsNear may find in the air of any set of nations, by sound: an hour has thousands, and few
// that could be of one event. It looks at some sounds, of a round so much later.
func (q *Review) findLeads(later treaty.Time, from, until int) []lead {
	e := q.event
	out := []lead{}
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
	// open reports whether a sound that has come so far may come so long after the event.
	open := func(after, way, slack float64) bool {
		soon, late := way/fast, way/slow
		most := slack + num.Mul(part, late) + 0.001 // and what rounding may do
		return after > soon-most && after < late+most
	}
	ways := make([]float64, 0, int(len(q.stations)*len(mix)))
	for i := range q.stations {
		at := f.FromECEF(q.stations[i].ecef)
		for k := range places {
			v := at.Sub(places[k])
			ways = append(ways, num.Norm3(v[0], v[1], v[2]))
		}
	}
	for i := from; i < until; i++ {
		n := q.sounds[i].station
		st := &q.stations[n]
		for k := range mix {
			after, way := float64(q.sounds[i].at-later-mix[k].Time)/1e9, ways[int(n*len(mix))+k]
			// mostly so, and then its detection need not be looked at
			if !st.moved && !open(after, way, coda+st.vague) {
				continue
			}
			d := q.ev[q.sounds[i].ev].Detection
			if st.moved {
				v := f.Local(d.Pose.Position).Sub(places[k])
				way = num.Norm3(v[0], v[1], v[2])
			}
			if l := (lead{i, after, way, coda + float64(6*float64(d.Time.SigmaNs)/1e9)}); open(after, way, l.slack) && !e.OfOther(q.ev[q.sounds[i].ev].Ref) {
				out = append(out, l)
			}
		}
	}
	return out
}

// airBounds bounds what airOf may come to, whoever is kept: a median lies between the least and the most. part is the
// most that the air leaves open of a travel time.
func (q *Review) airBounds() (slow, fast, part float64) {
	p := q.p
	low, high := p.Temperature, p.Temperature
	for n := range q.medians {
		if v := &q.medians[n]; v.warm {
			low, high = min(low, v.temp), max(high, v.temp)
		}
	}
	slow, fast = soundAt(low), soundAt(high)
	widest := air{
		c: slow, speedSigma: max(p.MetSpeedSigma, p.SpeedSigma+0.02),
		windSigma: max(p.WindSigma, p.MetWindSigma, p.StillWindSigma),
	}
	return slow, fast, float64(3*widest.tolerance()) + 0.01
}
