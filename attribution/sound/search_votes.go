package sound

import (
	"math"
	"math/bits"
)

// accumulator is a histogram of sensors' votes over bins of origin time, for one place. Most bins are empty, so it
// stores only the differences between adjacent bins.
type accumulator struct {
	binScale
	first, last int      // the range of bins that have votes
	change      []int16  // by bin: its votes minus those of the previous bin
	marks       []uint64 // bitset of the bins i for which change[i] may be nonzero
	edges       []edge
}

// binScale maps origin times to bins.
type binScale struct {
	perSecond   float64
	least, most int // the range of bins that may get votes
}

// reset gives an accumulator without votes the given bins.
func (a *accumulator) reset(bins int, perSecond float64) {
	if len(a.change) < bins+2 {
		a.change, a.marks = make([]int16, bins+2), make([]uint64, (bins+2)/64+1)
	}
	a.binScale, a.first, a.last = binScale{perSecond, 0, bins - 1}, math.MaxInt, -1
}

func (a binScale) binOf(seconds float64) int { return int(float64(seconds * a.perSecond)) }

// binsOf returns the first and the last bin that could be the origin time of an arrival.
func (a binScale) binsOf(k votingArrival, b ballot) (lo, hi int) {
	at, h := k.timeS-b.shiftS, b.slackS+k.toleranceS
	return max(a.binOf(at-h), a.least), min(a.binOf(at+h), a.most)
}

// vote adds one sensor's vote to each bin that could be the origin time of one of its arrivals.
func (a *accumulator) vote(arrivals []votingArrival, b ballot) {
	scale, change, marks, first, last := a.binScale, a.change, a.marks, a.first, -1
	for _, k := range arrivals {
		lo, hi := scale.binsOf(k, b)
		if lo = max(lo, last+1); lo > hi { // at most one vote per sensor and bin
			continue
		}
		first, last = min(first, lo), hi
		change[lo]++
		change[hi+1]--
		marks[lo>>6] |= 1 << (lo & 63)
		marks[(hi+1)>>6] |= 1 << ((hi + 1) & 63)
	}
	a.first, a.last = first, max(a.last, last)
}

// edge is a bin at which the number of votes changes, with the new number.
type edge struct{ bin, votes int }

// collect returns the edges that have at least `need` votes on either side, and removes all votes.
func (a *accumulator) collect(need int) []edge {
	changes, marks, edges, votes := a.change, a.marks, a.edges[:0], 0
	for w := a.first >> 6; w <= (a.last+1)>>6; w++ {
		for m := marks[w]; m != 0; m &= m - 1 {
			bin := w<<6 | bits.TrailingZeros64(m)
			before := votes
			votes, changes[bin] = votes+int(changes[bin]), 0
			if max(before, votes) >= need && votes != before {
				edges = append(edges, edge{bin, votes})
			}
		}
		marks[w] = 0
	}
	a.first, a.last, a.edges = math.MaxInt, -1, edges
	return edges
}

// appendAgreeing appends to `out` those of a sensor's arrivals that vote for a bin with enough votes. `edges` is the
// result of collect.
func (w *sweeper) appendAgreeing(out, arrivals []votingArrival, b ballot, edges []edge) []votingArrival {
	next := 0 // the first edge after the arrival's first bin
	for _, k := range arrivals {
		lo, hi := w.binsOf(k, b)
		for ; next > 0 && edges[next-1].bin > lo; next-- {
		}
		for ; next < len(edges) && edges[next].bin <= lo; next++ {
		}
		if lo <= hi && next < len(edges) && (edges[next].bin <= hi || next > 0 && edges[next-1].votes >= w.need) {
			out = append(out, k)
		}
	}
	return out
}
