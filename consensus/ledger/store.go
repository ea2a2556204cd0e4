package ledger

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/bits"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/kv"
	"truceline/treaty"
)

// store reads and encodes the database keys and values of the certified entries. It caches nothing.
type store struct {
	db      kv.Reader
	prefix  byte
	archive *Archive // may be nil
}

// The second byte of each key, which gives its kind. The package comment describes the values.
const (
	kindEntry        = 'e'
	kindHashes       = 'h'
	kindID           = 'i'
	kindCertificate  = 'c'
	kindFinal        = 'f'
	kindMark         = 'm'
	kindNote         = 'k'
	kindCosigned     = 'z'
	kindHole         = 'x'
	kindTile         = 't'
	kindPruneState   = 'p'
	kindCited        = 'u'
	kindQuarters     = 'd'
	kindGap          = 'g'
	kindSnapshotInfo = 'o'
	kindSnapshot     = 's'
)

const numberedKey = 10 // length of a key with a prefix, a kind and a number

func (s store) key(kind byte) []byte { return []byte{s.prefix, kind} }

func (s store) numberKey(kind byte, n uint64) []byte {
	return binary.BigEndian.AppendUint64(append(make([]byte, 0, numberedKey), s.prefix, kind), n)
}

func (s store) idKey(id treaty.Hash) []byte { return append([]byte{s.prefix, kindID}, id[:]...) }

// get returns the value of a key, and reports whether the key exists.
func (s store) get(key []byte) (v []byte, ok bool, err error) {
	if v, err = kv.Get(s.db, key); err != nil {
		err = fmt.Errorf("ledger: %w", err)
	}
	return v, v != nil, err
}

// indexOf returns the index of the stored entry with an id.
func (s store) indexOf(id treaty.Hash) (index uint64, found bool, err error) {
	raw, found, err := s.get(s.idKey(id))
	if err != nil || !found {
		return 0, false, err
	}
	index, err = decodeNumber("index", raw)
	return index, err == nil, err
}

// numbers returns the numbers in [from, to) that have a key of the given kind, in ascending order.
func (s store) numbers(kind byte, from, to uint64) (all []uint64, err error) {
	err = kv.Each(s.db, s.numberKey(kind, from), s.numberKey(kind, to), func(key, _ []byte) error {
		n, err := decodeNumber("key", key[2:])
		all = append(all, n)
		return err
	})
	return all, err
}

// Began reports whether db holds a ledger with at least one certificate. prefix is Config.Prefix.
func Began(db kv.DB, prefix byte) (bool, error) {
	s := store{db: db, prefix: Config{Prefix: prefix}.withDefaults().Prefix}
	_, ok, err := s.get(s.key(kindFinal))
	return ok, err
}

// Format versions of the store. A new format takes the next number, and the earlier ones must stay readable.
const (
	denseVersion  = 1 // every entry is stored
	sparseVersion = 2 // entries may be absent, after pruning or a start from a snapshot
)

// finalPointer is the stored reference to the last certificate.
type finalPointer struct {
	Version uint32 `cbor:"1,keyasint"`
	Height  uint64 `cbor:"2,keyasint"`
	// Time is the ledger time at the last certificate's checkpoint.
	Time treaty.Time `cbor:"3,keyasint"`
}

func decodeFinal(b []byte) (finalPointer, error) {
	var f finalPointer
	if err := treaty.DecodeStored(b, &f); err != nil {
		return f, fmt.Errorf("%w: final pointer: %w", ErrCorrupt, err)
	}
	if f.Version != denseVersion && f.Version != sparseVersion {
		return f, fmt.Errorf("%w: format version %d, this program reads %d; use the release that wrote it", ErrCorrupt,
			f.Version, sparseVersion)
	}
	return f, nil
}

// encodeMark encodes a ledger size and the tally's state at that size, preceded by a SHA-256 checksum of both.
func encodeMark(size uint64, state []byte) []byte {
	b := make([]byte, 32, 40+len(state))
	b = binary.BigEndian.AppendUint64(b, size)
	b = append(b, state...)
	sum := treaty.HashOf(b[32:])
	copy(b, sum[:])
	return b
}

func decodeMark(b []byte) (size uint64, state []byte, err error) {
	if len(b) < 40 || treaty.HashOf(b[32:]) != treaty.Hash(b[:32]) {
		return 0, nil, fmt.Errorf("%w: the tally state of %d bytes does not match its checksum", ErrCorrupt, len(b))
	}
	return binary.BigEndian.Uint64(b[32:]), b[40:], nil
}

// hashesCompletedBy returns the number of hashes that are stored with entry n: its leaf hash, and the root of each full
// subtree that ends with that entry.
func hashesCompletedBy(n uint64) int { return 1 + bits.TrailingZeros64(n+1) }

// decodeHash returns the hash of the given level from b, the stored hashes of entry n.
func decodeHash(n uint64, level int, b []byte) (tlog.Hash, error) {
	if len(b) != hashesCompletedBy(n)*tlog.HashSize || level >= hashesCompletedBy(n) {
		return tlog.Hash{}, fmt.Errorf("%w: %d bytes of hashes at entry %d, level %d", ErrCorrupt, len(b), n, level)
	}
	return tlog.Hash(b[level*tlog.HashSize:][:tlog.HashSize]), nil
}

func decodeNumber(what string, b []byte) (uint64, error) {
	if len(b) != 8 {
		return 0, fmt.Errorf("%w: %s of %d bytes", ErrCorrupt, what, len(b))
	}
	return binary.BigEndian.Uint64(b), nil
}

// ReadHashes implements tlog.HashReader for the final layer.
func (s store) ReadHashes(indexes []int64) ([]tlog.Hash, error) {
	return s.readHashes(indexes, map[uint64]*tileTree{})
}

// readHashes is like ReadHashes, and caches the Merkle trees of pruned tiles in `trees`.
func (s store) readHashes(indexes []int64, trees map[uint64]*tileTree) ([]tlog.Hash, error) {
	hashes := make([]tlog.Hash, len(indexes))
	key := s.numberKey(kindHashes, 0)
	for i, index := range indexes {
		level, k := tlog.SplitStoredHashIndex(index)
		n := (uint64(k)+1)<<level - 1 // the last leaf of the subtree; the subtree's hash is stored with that leaf
		binary.BigEndian.PutUint64(key[2:], n)
		raw, closer, err := s.db.Get(key)
		if errors.Is(err, kv.ErrNotFound) {
			if hashes[i], err = s.prunedHash(n, level, trees); err != nil {
				return nil, err
			}
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("ledger: read hashes of entry %d: %w", n, err)
		}
		hashes[i], err = decodeHash(n, level, raw)
		if err := errors.Join(err, closer.Close()); err != nil {
			return nil, err
		}
	}
	return hashes, nil
}

// putLeaves adds to b the entries [from, from+len(leaves)), their hashes and their ids.
func (s store) putLeaves(b kv.Batch, from uint64, leaves []leaf, hashes []tlog.Hash) error {
	// Set copies its arguments, so two buffers serve all leaves.
	key, value := append(make([]byte, 0, 2+len(treaty.Hash{})), s.prefix, 0), make([]byte, 0, 8*tlog.HashSize)
	for i, lf := range leaves {
		n := from + uint64(i)
		key[1] = kindEntry
		key = binary.BigEndian.AppendUint64(key[:2], n)
		if err := b.Set(key, lf.entry, nil); err != nil {
			return err
		}
		own := hashesCompletedBy(n)
		key[1], value = kindHashes, value[:0]
		for j := range own {
			value = append(value, hashes[j][:]...)
		}
		hashes = hashes[own:]
		if err := b.Set(key, value, nil); err != nil {
			return err
		}
		key[1] = kindID
		if err := b.Set(append(key[:2], lf.id[:]...), binary.BigEndian.AppendUint64(value[:0], n), nil); err != nil {
			return err
		}
	}
	return nil
}

// certificate returns the stored certificate of a height. Errors: ErrNotFound, ErrCorrupt.
func (s store) certificate(height uint64) (*treaty.Certificate, error) {
	raw, ok, err := s.get(s.numberKey(kindCertificate, height))
	if err != nil {
		return nil, err
	}
	if !ok {
		return nil, fmt.Errorf("%w: certificate of height %d", ErrNotFound, height)
	}
	return decodeCertificate(height, raw)
}

func decodeCertificate(height uint64, raw []byte) (*treaty.Certificate, error) {
	c, err := treaty.DecodeCertificate(raw)
	if err != nil {
		return nil, fmt.Errorf("%w: certificate of height %d: %w", ErrCorrupt, height, err)
	}
	if c.Height != height {
		return nil, fmt.Errorf("%w: the certificate stored for height %d is of height %d", ErrCorrupt, height, c.Height)
	}
	return c, nil
}
