package kept

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"truceline/internal/kv"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// Prefix is the first byte of every key.
const Prefix = 'c'

// The kinds of key; see the package comment.
const (
	kindState      = 'f'
	kindBatch      = 'b'
	kindDetection  = 'd'
	kindMessage    = 'm'
	kindCheckpoint = 'k'
	kindPlace      = 'p'
)

var (
	// ErrNotKept: no incident that this node has read cites it, or its author had used up MaxPerDay.
	ErrNotKept = errors.New("it is not kept")
	// ErrGone: it is cited, and had left this node's disk before it could be kept.
	ErrGone = errors.New("it expired before it could be stored")
	// ErrCorrupt: the bytes are not those that were written.
	ErrCorrupt = errors.New("the store of cited evidence is corrupt: run truceline node fsck")

	errFormat = errors.New("another release wrote the store of cited evidence: use that release")
)

// version is the format of all keys and values. A change takes the next number and reads this one.
const version = 1

// state is how far the keeper is.
type state struct {
	Version uint32 `cbor:"1,keyasint"`
	Next    uint64 `cbor:"2,keyasint"` // the ledger entry to be read next
	Usage   Usage  `cbor:"3,keyasint"`
	// Spent is what the citations of each nation have cost on Day, counted from 1970.
	Day   int64                    `cbor:"4,keyasint"`
	Spent map[treaty.Nation]uint64 `cbor:"5,keyasint"`
}

// Usage is what is kept.
type Usage struct {
	Bytes   uint64 `cbor:"1,keyasint" json:"bytes"`
	Batches uint64 `cbor:"2,keyasint" json:"batches"`
	// Gone is how many cited batches and messages had left this node's disk before they could be kept.
	Gone uint64 `cbor:"3,keyasint" json:"gone"`
}

// maxState bounds an encoded state: MaxNations names and numbers.
const maxState = 128 + treaty.MaxNations*16

func decodeState(b []byte) (s state, err error) {
	if err := treaty.Decode(b, maxState, &s); err != nil {
		return s, fmt.Errorf("%w: state: %w", ErrCorrupt, err)
	}
	if s.Version != version {
		return s, fmt.Errorf("%w: it is in format %d, this program reads %d", errFormat, s.Version, version)
	}
	return s, nil
}

// Message is what a sensor sent, byte for byte, with where and when it came in.
type Message struct {
	Source    string      `cbor:"1,keyasint"`
	Peer      string      `cbor:"2,keyasint"`
	Recv      treaty.Time `cbor:"3,keyasint"`
	MediaType string      `cbor:"4,keyasint"`
	Bytes     []byte      `cbor:"5,keyasint"`
}

// maxMessage bounds an encoded message: three texts of the raw log's 1 KiB, and numbers.
const maxMessage = rawlog.MaxRaw + 4<<10

func decodeMessage(hash treaty.Hash, b []byte) (*Message, error) {
	m := new(Message)
	if err := treaty.Decode(b, maxMessage, m); err != nil {
		return nil, fmt.Errorf("%w: message %s: %w", ErrCorrupt, hash.Short(), err)
	}
	if treaty.HashOf(m.Bytes) != hash {
		return nil, fmt.Errorf("%w: message %s does not match its digest", ErrCorrupt, hash.Short())
	}
	return m, nil
}

// Store reads what is kept. Safe for concurrent use.
type Store struct{ db *pebble.DB }

// Open reads what a node's database keeps.
func Open(db *pebble.DB) *Store { return &Store{db} }

// Batch is the batch, with its salt, of a seal of this nation. Errors: ErrNotKept, ErrGone.
func (s *Store) Batch(seal *treaty.Seal) (*treaty.Batch, error) {
	raw, err := s.get(batchKey(seal.Window, seal.Digest))
	if err == nil && treaty.HashOf(raw) != seal.Digest {
		err = fmt.Errorf("%w: it does not match its digest", ErrCorrupt)
	}
	if err != nil {
		return nil, fmt.Errorf("batch %s: %w", seal.Digest.Short(), err)
	}
	return treaty.DecodeBatch(raw)
}

// Message is what the sensor sent for one detection of a seal. Errors: ErrNotKept, ErrGone.
func (s *Store) Message(seal *treaty.Seal, index uint32) (*Message, error) {
	hash, err := s.get(detectionKey(seal.Window, seal.Digest, index))
	if err == nil && len(hash) != len(treaty.Hash{}) {
		err = ErrCorrupt
	}
	var raw []byte
	if err == nil {
		raw, err = s.get(messageKey(seal.Window, treaty.Hash(hash)))
	}
	if err != nil {
		return nil, fmt.Errorf("message of detection %d in batch %s: %w", index, seal.Digest.Short(), err)
	}
	return decodeMessage(treaty.Hash(hash), raw)
}

// Checkpoint is the first cosigned checkpoint over a ledger entry, which is a seal with a kept batch. Errors:
// ErrNotKept.
func (s *Store) Checkpoint(entry uint64) (size uint64, note []byte, err error) {
	it, err := s.db.NewIter(&pebble.IterOptions{
		LowerBound: key(kindCheckpoint, kv.Uint64(entry+1)), UpperBound: key(kindCheckpoint + 1),
	})
	if err != nil {
		return 0, nil, err
	}
	if it.First() && len(it.Key()) == 10 {
		size, note = binary.BigEndian.Uint64(it.Key()[2:]), append(note, it.Value()...)
	} else {
		err = fmt.Errorf("checkpoint over entry %d: %w", entry, ErrNotKept)
	}
	return size, note, errors.Join(err, it.Close())
}

// CheckpointSizes returns the sizes in (from, to] of the checkpoints that date cited evidence.
func (s *Store) CheckpointSizes(from, to uint64) (sizes []uint64, err error) {
	first, end := key(kindCheckpoint, kv.Uint64(from+1)), key(kindCheckpoint, kv.Uint64(to+1))
	err = kv.Each(s.db, first, end, func(k, _ []byte) error {
		if len(k) != len(first) {
			return ErrCorrupt
		}
		sizes = append(sizes, binary.BigEndian.Uint64(k[2:]))
		return nil
	})
	return sizes, err
}

// get reads one value. Errors: ErrNotKept, ErrGone.
func (s *Store) get(k []byte) ([]byte, error) {
	v, err := kv.Get(s.db, k)
	switch {
	case err != nil:
		return nil, err
	case v == nil:
		return nil, ErrNotKept
	case len(v) == 0:
		return nil, ErrGone
	}
	return v, nil
}

// has reports whether a key is there, also for something that was gone.
func (s *Store) has(k []byte) (bool, error) {
	_, err := s.get(k)
	if errors.Is(err, ErrNotKept) {
		return false, nil
	}
	return err == nil || errors.Is(err, ErrGone), ignore(err, ErrGone)
}

func ignore(err, expected error) error {
	if errors.Is(err, expected) {
		return nil
	}
	return err
}

// key joins a kind and its parts.
func key(kind byte, parts ...[]byte) []byte { return kv.Key(Prefix, kind, parts...) }

func batchKey(w treaty.Window, digest treaty.Hash) []byte {
	return key(kindBatch, kv.Uint64(uint64(w)), digest[:])
}

func detectionKey(w treaty.Window, digest treaty.Hash, index uint32) []byte {
	return key(kindDetection, kv.Uint64(uint64(w)), digest[:], binary.BigEndian.AppendUint32(nil, index))
}

func messageKey(w treaty.Window, hash treaty.Hash) []byte {
	return key(kindMessage, kv.Uint64(uint64(w)), hash[:])
}
