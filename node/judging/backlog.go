package judging

import (
	"slices"
	"time"

	"truceline/treaty"
)

// A node that was down for minutes receives its sensors' backlog within seconds. Sealing all of it in the current
// window would exceed the nation's share (the number of detections that a search considers), and the oldest detections
// would count as possible copies of revealed ones. If the whole network was down, version 4 of the rules keeps the
// original windows open, so the node seals each detection in its original window. Windows are sealed in order, so the
// node must first wait for the whole backlog. A node that was down while the others ran finds those windows closed, and
// does not wait.
const (
	// backlogSilence is the time without a new delayed detection after which the sensors' backlog counts as fully
	// delivered.
	backlogSilence = 5 * time.Second
	// maxSilences bounds the whole wait for the backlog, in multiples of backlogSilence. The bound is shorter than the
	// default time for which other nodes wait for this nation's seals (Policy.SealWait).
	maxSilences = 5
	// maxBacklogStep is the most that the time between two checks can add to the measured wait for the sensors'
	// backlog. A longer gap means that the node was suspended, and could not receive any detections.
	maxBacklogStep = time.Second
	// maxHeldBacklog is the number of unsealed detections at which the node stops waiting and seals. It is below the
	// number at which the intake stops reading from the sensors.
	maxHeldBacklog = 2 * treaty.MaxDetections
	// pollHeld is the interval at which a node that must not seal yet checks whether it may.
	pollHeld = 100 * time.Millisecond
)

// backlogWait times the wait for the sensors' backlog.
type backlogWait struct {
	checkedAt      time.Time // zero while the node's seals are up to date
	total, silence time.Duration
	backdated      bool // no detection was added since the last call of Sealer.Backdate
}

// note records that detections have arrived at the given time.
func (b *backlogWait) note(ds []treaty.Detection, now treaty.Time, policy *treaty.Policy) {
	b.backdated = false
	if slices.ContainsFunc(ds, func(d treaty.Detection) bool { return now.Sub(d.Time.Value) > policy.SealWait() }) {
		b.silence = 0
	}
}

// resume reports whether sealing must wait for the sensors' backlog. When the wait is over, it assigns the unsealed
// detections to the past windows in which they belong.
func (w *ownWindows) resume(now treaty.Time) (wait bool) {
	policy, b := &w.cfg.Net.Accord.Policy, &w.backlog
	overdue := treaty.WindowOf(now.Add(-policy.Heartbeat()-policy.SealWait()), policy.Window())
	last := w.sealer.Last()
	if !policy.SealsReportWait() || last == 0 || last >= overdue || w.cfg.Ledger.FinalClosed() >= overdue {
		*b = backlogWait{}
		return false
	}
	if !b.checkedAt.IsZero() {
		ran := min(time.Since(b.checkedAt), maxBacklogStep)
		b.total, b.silence = b.total+ran, b.silence+ran
	}
	b.checkedAt = time.Now()
	// Require at most one heartbeat (the longest time between two seals) without delayed detections. A heartbeat is
	// shorter than backlogSilence if the sensor clock runs faster than real time.
	silence := min(backlogSilence, w.cfg.Until(w.cfg.Clock().Add(policy.Heartbeat())))
	switch {
	case w.sealer.Pending() >= maxHeldBacklog: // seal the oldest detections now, so that the intake can keep reading
		b.total, b.silence = 0, 0
	case b.silence < silence && b.total < maxSilences*silence:
		return true
	}
	if !b.backdated {
		w.sealer.Backdate(backlogFrom(last, w.cfg.Ledger.FinalClosed(), policy))
		b.backdated = true
	}
	return false
}

// backlogFrom returns the first window whose detections can still be sealed on time, given this nation's last sealed
// window and the first open one. A detection may have been under way from its sensor when the node sealed that last
// window. It belongs in the next one, if that is open.
func backlogFrom(last, open treaty.Window, policy *treaty.Policy) treaty.Window {
	if open > last+1 {
		return open
	}
	return open - min(open, treaty.Window(treaty.MaxBehind/policy.Window()))
}
