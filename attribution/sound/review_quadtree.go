package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/num"
)

// Two or three arrivals do not say where a shot was: any place on a curve fits them, or two places far apart. Whose
// side it was on they often say all the same. So the ground is divided into squares, and each gets its odds: how
// much likelier it is that all was heard as it was, and not heard where it was not, if the shot came from there than
// if it was chance.

// square is a piece of the ground.
type square struct{ x, y, odds float64 }

// squares are the ground around an event, as one scene's sensors have it.
type squares struct {
	s     *scene
	c     *cluster
	own   []bool    // by pick: it is one of the event's
	ears  []*sensor // that heard anything
	first int       // the pick that surely is the event's: when the shot was follows from it
	fit   fit       // a shot from the square that is looked at
	best  float64   // the highest odds so far
	all   []square
	known []ground.Vec // where the event may have been, as all have it
	left  int          // squares that may still be looked at
	near  []listener   // of the last square
}

const (
	// ground squares begin with, half of one's side in metres: no rifle is heard further. From heardFrom on it is
	// asked who should have heard it, and smallest are not divided.
	largest, heardFrom, smallest = 5120, 320, 20
	// unlikely is by how much less likely than the best squares may be before they are left out.
	unlikely = 1e-3
	// mostSquares and mostLooks bound the work.
	mostSquares, mostLooks = 4000, 40_000
	// mostOdds bounds what a flood of arrivals adds up to.
	mostOdds = 1e250
	// ofEvent is how much more one of the event's own arrivals counts than another, which may be of something else.
	ofEvent = 30
	// tail is how fast the odds of an arrival fall that is early or late: not as fast as a Gaussian's, as some are
	// late.
	tail = 5
)

// look finds the likely squares if a pick is surely the event's.
func (h *squares) look(first int) {
	h.first = first
	at := h.s.sensors[h.s.picks[first].sensor].at
	h.fit.v = [nBase]float64{nZ: at[2], nWE: h.s.air.wind[0], nWN: h.s.air.wind[1]}
	for _, p := range h.known { // what is much less likely than where it was found before need not be divided
		h.best = max(h.best, float64(h.timing(p[0], p[1], smallest)*h.hearing(heardFrom)))
	}
	h.divide(at[0], at[1], largest, 1, 1)
}

// divide looks at the four quarters of a square, the likeliest first. heard are the odds of who heard it and who did
// not.
func (h *squares) divide(x, y, half, heard, odds float64) {
	if half == smallest {
		h.best = max(h.best, odds)
		h.all = append(h.all, square{x, y, odds})
		return
	}
	half /= 2
	type quarter struct{ x, y, heard, odds float64 }
	var qs [4]quarter
	for i, way := range [...][2]float64{{-1, -1}, {-1, 1}, {1, -1}, {1, 1}} {
		q := quarter{x: x + float64(way[0]*half), y: y + float64(way[1]*half), heard: heard}
		q.odds = h.timing(q.x, q.y, half)
		if half == heardFrom && q.odds > 0 {
			q.heard = h.hearing(half)
		}
		q.odds = float64(q.odds * q.heard)
		qs[i] = q
	}
	h.left -= len(qs)
	slices.SortStableFunc(qs[:], func(a, b quarter) int { return cmp.Compare(b.odds, a.odds) })
	for _, q := range qs {
		if q.odds > float64(unlikely*h.best) && !h.tooMany() {
			h.divide(q.x, q.y, half, q.heard, q.odds)
		}
	}
}

// tooMany says that the arrivals leave nearly everything open.
func (h *squares) tooMany() bool { return h.left < 0 || len(h.all) > mostSquares }

// travel is how long sound takes from the middle of the square that is looked at, and moveTo sets that.
func (h *squares) travel(sn *sensor) float64 { return h.s.predict(&h.fit.v, sn, nil) - h.fit.v[nT] }

func (h *squares) moveTo(x, y float64) {
	k := &h.s.picks[h.first]
	h.fit.v[nX], h.fit.v[nY] = x, y
	h.fit.v[nT] = k.t - h.travel(&h.s.sensors[k.sensor])
}

// timing are the odds of when everybody heard it, for the likeliest place in a square. There must be two nations: 0,
// if nobody else than the first one's heard it then.
func (h *squares) timing(x, y, half float64) float64 {
	s, first := h.s, &h.s.picks[h.first]
	h.moveTo(x, y)
	slack, within := float64(2.9*half)/s.air.c, 0.0 // between a square's middle and its corner, for two sensors
	if half == smallest {
		slack, within = 0, num.Sq(float64(0.8*half)/s.air.c)
	}
	vague := num.Sq(s.air.tolerance()) + num.Sq(s.p.Turbulence)
	common := num.Sq(first.sigma) + float64(vague*num.Sq(first.t-h.fit.v[nT])) + within
	all, another := 1.0, false
	for _, sn := range h.ears {
		if sn == &s.sensors[first.sensor] {
			continue
		}
		best, now, travel := 1.0, false, h.travel(sn) // 1: what it heard was something else
		for _, p := range sn.picks {
			k := &s.picks[p]
			if k.offPitch(first.pitch) > mostOffPitch {
				continue
			}
			v := num.Sq(k.sigma) + float64(vague*num.Sq(travel)) + common
			off := max(0, math.Abs(k.t-h.fit.v[nT]-travel)-slack)
			others := sn.lambda
			if k.follows {
				others = sn.echoes
			}
			if hopeless(others, v, off) {
				continue
			}
			odds := 1 / float64(others*math.Sqrt(v)*2.5066282746310002*cubed(1+num.Sq(off)/float64(tail*v)))
			if odds > 1 && h.own[p] {
				odds = float64(odds * ofEvent)
			}
			if odds > best {
				best, now = odds, !k.again
			}
		}
		all = min(mostOdds, float64(all*best))
		another = another || now && sn.nation != s.sensors[first.sensor].nation
	}
	if !another {
		return 0
	}
	return all
}

// hopeless reports that timing would give an arrival odds below 1, as it does for most. It compares the square of their
// inverse, which takes no root and no division; 6.28 is a little less than 2 pi, for what rounding may do. others is
// the rate of false arrivals, v the variance of this one's time, off how many seconds it is early or late.
func hopeless(others, v, off float64) bool {
	w := float64(tail * v)
	return float64(num.Sq(num.Mul(others, cubed(w+num.Sq(off))))*v*6.28) > num.Sq(cubed(w))
}

func cubed(x float64) float64 { return float64(num.Sq(x) * x) }

// listener is a sensor that could have heard a shot from the square that is looked at.
type listener struct {
	*sensor
	heard bool
	away  float64
}

// listeners are those that heard something then, or would have told if they had.
func (h *squares) listeners(half float64) []listener {
	s, slack, all := h.s, float64(2.9*half)/h.s.air.c+coda, h.near[:0]
	for _, i := range h.c.sensors {
		sn := &s.sensors[i]
		away := s.distanceTo(sn, &h.fit)
		if away > sn.reach {
			continue
		}
		heard := false
		if len(sn.picks) > 0 {
			at := h.fit.v[nT] + h.travel(sn)
			heard = slices.ContainsFunc(sn.picks, func(p int) bool { return math.Abs(s.picks[p].t-at) < slack })
		}
		if heard || s.covers(sn, &h.fit) && !s.inputLost(sn, &h.fit) {
			all = append(all, listener{sn, heard, away})
		}
	}
	h.near = all
	return all
}

// hearing are the odds that those who heard something then would hear it, and the others would not, as in score.go.
func (h *squares) hearing(half float64) (best float64) {
	s, near := h.s, h.listeners(half)
	least := num.Exp(-s.p.QuietCap)
	silence := make([]float64, len(s.nations))
	for _, loud := range [...]float64{0.125, 0.25, 0.5, 1} {
		for n := range silence {
			silence[n] = 1
		}
		odds := 1.0
		for _, l := range near {
			if l.heard {
				odds = float64(odds * l.hearingOdds(l.away, loud))
			} else if silence[l.nation] > least {
				silence[l.nation] = float64(silence[l.nation] * (1 - l.hearingOdds(l.away, loud)))
			}
		}
		for _, quiet := range silence {
			odds = float64(odds * max(least, quiet))
		}
		best = max(best, odds)
	}
	return best
}
