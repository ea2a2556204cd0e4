package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/num"
)

// Two or three arrivals do not locate a shot. Two arrivals fit any point of a hyperbola, and three may fit two distant
// points. Yet they often show on which side of the contact line the shot was fired. So the ground is subdivided as a
// quadtree, and each square gets a likelihood ratio. The ratio says how much likelier the observed arrivals and
// silences are for a shot in that square than for noise alone.

// square is a leaf of the quadtree: its centre in metres, and its likelihood ratio.
type square struct{ x, y, odds float64 }

// quadtree holds the state of the search for all squares from which a shot may have come.
type quadtree struct {
	s         *scene
	c         *cluster
	own       []bool    // by arrival: true if the search assigned it to the event (Event.Members)
	detecting []*sensor // the sensors that have arrivals
	alike     [][]int   // by element of `detecting`: its arrivals whose period agrees with the anchor's
	anchor    int       // the arrival assumed to belong to the event, which fixes the origin time
	fit       fit       // the hypothesis of a shot from the current square
	best      float64   // the highest likelihood ratio so far
	leaves    []square
	known     []ground.Vec // the event's possible locations, from all nations' evidence
	budget    int          // the number of squares that may still be evaluated
	near      []listener   // scratch buffer for quadtree.listeners
}

const (
	// These are half-widths of squares, in metres. The root square, of rootHalfM, covers the range at which a rifle is
	// audible. Detection probabilities are computed for squares of detectionHalfM, and reused within them. Squares of
	// leafHalfM are not subdivided.
	rootHalfM, detectionHalfM, leafHalfM = 5120, 320, 20
	// A square is discarded if its likelihood ratio is below pruneRatio times the best one.
	pruneRatio = 1e-3
	// maxLeaves and maxEvaluations limit the work of one search.
	maxLeaves, maxEvaluations = 4000, 40_000
	// maxOdds caps the product of the arrivals' odds, which could overflow if there are very many arrivals.
	maxOdds = 1e250
	// memberWeight multiplies the odds of an arrival that the search assigned to the event (Event.Members). Any other
	// arrival counts less, because it may have another source.
	memberWeight = 30
	// tailDof is the degrees of freedom of the Student's t distribution of residuals. Its heavy tails allow for
	// arrivals that obstacles delay.
	tailDof = 5
)

// explore appends to h.leaves the squares from which the shot may have come. It assumes that the arrival
// s.picks[anchor] belongs to the shot.
func (h *quadtree) explore(anchor int) {
	h.anchor, h.alike = anchor, make([][]int, len(h.detecting))
	for i, sn := range h.detecting {
		h.alike[i] = slices.DeleteFunc(slices.Clone(sn.picks), func(p int) bool {
			return h.s.picks[p].periodDeviation(h.s.picks[anchor].logPeriod) > maxPeriodDeviation
		})
	}
	at := h.s.sensors[h.s.picks[anchor].sensor].at
	h.fit.state = [stateDim]float64{iUp: at[2], iWindEast: h.s.air.windMps[0], iWindNorth: h.s.air.windMps[1]}
	for _, p := range h.known { // initialize h.best, so that unlikely squares are pruned early
		h.best = max(h.best, float64(h.timingOdds(p[0], p[1], leafHalfM)*h.detectionLikelihood(detectionHalfM)))
	}
	h.divide(at[0], at[1], rootHalfM, 1, 1)
}

// divide subdivides the square with centre (x, y) and half-width `half` recursively, likeliest quarter first. `odds` is
// the square's likelihood ratio. It is the product of two factors: one for the times of arrival, and one, given as
// `heard`, for which sensors detected or missed the shot.
func (h *quadtree) divide(x, y, half, heard, odds float64) {
	if half == leafHalfM {
		h.best = max(h.best, odds)
		h.leaves = append(h.leaves, square{x, y, odds})
		return
	}
	half /= 2
	type quarter struct{ x, y, heard, odds float64 }
	var qs [4]quarter
	for i, way := range [...][2]float64{{-1, -1}, {-1, 1}, {1, -1}, {1, 1}} {
		q := quarter{x: x + float64(way[0]*half), y: y + float64(way[1]*half), heard: heard}
		q.odds = h.timingOdds(q.x, q.y, half)
		if half == detectionHalfM && q.odds > 0 {
			q.heard = h.detectionLikelihood(half)
		}
		q.odds = float64(q.odds * q.heard)
		qs[i] = q
	}
	h.budget -= len(qs)
	slices.SortStableFunc(qs[:], func(a, b quarter) int { return cmp.Compare(b.odds, a.odds) })
	for _, q := range qs {
		if q.odds > float64(pruneRatio*h.best) && !h.exhausted() {
			h.divide(q.x, q.y, half, q.heard, q.odds)
		}
	}
}

// exhausted reports whether the search has reached a limit on its work. That happens if very many squares are likely,
// so the arrivals barely constrain the place.
func (h *quadtree) exhausted() bool { return h.budget < 0 || len(h.leaves) > maxLeaves }

// travel returns the travel time from the centre of the current square to sn, in seconds.
func (h *quadtree) travel(sn *sensor) float64 {
	return h.s.predict(&h.fit.state, sn, nil) - h.fit.state[iTime]
}

// moveTo puts the hypothetical shot at (x, y), with the origin time that the arrival h.anchor implies.
func (h *quadtree) moveTo(x, y float64) {
	k := &h.s.picks[h.anchor]
	h.fit.state[iEast], h.fit.state[iNorth] = x, y
	h.fit.state[iTime] = k.timeS - h.travel(&h.s.sensors[k.sensor])
}

// timingOdds returns the likelihood ratio of the times of arrival, for the best place in the square at (x, y). The
// arrival h.anchor fixes the origin time. The result is 0 unless a second nation, besides the anchor's, also has a
// matching arrival. An arrival of another shot from the same place does not meet that condition.
func (h *quadtree) timingOdds(x, y, half float64) float64 {
	s, anchor := h.s, &h.s.picks[h.anchor]
	h.moveTo(x, y)
	// The shot may lie in a corner of the square and not at its centre. `slack` allows for the resulting error in two
	// travel times: to the anchor arrival's sensor, and to the sensor that is compared with it.
	slack, within := float64(2.9*half)/s.air.speedMps, 0.0
	if half == leafHalfM {
		slack, within = 0, num.Sq(float64(0.8*half)/s.air.speedMps)
	}
	relativeVariance := num.Sq(s.air.tolerance()) + num.Sq(s.p.Turbulence)
	common := num.Sq(anchor.sigmaS) + float64(relativeVariance*num.Sq(anchor.timeS-h.fit.state[iTime])) + within
	all, secondNation := 1.0, false
	for i, sn := range h.detecting {
		if sn == &s.sensors[anchor.sensor] || len(h.alike[i]) == 0 {
			continue
		}
		best, now, travel := 1.0, false, h.travel(sn) // odds of 1 mean that all arrivals at sn are false alarms
		for _, p := range h.alike[i] {
			k := &s.picks[p]
			v := num.Sq(k.sigmaS) + float64(relativeVariance*num.Sq(travel)) + common
			off := max(0, math.Abs(k.timeS-h.fit.state[iTime]-travel)-slack)
			falseRate := sn.falseAlarmRate
			if k.likelyEcho {
				falseRate = sn.echoRate
			}
			if belowEvenOdds(falseRate, v, off) {
				continue
			}
			odds := 1 / float64(falseRate*math.Sqrt(v)*2.5066282746310002*cubed(1+num.Sq(off)/float64(tailDof*v)))
			if odds > 1 && h.own[p] {
				odds = float64(odds * memberWeight)
			}
			if odds > best {
				best, now = odds, !k.otherRound
			}
		}
		all = min(maxOdds, float64(all*best))
		secondNation = secondNation || now && sn.nation != s.sensors[anchor.sensor].nation
	}
	if !secondNation {
		return 0
	}
	return all
}

// belowEvenOdds reports whether the odds that timingOdds would compute for an arrival are below 1. That is true of most
// arrivals, so a fast test pays. It compares the squared inverse of the odds with 1, which needs no root or division.
// The constant 6.28 is slightly less than 2π, to allow for rounding.
func belowEvenOdds(falseRate, variance, residualS float64) bool {
	w := float64(tailDof * variance)
	return float64(num.Sq(num.Mul(falseRate, cubed(w+num.Sq(residualS))))*variance*6.28) > num.Sq(cubed(w))
}

func cubed(x float64) float64 { return float64(num.Sq(x) * x) }

// listener is a sensor in range of the current square, and whether it has an arrival at the predicted time.
type listener struct {
	*sensor
	heard     bool
	distanceM float64
}

// listeners returns the sensors in range of the current square that either have an arrival at the predicted time, or
// were listening in that direction at that time.
func (h *quadtree) listeners(half float64) []listener {
	s, slack, all := h.s, float64(2.9*half)/h.s.air.speedMps+codaS, h.near[:0]
	for _, i := range h.c.sensors {
		sn := &s.sensors[i]
		away := s.distanceTo(sn, &h.fit)
		if away > sn.reachM {
			continue
		}
		heard := false
		if len(sn.picks) > 0 {
			at := h.fit.state[iTime] + h.travel(sn)
			heard = slices.ContainsFunc(sn.picks, func(p int) bool { return math.Abs(s.picks[p].timeS-at) < slack })
		}
		if heard || s.covers(sn, &h.fit) && !s.inputLost(sn, &h.fit) {
			all = append(all, listener{sn, heard, away})
		}
	}
	h.near = all
	return all
}

// detectionLikelihood returns the probability of the observed pattern of detections and misses for a shot from the
// current square. It uses the same detection model as scene.score.
func (h *quadtree) detectionLikelihood(half float64) (best float64) {
	s, near := h.s, h.listeners(half)
	least := num.Exp(-s.p.QuietCap)
	missProbability := make([]float64, len(s.nations))
	for _, halfRange := range [...]float64{0.125, 0.25, 0.5, 1} {
		for n := range missProbability {
			missProbability[n] = 1
		}
		odds := 1.0
		for _, l := range near {
			if l.heard {
				odds = float64(odds * l.detectionProbability(l.distanceM, halfRange))
			} else if missProbability[l.nation] > least {
				missProbability[l.nation] = float64(missProbability[l.nation] *
					(1 - l.detectionProbability(l.distanceM, halfRange)))
			}
		}
		for _, quiet := range missProbability {
			odds = float64(odds * max(least, quiet))
		}
		best = max(best, odds)
	}
	return best
}
