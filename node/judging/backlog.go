package judging

import (
	"slices"
	"time"

	"truceline/treaty"
)

// A node that was down for minutes receives its sensors' backlog within seconds. If it sealed all of it in the current
// window, the detections would exceed its share, and the oldest would not be independent. Under rules 4 their original
// windows are still open if the whole network was down, so the node seals them there. Windows are sealed in order, so
// it must first wait for the whole backlog. A node that was down alone finds those windows closed, and does not wait.
const (
	// backlogSilence is the time without an old detection after which the backlog counts as complete.
	backlogSilence = 5 * time.Second
	// maxSilences bounds the whole wait, in multiples of backlogSilence. The result is below the default
	// Policy.SealWait.
	maxSilences = 5
	// maxBacklogStep caps the waiting time that one check adds, in case the node was suspended again meanwhile.
	maxBacklogStep = time.Second
	// maxHeldBacklog is below the number of unsealed detections at which the intake stops reading.
	maxHeldBacklog = 2 * treaty.MaxDetections
	// pollHeld is the interval at which a node that may not seal checks again.
	pollHeld = 100 * time.Millisecond
)

// backlogWait times the wait for the sensors' backlog.
type backlogWait struct {
	checkedAt      time.Time // zero while the node's seals are up to date
	total, silence time.Duration
	backdated      bool // no detection was added since the last call of Sealer.Backdate
}

// note records that detections have arrived at now.
func (b *backlogWait) note(ds []treaty.Detection, now treaty.Time, policy *treaty.Policy) {
	b.backdated = false
	if slices.ContainsFunc(ds, func(d treaty.Detection) bool { return now.Sub(d.Time.Value) > policy.SealWait() }) {
		b.silence = 0
	}
}

// resume reports whether sealing must wait for the sensors' backlog. When the wait is over, it moves the pending
// detections to their own windows.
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
	silence := min(backlogSilence, w.cfg.Until(w.cfg.Clock().Add(policy.Heartbeat()))) // less on a fast sensor clock
	switch {
	case w.sealer.Pending() >= maxHeldBacklog: // seal the oldest now, so that the intake can keep reading
		b.total, b.silence = 0, 0
	case b.silence < silence && b.total < maxSilences*silence:
		return true
	}
	if !b.backdated {
		w.sealer.Backdate(w.cfg.Ledger.FinalClosed())
		b.backdated = true
	}
	return false
}
