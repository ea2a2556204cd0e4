package judging

import (
	"fmt"
	"log/slog"
	"slices"

	"truceline/treaty"
)

// refusedBatch is an own batch whose seal the tally refused, because this node's clock was wrong or ledger time stood
// still. Its detections are sealed once more; until all of them are, the batch stays on the disk, for nothing else
// brings them back after a restart.
type refusedBatch struct {
	batch    *treaty.Batch
	unsealed map[treaty.Hash]bool // detections that no other batch has yet
}

// sealAgain puts the detections of an own seal that the tally refused into the next window: no evidence is lost by a
// wrong clock.
func (w *ownWindows) sealAgain(o *ownWindow) {
	w.unrevealed = slices.DeleteFunc(w.unrevealed, func(x *ownWindow) bool { return x.seal == o.seal })
	if err := w.cfg.Store.Refuse(o.digest); err != nil {
		w.cfg.Log.Error("detections of a refused seal may be lost at the next start", slog.Any("error", err))
	}
	w.resealDetections(o.digest)
}

// sealedBefore is an own window that was sealed before the last start and shown to nobody, nil where r is not a seal of
// one.
func (w *ownWindows) sealedBefore(r *treaty.Record) *ownWindow {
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

// resumeRefused takes back what was refused before the last start and is in no other batch.
func (w *ownWindows) resumeRefused() error {
	ds, err := w.cfg.Store.Refused()
	if err != nil {
		return fmt.Errorf("look for refused batches: %w", err)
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

// fullyResealed are the refused batches that are not needed any more once the seal of b is kept.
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
