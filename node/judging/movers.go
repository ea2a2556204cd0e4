package judging

import (
	"maps"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/treaty"
)

// Fire may be an intruder's, or aimed at a drone, long after the sensors saw either come over the line. A search sees
// only minutes of evidence, so the sightings of people, vehicles and drones are kept longer, and a breach is assessed
// again with them.

const (
	// moverMemory is how long before a shot a sighting may bear on it.
	moverMemory = 30 * time.Minute
	// keepMovers also covers shots that a backfill finds some minutes late.
	keepMovers = moverMemory + 15*time.Minute
)

// moverHistory holds the recent sightings of things that move, within the same share for each nation as the evidence of
// a search. After a restart the replayed batches refill it. The pipeline owns it.
type moverHistory struct {
	window *evidenceWindow // for its shares; it holds no evidence
	since  treaty.Time
	shares map[shareKey][]attribution.Evidence // each in evidence order; replaced, never changed
}

func newMoverHistory(net *treaty.Network) *moverHistory {
	return &moverHistory{window: newEvidenceWindow(net), shares: map[shareKey][]attribution.Evidence{}}
}

// add keeps the sightings of a revealed batch.
func (h *moverHistory) add(seal treaty.Hash, b *treaty.Batch) {
	key := shareKey{b.Nation, b.Window / h.window.perSpan()}
	var added []attribution.Evidence
	for i, d := range b.Detections {
		switch d.Class {
		case treaty.ClassPerson, treaty.ClassVehicle, treaty.ClassTank, treaty.ClassUAV:
			if d.Status == nil && d.Arrival == nil { // the copy lets the rest of the batch be freed
				ref := treaty.Ref{Seal: seal, Index: uint32(i)}
				added = append(added, attribution.Evidence{Ref: ref, Nation: b.Nation, Detection: &d})
			}
		}
	}
	if len(added) == 0 || h.end(key) < h.since {
		return
	}
	share := append(added, h.shares[key]...)
	slices.SortFunc(share, compareEvidence)
	share = slices.CompactFunc(share, func(a, b attribution.Evidence) bool { return a.Ref == b.Ref })
	h.shares[key] = slices.Clone(share[:min(len(share), h.window.shareOf(b.Nation))])
}

// end returns when the last window of a share ends.
func (h *moverHistory) end(k shareKey) treaty.Time {
	return ((k.number+1)*h.window.perSpan() - 1).End(h.window.length)
}

// forget drops what is too old at a final ledger time.
func (h *moverHistory) forget(final treaty.Time) {
	h.since = max(h.since, final.Add(-keepMovers))
	maps.DeleteFunc(h.shares, func(k shareKey, _ []attribution.Evidence) bool { return h.end(k) < h.since })
}

// before returns the shares that may hold sightings from before a shot, in no order.
func (h *moverHistory) before(e *attribution.Event) (out [][]attribution.Evidence) {
	for k, share := range h.shares {
		if e.Act == 0 && h.end(k) >= e.Time.Add(-moverMemory) {
			out = append(out, share)
		}
	}
	return out
}

// withMovers assesses a breach again with the sightings that are older than the job's evidence.
func (q *judgeJob) withMovers(j *attribution.Judge, a treaty.Assessment) treaty.Assessment {
	if a.Finding != treaty.Breach {
		return a
	}
	// Attribution decides what is near; this bound only saves work. It is some 20 km up to 70 degrees of latitude.
	const nearLat, nearLon = 2_000_000, 6_000_000
	var older []attribution.Evidence
	for _, share := range q.movers {
		for _, e := range share {
			d := e.Detection
			at := d.Pose.Position
			if d.Location != nil {
				at = d.Location.Position
			}
			lat, lon := at.LatE7-a.Position.LatE7, at.LonE7-a.Position.LonE7
			_, known := slices.BinarySearchFunc(q.evidence, e, compareEvidence)
			if d.Time.Value <= a.Time && max(lat, -lat) <= nearLat && max(lon, -lon) <= nearLon && !known {
				older = append(older, e)
			}
		}
	}
	if len(older) == 0 {
		return a
	}
	return j.AssessWith(append(older, q.evidence...), *q.event, q.grounds.Docket)
}
