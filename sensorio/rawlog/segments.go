package rawlog

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/vfsfile"
)

// segments is an append-only log of frames, stored in segment files. A Log has two of these: one for messages and one
// for dead letters. It is safe for concurrent use.
type segments struct {
	fs          vfs.FS
	dir, prefix string
	segBytes    int64
	log         *slog.Logger

	mu      sync.Mutex
	changed sync.Cond // signalled when `synced` advances, an fsync ends, or err is set
	files   []segment // sorted by position; the last may be open for writing
	cur     vfs.File  // the segment file being written; nil until the first append after opening
	end     Position  // after the last byte written
	synced  Position  // everything before this survives a power cut
	syncing bool
	closed  bool
	err     error // the first failed write or sync; it disables the log
	watch   chan struct{}
	torn    int64 // size of the partly written frame that was truncated when the log was opened
}

// A segment is one file of the log.
type segment struct {
	base Position
	size int64
}

func (s segment) end() Position { return s.base + Position(s.size) }

func (l *segments) name(base Position) string {
	return l.fs.PathJoin(l.dir, fmt.Sprintf("%s-%016x.seg", l.prefix, uint64(base)))
}

// openSegments lists the segment files, and truncates a partly written frame at the end of the last file. All bytes
// before the position `known` are assumed to be synced. The first append always starts a new segment.
func openSegments(fs vfs.FS, dir, prefix string, segBytes int64, known Position, log *slog.Logger) (*segments, error) {
	l, err := listSegments(fs, dir, prefix, segBytes, log)
	if err != nil {
		return nil, err
	}
	if err := l.repair(known); err != nil {
		return nil, err
	}
	if n := len(l.files); n > 0 {
		l.end = l.files[n-1].end()
	}
	l.synced = l.end
	return l, nil
}

// listSegments returns a log that consists of the segment files in dir with the given prefix. It does not read the
// files.
func listSegments(fs vfs.FS, dir, prefix string, segBytes int64, log *slog.Logger) (*segments, error) {
	l := &segments{fs: fs, dir: dir, prefix: prefix, segBytes: segBytes, log: log, watch: make(chan struct{})}
	l.changed.L = &l.mu
	names, err := fs.List(dir)
	if err != nil {
		return nil, fmt.Errorf("raw log: list %s: %w", dir, err)
	}
	for _, n := range names {
		hex, ours := strings.CutPrefix(path.Base(n), prefix+"-")
		hex, whole := strings.CutSuffix(hex, ".seg")
		if !ours || !whole || len(hex) != 16 {
			continue
		}
		base, err := strconv.ParseUint(hex, 16, 64)
		if err != nil {
			continue
		}
		info, err := fs.Stat(l.name(Position(base)))
		if err != nil {
			return nil, fmt.Errorf("raw log: %w", err)
		}
		l.files = append(l.files, segment{Position(base), info.Size()})
	}
	slices.SortFunc(l.files, func(a, b segment) int {
		if a.base < b.base {
			return -1
		}
		return 1
	})
	for i := 1; i < len(l.files); i++ {
		if l.files[i-1].end() > l.files[i].base {
			return nil, fmt.Errorf("%w: segments %s and %s overlap: was a file copied into the folder? Move the odd one away",
				ErrDamaged, l.name(l.files[i-1].base), l.name(l.files[i].base))
		}
	}
	return l, nil
}

// repair truncates the last segment after its last intact frame. Package vfs cannot truncate, so the intact part is
// written to a new file, which atomically replaces the old one.
//
// All bytes before the position `known` should be intact, so to start quickly, repair checks only the frames from there
// onwards. If no intact frame begins at that position, it checks the whole segment.
func (l *segments) repair(known Position) error {
	n := len(l.files)
	if n == 0 {
		return nil
	}
	last := l.files[n-1]
	f, err := l.fs.Open(l.name(last.base))
	if err != nil {
		return fmt.Errorf("raw log: %w", err)
	}
	good, err := wholeFrames(f, last, known)
	if err == nil && good < last.size && last.base+Position(good) <= known {
		good, err = wholeFrames(f, last, 0)
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("raw log: read %s: %w", l.name(last.base), err)
	}
	if good == last.size && good > segmentHead {
		return nil
	}
	l.torn = last.size - good
	l.log.Warn("the raw log ends in a torn frame; it was never acknowledged and is cut off",
		slog.String("segment", l.name(last.base)), slog.Int64("bytes", l.torn))
	if good <= segmentHead {
		if err := l.fs.Remove(l.name(last.base)); err != nil {
			return fmt.Errorf("raw log: %w", err)
		}
		l.files = l.files[:n-1]
		return l.syncDir()
	}
	b, err := readSegment(l.fs, l.name(last.base), good)
	if err == nil {
		err = vfsfile.Replace(l.fs, l.dir, l.name(last.base), b)
	}
	if err != nil {
		return fmt.Errorf("raw log: repair %s: %w", l.name(last.base), err)
	}
	l.files[n-1].size = good
	return nil
}

// wholeFrames returns the length of the intact prefix of a segment: its header and all valid frames. If the given
// position lies within the segment, the frames before it are assumed to be valid. The only errors are I/O errors; an
// incomplete or corrupt frame just ends the prefix.
func wholeFrames(f io.ReaderAt, s segment, from Position) (int64, error) {
	torn := func(err error) error {
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return nil
		}
		return err
	}
	head := make([]byte, segmentHead)
	if _, err := io.ReadFull(io.NewSectionReader(f, 0, s.size), head); err != nil {
		return 0, torn(err)
	}
	if [8]byte(head[:8]) != magic || binary.BigEndian.Uint64(head[8:]) != uint64(s.base) {
		return 0, nil
	}
	at := int64(segmentHead)
	if from > s.base+segmentHead && from <= s.end() {
		at = int64(from - s.base)
	}
	r := bufio.NewReaderSize(io.NewSectionReader(f, at, s.size-at), readAhead)
	var frame []byte
	for {
		head, err := r.Peek(frameHead)
		if err != nil {
			return at, torn(err)
		}
		n, err := frameSize(head)
		if err != nil || at+int64(frameHead+n) > s.size {
			return at, nil
		}
		frame = slices.Grow(frame[:0], frameHead+n)[:frameHead+n]
		if _, err := io.ReadFull(r, frame); err != nil {
			return at, torn(err)
		}
		if checkFrame(frame[:frameHead], frame[frameHead:]) != nil {
			return at, nil
		}
		at += int64(len(frame))
	}
}

func (l *segments) syncDir() error {
	d, err := l.fs.OpenDir(l.dir)
	if err != nil {
		return fmt.Errorf("raw log: %w", err)
	}
	if err := errors.Join(d.Sync(), d.Close()); err != nil {
		return fmt.Errorf("raw log: sync %s: %w", l.dir, err)
	}
	return nil
}

// append writes the payloads as frames in a single write, without syncing. It returns the position of each frame, and
// the end of the last.
func (l *segments) append(payloads ...[]byte) (at []Position, end Position, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.usable(); err != nil {
		return nil, 0, err
	}
	if l.cur == nil || l.files[len(l.files)-1].size >= l.segBytes {
		if err := l.rotate(); err != nil {
			if u := l.usable(); u != nil {
				return nil, 0, u // the log was closed or failed while l.rotate waited for an fsync
			}
			return nil, 0, l.fail(err)
		}
	}
	var b []byte
	for _, p := range payloads {
		at = append(at, l.end+Position(len(b)))
		b = appendFrame(b, p)
	}
	size := len(b) // measure before writing, because Write may modify b
	if n, err := l.cur.Write(b); err != nil || n != size {
		return nil, 0, l.fail(errors.Join(err, short(n, size)))
	}
	l.end += Position(size)
	l.files[len(l.files)-1].size += int64(size)
	return at, l.end, nil
}

func short(n, want int) error {
	if n == want {
		return nil
	}
	return io.ErrShortWrite
}

// rotate syncs the current segment and begins a new one. It also syncs the folder, so that the new file is durable
// before any message in it is acknowledged.
func (l *segments) rotate() error {
	for l.syncing {
		l.changed.Wait()
	}
	if err := l.usable(); err != nil {
		return err
	}
	if l.cur != nil {
		if err := errors.Join(l.cur.Sync(), l.cur.Close()); err != nil {
			return err
		}
		l.cur = nil
		l.advance(l.end)
	}
	f, err := l.fs.Create(l.name(l.end), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	head := binary.BigEndian.AppendUint64(append([]byte(nil), magic[:]...), uint64(l.end))
	if _, err := f.Write(head); err != nil {
		return errors.Join(err, f.Close())
	}
	if err := errors.Join(f.Sync(), l.syncDir()); err != nil {
		return errors.Join(err, f.Close())
	}
	l.cur = f
	l.files = append(l.files, segment{base: l.end, size: segmentHead})
	l.end += segmentHead
	return nil
}

// syncTo returns once everything before p is durable. It implements group commit: one caller syncs everything written
// so far, and the others wait for that fsync or the next.
func (l *segments) syncTo(p Position) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for {
		switch {
		case l.synced >= p:
			return nil
		case l.err != nil:
			return l.err
		case l.syncing:
			l.changed.Wait()
			continue
		case l.cur == nil: // the log was closed meanwhile
			return ErrClosed
		}
		l.syncing = true
		f, to := l.cur, l.end
		l.mu.Unlock()
		err := f.Sync()
		l.mu.Lock()
		l.syncing = false
		if err != nil {
			return l.fail(err)
		}
		l.advance(to)
	}
}

func (l *segments) advance(to Position) {
	l.synced = max(l.synced, to)
	l.changed.Broadcast()
	close(l.watch)
	l.watch = make(chan struct{})
}

func (l *segments) usable() error {
	if l.err != nil {
		return l.err
	}
	if l.closed {
		return ErrClosed
	}
	return nil
}

// fail disables the log with err, unless it has already failed, and returns the first error. The caller holds l.mu.
func (l *segments) fail(err error) error {
	if l.err == nil {
		if errors.Is(err, syscall.ENOSPC) || errors.Is(err, ErrDiskFull) {
			err = fmt.Errorf("%w: %s: free some space and restart the node; nothing that was acknowledged is lost: %w",
				ErrDiskFull, l.dir, err)
		} else {
			err = fmt.Errorf("%w: %s: check the disk and start the node again; nothing that was acknowledged is lost: %w",
				ErrFailed, l.dir, err)
		}
		l.err = err
	}
	l.changed.Broadcast()
	close(l.watch)
	l.watch = make(chan struct{})
	return l.err
}

// total returns the size of all segments, and the position of the oldest stored byte.
func (l *segments) total() (size int64, first Position) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range l.files {
		size += s.size
	}
	first = l.end
	if len(l.files) > 0 {
		first = l.files[0].base
	}
	return size, first
}

// trim removes the oldest segments until the total size is at most `limit`. It removes only segments that end at or
// before the position `keep`, and never the last segment.
func (l *segments) trim(limit int64, keep Position) (removed int, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	var size int64
	for _, s := range l.files {
		size += s.size
	}
	for len(l.files) > 1 && size > limit && l.files[0].end() <= keep {
		if err := l.fs.Remove(l.name(l.files[0].base)); err != nil {
			return removed, fmt.Errorf("raw log: remove an old segment: %w", err)
		}
		size -= l.files[0].size
		l.files = l.files[1:]
		removed++
	}
	return removed, nil
}

func (l *segments) close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil
	}
	l.closed = true
	for l.syncing {
		l.changed.Wait()
	}
	var err error
	if l.cur != nil {
		if l.err == nil {
			err = l.cur.Sync()
		}
		err = errors.Join(err, l.cur.Close())
		l.cur = nil
		if err == nil && l.err == nil {
			l.synced = l.end
		}
	}
	l.changed.Broadcast()
	close(l.watch)
	l.watch = make(chan struct{})
	return err
}
