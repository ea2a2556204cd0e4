package judging

import (
	"fmt"
	"log/slog"
	"slices"

	"truceline/treaty"
)

// refusedBatch is one of this nation's batches whose seal the tally refused, because this node's clock was wrong or
// ledger time had stopped. Its detections are sealed again. Until all of them are, the batch stays on disk, as the only
// source from which a restart can recover them.
type refusedBatch struct {
	batch    *treaty.Batch
	unsealed map[treaty.Hash]bool // the ids of the detections that have not been sealed again yet
}

// sealAgain marks a batch as refused, and queues its detections for the next window, so that a wrong clock loses no
// evidence.
func (w *ownWindows) sealAgain(o *ownWindow) {
	w.unrevealed = slices.DeleteFunc(w.unrevealed, func(x *ownWindow) bool { return x.seal == o.seal })
	if err := w.cfg.Store.Refuse(o.digest); err != nil {
		w.cfg.Log.Error("detections of a refused seal may be lost at the next start", slog.Any("error", err))
	}
	w.resealDetections(o.digest)
}

// unrevealedWindow returns the window of r if r is this nation's seal and its batch is stored but not yet revealed.
// Otherwise it returns nil. It reads the store, and so also finds windows that were sealed before a restart.
func (w *ownWindows) unrevealedWindow(r *treaty.Record) *ownWindow {
	if r.Nation != w.cfg.Nation || r.Seal.Count == 0 {
		return nil
	}
	hidden, err := w.cfg.Store.Hidden()
	if err != nil {
		w.cfg.Log.Error("the batch of a refused seal cannot be looked up", slog.Any("error", err))
	}
	if !slices.Contains(hidden, r.Seal.Window) {
		return nil
	}
	return &ownWindow{window: r.Seal.Window, digest: r.Seal.Digest, seal: r.ID}
}

// resumeRefused queues for resealing the detections of all batches that were refused before the last shutdown.
func (w *ownWindows) resumeRefused() error {
	ds, err := w.cfg.Store.Refused()
	if err != nil {
		return fmt.Errorf("list refused batches: %w", err)
	}
	for _, d := range ds {
		w.resealDetections(d)
	}
	return nil
}

func (w *ownWindows) resealDetections(digest treaty.Hash) {
	b, err := w.cfg.Store.Batch(digest)
	if err != nil {
		w.cfg.Log.Error("a batch whose seal was refused cannot be read", slog.Any("error", err))
		return
	}
	a := refusedBatch{b, map[treaty.Hash]bool{}}
	for i := range b.Detections {
		a.unsealed[b.Detections[i].ID()] = true
	}
	w.refused = append(w.refused, a)
	w.add(b.Detections)
}

// fullyResealed records that the detections of b are sealed. It returns the refused batches whose detections have now
// all been sealed again, and which can therefore be deleted.
func (w *ownWindows) fullyResealed(b *treaty.Batch) (done []*treaty.Batch) {
	if len(w.refused) == 0 {
		return nil
	}
	ids := make([]treaty.Hash, len(b.Detections))
	for i := range b.Detections {
		ids[i] = b.Detections[i].ID()
	}
	w.refused = slices.DeleteFunc(w.refused, func(a refusedBatch) bool {
		for _, id := range ids {
			delete(a.unsealed, id)
		}
		if len(a.unsealed) == 0 {
			done = append(done, a.batch)
		}
		return len(a.unsealed) == 0
	})
	return done
}
