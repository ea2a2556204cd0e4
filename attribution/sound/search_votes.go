package sound

import (
	"math"
	"math/bits"
)

// ballot counts votes by bin of origin time. It keeps only where the count changes, and which bins those are: most bins
// of most cells are empty. Counting leaves it as empty as it was.
type ballot struct {
	change []int16
	marks  []uint64
}

// reserve makes room for so many bins.
func (b *ballot) reserve(bins int) {
	if len(b.change) < bins {
		b.change, b.marks = make([]int16, bins), make([]uint64, bins/64+1)
	}
}

// cast gives a sensor's vote to each bin from least to most in which one of its arrivals may have set out. shift is
// when a sound arrives that set out as bin 0 began, slack what widens each arrival's tolerance, perSecond how many bins
// a second has. It returns the first and the last bin that got a vote; the last is -1 if none did.
func (b *ballot) cast(v *voter, shift, slack, perSecond float64, least, most int) (first, last int) {
	change, marks, hs := b.change, b.marks, v.h[:len(v.t)]
	first, last = math.MaxInt, -1
	for k, t := range v.t {
		at, h := t-shift, slack+hs[k]
		lo, hi := int(float64((at-h)*perSecond)), int(float64((at+h)*perSecond))
		lo, hi = max(lo, last+1, least), min(hi, most) // it has one vote a bin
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

// peak is some bins with more votes than those before and after them; end is the bin after them.
type peak struct{ end, votes int }

// count appends the peaks that have at least need votes. All votes lie in the bins from first to last.
func (b *ballot) count(peaks []peak, first, last, need int) []peak {
	changes, marks := b.change, b.marks
	votes, before := 0, 1 // before: the last change
	for w := first >> 6; w <= (last+1)>>6; w++ {
		for m := marks[w]; m != 0; m &= m - 1 {
			bin := w<<6 | bits.TrailingZeros64(m)
			change := int(changes[bin])
			changes[bin] = 0
			// Enough votes, they fall, and they rose before: three signs in one test, as a processor cannot foresee any
			// of them, but seldom do all hold.
			if (need-1-votes)&change&-before < 0 {
				peaks = append(peaks, peak{bin, votes})
			}
			if votes += change; change != 0 {
				before = change
			}
		}
		marks[w] = 0
	}
	return peaks
}
