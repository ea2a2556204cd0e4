package rawlog

import (
	"errors"
	"fmt"
	"io"
	"sort"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// frames reads the frames of a segmented log in order. It is not safe for concurrent use.
type frames struct {
	l    *segments
	pos  Position
	file vfs.File
	base Position
	buf  []byte   // read-ahead buffer
	at   Position // position of buf[0]
}

// readAhead is the number of bytes read from a file at a time.
const readAhead = 256 << 10

// next returns the payload of the next synced frame, which is valid until the following call, or io.EOF if there is
// none yet. An error that wraps ErrDamaged describes skipped bytes, and the next call continues after them.
func (f *frames) next() (payload []byte, at, end Position, err error) {
	for {
		l := f.l
		l.mu.Lock()
		limit := l.synced
		i := sort.Search(len(l.files), func(i int) bool { return l.files[i].end() > f.pos })
		if i == len(l.files) || f.pos >= limit {
			l.mu.Unlock()
			f.pos = max(f.pos, limit) // skip any bytes that the disk has lost after the last file
			return nil, 0, 0, io.EOF
		}
		seg := l.files[i]
		l.mu.Unlock()
		f.pos = max(f.pos, seg.base+segmentHead) // skip removed segments, and the segment's header
		stop := min(seg.end(), limit)
		if f.pos >= stop {
			if stop == limit {
				return nil, 0, 0, io.EOF
			}
			continue
		}
		if err := f.open(seg.base); err != nil {
			return nil, 0, 0, err
		}
		payload, err := f.frame(stop)
		at := f.pos
		if errors.Is(err, errTorn) {
			// The frame's length may be corrupt too, so skip the rest of the segment.
			f.pos = stop
			return nil, at, stop, fmt.Errorf("%w: %s: %d bytes from offset %d are corrupt on disk",
				ErrDamaged, l.name(seg.base), stop-at, at-seg.base)
		}
		if err != nil {
			return nil, 0, 0, fmt.Errorf("raw log: read %s: %w", l.name(seg.base), err)
		}
		f.pos += Position(frameHead + len(payload))
		return payload, at, f.pos, nil
	}
}

func (f *frames) open(base Position) error {
	if f.file != nil && f.base == base {
		return nil
	}
	if err := f.close(); err != nil {
		return err
	}
	file, err := f.l.fs.Open(f.l.name(base))
	if err != nil {
		return fmt.Errorf("raw log: %w", err)
	}
	f.file, f.base, f.buf, f.at = file, base, nil, base
	return nil
}

// frame returns the payload of the frame at f.pos. The frame must end at or before `stop`.
func (f *frames) frame(stop Position) ([]byte, error) {
	head, err := f.bytes(f.pos, frameHead, stop)
	if err != nil {
		return nil, err
	}
	n, err := frameSize(head)
	if err != nil {
		return nil, err
	}
	b, err := f.bytes(f.pos, frameHead+n, stop)
	if err != nil {
		return nil, err
	}
	return b[frameHead:], checkFrame(b[:frameHead], b[frameHead:])
}

// bytes returns n bytes at position p, from the read-ahead buffer if possible.
func (f *frames) bytes(p Position, n int, stop Position) ([]byte, error) {
	if p+Position(n) > stop {
		return nil, errTorn
	}
	if p >= f.at && p+Position(n) <= f.at+Position(len(f.buf)) {
		return f.buf[p-f.at:][:n], nil
	}
	want := min(max(n, readAhead), int(stop-p))
	if cap(f.buf) < want {
		f.buf = make([]byte, max(want, readAhead))
	}
	f.buf = f.buf[:want]
	f.at = p
	got, err := f.file.ReadAt(f.buf, int64(p-f.base))
	if got < want {
		f.buf = f.buf[:got]
		if err == nil || errors.Is(err, io.EOF) {
			err = errTorn
		}
		if got >= n {
			return f.buf[:n], nil
		}
		return nil, err
	}
	return f.buf[:n], nil
}

func (f *frames) close() error {
	if f.file == nil {
		return nil
	}
	err := f.file.Close()
	f.file = nil
	return err
}
