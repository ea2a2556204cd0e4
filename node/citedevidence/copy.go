package citedevidence

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/kv"
	"truceline/internal/vfsfile"
	"truceline/treaty"
)

// Copy is the second copy of one accord's cited evidence. It consists of plain files that are only appended to, so that
// a failing second disk cannot stop the node, as a second database would.
//
// Each file holds a range of keys, and is named after the first key in hexadecimal. A file is a sequence of frames:
//
//	"TLC1"  length of key (1 byte)  length of value (4)  key  value  CRC-32C of all before (4)
//
// A reader skips damage byte by byte, up to the next whole frame.
type Copy struct {
	fs        vfs.FS
	root, dir string
}

// OpenCopy returns the second copy of an accord's cited evidence, in a subfolder of root. The operator must have
// created root. OpenCopy returns nil if root is "".
func OpenCopy(disk vfs.FS, root string, accord treaty.Hash) *Copy {
	if root == "" {
		return nil
	}
	return &Copy{disk, root, disk.PathJoin(root, accord.String())}
}

const (
	frameMagic  = "TLC1"
	frameHeader = len(frameMagic) + 1 + 4
	maxFrame    = frameHeader + 255 + max(maxMessage, treaty.MaxBatch) + 4
	// rangeBits is the base-2 logarithm of the range of keys in one file: 32,768 windows (18 hours), or 32,768 ledger
	// entries for checkpoints.
	rangeBits  = 15
	copySuffix = ".cited"
)

var (
	castagnoli  = crc32.MakeTable(crc32.Castagnoli)
	copiedKinds = []byte{kindBatch, kindDetection, kindCheckpoint, kindMessage}
)

// rangeOf returns the first key of the range that a key is in, and the first of the next range.
func rangeOf(k []byte) (from, to []byte) {
	first := binary.BigEndian.Uint64(k[2:]) >> rangeBits << rangeBits
	return key(k[1], kv.Uint64(first)), key(k[1], kv.Uint64(first+1<<rangeBits))
}

func (c *Copy) fileOf(from []byte) string {
	return c.fs.PathJoin(c.dir, hex.EncodeToString(from)+copySuffix)
}

// frames buffers encoded frames until they are appended to their files. Each file holds a range of database keys, and
// the map is indexed by the first key of that range.
type frames map[string][]byte

func (f frames) add(k, v []byte) {
	from, _ := rangeOf(k)
	frame := binary.BigEndian.AppendUint32(append([]byte(frameMagic), byte(len(k))), uint32(len(v)))
	frame = append(append(frame, k...), v...)
	frame = binary.BigEndian.AppendUint32(frame, crc32.Checksum(frame, castagnoli))
	f[string(from)] = append(f[string(from)], frame...)
}

// write appends frames, syncs them and empties f.
func (c *Copy) write(f frames) error {
	if len(f) == 0 {
		return nil
	}
	defer clear(f)
	for _, from := range slices.Sorted(maps.Keys(f)) {
		file, err := c.fs.OpenReadWrite(c.fileOf([]byte(from)), vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		info, err := file.Stat()
		if err == nil {
			_, err = file.WriteAt(f[from], info.Size())
		}
		if err = errors.Join(err, file.Sync(), file.Close()); err != nil {
			return err
		}
	}
	return vfsfile.SyncDir(c.fs, c.dir)
}

// read calls `do` with each intact key and value in the file whose range of keys begins at `from`. The slices are valid
// only during the call of `do`.
func (c *Copy) read(from []byte, do func(k, v []byte) error) error {
	file, err := c.fs.Open(c.fileOf(from))
	if err != nil {
		return ignore(err, fs.ErrNotExist)
	}
	defer func() { _ = file.Close() }()
	for r := bufio.NewReaderSize(file, maxFrame); ; {
		k, v, size, err := peekFrame(r)
		if err != nil {
			return ignore(err, io.EOF)
		}
		if len(v) > 0 && Sound(k, v) == nil {
			if first, _ := rangeOf(k); bytes.Equal(first, from) {
				err = do(k, v)
			}
		}
		if _, skipErr := r.Discard(size); err != nil || skipErr != nil {
			return errors.Join(err, skipErr)
		}
	}
}

// peekFrame returns the next frame and its size. If no intact frame begins here, it returns no frame and the size 1, so
// that the caller skips one byte.
func peekFrame(r *bufio.Reader) (k, v []byte, size int, err error) {
	head, err := r.Peek(frameHeader)
	if err != nil {
		return nil, nil, 0, err
	}
	value := frameHeader + int(head[len(frameMagic)])
	end := value + int(min(binary.BigEndian.Uint32(head[len(frameMagic)+1:]), uint32(maxFrame)))
	if !bytes.HasPrefix(head, []byte(frameMagic)) || end+4 > maxFrame || value < frameHeader+10 {
		return nil, nil, 1, nil
	}
	frame, err := r.Peek(end + 4)
	if err != nil || crc32.Checksum(frame[:end], castagnoli) != binary.BigEndian.Uint32(frame[end:]) {
		return nil, nil, 1, ignore(err, io.EOF)
	}
	return frame[frameHeader:value], frame[value:end], end + 4, nil
}

// Reconcile copies intact values in both directions, so that the store and the copy agree. It reads both in full, and
// returns the number of values restored to the store.
func (c *Copy) Reconcile(ctx context.Context, db kv.DB) (restored int, err error) {
	// Never create the root: if its disk is not mounted, the copy would end up on the same disk as the original.
	if _, err := c.fs.Stat(c.root); err != nil {
		return 0, fmt.Errorf("the folder for the second copy: %w", err)
	}
	if err := c.fs.MkdirAll(c.dir, 0o700); err != nil {
		return 0, err
	}
	if err := vfsfile.SyncDir(c.fs, c.root); err != nil {
		return 0, err
	}
	ranges, err := c.ranges(db)
	for _, from := range ranges {
		if err = errors.Join(err, ctx.Err()); err != nil {
			break
		}
		var n int
		n, err = c.reconcileRange(db, []byte(from))
		restored += n
	}
	if restored > 0 {
		err = errors.Join(err, updateState(db, func(*state) {}))
	}
	return restored, err
}

// ranges returns the first keys of all ranges that the store or the copy has.
func (c *Copy) ranges(db kv.DB) ([]string, error) {
	names, err := c.fs.List(c.dir)
	if err != nil {
		return nil, err
	}
	found := map[string]bool{}
	for _, name := range names {
		from, err := hex.DecodeString(strings.TrimSuffix(name, copySuffix))
		if err == nil && len(from) == 10 && from[0] == Prefix && slices.Contains(copiedKinds, from[1]) {
			found[string(from)] = true
		}
	}
	it, err := db.NewIter(nil, nil)
	if err != nil {
		return nil, err
	}
	for _, kind := range copiedKinds {
		for ok := it.SeekGE(key(kind)); ok && bytes.HasPrefix(it.Key(), key(kind)) && len(it.Key()) >= 10; {
			from, to := rangeOf(it.Key())
			found[string(from)] = true
			ok = bytes.Compare(to, from) > 0 && it.SeekGE(to)
		}
	}
	return slices.Sorted(maps.Keys(found)), it.Close()
}

func (c *Copy) reconcileRange(db kv.DB, from []byte) (restored int, err error) {
	copied := map[string]bool{}
	err = c.read(from, func(k, v []byte) error {
		copied[string(k)] = true
		have, err := kv.Get(db, k)
		if err != nil || len(have) > 0 && Sound(k, have) == nil {
			return err
		}
		restored++
		return db.Set(k, v, kv.NoSync) // Reconcile syncs
	})
	if err != nil {
		return restored, err
	}
	missing := frames{}
	_, to := rangeOf(from)
	err = kv.Each(db, from, to, func(k, v []byte) error {
		if !copied[string(k)] && len(v) > 0 && Sound(k, v) == nil {
			missing.add(k, v)
		}
		if len(missing[string(from)]) < chunkBytes {
			return nil
		}
		return c.write(missing)
	})
	return restored, errors.Join(err, c.write(missing))
}
