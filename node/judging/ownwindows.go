package judging

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"truceline/sensorio/seal"
	"truceline/treaty"
)

// ownWindows seals what this nation's sensors have heard, window by window, and reveals each window once it is closed
// for everybody. What the tally refuses is sealed again (refused.go): no detection is lost by a wrong clock or a
// restart. The pipeline's goroutine owns it.
type ownWindows struct {
	cfg        *Config
	sealer     *seal.Sealer
	lastSeal   treaty.Hash                // record id of the latest seal
	unordered  map[treaty.Hash]*ownWindow // on their way into the order, by record id of the seal
	unrevealed []*ownWindow               // oldest first
	refused    []refusedBatch

	held    bool // sealing waits for the sensors' backlog
	backlog backlogWait

	clockAhead      bool        // this nation's clock is too far ahead of ledger time to seal
	ledgerTime      treaty.Time // as last read
	ledgerMovedAt   time.Time   // real time when it last changed
	clockReportedAt time.Time   // real time of the last remark that says what time it is here
}

// ownWindow is a sealed window with its encoded batch.
type ownWindow struct {
	window treaty.Window
	digest treaty.Hash
	seal   treaty.Hash // record id
	raw    []byte
	// urgent reports whether the batch holds more than statuses. Statuses alone are revealed whenever ledger time
	// next passes their window, at the latest after a heartbeat.
	urgent bool
}

func newOwnWindow(r *treaty.Record, b *treaty.Batch) *ownWindow {
	urgent := slices.ContainsFunc(b.Detections, func(d treaty.Detection) bool { return d.Status == nil })
	return &ownWindow{window: r.Seal.Window, digest: r.Seal.Digest, seal: r.ID, raw: treaty.Encode(b), urgent: urgent}
}

func newOwnWindows(cfg *Config, sealer *seal.Sealer) *ownWindows {
	return &ownWindows{cfg: cfg, sealer: sealer, lastSeal: cfg.LastSeal, unordered: map[treaty.Hash]*ownWindow{}}
}

// add takes detections of this nation's sensors for the next seal.
func (w *ownWindows) add(ds []treaty.Detection) {
	now := w.cfg.Clock()
	w.sealer.Add(now, ds...)
	w.backlog.note(ds, now, &w.cfg.Net.Accord.Policy)
}

// due reports whether a window is to be sealed.
func (w *ownWindows) due() bool { return !w.held && w.sealer.Due(w.cfg.Clock()) }

// mustSeal reports whether a window is to be sealed and this nation's clock allows it.
func (w *ownWindows) mustSeal() bool { return !w.clockAhead && w.due() }

// untilDue is the real time until the next window may be sealed.
func (w *ownWindows) untilDue() time.Duration {
	if w.clockAhead || w.held || w.sealer.Limited(w.cfg.Clock()) && !w.due() {
		return pollHeld
	}
	return w.cfg.Until(w.sealer.Next(w.cfg.Clock()))
}

// seal closes the windows that are due. The durable order: the batch is kept, synced, before its seal is made; the
// seal is kept, synced, before it leaves (author.publish).
func (w *ownWindows) seal(ctx context.Context) error {
	w.clockAhead = false
	w.limitWindows()
	for {
		// One reading of the clock serves the whole step, because the node may be suspended at any moment.
		now := w.cfg.Clock()
		if w.held = w.resume(now); w.held || !w.sealer.Due(now) {
			return nil
		}
		if ahead, err := w.clockTooFarAhead(ctx); ahead || err != nil {
			return err
		}
		var salt treaty.Hash
		_, _ = rand.Read(salt[:]) // crypto/rand never fails
		closed, ok := w.sealer.Close(now, w.lastSeal, salt)
		if !ok {
			return nil
		}
		if closed.Seal.Count > 0 {
			if _, err := w.cfg.Store.PutOwn(&closed.Batch); err != nil {
				return fmt.Errorf("keep the batch of window %d: %w", closed.Seal.Window, err)
			}
		}
		closed.Seal.Waited = w.waited(closed.Seal.Window)
		r, err := w.cfg.Submit(ctx, &closed.Seal)
		if err != nil {
			if ctx.Err() != nil {
				return nil
			}
			return fmt.Errorf("seal window %d: %w", closed.Seal.Window, err)
		}
		w.lastSeal = r.ID
		for _, old := range w.fullyResealed(&closed.Batch) { // only now: nothing else would bring its detections back
			if err := w.cfg.Store.Drop(old); err != nil {
				return err
			}
		}
		if closed.Seal.Count == 0 {
			continue
		}
		if err := w.cfg.Sealed(closed.Batch.Detections); err != nil {
			return fmt.Errorf("note that window %d is sealed: %w", closed.Seal.Window, err)
		}
		o := newOwnWindow(r, &closed.Batch)
		w.unrevealed = append(w.unrevealed, o)
		w.unordered[r.ID] = o
		w.cfg.metrics.sealed.Inc()
	}
}

// waited returns Seal.Waited for this nation's seal of a window. It times out no later window, so that overloaded
// nations do not close the windows that they have yet to seal themselves.
func (w *ownWindows) waited(window treaty.Window) treaty.Time {
	policy := &w.cfg.Net.Accord.Policy
	if w.cfg.Waited == nil || !policy.SealsReportWait() {
		return 0
	}
	return min(w.cfg.Waited(), window.End(policy.Window()).Add(policy.SealWait()))
}

// limitWindows keeps this nation, under rules 4, from signing a seal that the tally could reject as ahead of ledger
// time. After an outage a leader could otherwise void a witness's backlog by ordering it first. The windows that wait
// do not time out meanwhile, because finality has not passed them. Under older rules they would.
func (w *ownWindows) limitWindows() {
	policy := &w.cfg.Net.Accord.Policy
	if !policy.SealsReportWait() {
		return
	}
	if final := w.cfg.Ledger.FinalLedgerTime(); final > 0 {
		w.sealer.Limit(treaty.WindowOf(final.Add(policy.SealAhead()), policy.Window()) - 1)
	}
}

// clockTooFarAhead reports whether this nation's clock is so far ahead of ledger time that the tally would refuse its
// seal. A window is sealed once, so one that is sealed by a wrong clock keeps this nation from sealing until that time
// has come. Where everybody was away it is ledger time that is behind: it moves on as soon as a majority has said what
// time it is. And where it stands still nobody is there to agree with: what is sealed then counts when they are back.
func (w *ownWindows) clockTooFarAhead(ctx context.Context) (bool, error) {
	now, policy := w.cfg.Ledger.TentativeLedgerTime(), w.cfg.Net.Accord.Policy
	if now != w.ledgerTime || w.ledgerMovedAt.IsZero() {
		w.ledgerTime, w.ledgerMovedAt = now, time.Now()
	}
	clock := w.cfg.Clock()
	excess, stood := clock.Sub(now.Add(policy.SealAhead())), time.Since(w.ledgerMovedAt)
	// If ledger time has stood still for as long as the excess, the clock was right when it last moved.
	outage := excess > 0 && stood >= w.cfg.Until(clock.Add(excess))
	// Before rules 4, a node that has stood still too lets ledger time catch up, or its first seals would be rejected.
	if !policy.SealsReportWait() && w.sealer.Last().End(policy.Window()).Add(policy.SealAhead()) < clock {
		outage = false
	}
	if now == 0 || excess <= 0 || stood > 3*policy.Heartbeat() || outage {
		return false, nil
	}
	w.clockAhead = true
	if time.Since(w.clockReportedAt) < 30*time.Second {
		return true, nil
	}
	w.clockReportedAt = time.Now()
	w.cfg.Log.Error("this node's clock is far ahead of ledger time: it seals nothing until they agree; "+
		"check the clock, unless the whole network was down",
		slog.String("clock", w.cfg.Clock().String()), slog.String("ledger", now.String()))
	if _, err := w.cfg.Submit(ctx, &treaty.Remark{Text: "this is what time it is here"}); err != nil && ctx.Err() == nil {
		return true, fmt.Errorf("say what time it is: %w", err)
	}
	return true, nil
}

// reveal shows windows to everybody, once the FINAL state has them closed for everybody, so that whoever copies from
// them is late (tally.State.Closed), and our own seal of them is final.
func (w *ownWindows) reveal() error {
	closed := w.cfg.Ledger.FinalClosed()
	for len(w.unrevealed) > 0 {
		o := w.unrevealed[0]
		if o.window >= closed || w.openBeside(o.window) {
			break
		}
		if _, isFinal, ok := w.cfg.Ledger.Find(o.seal); !ok || !isFinal {
			break
		}
		if err := w.cfg.Store.Reveal(o.digest); err != nil { // from now on whoever asks for it gets it
			return fmt.Errorf("reveal window %d: %w", o.window, err)
		}
		w.cfg.Reveal(o.raw)
		w.unrevealed = w.unrevealed[1:]
	}
	return nil
}

// besideAway is how far behind the network beside may be and still be waited for. One that is further behind does not
// run yet.
const besideAway = time.Minute

// openBeside reports whether a window is still open in this nation's other network: whoever copied from here could then
// pass there for a witness.
func (w *ownWindows) openBeside(window treaty.Window) bool {
	if w.cfg.ClosedBeside == nil {
		return false
	}
	closed, end := w.cfg.ClosedBeside(), window.End(w.cfg.Net.Accord.Policy.Window())
	return closed < end && closed > end.Add(-besideAway)
}

// keepSealing has every window sealed, even an empty one, while a measurement of this nation waits to be revealed or
// something else waits for ledger time. The other nations follow each of these seals (ordered). They do not start
// seals of their own for another nation's batch: they cannot tell whether it holds only statuses, and each of their
// seals would carry new statuses, without end.
func (w *ownWindows) keepSealing(elseWaits bool) {
	urgent := slices.ContainsFunc(w.unrevealed, func(o *ownWindow) bool { return o.urgent })
	w.sealer.Unrevealed(urgent || elseWaits || w.cfg.BackupNodeWaits() || w.holdsShared())
}

// holdsShared reports whether pending statuses may have come from this nation's node under an adjacent accord. Those
// are in no raw log of this node, so they must not wait: a changeover would lose them.
func (w *ownWindows) holdsShared() bool {
	return w.sealer.Pending() > 0 && w.cfg.ClosedBeside != nil && w.cfg.ClosedBeside() != 0
}

// ordered handles any nation's ordered seal. taken reports whether the tally accepted it, and latest is the last seal
// of this nation that the tally accepted.
func (w *ownWindows) ordered(r *treaty.Record, taken bool, latest treaty.Hash) {
	if r.ID == w.lastSeal && latest != r.ID {
		// The tally refused our latest seal: chain the next one to the one it has.
		w.cfg.Log.Error("own seal was refused by the tally; check this node's clock",
			slog.Uint64("window", uint64(r.Seal.Window)))
		w.lastSeal = latest
	}
	o := w.unordered[r.ID]
	delete(w.unordered, r.ID)
	switch {
	case taken:
		w.sealer.CloseFor(r.Seal.Window)
	case o != nil:
		w.sealAgain(o)
	default:
		if o := w.sealedBefore(r); o != nil {
			w.sealAgain(o)
		}
	}
}

// restore takes up a window of ours that was sealed before a restart: it may not have been revealed yet, and showing it
// again is harmless.
func (w *ownWindows) restore(r *treaty.Record) {
	for _, o := range w.unrevealed {
		if o.digest == r.Seal.Digest {
			return
		}
	}
	if b, err := w.cfg.Store.Batch(r.Seal.Digest); err == nil {
		w.unrevealed = append(w.unrevealed, newOwnWindow(r, b))
	}
}
