// Package verdicts holds the helpers that packages tally and inquiry both use to build verdicts. They compute the
// medians of the nations' estimates, word the signed summaries, and identify acts that may not be judged again. The
// package is pure, and uses only integers.
package verdicts

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// LowerMedian returns the middle element of a sorted list, or the lower of the two middle ones. It returns zero for an
// empty list. If fewer than half of the values are Byzantine, the result lies within the range of the honest values.
// That holds for the values of all nations (at least 3f+1), and for those of a quorum (at least 2f+1).
func LowerMedian[T any](sorted []T) (m T) {
	if len(sorted) == 0 {
		return m
	}
	return sorted[(len(sorted)-1)/2]
}

// Median returns the lower median of one field of the votes.
func Median[V any, T cmp.Ordered](votes []V, field func(V) T) T {
	return LowerMedian(sortedValues(votes, field))
}

// MedianPosition returns the lower median of each coordinate of the votes' positions.
func MedianPosition[V any](votes []V, position func(V) treaty.Position) treaty.Position {
	return treaty.Position{
		LatE7: Median(votes, func(v V) int64 { return position(v).LatE7 }),
		LonE7: Median(votes, func(v V) int64 { return position(v).LonE7 }),
		HAEmm: Median(votes, func(v V) int64 { return position(v).HAEmm }),
	}
}

// Mode returns the most frequent value of one field of the votes. In a tie it returns the lowest.
func Mode[V any, T cmp.Ordered](votes []V, field func(V) T) (best T) {
	values, most := sortedValues(votes, field), 0
	for i := 0; i < len(values); {
		j := i
		for j < len(values) && values[j] == values[i] {
			j++
		}
		if j-i > most {
			best, most = values[i], j-i
		}
		i = j
	}
	return best
}

func sortedValues[V any, T cmp.Ordered](votes []V, field func(V) T) []T {
	values := make([]T, len(votes))
	for i, v := range votes {
		values[i] = field(v)
	}
	slices.Sort(values)
	return values
}

// FindClause returns the accord's clause with the given id, or nil.
func FindClause(net *treaty.Network, id treaty.ClauseID) *treaty.Clause {
	for i := range net.Accord.Clauses {
		if k := &net.Accord.Clauses[i]; k.ID == id {
			return k
		}
	}
	return nil
}
