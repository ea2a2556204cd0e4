package fsck

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/record"
	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/kv"
	"truceline/node/member/internal/database"
)

// open opens the store in the named folder without compactions, so that a corrupt block affects only the reads of that
// block. It creates a missing store only if the name is newName.
func (f *checker) open(name string, write bool) (kv.DB, error) {
	cache := pebble.NewCache(8 << 20)
	defer cache.Unref()
	opts := &pebble.Options{
		FS: f.cfg.FS, Cache: cache, ReadOnly: !write, ErrorIfNotExists: name != newName,
		DisableAutomaticCompactions: true,
		Logger:                      kv.Logger{Fatal: f.failure.Raise}, FormatMajorVersion: kv.Format,
	}
	opts.EventListener = &pebble.EventListener{
		DataCorruption: func(pebble.DataCorruptionInfo) {},
		BackgroundError: func(err error) {
			if database.IsFull(err) {
				f.failure.Raise(err.Error())
			}
		},
	}
	return kv.OpenWith(f.path(name), opts)
}

// keyRange is an unreadable range of keys, [from, to).
type keyRange struct {
	from, to []byte // to is nil if the range has no upper bound
	cause    string
}

func (s keyRange) String() string {
	if s.to == nil {
		return fmt.Sprintf("%q to the end", s.from)
	}
	return fmt.Sprintf("%q to %q", s.from, s.to)
}

func firstLine(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}

// maxBadRanges bounds the unreadable ranges that are reported separately.
const maxBadRanges = 1024

// scan calls `do` for every readable key in [from, to), and returns the unreadable ranges. Pass nil for a missing
// bound, because Pebble's invariant checks reject an empty slice.
func (f *checker) scan(db kv.DB, from, to []byte, do func(k, v []byte) error) (bad []keyRange, err error) {
	at := from
	for n := uint64(0); ; {
		it, err := db.NewIter(at, to)
		if err != nil {
			return nil, err
		}
		for ok := it.First(); ok; ok = it.Next() {
			v, err := it.ValueAndErr()
			if err != nil {
				break
			}
			at = append(bytes.Clone(it.Key()), 0)
			n++
			if n%(1<<14) == 0 && f.cfg.Progress != nil {
				err = f.cfg.Progress(database.Name, n, 0)
			}
			if err = errors.Join(err, do(it.Key(), v)); err != nil {
				return nil, errors.Join(err, it.Close())
			}
		}
		cause := it.Error()
		_ = it.Close() // Close would only repeat the error of it.Error
		if cause == nil {
			return bad, nil
		}
		next := f.nextReadable(db, at)
		if len(bad) == maxBadRanges {
			next = nil
		}
		bad = append(bad, keyRange{from: at, to: next, cause: "its bytes are damaged: " + firstLine(cause)})
		at = next
		if at == nil || to != nil && bytes.Compare(at, to) >= 0 {
			return bad, nil
		}
	}
}

// nextReadable returns the first readable key after a corrupt block, or nil. It treats the first ten bytes of a key as
// a number, and probes with doubling steps until a read succeeds. A binary search then narrows the result down. That
// takes at most 160 reads.
func (f *checker) nextReadable(db kv.DB, from []byte) []byte {
	const bits = 80
	head := make([]byte, bits/8)
	copy(head, from)
	low := new(big.Int).SetBytes(head)
	probe := func(low *big.Int, bit uint) (at *big.Int, found []byte, ok bool) {
		at = new(big.Int).Add(low, new(big.Int).Lsh(big.NewInt(1), bit))
		if at.BitLen() > bits {
			return at, nil, false
		}
		it, err := db.NewIter(at.FillBytes(make([]byte, bits/8)), nil)
		if err != nil {
			return at, nil, false
		}
		defer func() { _ = it.Close() }()
		if !it.First() {
			return at, nil, it.Error() == nil
		}
		_, err = it.ValueAndErr()
		return at, bytes.Clone(it.Key()), err == nil
	}
	for bit := range uint(bits) {
		_, found, ok := probe(low, bit)
		if !ok {
			continue
		}
		if bit > 0 {
			low, _, _ = probe(low, bit-1) // the last unreadable position
		}
		for b := int(bit) - 2; b >= 0; b-- {
			if mid, k, ok := probe(low, uint(b)); ok {
				found = k
			} else {
				low = mid
			}
		}
		return found
	}
	return nil
}

// openOld opens the damaged store for reading. If damaged write-ahead logs or missing marker files prevent that, it
// opens a patched copy. It returns nil if there is no readable store.
func (f *checker) openOld() (kv.DB, error) {
	if exists, err := f.exists(database.Name); err != nil || !exists {
		return nil, err
	}
	if db, err := f.open(database.Name, false); err == nil {
		return db, nil
	}
	if err := errors.Join(f.copyReadable(f.path(cutName)), f.restoreMarkers(f.path(cutName))); err != nil {
		return nil, err
	}
	db, err := f.open(cutName, false)
	if err != nil {
		return nil, nil
	}
	return db, nil
}

// copyReadable copies the store as it was before the first corrupt entry of its write-ahead logs. Pebble's table files
// never change, so they are hard-linked instead of copied.
func (f *checker) copyReadable(to string) error {
	fs, from := f.cfg.FS, f.path(database.Name)
	names, err := fs.List(from)
	if err != nil {
		return err
	}
	if err := fs.MkdirAll(to, 0o700); err != nil {
		return err
	}
	slices.Sort(names) // file numbers are padded to six digits
	ended := false
	for _, name := range names {
		old, new := fs.PathJoin(from, name), fs.PathJoin(to, name)
		number, isLog := strings.CutSuffix(name, ".log")
		switch {
		case name == "LOCK" || isLog && ended:
		case isLog:
			var good int64
			if good, ended, err = f.readLog(old, number); err == nil {
				err = vfs.LimitedCopy(fs, old, new, good)
			}
		case strings.HasSuffix(name, ".sst") || strings.HasSuffix(name, ".blob"):
			err = vfs.LinkOrCopy(fs, old, new)
		default:
			err = vfs.Copy(fs, old, new)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// restoreMarkers recreates Pebble's marker files, which are empty and whose names give the current manifest and format.
// It picks the newest manifest, because Pebble marks a manifest only when it is complete. Other files may be missing
// too, so a store with restored markers is only read for salvage, and never used by a node.
func (f *checker) restoreMarkers(store string) error {
	names, err := f.cfg.FS.List(store)
	if err != nil {
		return err
	}
	slices.Sort(names)
	manifest := ""
	for _, name := range names {
		if strings.HasPrefix(name, "MANIFEST-") {
			manifest = name
		}
	}
	for _, m := range []struct{ marker, value string }{
		{"marker.manifest.", manifest}, {"marker.format-version.", kv.Format.String()},
	} {
		if slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, m.marker) }) {
			continue
		}
		name := m.marker + "000001." + m.value
		file, err := f.cfg.FS.Create(f.cfg.FS.PathJoin(store, name), vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		if err := file.Close(); err != nil {
			return err
		}
	}
	return nil
}

// newLogReader calls record.NewReader with a log number. It is generic because the type of that number is internal to
// Pebble.
func newLogReader[N ~uint64](open func(io.Reader, N) *record.Reader, file io.Reader, number uint64) *record.Reader {
	return open(file, N(number))
}

// readLog returns the length of a write-ahead log's readable prefix, and reports whether corruption follows it.
func (f *checker) readLog(name, number string) (good int64, damaged bool, err error) {
	n, err := strconv.ParseUint(number, 10, 64)
	if err != nil {
		return 0, true, nil
	}
	file, err := f.cfg.FS.Open(name)
	if err != nil {
		return 0, false, err
	}
	r := newLogReader(record.NewReader, file, n)
	for {
		good = r.Offset()
		rec, err := r.Next()
		if err == nil {
			_, err = io.Copy(io.Discard, rec)
		}
		if err != nil {
			return good, !errors.Is(err, io.EOF), file.Close()
		}
	}
}
