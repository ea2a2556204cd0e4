package search

import (
	"iter"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/treaty"
)

// Backfill is the search of a past period, whose batches are read from the disk. It does not refer to its store, so
// another goroutine may load it.
type Backfill struct {
	// First and Last are the windows whose batches Load needs.
	First, Last treaty.Window

	net               *treaty.Network
	from, until       treaty.Time
	statuses, reports []attribution.Evidence
}

// Backfill prepares the search for the events from one time on and before another, in the windows up to searched.
func (s *Store) Backfill(from, until treaty.Time, searched treaty.Window) *Backfill {
	length := s.window.length
	b := &Backfill{
		First: treaty.WindowOf(max(0, from.Add(-Lead-airLead-MaxAhead)), length),
		Last:  min(treaty.WindowOf(until.Add(attribution.LandingWait+treaty.MaxBehind), length), searched),
		net:   s.net, from: from, until: until, reports: s.weapons.through(searched),
	}
	b.statuses = s.window.statuses(min(treaty.WindowOf(until.Add(SoundTravel), length), b.Last))
	return b
}

// Load returns the backfill's snapshot, and the measurements that exceed their nation's share. stored are the batches
// from First to Last, and late are later ones with detections that may be of the period.
//
// A status from after the last sound is left out: the live search did not have it, and both must find the same events.
func (b *Backfill) Load(stored, late iter.Seq[Batch]) (s Snapshot, overShare []attribution.Evidence) {
	w := newWindow(b.net)
	w.forget(b.from.Add(-Lead))
	for _, e := range b.statuses {
		w.keepStatus(countedDetection{Evidence: e})
	}
	for batch := range stored {
		over, _ := w.add(batch)
		overShare = append(overShare, over...)
	}
	end := b.until.Add(attribution.LandingWait)
	evidence := append(slices.DeleteFunc(w.all(), func(e attribution.Evidence) bool {
		return e.Detection.Status != nil || e.Detection.Time.Value > end
	}), w.statuses(treaty.WindowOf(b.until.Add(SoundTravel), w.length))...)
	slices.SortFunc(evidence, compareEvidence)
	evidence, over := b.withLate(withReports(evidence, b.reports), late, w.shareOf)
	return Snapshot{Evidence: evidence, Omitted: w.allOmitted(), From: b.from, Until: b.until}, append(overShare, over...)
}

// withLate adds the late detections that may be of the period, up to a share of each nation. They are not independent:
// by then the others had revealed theirs, and anybody could seal a copy.
func (b *Backfill) withLate(
	ev []attribution.Evidence, late iter.Seq[Batch], share func(treaty.Nation) int,
) (all, overShare []attribution.Evidence) {
	here, count := map[treaty.Ref]bool{}, map[treaty.Nation]int{}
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
			switch {
			case d.Status != nil || here[e.Ref] || !near:
			case count[e.Nation] >= share(e.Nation):
				overShare = append(overShare, e)
			default:
				count[e.Nation]++
				ev = append(ev, e)
			}
		}
	}
	slices.SortFunc(ev, compareEvidence)
	return ev, overShare
}

// TimeUncertainty returns how far from its stated time a detection may have been, either way.
func TimeUncertainty(d *treaty.Detection) time.Duration {
	return time.Duration(2 * min(d.Time.SigmaNs, int64(24*time.Hour)))
}

// IsLate reports whether a detection is sealed too late for the searches of its time. end is that of its window.
func IsLate(d *treaty.Detection, end treaty.Time) bool {
	return d.Status == nil && d.Time.Value.Add(TimeUncertainty(d)) < end.Add(-treaty.MaxBehind)
}
