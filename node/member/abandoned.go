package member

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

// abandonedEntries keeps what this nation had applied and threw away, until the height is settled. The order may be
// taken again while some honest nation is locked on a checkpoint of the old one: then nothing else may become final at
// that height, and those who prepared it must still have it, or nothing ever would (R4 of package finality). It is
// written before anything is thrown away, into the same log of Pebble's: a power cut of everybody loses both or
// neither. Safe for concurrent use.
type abandonedEntries struct {
	db *pebble.DB

	mu     sync.Mutex
	layers []abandonedLayer // the oldest first
	mine   []prepared
	// where the top layer is still what Raft's log leads to: put aside at the start, not thrown away
	logged []treaty.Checkpoint
	rows   bool // there may be rows on the disk: of these, or of one that a power cut left half written
}

// abandonedLayer is a layer: the entries above a final size, and the checkpoints that they lead to, rising. On disk
// every entry and every checkpoint has a row, and the row that is written last, its base, makes it whole:
//
//	s/ height name            base; name is the hash of the last checkpoint, whose root other orders may have too
//	s/ height name c number   checkpoint
//	s/ height name e number   entry
type abandonedLayer struct {
	base
	bounds []treaty.Checkpoint
}

type base struct {
	Height uint64 `cbor:"1,keyasint"`
	From   uint64 `cbor:"2,keyasint"` // the final size
	// Mine says that this nation has prepared one of the checkpoints.
	Mine bool `cbor:"3,keyasint,omitempty"`
}

// prepared is a checkpoint that this nation has prepared at a height: somebody may be locked on it.
type prepared struct {
	height uint64
	treaty.Checkpoint
}

const (
	abandonedPrefix = "s/"
	abandonedEnd    = "s0"
	// maxLayers bounds the layers of a height without a checkpoint that this nation has prepared; the oldest goes
	// first. The others stay, at most one for each round: from the fifth on a round lasts 16 times its first timeout.
	maxLayers = 64
	// maxBounds bounds the checkpoints of a layer, the lowest ones: as many as one certificate reaches (ledger.Reach),
	// so all that anybody honest prepares first.
	maxBounds = 1 << 17
	// batchBytes is how many bytes are written at once.
	batchBytes = 8 << 20
	// maxBase bounds the two small rows.
	maxBase = 128
)

func (l *abandonedLayer) key() []byte {
	name := treaty.HashOf(treaty.Encode(&l.bounds[len(l.bounds)-1]))
	return append(binary.BigEndian.AppendUint64([]byte(abandonedPrefix), l.Height), name[:]...)
}

func (l *abandonedLayer) row(kind byte, i int) []byte {
	return binary.BigEndian.AppendUint64(append(l.key(), kind), uint64(i))
}

func openAbandonedEntries(db *pebble.DB) (*abandonedEntries, error) {
	s := &abandonedEntries{db: db}
	const baseLen = len(abandonedPrefix) + 8 + len(treaty.Hash{})
	var of []byte // the key of the latest base
	err := kv.Each(s.db, []byte(abandonedPrefix), []byte(abandonedEnd), func(k, v []byte) error {
		s.rows = true
		if len(k) == baseLen {
			of = slices.Clone(k)
			s.layers = append(s.layers, abandonedLayer{})
			return treaty.Decode(v, maxBase, &s.layers[len(s.layers)-1].base)
		}
		if of == nil || !bytes.HasPrefix(k, append(of, 'c')) {
			return nil // an entry, or of a layer whose base was never written
		}
		l := &s.layers[len(s.layers)-1]
		l.bounds = append(l.bounds, treaty.Checkpoint{})
		return treaty.Decode(v, maxBase, &l.bounds[len(l.bounds)-1])
	})
	if err == nil && slices.ContainsFunc(s.layers, func(l abandonedLayer) bool { return len(l.bounds) == 0 }) {
		err = fmt.Errorf("%w: a layer leads nowhere", treaty.ErrMalformed)
	}
	if err != nil {
		return nil, fmt.Errorf("entries saved for a rollback: %w; run truceline node fsck", err)
	}
	return s, nil
}

// put keeps a layer.
func (s *abandonedEntries) put(u ledger.Unfinal) error {
	if len(u.Bounds) == 0 {
		return nil
	}
	l := abandonedLayer{base{Height: u.Height, From: u.From}, slices.Clone(u.Bounds[:min(len(u.Bounds), maxBounds)])}
	top := l.bounds[len(l.bounds)-1]
	s.mu.Lock()
	defer s.mu.Unlock()
	within := func(o abandonedLayer) bool { // a longer layer of the same order holds all of a shorter one
		return o.From == l.From && len(o.bounds) < len(l.bounds) && slices.Equal(o.bounds, l.bounds[:len(o.bounds)])
	}
	l.Mine = slices.ContainsFunc(s.mine, func(p prepared) bool { return slices.Contains(l.bounds, p.Checkpoint) }) ||
		slices.ContainsFunc(s.layers, func(o abandonedLayer) bool { return o.Mine && within(o) })
	if i := s.find(top); i >= 0 {
		o := &s.layers[i]
		if o.Mine || !l.Mine {
			return nil
		}
		o.Mine = true // prepared since it was put aside
		return s.db.Set(o.key(), treaty.Encode(&o.base), pebble.NoSync)
	}
	s.rows = true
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
	if err = errors.Join(err, set(l.key(), treaty.Encode(&l.base)), b.Commit(pebble.NoSync)); err != nil {
		return fmt.Errorf("put entries aside: %w", err)
	}
	s.layers = slices.DeleteFunc(s.layers, func(o abandonedLayer) bool {
		if !within(o) {
			return false
		}
		err = errors.Join(err, s.db.DeleteRange(o.key(), o.row('f', 0), pebble.NoSync))
		return true
	})
	if s.layers = append(s.layers, l); err != nil {
		return err
	}
	others, oldest := 0, -1
	for i, l := range s.layers {
		if !l.Mine {
			if others++; oldest < 0 {
				oldest = i
			}
		}
	}
	if others <= maxLayers {
		return nil
	}
	gone := s.layers[oldest]
	s.layers = slices.Delete(s.layers, oldest, oldest+1)
	return s.db.DeleteRange(gone.key(), gone.row('f', 0), pebble.NoSync)
}

// prepare notes a checkpoint that this nation prepares: the layer that leads to it stays until the height is settled.
func (s *abandonedEntries) prepare(height uint64, c treaty.Checkpoint) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := (prepared{height, c}); !slices.Contains(s.mine, p) {
		s.mine = append(s.mine, p)
	}
}

// has reports whether a layer leads to exactly this checkpoint, and whether the order has left it.
func (s *abandonedEntries) has(c treaty.Checkpoint) (held, left bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	held = s.find(c) >= 0
	return held, held && !slices.Contains(s.logged, c)
}

// follows notes the checkpoints that Raft's log leads to; nil when it may lead elsewhere now.
func (s *abandonedEntries) follows(cs []treaty.Checkpoint) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.logged = cs
}

func (s *abandonedEntries) find(c treaty.Checkpoint) int {
	return slices.IndexFunc(s.layers, func(l abandonedLayer) bool { return slices.Contains(l.bounds, c) })
}

// entries are those between the final size and a checkpoint that a layer leads to.
func (s *abandonedEntries) entries(c treaty.Checkpoint) (entries [][]byte, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := s.find(c)
	if i < 0 {
		return nil, errors.New("they were not put aside")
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

// settled forgets the layers of a height whose certificate is on disk, and of those below.
func (s *abandonedEntries) settled(height uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.mine = slices.DeleteFunc(s.mine, func(p prepared) bool { return p.height <= height })
	if !s.rows {
		return nil
	}
	s.layers = slices.DeleteFunc(s.layers, func(l abandonedLayer) bool { return l.Height <= height })
	s.rows = len(s.layers) > 0
	return s.db.DeleteRange([]byte(abandonedPrefix), binary.BigEndian.AppendUint64([]byte(abandonedPrefix), height+1),
		pebble.NoSync)
}
