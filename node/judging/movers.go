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
	// busySpan is how many sightings of drones in one nation's share make it busy. Those of a busy share are kept for
	// keepBusy only: a drone that was lost is a target for five minutes, and the rest only shows where it took off.
	busySpan, keepBusy = 100, 8 * time.Minute
)

// moverHistory holds the recent sightings of things that move, within the same share for each nation as the evidence of
// a search. After a restart the replayed batches refill it. The pipeline owns it.
type moverHistory struct {
	window  *evidenceWindow // for its shares; it holds no evidence
	since   treaty.Time
	thinned treaty.Time                         // the busy shares that end by then have lost their drones
	shares  map[shareKey][]attribution.Evidence // each in evidence order; replaced, never changed
}

func newMoverHistory(net *treaty.Network) *moverHistory {
	return &moverHistory{window: newEvidenceWindow(net), shares: map[shareKey][]attribution.Evidence{}}
}

// add keeps the sightings of a revealed batch.
func (h *moverHistory) add(seal treaty.Hash, b *treaty.Batch) {
	key := shareKey{nation: b.Nation, number: b.Window / h.window.perSpan()}
	var added []attribution.Evidence
	for i, d := range b.Detections {
		switch d.MotionClass() {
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
	isDrone := func(e attribution.Evidence) bool { return e.Detection.Class == treaty.ClassUAV }
	thinned := h.thinned
	for k, share := range h.shares {
		if end := h.end(k); end > thinned && end < final.Add(-keepBusy) {
			h.thinned = max(h.thinned, end)
			if others := slices.DeleteFunc(slices.Clone(share), isDrone); len(share)-len(others) >= busySpan {
				h.shares[k] = slices.Clone(others)
			}
		}
	}
}

// before returns the shares that may hold sightings from before a shot, in no order.
func (h *moverHistory) before(e *attribution.Event) (out [][]attribution.Evidence) {
	for k, share := range h.shares {
		if (e.Act == 0 || e.Act == treaty.ActPresence) && h.end(k) >= e.Time.Add(-moverMemory) {
			out = append(out, share)
		}
	}
	return out
}

// withMovers assesses a breach again with the sightings that are older than the job's evidence.
func (q *judgeJob) withMovers(j *attribution.Judge, a treaty.Assessment) treaty.Assessment {
	if a.Finding != treaty.Breach || a.Flight != nil {
		return a
	}
	var older []attribution.Evidence
	for _, share := range q.movers {
		for _, e := range share {
			d := e.Detection
			at := d.Pose.Position
			if d.Location != nil {
				at = d.Location.Position
			}
			if d.Time.Value > a.Time || !isNear(at, a.Position, 1) {
				continue
			}
			if _, known := slices.BinarySearchFunc(q.evidence, e, compareEvidence); !known {
				older = append(older, e)
			}
		}
	}
	if len(older) == 0 {
		return a
	}
	for _, e := range q.evidence { // without the distant microphones and drones, which are most of a long line's evidence
		d := e.Detection
		local := d.Modality == treaty.ModalityAcoustic && d.Arrival != nil && d.Arrival.Phase != treaty.PhaseInfrasound ||
			d.Status != nil || d.Class == treaty.ClassUAV && d.Location == nil
		if !local || isNear(d.Pose.Position, a.Position, 3) {
			older = append(older, e)
		}
	}
	return j.AssessWith(older, *q.event, q.grounds.Docket)
}

// isNear reports whether two places may be within so many times 20 km of each other, up to 70 degrees of latitude.
// Attribution decides what is near; this bound only saves work.
func isNear(a, b treaty.Position, times int64) bool {
	lat, lon := a.LatE7-b.LatE7, a.LonE7-b.LonE7
	return max(lat, -lat) <= times*2_000_000 && max(lon, -lon) <= times*6_000_000
}
