package judging

import (
	"cmp"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// Late evidence is a measurement that is sealed long after it was made: for example by a sensor that buffered it, by a
// node that was offline, or at a crater on the next day. If it lies within the accord's horizon, the minute that it
// concerns is searched again (backfills.go).
//
// Late evidence is not independent, because it could be a copy of other nations' revealed detections. Each nation's
// late evidence is limited for each minute, so that a nation that sends noise costs the others only a bounded time.

const (
	// maxLateBatches bounds the batches with late evidence that are read from one nation for one minute. The first to
	// arrive are kept.
	maxLateBatches = 8
	// A late detection is vague if its time is too uncertain to tell which minute to search again. The minutes of the
	// maxNearCases known incidents nearest to it in time are searched instead. At most maxVague such detections of a
	// batch are considered.
	maxNearCases, maxVague = 8, 16
)

// lateBatches indexes the batches with late detections, by each minute whose events they may concern.
type lateBatches map[span][]lateBatch

type lateBatch struct {
	batchRef
	nation treaty.Nation
}

// add indexes the late detections of a batch, and returns the minutes to search again. `cases` returns the times of the
// known incidents. overLimit reports that the nation has exceeded maxLateBatches or maxVague.
func (l lateBatches) add(
	ref batchRef, b *treaty.Batch, end, horizon treaty.Time, cases func() []treaty.Time,
) (again []span, overLimit bool) {
	vague := 0
	for i := range b.Detections {
		d := &b.Detections[i]
		if !search.IsLate(d, end) || d.Time.Value < horizon {
			continue
		}
		if off := search.TimeUncertainty(d); off <= search.SoundTravel {
			for s := spanOf(d.Time.Value.Add(-search.SoundTravel - off)); s <= spanOf(d.Time.Value.Add(off)); s++ {
				again = append(again, s)
			}
			continue
		}
		if vague++; vague > maxVague {
			continue
		}
		for _, t := range nearestTimes(cases(), d) {
			again = append(again, spanOf(t))
		}
	}
	slices.Sort(again)
	again = slices.Compact(again)
	again = slices.DeleteFunc(again, func(s span) bool {
		full := l.count(s, b.Nation) >= maxLateBatches
		if !full {
			l[s] = append(l[s], lateBatch{ref, b.Nation})
		}
		overLimit = overLimit || full
		return full
	})
	return again, overLimit || vague > maxVague
}

// count returns the number of a nation's batches that are indexed for a minute.
func (l lateBatches) count(s span, k treaty.Nation) (n int) {
	for _, b := range l[s] {
		if b.nation == k {
			n++
		}
	}
	return n
}

// lateDetections returns the late detections of a batch whose window ends at the given time.
func lateDetections(b *treaty.Batch, end treaty.Time) (late []attribution.Evidence) {
	for i := range b.Detections {
		if d := &b.Detections[i]; search.IsLate(d, end) {
			late = append(late, attribution.Evidence{Nation: b.Nation, Detection: d})
		}
	}
	return late
}

// nearestTimes returns those of the times ts that lie within the time uncertainty of the detection d. It returns at
// most maxNearCases of them, the nearest to the detection's time first. It modifies ts.
func nearestTimes(ts []treaty.Time, d *treaty.Detection) []treaty.Time {
	off := func(t treaty.Time) time.Duration { return t.Sub(d.Time.Value).Abs() }
	ts = slices.DeleteFunc(ts, func(t treaty.Time) bool { return off(t) > search.TimeUncertainty(d) })
	slices.SortFunc(ts, func(a, b treaty.Time) int { return cmp.Or(cmp.Compare(off(a), off(b)), cmp.Compare(a, b)) })
	return ts[:min(len(ts), maxNearCases)]
}

// of returns the batches with late detections that may concern the given minute.
func (l lateBatches) of(s span) (refs []batchRef) {
	for _, b := range l[s] {
		refs = append(refs, b.batchRef)
	}
	return refs
}

// forget drops the minutes that ended before the given time.
func (l lateBatches) forget(horizon treaty.Time) {
	for s := range l {
		if s.ends() < horizon {
			delete(l, s)
		}
	}
}
