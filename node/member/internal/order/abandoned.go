package order

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"

	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/treaty"
)

// Abandoned keeps the entries that a rollback has discarded, until the vote in progress has produced a certificate.
// They may still be needed: if a quorum has cast prepare votes for a checkpoint of the discarded log, an honest nation
// may be locked on that checkpoint (insist on it in later rounds). No other checkpoint may then be able to win that
// vote, so the nations that prepared it must still have its entries (rule R4 in docs/developers/finality.md). The
// entries go into Pebble's write-ahead log before the Raft log is discarded, so a power cut cannot lose both copies.
// Abandoned is safe for concurrent use.
type Abandoned struct {
	db kv.DB

	mu       sync.Mutex
	layers   []abandonedLayer // the oldest first
	prepared []preparedCheckpoint
	// `logged` lists the checkpoints that were saved at startup and whose entries are still in the Raft log.
	logged  []treaty.Checkpoint
	hasRows bool // the store may have keys under AbandonedPrefix, perhaps from an interrupted write
}

// abandonedLayer holds the tentative entries that one rollback has discarded, and their checkpoints in ascending order.
// It is stored in the following rows. The header row is written last, and marks the layer as complete:
//
//	s/ height name            header; name hashes the whole last checkpoint, since two logs can share a root
//	s/ height name c number   checkpoint
//	s/ height name e number   entry
type abandonedLayer struct {
	layerHeader
	bounds []treaty.Checkpoint
}

type layerHeader struct {
	Height uint64 `cbor:"1,keyasint"`
	From   uint64 `cbor:"2,keyasint"` // the ledger's final size, at which the entries begin
	// Prepared is set if this nation has cast a prepare vote for one of the checkpoints.
	Prepared bool `cbor:"3,keyasint,omitempty"`
}

// preparedCheckpoint is a checkpoint for which this nation has cast a prepare vote. Any nation may be locked on it, and
// so insist on it in later rounds.
type preparedCheckpoint struct {
	height uint64
	treaty.Checkpoint
}

const (
	// AbandonedPrefix and AbandonedEnd delimit the keys of Abandoned.
	AbandonedPrefix = "s/"
	AbandonedEnd    = "s0"
	// maxLayers bounds the saved layers without a prepare vote of this nation. A layer holds the entries that one
	// rollback has discarded. Beyond the limit, the oldest such layer is evicted. Layers with a prepare vote are never
	// evicted, but they accumulate slowly. There is at most one for each round of voting, and under one leader the
	// rounds grow to 16 times the initial timeout.
	maxLayers = 64
	// maxBounds bounds the checkpoints that are saved in one rollback. The smallest are kept, since the next
	// certificate can cover only a limited number of entries (ledger.Reach).
	maxBounds = 1 << 17
	// batchBytes is the size at which a write batch is committed.
	batchBytes = 8 << 20
)

func (l *abandonedLayer) key() []byte {
	name := treaty.HashOf(treaty.Encode(&l.bounds[len(l.bounds)-1]))
	return append(binary.BigEndian.AppendUint64([]byte(AbandonedPrefix), l.Height), name[:]...)
}

func (l *abandonedLayer) row(kind byte, i int) []byte {
	return binary.BigEndian.AppendUint64(append(l.key(), kind), uint64(i))
}

// OpenAbandoned loads from db the entries that earlier rollbacks have saved. It skips a rollback's entries if they were
// not saved completely.
func OpenAbandoned(db kv.DB) (*Abandoned, error) {
	s := &Abandoned{db: db}
	const headerKeyLen = len(AbandonedPrefix) + 8 + len(treaty.Hash{})
	var headerKey []byte
	err := kv.Each(s.db, []byte(AbandonedPrefix), []byte(AbandonedEnd), func(k, v []byte) error {
		s.hasRows = true
		if len(k) == headerKeyLen {
			headerKey = slices.Clone(k)
			s.layers = append(s.layers, abandonedLayer{})
			return treaty.DecodeStored(v, &s.layers[len(s.layers)-1].layerHeader)
		}
		if headerKey == nil || !bytes.HasPrefix(k, append(headerKey, 'c')) {
			return nil // an entry, or a row of an incomplete layer
		}
		l := &s.layers[len(s.layers)-1]
		l.bounds = append(l.bounds, treaty.Checkpoint{})
		return treaty.DecodeStored(v, &l.bounds[len(l.bounds)-1])
	})
	if err == nil && slices.ContainsFunc(s.layers, func(l abandonedLayer) bool { return len(l.bounds) == 0 }) {
		err = fmt.Errorf("%w: a layer has no checkpoint", treaty.ErrMalformed)
	}
	if err != nil {
		return nil, fmt.Errorf("entries saved for a rollback: %w; run truceline node fsck", err)
	}
	return s, nil
}

// Put saves the ledger's tentative entries and their checkpoints, without syncing.
func (s *Abandoned) Put(u ledger.Unfinal) error {
	if len(u.Bounds) == 0 {
		return nil
	}
	bounds := slices.Clone(u.Bounds[:min(len(u.Bounds), maxBounds)])
	l := abandonedLayer{layerHeader{Height: u.Height, From: u.From}, bounds}
	top := l.bounds[len(l.bounds)-1]
	s.mu.Lock()
	defer s.mu.Unlock()
	isPrefix := func(o abandonedLayer) bool { // l replaces the saved layers that are prefixes of it
		return o.From == l.From && len(o.bounds) < len(l.bounds) && slices.Equal(o.bounds, l.bounds[:len(o.bounds)])
	}
	inLayer := func(p preparedCheckpoint) bool { return slices.Contains(l.bounds, p.Checkpoint) }
	l.Prepared = slices.ContainsFunc(s.prepared, inLayer) ||
		slices.ContainsFunc(s.layers, func(o abandonedLayer) bool { return o.Prepared && isPrefix(o) })
	if i := s.find(top); i >= 0 {
		o := &s.layers[i]
		if o.Prepared || !l.Prepared {
			return nil
		}
		o.Prepared = true // the nation cast its prepare vote after these entries were saved
		return s.db.Set(o.key(), treaty.Encode(&o.layerHeader), kv.NoSync)
	}
	s.hasRows = true
	b := s.db.NewBatch()
	defer func() { _ = b.Close() }()
	set := func(k, v []byte) error {
		if b.Len() > batchBytes {
			if err := b.Commit(kv.NoSync); err != nil {
				return err
			}
			b.Reset()
		}
		return b.Set(k, v, nil)
	}
	var err error
	for i, c := range l.bounds {
		err = errors.Join(err, set(l.row('c', i), treaty.Encode(&c)))
	}
	for i, e := range u.Entries[:top.Size-u.From] {
		err = errors.Join(err, set(l.row('e', i), e))
	}
	if err = errors.Join(err, set(l.key(), treaty.Encode(&l.layerHeader)), b.Commit(kv.NoSync)); err != nil {
		return fmt.Errorf("save abandoned entries: %w", err)
	}
	s.layers = slices.DeleteFunc(s.layers, func(o abandonedLayer) bool {
		if !isPrefix(o) {
			return false
		}
		err = errors.Join(err, s.db.DeleteRange(o.key(), o.row('f', 0), kv.NoSync))
		return true
	})
	s.layers = append(s.layers, l)
	if err != nil {
		return err
	}
	unprepared, oldest := 0, -1
	for i, l := range s.layers {
		if !l.Prepared {
			unprepared++
			if oldest < 0 {
				oldest = i
			}
		}
	}
	if unprepared <= maxLayers {
		return nil
	}
	evicted := s.layers[oldest]
	s.layers = slices.Delete(s.layers, oldest, oldest+1)
	return s.db.DeleteRange(evicted.key(), evicted.row('f', 0), kv.NoSync)
}

// NotePrepared records this nation's prepare vote for c. The saved entries up to c are then not evicted until the given
// height is certified.
func (s *Abandoned) NotePrepared(height uint64, c treaty.Checkpoint) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := (preparedCheckpoint{height, c}); !slices.Contains(s.prepared, p) {
		s.prepared = append(s.prepared, p)
	}
}

// Has reports whether the entries up to c are saved, and whether the Raft log has diverged from them.
func (s *Abandoned) Has(c treaty.Checkpoint) (held, diverged bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	held = s.find(c) >= 0
	return held, held && !slices.Contains(s.logged, c)
}

// SetLogged records the checkpoints whose entries are in the Raft log. Pass nil after the log has been truncated.
func (s *Abandoned) SetLogged(cs []treaty.Checkpoint) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.logged = cs
}

func (s *Abandoned) find(c treaty.Checkpoint) int {
	return slices.IndexFunc(s.layers, func(l abandonedLayer) bool { return slices.Contains(l.bounds, c) })
}

// Entries returns the saved entries from the end of the final ledger up to the checkpoint c.
func (s *Abandoned) Entries(c treaty.Checkpoint) (entries [][]byte, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := s.find(c)
	if i < 0 {
		return nil, errors.New("no abandoned entries lead to the checkpoint")
	}
	l := s.layers[i]
	n := int(c.Size - l.From)
	err = kv.Each(s.db, l.row('e', 0), l.row('e', n), func(_, v []byte) error {
		entries = append(entries, slices.Clone(v))
		return nil
	})
	if err == nil && len(entries) != n {
		err = fmt.Errorf("%w: of %d entries saved for a rollback, only %d are left",
			treaty.ErrMalformed, n, len(entries))
	}
	return entries, err
}

// Prune deletes the entries that were saved during the votes up to the given height. The certificate of that height
// must be durable.
func (s *Abandoned) Prune(height uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.prepared = slices.DeleteFunc(s.prepared, func(p preparedCheckpoint) bool { return p.height <= height })
	if !s.hasRows {
		return nil
	}
	s.layers = slices.DeleteFunc(s.layers, func(l abandonedLayer) bool { return l.Height <= height })
	s.hasRows = len(s.layers) > 0
	if !s.hasRows {
		s.logged = nil
	}
	return s.db.DeleteRange([]byte(AbandonedPrefix), binary.BigEndian.AppendUint64([]byte(AbandonedPrefix), height+1),
		kv.NoSync)
}
