package citedevidence

import (
	"encoding/binary"
	"errors"
	"fmt"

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
	kindLocation   = 'p'
)

var (
	// ErrNotKept means that no record read so far cites the evidence, or that the citing nation was over its quota.
	ErrNotKept = errors.New("it is not kept")
	// ErrGone means that the evidence is cited, but was deleted before it could be stored.
	ErrGone = errors.New("it expired before it could be stored")
	// ErrCorrupt means that a stored value is damaged.
	ErrCorrupt = errors.New("the store of cited evidence is corrupt: run truceline node fsck")

	errFormat = errors.New("another release wrote the store of cited evidence: use that release")
)

// version identifies the format of all keys and values. A release with a new format takes the next number, and must
// still read this format.
const version = 1

// state is the keeper's stored progress.
type state struct {
	Version uint32 `cbor:"1,keyasint"`
	Next    uint64 `cbor:"2,keyasint"` // the ledger entry to be read next
	Usage   Usage  `cbor:"3,keyasint"`
	// Spent is the quota that each nation has used on Day, which counts days since 1970.
	Day   int64                    `cbor:"4,keyasint"`
	Spent map[treaty.Nation]uint64 `cbor:"5,keyasint"`
}

// Usage holds the totals of the stored evidence.
type Usage struct {
	Bytes   uint64 `cbor:"1,keyasint" json:"bytes"`
	Batches uint64 `cbor:"2,keyasint" json:"batches"`
	// Gone counts the cited batches and messages that were deleted before they could be stored.
	Gone uint64 `cbor:"3,keyasint" json:"gone"`
}

func decodeState(b []byte) (s state, err error) {
	if err := treaty.DecodeStored(b, &s); err != nil {
		return s, fmt.Errorf("%w: state: %w", ErrCorrupt, err)
	}
	if s.Version != version {
		return s, fmt.Errorf("%w: it is in format %d, this program reads %d", errFormat, s.Version, version)
	}
	return s, nil
}

// Message holds a sensor's original bytes, with their source and time of receipt.
type Message struct {
	Source    string      `cbor:"1,keyasint"`
	Peer      string      `cbor:"2,keyasint"`
	Recv      treaty.Time `cbor:"3,keyasint"`
	MediaType string      `cbor:"4,keyasint"`
	Bytes     []byte      `cbor:"5,keyasint"`
}

// maxMessage bounds the size of an encoded message: the raw bytes, three text fields of up to 1 KiB, and numbers.
const maxMessage = rawlog.MaxRaw + 4<<10

func decodeMessage(hash treaty.Hash, b []byte) (*Message, error) {
	m := new(Message)
	if err := treaty.DecodeStored(b, m); err != nil {
		return nil, fmt.Errorf("%w: message %s: %w", ErrCorrupt, hash.Short(), err)
	}
	if treaty.HashOf(m.Bytes) != hash {
		return nil, fmt.Errorf("%w: message %s does not match its digest", ErrCorrupt, hash.Short())
	}
	return m, nil
}

// Store reads cited evidence. It is safe for concurrent use.
type Store struct{ db kv.DB }

// Open returns the Store in a node's database.
func Open(db kv.DB) *Store { return &Store{db} }

// Batch returns the batch of one of this nation's seals, with its salt. It may return ErrNotKept or ErrGone.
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

// Message returns the sensor message behind one detection of a seal. It may return ErrNotKept or ErrGone.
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

// Checkpoint returns the first cosigned checkpoint that covers the ledger index `entry`, which must be the index of a
// seal with a stored batch. It may return ErrNotKept.
func (s *Store) Checkpoint(entry uint64) (size uint64, note []byte, err error) {
	it, err := s.db.NewIter(key(kindCheckpoint, kv.Uint64(entry+1)), key(kindCheckpoint+1))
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

// CheckpointSizes returns the sizes, in (from, to], of the stored checkpoints. These checkpoints prove when cited
// evidence was sealed.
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

// get returns a value, ErrNotKept for a missing key, or ErrGone for an empty value.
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

// has reports whether a key exists, even if it only marks a loss.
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
