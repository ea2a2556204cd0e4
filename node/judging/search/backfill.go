package search

import (
	"iter"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/attribution/event"
	"truceline/treaty"
)

// Backfill is a search of a past period, whose batches are read from disk. It holds no reference to its Store, so Load
// may run on another goroutine.
type Backfill struct {
	// First and Last are the first and the last window whose batches Load needs.
	First, Last treaty.Window
	// Retained may list the evidence of other backfills that are still in memory. Load shares their detections.
	Retained [][]attribution.Evidence

	net               *treaty.Network
	from, until       treaty.Time
	statuses, reports []attribution.Evidence
}

// Backfill prepares a search for the events from the time `from` up to, but excluding, the time `until`. The search
// uses no window later than `searched`.
func (s *Store) Backfill(from, until treaty.Time, searched treaty.Window) *Backfill {
	length := s.buffer.length
	b := &Backfill{
		First: treaty.WindowOf(max(0, evidenceFrom(from, until).Add(-airLead-MaxAhead)), length),
		Last:  min(treaty.WindowOf(until.Add(attribution.LandingWait+treaty.MaxBehind), length), searched),
		net:   s.net, from: from, until: until, reports: s.weapons.through(searched),
	}
	b.statuses = s.buffer.statuses(min(treaty.WindowOf(until.Add(SoundTravel), length), b.Last))
	return b
}

// evidenceFrom returns the start of the evidence for a past period. That evidence spans at least EvidenceDepth, as in a
// live search, because the judge estimates the sensors' false-alarm rates over all of it. In a shorter span a barrage
// raises those rates, and so lowers the likelihood of each round.
func evidenceFrom(from, until treaty.Time) treaty.Time {
	return min(from.Add(-Lead), until.Add(attribution.LandingWait-EvidenceDepth))
}

// Load returns the snapshot of evidence for the past period, and the measurements that were left out because they
// exceed their nation's quota. The argument `stored` yields the batches of the windows b.First to b.Last. The argument
// `late` yields later batches that may hold detections from the period.
//
// Load omits the sensor statuses that were sealed after the period's last sound could arrive. The first search of the
// period did not have them, and both searches must find the same events.
func (b *Backfill) Load(stored, late iter.Seq[Batch]) (s Snapshot, overShare []attribution.Evidence) {
	w := newEvidenceBuffer(b.net)
	w.forget(evidenceFrom(b.from, b.until))
	lastSound := b.until.Add(SoundTravel)
	w.statusesThrough = treaty.WindowOf(lastSound, w.length)
	for batch := range stored {
		over, _ := w.add(batch)
		overShare = append(overShare, over...)
	}
	for _, e := range b.statuses {
		// The store may have only a status from after the period, which must not replace one from the batches.
		if _, loaded := w.status[e.Nation][e.Detection.Sensor]; !loaded || e.Detection.Time.Value <= lastSound {
			w.keepStatus(countedDetection{Evidence: e})
		}
	}
	end := b.until.Add(attribution.LandingWait)
	evidence := slices.DeleteFunc(w.all(), func(e attribution.Evidence) bool {
		return e.Detection.Status == nil && e.Detection.Time.Value > end
	})
	evidence, over := b.withLate(withReports(evidence, b.reports), late, w.shareOf)
	evidence = b.detached(evidence)
	return Snapshot{Evidence: evidence, Omitted: w.allOmitted(), From: b.from, Until: b.until}, append(overShare, over...)
}

// detached returns a copy of the evidence that points into no batch. A snapshot can stay until the horizon, and such a
// pointer would keep the whole batch in memory. Backfills of neighbouring minutes have most of their evidence in
// common, so only the detections that b.Retained lacks are copied.
func (b *Backfill) detached(evidence []attribution.Evidence) []attribution.Evidence {
	retained := map[treaty.Ref]*treaty.Detection{}
	for _, other := range b.Retained {
		for _, e := range other {
			retained[e.Ref] = e.Detection
		}
	}
	evidence = slices.Clone(evidence) // frees the spare capacity
	for i, e := range evidence {
		if d := retained[e.Ref]; d != nil {
			evidence[i].Detection = d
		} else if e.Detection.Status == nil { // the buffer has copied the statuses
			evidence[i].Detection = new(*e.Detection)
		}
	}
	return evidence
}

// withLate appends to the evidence ev the detections that were sealed late but may belong to the period, up to each
// nation's quota. It marks them as not independent, because they were sealed after other nations' reveals and could be
// copies.
func (b *Backfill) withLate(
	ev []attribution.Evidence, late iter.Seq[Batch], share func(treaty.Nation) int,
) (all, overShare []attribution.Evidence) {
	here, count := map[treaty.Ref]bool{}, map[event.Watcher]int{}
	for _, e := range ev {
		here[e.Ref] = true
	}
	for batch := range late {
		batch.Independent = false
		for i := range batch.Detections {
			e := batch.evidence(i)
			d := e.Detection
			near := d.Time.Value.Add(TimeUncertainty(d)) >= b.from.Add(-SoundTravel) &&
				d.Time.Value.Add(-TimeUncertainty(d)) <= b.until.Add(SoundTravel)
			if d.Status != nil || here[e.Ref] || !near {
				continue
			}
			by := event.WatcherOf(b.net.Watches, e.Nation, d)
			if count[by]++; count[by] > share(e.Nation) {
				overShare = append(overShare, e)
			} else {
				ev = append(ev, e)
			}
		}
	}
	slices.SortFunc(ev, compareEvidence)
	return ev, overShare
}

// TimeUncertainty returns the largest plausible error of a detection's time: two standard deviations.
func TimeUncertainty(d *treaty.Detection) time.Duration {
	return time.Duration(2 * min(d.Time.SigmaNs, int64(24*time.Hour)))
}

// IsLate reports whether a measurement was sealed more than treaty.MaxBehind after it was made. The regular searches of
// the period in which it was made then miss it. `end` is the end of the window in which it was sealed.
func IsLate(d *treaty.Detection, end treaty.Time) bool {
	return d.Status == nil && d.Time.Value.Add(TimeUncertainty(d)) < end.Add(-treaty.MaxBehind)
}
