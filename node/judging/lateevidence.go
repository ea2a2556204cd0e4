package judging

import (
	"cmp"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// What is measured long before it is sealed is looked at too, as far back as the accord's horizon: a sensor that
// buffered, a node that was away, a crater that is measured the next day. The minute that it is about is searched again
// (backfills.go), with it.
//
// It is not independent witness: by then the others have revealed what they heard, and anybody could seal a copy. And
// one nation has only so much of it in each minute, so its noise costs the others a bounded time.

const (
	// maxLateBatches bounds how many of a nation's late batches are read for one span, the first ones that came.
	maxLateBatches = 8
	// maxNearCases is how many cases a late detection may concern that is dated no better than to hours, and maxVague
	// how many such detections of a batch are looked at.
	maxNearCases, maxVague = 8, 16
)

// lateBatches is the batches with late detections, by the spans whose events they may tell of.
type lateBatches map[span]map[treaty.Nation][]batchRef

// add notes the late detections of a batch. It returns the spans that are to be searched again. cases are the times of
// those that are known. overLimit reports that the nation has exceeded maxLateBatches or maxVague.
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
		for _, t := range nearest(cases(), d) {
			again = append(again, spanOf(t))
		}
	}
	slices.Sort(again)
	again = slices.Compact(again)
	again = slices.DeleteFunc(again, func(s span) bool {
		if l[s] == nil {
			l[s] = map[treaty.Nation][]batchRef{}
		}
		full := len(l[s][b.Nation]) >= maxLateBatches
		if !full {
			l[s][b.Nation] = append(l[s][b.Nation], ref)
		}
		overLimit = overLimit || full
		return full
	})
	return again, overLimit || vague > maxVague
}

// lateIn returns the late detections of a batch.
func lateIn(b *treaty.Batch, end treaty.Time) (late []attribution.Evidence) {
	for i := range b.Detections {
		if d := &b.Detections[i]; search.IsLate(d, end) {
			late = append(late, attribution.Evidence{Nation: b.Nation, Detection: d})
		}
	}
	return late
}

// nearest are the times within a detection's uncertainty, the nearest maxNearCases of them.
func nearest(ts []treaty.Time, d *treaty.Detection) []treaty.Time {
	off := func(t treaty.Time) time.Duration { return t.Sub(d.Time.Value).Abs() }
	ts = slices.DeleteFunc(ts, func(t treaty.Time) bool { return off(t) > search.TimeUncertainty(d) })
	slices.SortFunc(ts, func(a, b treaty.Time) int { return cmp.Or(cmp.Compare(off(a), off(b)), cmp.Compare(a, b)) })
	return ts[:min(len(ts), maxNearCases)]
}

// of is the late batches for a span.
func (l lateBatches) of(s span) (refs []batchRef) {
	for _, rs := range l[s] { // in any order: the evidence is sorted
		refs = append(refs, rs...)
	}
	return refs
}

// forget drops the spans before a time.
func (l lateBatches) forget(horizon treaty.Time) {
	for s := range l {
		if s.ends() < horizon {
			delete(l, s)
		}
	}
}
