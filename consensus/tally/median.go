package tally

import (
	"slices"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// medianTime returns the lower median of the times of the act in a group of attestations.
func medianTime(group []*attestation) treaty.Time {
	return verdicts.Median(group, func(a *attestation) treaty.Time { return a.Time })
}

// medianPosition returns the lower median of each coordinate in a group of attestations.
func medianPosition(group []*attestation) treaty.Position {
	return verdicts.MedianPosition(group, func(a *attestation) treaty.Position { return a.Position })
}

// replaceTime replaces the element `was` of the sorted list ts by the later time `now`, and keeps the list sorted.
func replaceTime(ts []treaty.Time, was, now treaty.Time) {
	i, _ := slices.BinarySearch(ts, was)
	for ; i+1 < len(ts) && ts[i+1] < now; i++ {
		ts[i] = ts[i+1]
	}
	ts[i] = now
}
