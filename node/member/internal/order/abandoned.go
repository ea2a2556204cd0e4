package order

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/treaty"
)

// Abandoned keeps rolled-back entries until their height is certified. An honest nation may be locked on a checkpoint
// of the discarded log. No other checkpoint can then become final at that height, so the nations that prepared it must
// still have its entries (rule R4 of package finality). The entries go into Pebble's write-ahead log before the Raft
// log is discarded, so a power cut cannot lose them alone. Abandoned is safe for concurrent use.
type Abandoned struct {
	db *pebble.DB

	mu       sync.Mutex
	layers   []abandonedLayer // the oldest first
	prepared []preparedCheckpoint
	// logged lists the checkpoints that were saved at startup and that the Raft log still leads to.
	logged  []treaty.Checkpoint
	hasRows bool // the store may have rows, possibly of an incomplete layer
}

// abandonedLayer is a discarded tentative layer: the entries above a final size, and their checkpoints in ascending
// order. The header row is written last, and marks the layer as complete:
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
	From   uint64 `cbor:"2,keyasint"` // the final size
	// Prepared is set if this nation has prepared one of the checkpoints.
	Prepared bool `cbor:"3,keyasint,omitempty"`
}

// preparedCheckpoint is a checkpoint that this nation has prepared, and on which any nation may be locked.
type preparedCheckpoint struct {
	height uint64
	treaty.Checkpoint
}

const (
	// AbandonedPrefix and AbandonedEnd delimit the keys of Abandoned.
	AbandonedPrefix = "s/"
	AbandonedEnd    = "s0"
	// maxLayers bounds the layers without a prepared checkpoint; the oldest is evicted. Prepared layers are never
	// evicted. They accumulate slowly: at most one per round, and from the fifth round on a round lasts 16 times the
	// initial timeout.
	maxLayers = 64
	// maxBounds bounds the checkpoints of a layer. The lowest are kept, since one certificate can advance only so far
	// (ledger.Reach).
	maxBounds = 1 << 17
	// batchBytes is the size at which a write batch is committed.
	batchBytes = 8 << 20
	// maxHeaderBytes bounds an encoded header or checkpoint.
	maxHeaderBytes = 128
)

func (l *abandonedLayer) key() []byte {
	name := treaty.HashOf(treaty.Encode(&l.bounds[len(l.bounds)-1]))
	return append(binary.BigEndian.AppendUint64([]byte(AbandonedPrefix), l.Height), name[:]...)
}

func (l *abandonedLayer) row(kind byte, i int) []byte {
	return binary.BigEndian.AppendUint64(append(l.key(), kind), uint64(i))
}

// OpenAbandoned loads the complete layers from db.
func OpenAbandoned(db *pebble.DB) (*Abandoned, error) {
	s := &Abandoned{db: db}
	const headerKeyLen = len(AbandonedPrefix) + 8 + len(treaty.Hash{})
	var headerKey []byte
	err := kv.Each(s.db, []byte(AbandonedPrefix), []byte(AbandonedEnd), func(k, v []byte) error {
		s.hasRows = true
		if len(k) == headerKeyLen {
			headerKey = slices.Clone(k)
			s.layers = append(s.layers, abandonedLayer{})
			return treaty.Decode(v, maxHeaderBytes, &s.layers[len(s.layers)-1].layerHeader)
		}
		if headerKey == nil || !bytes.HasPrefix(k, append(headerKey, 'c')) {
			return nil // an entry, or a row of an incomplete layer
		}
		l := &s.layers[len(s.layers)-1]
		l.bounds = append(l.bounds, treaty.Checkpoint{})
		return treaty.Decode(v, maxHeaderBytes, &l.bounds[len(l.bounds)-1])
	})
	if err == nil && slices.ContainsFunc(s.layers, func(l abandonedLayer) bool { return len(l.bounds) == 0 }) {
		err = fmt.Errorf("%w: a layer has no checkpoint", treaty.ErrMalformed)
	}
	if err != nil {
		return nil, fmt.Errorf("entries saved for a rollback: %w; run truceline node fsck", err)
	}
	return s, nil
}

// Put saves a tentative layer, without syncing.
func (s *Abandoned) Put(u ledger.Unfinal) error {
	if len(u.Bounds) == 0 {
		return nil
	}
	bounds := slices.Clone(u.Bounds[:min(len(u.Bounds), maxBounds)])
	l := abandonedLayer{layerHeader{Height: u.Height, From: u.From}, bounds}
	top := l.bounds[len(l.bounds)-1]
	s.mu.Lock()
	defer s.mu.Unlock()
	isPrefix := func(o abandonedLayer) bool { // l supersedes its prefixes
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
		o.Prepared = true // the nation prepared it after it was saved
		return s.db.Set(o.key(), treaty.Encode(&o.layerHeader), pebble.NoSync)
	}
	s.hasRows = true
	b := s.db.NewBatch()
	defer func() { _ = b.Close() }()
	set := func(k, v []byte) error {
		if b.Len() > batchBytes {
			if err := b.Commit(pebble.NoSync); err != nil {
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
	if err = errors.Join(err, set(l.key(), treaty.Encode(&l.layerHeader)), b.Commit(pebble.NoSync)); err != nil {
		return fmt.Errorf("save abandoned entries: %w", err)
	}
	s.layers = slices.DeleteFunc(s.layers, func(o abandonedLayer) bool {
		if !isPrefix(o) {
			return false
		}
		err = errors.Join(err, s.db.DeleteRange(o.key(), o.row('f', 0), pebble.NoSync))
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
	return s.db.DeleteRange(evicted.key(), evicted.row('f', 0), pebble.NoSync)
}

// NotePrepared protects the layer that leads to c from eviction until the height is certified.
func (s *Abandoned) NotePrepared(height uint64, c treaty.Checkpoint) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := (preparedCheckpoint{height, c}); !slices.Contains(s.prepared, p) {
		s.prepared = append(s.prepared, p)
	}
}

// Has reports whether a saved layer leads to c, and whether the Raft log has diverged from that layer.
func (s *Abandoned) Has(c treaty.Checkpoint) (held, diverged bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	held = s.find(c) >= 0
	return held, held && !slices.Contains(s.logged, c)
}

// SetLogged records the checkpoints that the Raft log leads to. Pass nil after the log has been truncated.
func (s *Abandoned) SetLogged(cs []treaty.Checkpoint) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.logged = cs
}

func (s *Abandoned) find(c treaty.Checkpoint) int {
	return slices.IndexFunc(s.layers, func(l abandonedLayer) bool { return slices.Contains(l.bounds, c) })
}

// Entries returns the saved entries between the final size and c.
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

// Prune deletes the layers up to a height whose certificate is durable.
func (s *Abandoned) Prune(height uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.prepared = slices.DeleteFunc(s.prepared, func(p preparedCheckpoint) bool { return p.height <= height })
	if !s.hasRows {
		return nil
	}
	s.layers = slices.DeleteFunc(s.layers, func(l abandonedLayer) bool { return l.Height <= height })
	s.hasRows = len(s.layers) > 0
	return s.db.DeleteRange([]byte(AbandonedPrefix), binary.BigEndian.AppendUint64([]byte(AbandonedPrefix), height+1),
		pebble.NoSync)
}
