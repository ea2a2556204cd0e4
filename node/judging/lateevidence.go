package judging

import (
	"cmp"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/treaty"
)

// What is measured long before it is sealed is looked at too, as far back as the accord's horizon: a sensor that
// buffered, a node that was away, a crater that is measured the next day. The minute that it is about is searched again
// (search.go), with it.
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

// isLate reports whether a detection is sealed too late for the searches of its time. end is that of its window.
func isLate(d *treaty.Detection, end treaty.Time) bool {
	return d.Status == nil && d.Time.Value.Add(doubt(d)) < end.Add(-maxBehindWindow)
}

// doubt is how far from its time a detection may have been, either way.
func doubt(d *treaty.Detection) time.Duration {
	return min(time.Duration(2*min(d.Time.SigmaNs, int64(24*time.Hour))), 48*time.Hour)
}

// add notes the late detections of a batch. It returns the spans that are to be searched again. cases are the times of
// those that are known.
func (l lateBatches) add(
	ref batchRef, b *treaty.Batch, end, horizon treaty.Time, cases func() []treaty.Time,
) (again []span) {
	vague := 0
	for i := range b.Detections {
		d := &b.Detections[i]
		if !isLate(d, end) || d.Time.Value < horizon {
			continue
		}
		if off := doubt(d); off <= soundTravel {
			for s := spanOf(d.Time.Value.Add(-soundTravel - off)); s <= spanOf(d.Time.Value.Add(off)); s++ {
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
	return slices.DeleteFunc(again, func(s span) bool {
		if l[s] == nil {
			l[s] = map[treaty.Nation][]batchRef{}
		}
		full := len(l[s][b.Nation]) >= maxLateBatches
		if !full {
			l[s][b.Nation] = append(l[s][b.Nation], ref)
		}
		return full
	})
}

// nearest are the times within a detection's doubt, the nearest maxNearCases of them.
func nearest(ts []treaty.Time, d *treaty.Detection) []treaty.Time {
	off := func(t treaty.Time) time.Duration { return t.Sub(d.Time.Value).Abs() }
	ts = slices.DeleteFunc(ts, func(t treaty.Time) bool { return off(t) > doubt(d) })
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

// withLate adds to a backfill's evidence what was sealed late and may be of its time.
func (f *eventFinder) withLate(job *judgeJob, ev []attribution.Evidence) []attribution.Evidence {
	here, count := map[treaty.Ref]bool{}, map[treaty.Nation]int{}
	for _, e := range ev {
		here[e.Ref] = true
	}
	for _, r := range job.late {
		b, err := f.cfg.Store.Batch(r.digest)
		if err != nil {
			continue // pruned, or said by fsck
		}
		for i := range b.Detections {
			d, ref := &b.Detections[i], treaty.Ref{Seal: r.seal, Index: uint32(i)}
			near := d.Time.Value.Add(doubt(d)) >= job.from.Add(-soundTravel) &&
				d.Time.Value.Add(-doubt(d)) <= job.until.Add(soundTravel)
			if d.Status != nil || here[ref] || !near || count[b.Nation] >= f.evidence.shareOf(b.Nation) {
				continue
			}
			count[b.Nation]++
			ev = append(ev, attribution.Evidence{Ref: ref, Nation: b.Nation, Detection: d})
		}
	}
	slices.SortFunc(ev, compareEvidence)
	return ev
}
