package citedevidence

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"truceline/internal/kv"
	"truceline/internal/vfsfile"
	"truceline/treaty"
)

// Loss names cited evidence that the node no longer has.
type Loss struct {
	// Sealed is the end of the window in which the evidence was sealed, or 0 if that is unknown.
	Sealed treaty.Time `json:"sealed,omitempty"`
	What   string      `json:"what"`
}

func (l Loss) String() string {
	if l.Sealed == 0 {
		return l.What
	}
	return fmt.Sprintf("%s, sealed at %s", l.What, l.Sealed)
}

// lossOf describes the loss of the evidence under a batch key or a detection key.
func lossOf(k []byte, window time.Duration) Loss {
	l := Loss{
		Sealed: treaty.Window(binary.BigEndian.Uint64(k[2:])).End(window),
		What:   "batch " + treaty.Hash(k[10:42]).Short(),
	}
	if k[1] == kindDetection {
		l.What = fmt.Sprintf("recording %d of %s", binary.BigEndian.Uint32(k[42:]), l.What)
	}
	return l
}

// A keeper lists at most maxLosses losses, each for the duration lossShownFor. The node's log has all losses.
const (
	maxLosses    = 1000
	lossShownFor = 24 * time.Hour
)

// lossesName is the file that lists the recent losses. The store marks a loss too, but not when it was found.
const lossesName = "evidence-lost.json"

// A foundLoss is an item of that file.
type foundLoss struct {
	Key   []byte    `json:"key"`
	Found time.Time `json:"found"`
}

// Lost returns the unrepaired losses that were found within the last day, oldest first.
func (k *Keeper) Lost() (all []Loss) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, l := range k.lost {
		if time.Since(l.Found) <= lossShownFor {
			all = append(all, lossOf(l.Key, k.cfg.Net.Accord.Policy.Window()))
		}
	}
	return all
}

// noteLoss counts, logs and lists the loss of the evidence under a key.
func (k *Keeper) noteLoss(key []byte) {
	l := lossOf(key, k.cfg.Net.Accord.Policy.Window())
	k.state.Usage.Gone++
	k.cfg.Log.Warn("cited evidence is lost and cannot be shown", slog.String("evidence", l.String()))
	k.mu.Lock()
	defer k.mu.Unlock()
	k.lost = append(k.lost[max(0, len(k.lost)+1-maxLosses):], foundLoss{key, time.Now()})
	k.lossesUnsaved = true
}

// saveLosses writes the list of losses if it has grown. A failure must not stop the storing of other evidence.
func (k *Keeper) saveLosses() {
	if !k.lossesUnsaved {
		return
	}
	b, err := json.Marshal(k.lost)
	if err == nil {
		err = vfsfile.Replace(k.cfg.FS, k.cfg.Dir, k.cfg.FS.PathJoin(k.cfg.Dir, lossesName), b)
	}
	if k.lossesUnsaved = err != nil; err != nil {
		k.cfg.Log.Warn("the alarm about lost evidence may not survive a restart", slog.Any("error", err))
	}
}

// loadLosses reads the list of losses. A missing or corrupt file lists none.
func (k *Keeper) loadLosses() {
	f, err := k.cfg.FS.Open(k.cfg.FS.PathJoin(k.cfg.Dir, lossesName))
	if err != nil {
		return
	}
	defer f.Close()
	if json.NewDecoder(f).Decode(&k.lost) != nil {
		k.lost = nil
	}
	k.forgetRepaired()
}

// forgetRepaired removes the listed losses that the store does not mark as lost.
func (k *Keeper) forgetRepaired() {
	lost := slices.DeleteFunc(slices.Clone(k.lost), func(l foundLoss) bool {
		if Sound(l.Key, nil) != nil {
			return true
		}
		_, err := k.store.get(l.Key)
		return !errors.Is(err, ErrGone)
	})
	k.mu.Lock()
	defer k.mu.Unlock()
	k.lost = lost
}

// Recover is the last step of a repair that may have removed cited evidence. It restores values from the second copy,
// which may be nil, and returns the remaining losses. It also makes the keeper read the ledger again from the start.
// The keeper then recovers the messages that are still in the raw log, and detects losses that have left no trace in
// the store.
func Recover(db kv.DB, second *Copy, window time.Duration) (restored int, lost []Loss, err error) {
	before, err := loadState(db)
	if err != nil {
		return 0, nil, ignore(err, ErrNotKept)
	}
	if second != nil {
		if restored, err = second.Reconcile(context.Background(), db); err != nil {
			return restored, nil, err
		}
	}
	lost, batches, err := removeDangling(db, window)
	if err != nil {
		return restored, nil, err
	}
	err = updateState(db, func(s *state) {
		s.Next = 0
		if before.Usage.Batches > s.Usage.Batches+batches {
			more := before.Usage.Batches - s.Usage.Batches - batches
			lost = append(lost, Loss{What: fmt.Sprintf("%d more batches", more)})
		}
	})
	return restored, lost, err
}

// removeDangling removes the detections whose batch or message is missing. It returns the losses, and the number of
// missing batches among them.
func removeDangling(db kv.DB, window time.Duration) (lost []Loss, batches uint64, err error) {
	store := Open(db)
	var named []byte // the last batch that was found missing
	err = kv.Each(db, key(kindDetection), key(kindDetection+1), func(k, v []byte) error {
		if Sound(k, v) != nil || len(v) == 0 {
			return nil
		}
		batch := key(kindBatch, k[2:42])
		hasBatch, errBatch := store.has(batch)
		hasMessage, errMessage := store.has(key(kindMessage, k[2:10], v))
		switch err := errors.Join(errBatch, errMessage); {
		case err != nil || hasBatch && hasMessage:
			return err
		case hasBatch:
			lost = append(lost, lossOf(k, window))
		case !bytes.Equal(batch, named):
			lost, named, batches = append(lost, lossOf(batch, window)), batch, batches+1
		}
		return db.Delete(k, kv.NoSync)
	})
	return lost, batches, err
}

func loadState(db kv.DB) (state, error) {
	raw, err := Open(db).get(key(kindState))
	if err != nil {
		return state{}, err
	}
	return decodeState(raw)
}

// updateState recomputes the totals of the stored evidence, applies `change` to the stored state, and syncs the store.
func updateState(db kv.DB, change func(*state)) error {
	s, err := loadState(db)
	if err != nil {
		return errors.Join(ignore(err, ErrNotKept), db.LogData(nil, kv.Sync))
	}
	s.Usage = Usage{}
	err = kv.Each(db, []byte{Prefix}, []byte{Prefix + 1}, func(k, v []byte) error {
		if len(k) < 2 || !slices.Contains(copiedKinds, k[1]) {
			return nil
		}
		s.Usage.Bytes += uint64(len(k) + len(v))
		if len(v) == 0 {
			s.Usage.Gone++
		} else if k[1] == kindBatch {
			s.Usage.Batches++
		}
		return nil
	})
	if err != nil {
		return err
	}
	change(&s)
	return db.Set(key(kindState), treaty.Encode(s), kv.Sync)
}
