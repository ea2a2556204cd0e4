package sound

import (
	"math"
	"math/bits"
)

// accumulator is a histogram of sensors' votes over bins of origin time, for one grid cell. Most bins are empty, so it
// stores only the differences between adjacent bins. collectPeaks resets it.
type accumulator struct {
	change []int16  // by bin: its votes minus those of the previous bin
	marks  []uint64 // bitset of the bins i for which change[i] may be nonzero
}

// reserve grows the accumulator to at least the given number of bins.
func (b *accumulator) reserve(bins int) {
	if len(b.change) < bins {
		b.change, b.marks = make([]int16, bins), make([]uint64, bins/64+1)
	}
}

// vote adds one sensor's vote to each bin that could be the origin time of one of the sensor's arrivals. Only the bins
// with an index from `least` to `most` get votes. It returns the first and last bins that got a vote; the last is -1 if
// none did.
//
// `shift` is the time at which a sound emitted at the start of bin 0 would reach the sensor, and `slack` is added to
// each arrival's tolerance. Both are in seconds. perSecond is the number of bins per second.
func (b *accumulator) vote(v *voter, shift, slack, perSecond float64, least, most int) (first, last int) {
	change, marks, hs := b.change, b.marks, v.tolerancesS[:len(v.timesS)]
	first, last = math.MaxInt, -1
	for k, t := range v.timesS {
		at, h := t-shift, slack+hs[k]
		lo, hi := int(float64((at-h)*perSecond)), int(float64((at+h)*perSecond))
		lo, hi = max(lo, last+1, least), min(hi, most) // at most one vote per sensor and bin
		if lo > hi {
			continue
		}
		first, last = min(first, lo), hi
		change[lo]++
		change[hi+1]--
		marks[lo>>6] |= 1 << (lo & 63)
		marks[(hi+1)>>6] |= 1 << ((hi + 1) & 63)
	}
	return first, last
}

// peak is a local maximum of the vote histogram. `end` is the index of the first bin after the maximum.
type peak struct{ end, votes int }

// collectPeaks appends to `peaks` each local maximum that has at least `need` votes, and resets the accumulator. All
// votes must lie in the bins with an index from `first` to `last`.
func (b *accumulator) collectPeaks(peaks []peak, first, last, need int) []peak {
	changes, marks := b.change, b.marks
	votes, lastChange := 0, 1
	for w := first >> 6; w <= (last+1)>>6; w++ {
		for m := marks[w]; m != 0; m &= m - 1 {
			bin := w<<6 | bits.TrailingZeros64(m)
			change := int(changes[bin])
			changes[bin] = 0
			// This tests votes >= need && change < 0 && lastChange > 0 by the sign bits. One branch that is rarely
			// taken is faster than three unpredictable ones.
			if (need-1-votes)&change&-lastChange < 0 {
				peaks = append(peaks, peak{bin, votes})
			}
			if votes += change; change != 0 {
				lastChange = change
			}
		}
		marks[w] = 0
	}
	return peaks
}
