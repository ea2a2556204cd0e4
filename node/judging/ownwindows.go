package judging

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sort"
	"time"

	"truceline/consensus/tally"
	"truceline/sensorio/seal"
	"truceline/treaty"
)

// ownWindows seals this nation's detections window by window, and reveals each window once it is closed for all
// nations. If the tally refuses a seal, its detections are sealed again (refusedseals.go), so neither a wrong clock nor
// a restart loses any. Only the pipeline's goroutine uses ownWindows.
type ownWindows struct {
	cfg        *Config
	sealer     *seal.Sealer
	lastSeal   treaty.Hash                // record id of the latest seal
	unordered  map[treaty.Hash]*ownWindow // sealed but not yet ordered, by the seal's record id
	unrevealed []*ownWindow               // oldest first
	refused    []refusedBatch

	held    bool // sealing waits for the sensors' backlog
	backlog backlogWait

	clockAhead      bool        // this nation's clock is too far ahead of ledger time to seal
	ledgerTime      treaty.Time // the tentative ledger time at the last check
	ledgerMovedAt   time.Time   // the real time at which ledgerTime last changed
	clockReportedAt time.Time   // the real time at which this node last submitted a record to report its clock
}

// ownWindow is a sealed window with its encoded batch.
type ownWindow struct {
	window treaty.Window
	digest treaty.Hash
	seal   treaty.Hash // record id
	raw    []byte
	// urgent reports whether the batch holds measurements, and not only sensors' status reports. A batch of status
	// reports is revealed whenever ledger time next passes its window, at the latest after a heartbeat (the longest
	// time between two seals).
	urgent bool
}

func newOwnWindow(r *treaty.Record, b *treaty.Batch) *ownWindow {
	urgent := slices.ContainsFunc(b.Detections, func(d treaty.Detection) bool { return d.Status == nil })
	return &ownWindow{window: r.Seal.Window, digest: r.Seal.Digest, seal: r.ID, raw: treaty.Encode(b), urgent: urgent}
}

func newOwnWindows(cfg *Config, sealer *seal.Sealer) *ownWindows {
	return &ownWindows{cfg: cfg, sealer: sealer, lastSeal: cfg.LastSeal, unordered: map[treaty.Hash]*ownWindow{}}
}

// add queues detections from this nation's sensors for the next seal.
func (w *ownWindows) add(ds []treaty.Detection) {
	now := w.cfg.Clock()
	w.sealer.Add(now, ds...)
	w.backlog.note(ds, now, &w.cfg.Net.Accord.Policy)
}

// due reports whether a window is to be sealed.
func (w *ownWindows) due() bool { return !w.held && w.sealer.Due(w.cfg.Clock()) }

// mustSeal reports whether a window is to be sealed and this nation's clock allows it.
func (w *ownWindows) mustSeal() bool { return !w.clockAhead && w.due() }

// untilDue returns the real time until the next window may be sealed.
func (w *ownWindows) untilDue() time.Duration {
	if w.clockAhead || w.held || w.sealer.Limited(w.cfg.Clock()) && !w.due() {
		return pollHeld
	}
	return w.cfg.Until(w.sealer.Next(w.cfg.Clock()))
}

// seal seals the windows that are due. The order of writes matters: each batch is synced to disk before its seal is
// signed, and the author syncs the seal before sending it.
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
				return fmt.Errorf("store the batch of window %d: %w", closed.Seal.Window, err)
			}
		}
		closed.Seal.Waited = w.waited(closed.Seal.Window)
		r, err := w.cfg.Submit(ctx, &closed.Seal)
		if errors.Is(err, tally.ErrAllowance) { // the clock has just stepped back, so the tally would reject the seal
			if closed.Seal.Count > 0 {
				w.sealAgain(&ownWindow{digest: closed.Seal.Digest})
			}
			return nil
		}
		if err != nil {
			if ctx.Err() != nil {
				return nil
			}
			return fmt.Errorf("seal window %d: %w", closed.Seal.Window, err)
		}
		w.lastSeal = r.ID
		// Delete a refused batch only now that the new seal is durable, or a crash would lose its detections.
		for _, old := range w.fullyResealed(&closed.Batch) {
			if err := w.cfg.Store.Drop(old); err != nil {
				return err
			}
		}
		if closed.Seal.Count == 0 {
			continue
		}
		if err := w.cfg.Sealed(closed.Batch.Detections); err != nil {
			return fmt.Errorf("mark the messages of window %d as sealed: %w", closed.Seal.Window, err)
		}
		o := newOwnWindow(r, &closed.Batch)
		w.unrevealed = append(w.unrevealed, o)
		w.unordered[r.ID] = o
		w.cfg.metrics.sealed.Inc()
	}
}

// waited returns the value of Seal.Waited for this nation's seal of the given window. That value is the ledger time
// until which this node has waited for other nations' seals. The tally uses it to close windows whose seals are
// overdue. The result is therefore capped, so that it cannot close any window after the given one. Otherwise overloaded
// nations would close windows that they have yet to seal themselves.
func (w *ownWindows) waited(window treaty.Window) treaty.Time {
	policy := &w.cfg.Net.Accord.Policy
	if w.cfg.Waited == nil || !policy.SealsReportWait() {
		return 0
	}
	return min(w.cfg.Waited(), window.End(policy.Window()).Add(policy.SealWait()))
}

// limitWindows postpones the sealing of windows that lie so far ahead of ledger time that the tally could reject their
// seals. Without the limit, a hostile leader could invalidate a nation's backlog after an outage by ordering the
// backlog's seals before ledger time has caught up. The limit applies only under version 4 of the rules, where a window
// cannot time out before FINAL ledger time has passed it. Under older rules the postponed windows would time out.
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
// seal. Sealing must then pause. Each window is sealed only once, so sealing a future window would block this nation
// until that window's time arrives.
//
// After an outage of the whole network, the clock is right and ledger time lags. So the node submits a remark (a
// free-text record), whose signed time helps ledger time to catch up. If ledger time has stopped altogether, the node
// keeps sealing, and its seals count when the other nations return.
func (w *ownWindows) clockTooFarAhead(ctx context.Context) (bool, error) {
	now, policy := w.cfg.Ledger.TentativeLedgerTime(), w.cfg.Net.Accord.Policy
	if now != w.ledgerTime || w.ledgerMovedAt.IsZero() {
		w.ledgerTime, w.ledgerMovedAt = now, time.Now()
	}
	clock := w.cfg.Clock()
	excess, stood := clock.Sub(now.Add(policy.SealAhead())), time.Since(w.ledgerMovedAt)
	// `excess` is how far the clock is beyond the latest time that the tally accepts in a seal. Suppose that ledger
	// time has stood still for at least that long. Then the clock was within the limit when ledger time last moved, so
	// the cause is an outage of the network and not a wrong clock.
	outage := excess > 0 && stood >= w.cfg.Until(clock.Add(excess))
	// Before version 4 of the rules, a node that was itself down must wait for ledger time to catch up. Otherwise the
	// tally would reject its first seals.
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
	_, err := w.cfg.Submit(ctx, &treaty.Remark{Text: "this is what time it is here"})
	if err != nil && ctx.Err() == nil && !errors.Is(err, tally.ErrAllowance) {
		return true, fmt.Errorf("submit a remark to advance ledger time: %w", err)
	}
	return true, nil
}

// reveal sends this nation's batches to all nations. A batch is revealed only when its seal is final and the final
// ledger has closed its window (tally.State.Closed). A nation that copies the detections can then seal them only as
// late evidence.
func (w *ownWindows) reveal() error {
	closed := w.cfg.Ledger.FinalClosed()
	for len(w.unrevealed) > 0 {
		o := w.unrevealed[0]
		if o.window >= closed || w.openInAdjacent(o.window) {
			break
		}
		if _, isFinal, ok := w.cfg.Ledger.Find(o.seal); !ok || !isFinal {
			break
		}
		if err := w.cfg.Store.Reveal(o.digest); err != nil { // from now on, peers can also fetch it
			return fmt.Errorf("reveal window %d: %w", o.window, err)
		}
		w.cfg.Reveal(o.raw)
		w.unrevealed = w.unrevealed[1:]
	}
	return nil
}

// maxAdjacentLag is how far the network of the predecessor or successor may lag and still delay this network's reveals.
// A network that lags more is assumed not to be running.
const maxAdjacentLag = time.Minute

// openInAdjacent reports whether a window is still open in the network of the predecessor or successor. If the window's
// batch were revealed here, a nation could seal a copy there, and the copy would count as independent evidence.
func (w *ownWindows) openInAdjacent(window treaty.Window) bool {
	if w.cfg.ClosedBeside == nil {
		return false
	}
	closed, end := w.cfg.ClosedBeside(), window.End(w.cfg.Net.Accord.Policy.Window())
	return closed != 0 && closed < end && closed > end.Add(-maxAdjacentLag)
}

// keepSealing makes the sealer seal every window, even an empty one, while this nation has an unrevealed measurement or
// otherwise needs ledger time to advance. The other nations answer each such seal with a seal of their own (see
// ownWindows.ordered). An unrevealed batch of another nation is no reason to keep sealing. That batch may hold only
// sensors' status reports, and each new seal would carry more such reports, so the nations would keep each other
// sealing for ever.
func (w *ownWindows) keepSealing(elseWaits bool) {
	urgent := slices.ContainsFunc(w.unrevealed, func(o *ownWindow) bool { return o.urgent })
	w.sealer.Unrevealed(urgent || elseWaits || w.cfg.BackupNodeWaits() || w.holdsAdjacentStatuses())
}

// holdsAdjacentStatuses reports whether the unsealed status reports of sensors may have come from this nation's node
// under the predecessor or successor. Such reports are not in this node's raw log, so they must be sealed promptly, or
// a changeover would lose them.
func (w *ownWindows) holdsAdjacentStatuses() bool {
	return w.sealer.Pending() > 0 && w.cfg.ClosedBeside != nil && w.cfg.ClosedBeside() != 0
}

// ordered handles any nation's seal once it has been ordered. `taken` reports whether the tally accepted that seal.
// `latest` is the id of this nation's last seal that the tally accepted.
func (w *ownWindows) ordered(r *treaty.Record, taken bool, latest treaty.Hash) {
	if r.ID == w.lastSeal && latest != r.ID {
		// The tally refused this nation's latest seal, so the next seal must refer to the last accepted one as its
		// predecessor.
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
		if o := w.unrevealedWindow(r); o != nil {
			w.sealAgain(o)
		}
	}
}

// restore queues one of this nation's windows for revealing, in case a restart came between its seal and its reveal.
// Revealing a batch twice is harmless.
func (w *ownWindows) restore(r *treaty.Record) {
	for _, o := range w.unrevealed {
		if o.digest == r.Seal.Digest {
			return
		}
	}
	if b, err := w.cfg.Store.Batch(r.Seal.Digest); err == nil {
		// The node may have sealed later windows since the restart.
		i := sort.Search(len(w.unrevealed), func(i int) bool { return w.unrevealed[i].window > r.Seal.Window })
		w.unrevealed = slices.Insert(w.unrevealed, i, newOwnWindow(r, b))
	}
}
