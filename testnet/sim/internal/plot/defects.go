package plot

import (
	"slices"
	"time"

	"truceline/treaty"
)

// The defects are faults of a machine's equipment. They must raise an alarm, and excuse no delay.
const (
	FailedCopy         FaultKind = "failed-copy"         // the disk of the second copy answers with errors
	UnmountedArchive   FaultKind = "unmounted-archive"   // the archive's folder is empty
	DisconnectedSource FaultKind = "disconnected-source" // a source that has nothing to report loses its connection
	DeletedKeys        FaultKind = "deleted-keys"        // the key files are gone, but the agent still signs
	MissedBackup       FaultKind = "missed-backup"       // the daily backup is three hours overdue
	ExpiredCertificate FaultKind = "expired-certificate" // a listener's certificate has expired
	DriftingClock      FaultKind = "drifting-clock"      // the clock drifts by Fault.By, and later back
)

// Defects lists the kinds of defect.
var Defects = []FaultKind{
	FailedCopy, UnmountedArchive, DisconnectedSource, DeletedKeys, MissedBackup, ExpiredCertificate, DriftingClock,
}

// drawDefects draws about half of the defects, within an episode that begins at the given time.
func (d *drawer) drawDefects(begin treaty.Time) {
	for _, kind := range Defects {
		if kind == DriftingClock || d.chance(0.5) { // drawDrift draws the clocks
			continue
		}
		f := Fault{Kind: kind, Nations: []treaty.Nation{pick(d.dice, d.Honest(d.InForce(begin))...)}}
		f.From = begin.Add(d.between(0, 30*time.Second))
		f.Until = begin.Add(d.between(2*time.Minute, episodeFor))
		d.Faults, d.busyUntil = append(d.Faults, f), max(d.busyUntil, f.Until)
	}
}

// drawLostExhibit has a nation lose an exhibit's file as late as possible, when officers are likeliest to have filed
// one. No other fault may destroy its copies.
func (d *drawer) drawLostExhibit() {
	from := d.busyUntil.Add(-100 * time.Second)
	if from < max(d.QuietUntil, d.Accords[len(d.Accords)-1].Judged) ||
		slices.ContainsFunc(d.Faults, func(f Fault) bool { return f.Kind == Replacement }) {
		return
	}
	k := pick(d.variants, d.Honest(d.inForce)...)
	d.Faults = append(d.Faults, Fault{Kind: LostExhibit, Nations: []treaty.Nation{k}, From: from, Until: d.busyUntil})
}

// drawDrift lets one clock drift ahead and one behind. That follows the last repair, because a node can notice it only
// while its peers answer.
func (d *drawer) drawDrift() {
	const drift, lasts, alertEndsWithin = 1500 * time.Millisecond, 80 * time.Second, 100 * time.Second
	from := max(d.healed, d.Accords[len(d.Accords)-1].Judged, d.QuietUntil).Add(5 * time.Second)
	if from.Add(lasts+alertEndsWithin) > d.End {
		return
	}
	nations := shuffled(d.variants, d.Honest(d.inForce))
	for i, by := range []time.Duration{drift, -drift} {
		d.Faults = append(d.Faults, Fault{
			Kind: DriftingClock, Nations: nations[i : i+1], From: from, Until: from.Add(lasts), By: by,
		})
	}
}
