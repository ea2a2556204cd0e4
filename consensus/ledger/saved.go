package ledger

import (
	"errors"
	"fmt"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Saved is a reader's copy of a ledger or public log, without certificates. It has the methods that observers need.
// The caller verifies the checkpoints. One goroutine may call Append and Seal while others read. Nothing is synced: a
// crash leaves an earlier state, from which the caller resumes.
type Saved struct {
	tree
	db    kv.DB
	net   *treaty.Network
	state savedState // written under mu
}

// savedState is stored in every batch that changes a Saved.
type savedState struct {
	// Stored entries are a prefix of the tree of the checkpoint Latest.
	Stored uint64 `cbor:"1,keyasint"`
	Latest []byte `cbor:"2,keyasint"`
	// Sealed entries are readable. Checkpoint covers exactly those, and Time is the ledger time after them.
	Sealed     uint64      `cbor:"3,keyasint"`
	Checkpoint []byte      `cbor:"4,keyasint"`
	Time       treaty.Time `cbor:"5,keyasint"`
}

// OpenSaved opens the copy of net's log in db, which may be empty. `failed` is as Config.ReadFailed.
func OpenSaved(db kv.DB, net *treaty.Network, failed func(error)) (*Saved, error) {
	s := &Saved{tree: tree{store: store{db: db, prefix: PublicPrefix}, failed: failed}, db: db, net: net}
	var state savedState
	raw, ok, err := s.store.get(s.store.key(kindFinal))
	if ok {
		err = treaty.DecodeStored(raw, &state)
	}
	s.setState(state)
	return s, err
}

// Stored returns the number of appended entries, and the last checkpoint that was given for them, or nil.
func (s *Saved) Stored() (size uint64, checkpoint []byte) { return s.state.Stored, s.state.Latest }

// Append adds entries, which stay unreadable until Seal. The caller has proven that `root` is that of a prefix of the
// checkpoint's tree. Append fails with ErrMismatch, and stores nothing, unless the entries lead to that root.
func (s *Saved) Append(entries [][]byte, root tlog.Hash, checkpoint []byte) error {
	leaves := make([]leaf, len(entries))
	for i, e := range entries {
		leaves[i] = leaf{entry: e, id: treaty.EntryID(e)}
	}
	t, err := treeBase{s.state.Stored, s.store}.extend(leaves)
	if err != nil {
		return err
	}
	if got, err := tlog.TreeHash(int64(t.end()), t); err != nil {
		return err
	} else if got != root {
		return fmt.Errorf("%w: entries %d to %d", ErrMismatch, s.state.Stored, t.end()-1)
	}
	next, b := s.state, s.db.NewBatch()
	defer func() { _ = b.Close() }()
	next.Stored, next.Latest = t.end(), checkpoint
	err = errors.Join(s.store.putLeaves(b, s.state.Stored, leaves, t.hashes.items),
		b.Set(s.store.key(kindFinal), treaty.Encode(next), nil))
	if err == nil {
		err = b.Commit(kv.NoSync)
	}
	if err == nil {
		s.setState(next)
	}
	return err
}

// Seal makes all appended entries readable, under a checkpoint that covers exactly those. It is unrelated to a nation's
// seals.
func (s *Saved) Seal(checkpoint []byte) (err error) {
	next := s.state
	next.Sealed, next.Checkpoint, next.Latest = next.Stored, checkpoint, checkpoint
	if next.Time, err = s.timeOfStored(); err == nil {
		err = s.db.Set(s.store.key(kindFinal), treaty.Encode(next), kv.NoSync)
	}
	if err == nil {
		s.setState(next)
	}
	return err
}

// timeOfStored returns the latest ledger time that the appended entries prove.
func (s *Saved) timeOfStored() (treaty.Time, error) {
	all, at := &tree{store: s.store, finalSize: s.state.Stored}, s.state.Time
	if !s.net.IsPublicLog() {
		at = max(at, all.estimateTime(s.net, s.state.Stored))
	}
	for i := s.state.Stored; i > s.state.Sealed; i-- {
		entry, err := all.Entry(i - 1)
		if err != nil {
			return 0, err
		}
		if v, _, _, err := treaty.PeekVerdict(entry); err == nil {
			return max(at, v.LedgerTime), nil
		}
		if count, err := s.net.ParseHourlyCount(entry); err == nil {
			return max(at, count.LedgerTime), nil
		}
	}
	return at, nil
}

func (s *Saved) setState(state savedState) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state, s.finalSize, s.cosignedSize, s.cosignedNote = state, state.Sealed, state.Sealed, state.Checkpoint
}

// Find looks an entry up by its treaty.EntryID. Every entry is final.
func (s *Saved) Find(id treaty.Hash) (index uint64, final, ok bool) {
	index, ok = s.findBelow(id, s.CosignedSize())
	return index, ok, ok
}

// FinalLedgerTime returns the ledger time at the last readable entry.
func (s *Saved) FinalLedgerTime() treaty.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state.Time
}

// CosignedLedgerTime equals FinalLedgerTime, because all readable entries are cosigned.
func (s *Saved) CosignedLedgerTime() treaty.Time { return s.FinalLedgerTime() }
