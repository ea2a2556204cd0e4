package member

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
)

// open opens a store, or begins the one that a repair makes. It compacts nothing, and a block that cannot be read is an
// error where it is read.
func (f *checker) open(name string, write bool) (*pebble.DB, error) {
	cache := pebble.NewCache(8 << 20)
	defer cache.Unref()
	opts := &pebble.Options{
		FS: f.cfg.FS, Cache: cache, ReadOnly: !write, ErrorIfNotExists: name != newName,
		DisableAutomaticCompactions: true,
		Logger:                      pebbleQuiet{f.storeFailure}, FormatMajorVersion: StoreFormat,
	}
	opts.EventListener = &pebble.EventListener{
		DataCorruption: func(pebble.DataCorruptionInfo) {},
		BackgroundError: func(err error) {
			if full(err) {
				f.storeFailure.raise(err.Error())
			}
		},
	}
	return pebble.Open(f.path(name), opts)
}

// pebbleQuiet passes nothing on: what is wrong becomes a finding.
type pebbleQuiet struct{ storeFailure *storeFailure }

func (pebbleQuiet) Infof(string, ...any)  {}
func (pebbleQuiet) Errorf(string, ...any) {}

func (q pebbleQuiet) Fatalf(format string, args ...any) {
	q.storeFailure.raise(fmt.Sprintf(format, args...))
}

// stretch is a part of the key space that cannot be read: everything from one key up to, not including, another.
type stretch struct {
	from, to []byte // to nil: to the end
	why      string
}

func (s stretch) String() string {
	if s.to == nil {
		return fmt.Sprintf("%q to the end", s.from)
	}
	return fmt.Sprintf("%q to %q", s.from, s.to)
}

func firstLine(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}

// maxStretches bounds the unreadable parts that are told apart.
const maxStretches = 1024

// scan calls do for every key from one up to another that can be read; nil is the first, and the end. An empty bound is
// one that Pebble's own checks (tag invariants, and -race) trip over.
func (f *checker) scan(db *pebble.DB, from, to []byte, do func(k, v []byte) error) (bad []stretch, err error) {
	at := from
	for n := uint64(0); ; {
		it, err := db.NewIter(&pebble.IterOptions{LowerBound: at, UpperBound: to})
		if err != nil {
			return nil, err
		}
		for ok := it.First(); ok; ok = it.Next() {
			v, err := it.ValueAndErr()
			if err != nil {
				break
			}
			at = append(bytes.Clone(it.Key()), 0)
			if n++; n%(1<<14) == 0 && f.cfg.Progress != nil {
				err = f.cfg.Progress(storeName, n, 0)
			}
			if err = errors.Join(err, do(it.Key(), v)); err != nil {
				return nil, errors.Join(err, it.Close())
			}
		}
		why := it.Error()
		_ = it.Close() // says the same
		if why == nil {
			return bad, nil
		}
		next := f.beyond(db, at)
		if len(bad) == maxStretches {
			next = nil
		}
		bad = append(bad, stretch{from: at, to: next, why: "its bytes are damaged: " + firstLine(why)})
		if at = next; at == nil || to != nil && bytes.Compare(at, to) >= 0 {
			return bad, nil
		}
	}
}

// beyond is the first key after a damaged block that can be read, nil for none. The first ten bytes of a key, which is
// a kind and a number or hash, are counted up in doubling steps until something can be read, then the gap is halved:
// 160 looks.
func (f *checker) beyond(db *pebble.DB, from []byte) []byte {
	const bits = 80
	head := make([]byte, bits/8)
	copy(head, from)
	low := new(big.Int).SetBytes(head)
	probe := func(low *big.Int, bit uint) (at *big.Int, found []byte, ok bool) {
		at = new(big.Int).Add(low, new(big.Int).Lsh(big.NewInt(1), bit))
		if at.BitLen() > bits {
			return at, nil, false
		}
		it, err := db.NewIter(&pebble.IterOptions{LowerBound: at.FillBytes(make([]byte, bits/8))})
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
			low, _, _ = probe(low, bit-1) // which cannot be read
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

// openOld opens the store for reading. One that does not open, because its write-ahead logs are damaged or its markers
// gone, is read from a copy without that damage. It is nil where there is none, or nothing of it can be read.
func (f *checker) openOld() (*pebble.DB, error) {
	if there, err := f.exists(storeName); err != nil || !there {
		return nil, err
	}
	if db, err := f.open(storeName, false); err == nil {
		return db, nil
	}
	if err := errors.Join(f.cutLogs(f.path(cutName)), f.mark(f.path(cutName))); err != nil {
		return nil, err
	}
	db, err := f.open(cutName, false)
	if err != nil {
		return nil, nil
	}
	return db, nil
}

// cutLogs copies a store: tables by link, which nobody ever writes to; write-ahead logs up to the first record that
// does not read back, and none behind it. What remains is the store as it was at some moment before.
func (f *checker) cutLogs(to string) error {
	fs, from := f.cfg.FS, f.path(storeName)
	names, err := fs.List(from)
	if err != nil {
		return err
	}
	if err := fs.MkdirAll(to, 0o700); err != nil {
		return err
	}
	slices.Sort(names) // numbers have six digits at least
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

// mark gives a copy of a store the markers that it lacks: empty files whose names say which manifest counts and how new
// the format is. Pebble marks a manifest once it is whole, so the newest is the right one. Where a marker is gone other
// files can be gone too: so a node never goes on with such a store, and only takes what is its own from it.
func (f *checker) mark(store string) error {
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
		{"marker.manifest.", manifest}, {"marker.format-version.", StoreFormat.String()},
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

// numbered calls a function of Pebble whose number is of a type that has no name outside.
func numbered[N ~uint64](open func(io.Reader, N) *record.Reader, file io.Reader, number uint64) *record.Reader {
	return open(file, N(number))
}

// readLog says how much of a write-ahead log reads back, and whether it is damaged behind that.
func (f *checker) readLog(name, number string) (good int64, damaged bool, err error) {
	n, err := strconv.ParseUint(number, 10, 64)
	if err != nil {
		return 0, true, nil
	}
	file, err := f.cfg.FS.Open(name)
	if err != nil {
		return 0, false, err
	}
	r := numbered(record.NewReader, file, n)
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
