package tally

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// lowerMedian is the element in the middle of a sorted list, the lower one of two. Of m values of which at most
// (m-1)/2 are lies it is never outside the honest range: as many or more values stand on either side of it.
// Every list here is a roster (m = n >= 3f+1) or a quorum (m >= q >= 2f+1).
func lowerMedian[T any](sorted []T) (m T) {
	if len(sorted) == 0 {
		return m
	}
	return sorted[(len(sorted)-1)/2]
}

// medianOf is the lower median of one number of each attestation.
func medianOf[T cmp.Ordered](as []*attestation, of func(*attestation) T) T {
	vs := make([]T, len(as))
	for i, a := range as {
		vs[i] = of(a)
	}
	slices.Sort(vs)
	return lowerMedian(vs)
}

// medianPosition returns the lower median of each coordinate.
func medianPosition(group []*attestation) treaty.Position {
	return treaty.Position{
		LatE7: medianOf(group, func(a *attestation) int64 { return a.Position.LatE7 }),
		LonE7: medianOf(group, func(a *attestation) int64 { return a.Position.LonE7 }),
		HAEmm: medianOf(group, func(a *attestation) int64 { return a.Position.HAEmm }),
	}
}

// mostNamed is the value that most attestations name, the lowest of several.
func mostNamed[T cmp.Ordered](as []*attestation, of func(*attestation) T) (best T) {
	vs := make([]T, len(as))
	for i, a := range as {
		vs[i] = of(a)
	}
	slices.Sort(vs)
	most := 0
	for i := 0; i < len(vs); {
		j := i
		for j < len(vs) && vs[j] == vs[i] {
			j++
		}
		if j-i > most {
			best, most = vs[i], j-i
		}
		i = j
	}
	return best
}

// sortTimes puts times in ascending order.
func sortTimes(ts []treaty.Time) { slices.Sort(ts) }

// replaceTime changes one value of a sorted list to a later one and keeps it sorted.
func replaceTime(ts []treaty.Time, was, now treaty.Time) {
	i, _ := slices.BinarySearch(ts, was)
	for ; i+1 < len(ts) && ts[i+1] < now; i++ {
		ts[i] = ts[i+1]
	}
	ts[i] = now
}
