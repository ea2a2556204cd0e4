package search

import (
	"slices"

	"truceline/attribution"
	"truceline/attribution/event"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

const (
	// keepReports is how long a report of a weapon is retained. It allows for a patrol's phone that sends its report an
	// hour late.
	keepReports = 2 * sameshot.ReportWindow
	// maxReports bounds the retained reports of one nation in one area. The oldest are dropped first.
	maxReports = 64
)

// weaponReports holds recent reports of heavy weapons that were not firing. Patrols of different nations may see one
// weapon up to an hour apart, but a search spans only minutes. So these reports are added to every search.
type weaponReports struct {
	watches *treaty.WatchMap
	list    []weaponReport // sorted by compareEvidence
}

type weaponReport struct {
	attribution.Evidence
	window treaty.Window
	by     event.Watcher
}

// add stores a revealed batch's reports of weapons that were not firing. It returns the times that must be searched
// again. These are the time of each new report, and the times of later reports from nearby, because a new report and a
// later one may together form an event.
func (w *weaponReports) add(b Batch) (times []treaty.Time) {
	for i := range b.Detections {
		if !b.Detections[i].NotFiring {
			continue
		}
		e, d := b.evidence(i), b.Detections[i]
		e.Detection = &d // the copy lets the rest of the batch be freed
		at, known := slices.BinarySearchFunc(w.list, e, func(c weaponReport, e attribution.Evidence) int {
			return compareEvidence(c.Evidence, e)
		})
		if known {
			continue
		}
		by := event.WatcherOf(w.watches, b.Nation, &d)
		w.list = slices.Insert(w.list, at, weaponReport{e, b.Window, by})
		for _, later := range w.list[at:] {
			if later.Detection.Time.Value.Sub(d.Time.Value) <= sameshot.ReportWindow &&
				isNear(later.Detection.Pose.Position, d.Pose.Position) {
				times = append(times, later.Detection.Time.Value)
			}
		}
		w.limit(by)
	}
	slices.Sort(times)
	return slices.Compact(times)
}

// limit drops a watcher's oldest report if it has more than maxReports.
func (w *weaponReports) limit(by event.Watcher) {
	n := 0
	for i := range slices.Backward(w.list) {
		if w.list[i].by != by {
			continue
		}
		if n++; n > maxReports {
			w.list = slices.Delete(w.list, i, i+1)
			return
		}
	}
}

// forget drops the reports dated more than keepReports before or after the given final ledger time.
func (w *weaponReports) forget(final treaty.Time) {
	w.list = slices.DeleteFunc(w.list, func(c weaponReport) bool {
		return c.Detection.Time.Value.Sub(final).Abs() > keepReports
	})
}

// through returns the reports that were sealed by the end of a window.
func (w *weaponReports) through(last treaty.Window) (out []attribution.Evidence) {
	for _, c := range w.list {
		if c.window <= last {
			out = append(out, c.Evidence)
		}
	}
	return out
}

// withReports merges reports into the sorted evidence ev, without duplicates.
func withReports(ev, reports []attribution.Evidence) []attribution.Evidence {
	if len(reports) == 0 {
		return ev
	}
	all := slices.Concat(ev, reports)
	slices.SortStableFunc(all, compareEvidence)
	return slices.CompactFunc(all, func(a, b attribution.Evidence) bool { return a.Ref == b.Ref })
}
