package evidence

import (
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"sync"

	"truceline/internal/kv"
	"truceline/treaty"
)

// prefix is the first byte of every key.
const prefix = 'e'

// The kinds of key; see the package comment.
const (
	kindVersion    = 'v'
	kindBatch      = 'b'
	kindHidden     = 'h'
	kindByWindow   = 'w'
	kindCitedUntil = 'k'
	kindNumbers    = 'l'
	kindOutbox     = 'o'
	kindAttested   = 'a'
	kindCited      = 'c'
	kindReview     = 'r'
	kindNote       = 'n'
	kindDecision   = 'd'
	kindBefore     = 'p'
	kindCoverage   = 'q'
	kindOverloads  = 'u'
)

// The errors of this package, apart from I/O errors.
var (
	// ErrCorrupt means that a failing disk or another program has damaged a stored value. Restore the folder from a
	// backup, or start with an empty one and let the node catch up.
	ErrCorrupt = errors.New("evidence store is corrupt")
	// ErrForeign means that the store belongs to another nation, accord or release.
	ErrForeign = errors.New("evidence store is not ours")
	// ErrNotFound means that the requested value is not stored.
	ErrNotFound = errors.New("not found")
	// ErrDoubleSign means that a record reuses the sequence number of another record. Such a record must never be sent.
	ErrDoubleSign = errors.New("refused to sign twice")
	// ErrAttested means that this nation has already attested to the incident, or has already used a cited detection
	// for a BREACH on an unrelated incident (see Config.Case).
	ErrAttested = errors.New("already attested")
	// ErrFull means that the review queue is full.
	ErrFull = errors.New("queue is full")
)

// Config holds a Store's dependencies.
type Config struct {
	DB     kv.DB
	Net    *treaty.Network
	Nation treaty.Nation
	Log    *slog.Logger
	// Case returns the first incident of the case to which an incident belongs. A case consists of an incident and its
	// amendments (revised versions). Case returns an unknown incident unchanged. It runs under the store's lock, and
	// must not call the store. If Case is nil, each incident is its own case, so a BREACH cannot be repeated on an
	// amendment.
	Case func(incident treaty.Hash) treaty.Hash
}

// Validate checks the configuration, and reports all problems in one error.
func (c Config) Validate() error {
	var errs []error
	if c.DB == nil {
		errs = append(errs, errors.New("no database"))
	}
	if c.Net == nil {
		errs = append(errs, errors.New("no network: load the accord first"))
	} else if _, ok := c.Net.Member(c.Nation); !ok {
		errs = append(errs, fmt.Errorf("%w: %s", treaty.ErrUnknownNation, c.Nation))
	}
	if c.Log == nil {
		errs = append(errs, errors.New("no logger"))
	}
	return errors.Join(errs...)
}

// Store is one node's evidence. Safe for concurrent use. It has nothing to close.
type Store struct {
	db          kv.DB
	net         *treaty.Network
	nation      treaty.Nation
	log         *slog.Logger
	firstOfCase func(treaty.Hash) treaty.Hash // Config.Case
	binds       func(treaty.Hash) bool        // reports whether a BREACH still reserves its detections; set by BoundBy
	pruneFrom   func() treaty.Window          // set by PruneFrom, or nil

	// mu serializes the signing and storing of records, and guards the remaining fields.
	mu      sync.Mutex
	numbers numbers
	// broken is the error of the first failed write. The state of the disk is then unknown, so signing stops.
	broken         error
	pendingReviews int // attestations in the review queue
}

// version identifies the format of all keys and values. A release with a new format takes the next number, and must
// still read this format.
const version = 1

// schema identifies a store's format and owner. It is written and read before any other key.
type schema struct {
	Version uint32        `cbor:"1,keyasint"`
	Nation  treaty.Nation `cbor:"2,keyasint"`
	Accord  treaty.Hash   `cbor:"3,keyasint"`
}

func decodeSchema(b []byte) (schema, error) {
	var s schema
	if err := treaty.DecodeStored(b, &s); err != nil {
		return s, fmt.Errorf("%w: schema: %w", ErrCorrupt, err)
	}
	return s, nil
}

// numbers holds the high-water marks of this nation's records.
type numbers struct {
	Last  uint64 `cbor:"1,keyasint"` // the highest number ever signed
	Final uint64 `cbor:"2,keyasint"` // every number up to here is final
	// Sealed is the latest window ever sealed, even if the ledger refused the seal. No window is sealed twice.
	Sealed treaty.Window `cbor:"3,keyasint,omitempty"`
}

func decodeNumbers(b []byte) (numbers, error) {
	var n numbers
	if err := treaty.DecodeStored(b, &n); err != nil {
		return n, fmt.Errorf("%w: record numbers: %w", ErrCorrupt, err)
	}
	if n.Final > n.Last {
		return n, fmt.Errorf("%w: record %d is final and only %d are signed", ErrCorrupt, n.Final, n.Last)
	}
	return n, nil
}

// Open opens or initializes the store. It returns ErrForeign if the store belongs to another nation or accord, or has
// another format.
func Open(c Config) (*Store, error) {
	if err := c.Validate(); err != nil {
		return nil, fmt.Errorf("open evidence: %w", err)
	}
	s := &Store{db: c.DB, net: c.Net, nation: c.Nation, log: c.Log, firstOfCase: c.Case, binds: func(treaty.Hash) bool {
		return true
	}}
	if s.firstOfCase == nil {
		s.firstOfCase = func(incident treaty.Hash) treaty.Hash { return incident }
	}
	if err := s.openSchema(); err != nil {
		return nil, fmt.Errorf("open evidence: %w", err)
	}
	raw, err := s.get(key(kindNumbers))
	if err == nil {
		s.numbers, err = decodeNumbers(raw)
	}
	if err != nil && !errors.Is(err, ErrNotFound) {
		return nil, fmt.Errorf("open evidence: %w", err)
	}
	for r, err := range s.Outbox() { // every own record must still be readable before a new one is signed
		if err != nil {
			return nil, fmt.Errorf("open evidence: %w", err)
		}
		if r.Seq > s.numbers.Last {
			return nil, fmt.Errorf("open evidence: %w: record %d is kept and only %d are signed", ErrCorrupt, r.Seq,
				s.numbers.Last)
		}
	}
	for _, err := range s.Reviews() {
		if err != nil {
			return nil, fmt.Errorf("open evidence: %w", err)
		}
		s.pendingReviews++
	}
	return s, nil
}

func (s *Store) openSchema() error {
	raw, err := s.get(key(kindVersion))
	if errors.Is(err, ErrNotFound) {
		it, err := s.scan([]byte{prefix}, []byte{prefix + 1})
		if err != nil {
			return err
		}
		stray := it.First()
		if err := it.Close(); err != nil {
			return fmt.Errorf("read: %w", err)
		}
		if stray {
			return fmt.Errorf("%w: there are keys and no format version", ErrCorrupt)
		}
		return s.write(key(kindVersion),
			treaty.Encode(schema{Version: version, Nation: s.nation, Accord: s.net.Digest}))
	}
	if err != nil {
		return err
	}
	have, err := decodeSchema(raw)
	switch {
	case err != nil:
		return err
	case have.Version != version:
		return fmt.Errorf("%w: format version %d, this program reads %d; use the release that wrote it", ErrForeign,
			have.Version, version)
	case have.Nation != s.nation:
		return fmt.Errorf("%w: it belongs to %s and this node is %s; give each nation its own directory", ErrForeign,
			have.Nation, s.nation)
	case have.Accord != s.net.Digest:
		return fmt.Errorf("%w: it was written under accord %s and this is %s; give each accord its own directory",
			ErrForeign,
			have.Accord.Short(), s.net.Digest.Short())
	}
	return nil
}

// key joins a kind and its parts.
func key(kind byte, parts ...[]byte) []byte { return kv.Key(prefix, kind, parts...) }

func be32(n uint32) []byte { return binary.BigEndian.AppendUint32(nil, n) }

// get returns a value, or ErrNotFound.
func (s *Store) get(k []byte) ([]byte, error) {
	v, err := kv.Get(s.db, k)
	if err == nil && v == nil {
		err = ErrNotFound
	}
	return v, err
}

// has reports whether a key exists.
func (s *Store) has(k []byte) (bool, error) {
	_, err := s.get(k)
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}

// write sets one key and syncs it.
func (s *Store) write(k, v []byte) error {
	if err := s.db.Set(k, v, kv.Sync); err != nil {
		return fmt.Errorf("write key %q: %w", k[:2], err)
	}
	return nil
}

// scan iterates over [from, to).
func (s *Store) scan(from, to []byte) (kv.Iterator, error) {
	it, err := s.db.NewIter(from, to)
	if err != nil {
		return nil, fmt.Errorf("read: %w", err)
	}
	return it, nil
}

// each calls f for every key of a kind from `from` on, in order, until f returns false or an error.
func (s *Store) each(kind byte, from []byte, f func(k, v []byte) (bool, error)) error {
	it, err := s.scan(key(kind, from), key(kind+1))
	if err != nil {
		return err
	}
	var ferr error
	for ok := it.First(); ok; ok = it.Next() {
		v, err := it.ValueAndErr()
		if err != nil {
			ferr = err
			break
		}
		ok, ferr = f(it.Key()[2:], v)
		if !ok || ferr != nil {
			break
		}
	}
	return errors.Join(ferr, it.Close())
}
