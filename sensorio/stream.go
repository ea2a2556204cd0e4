package sensorio

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

// MediaNDJSON is the canonical lines' media type.
const MediaNDJSON = "application/x-ndjson"

// Stream is a source that reads one file, pipe or standard input to its end, cut into messages.
type Stream struct {
	cfg    StreamConfig
	r      io.ReadCloser
	pieces chan scanned
	stop   chan struct{}
	ended  bool
	some   bool  // at least one message came
	why    error // it cannot be cut any further: that is told, and then it ends
}

// scanned is one message, or why there are no more.
type scanned struct {
	Piece
	err error
}

// StreamConfig is what a Stream needs.
type StreamConfig struct {
	// Open opens it; it is called by Connect.
	Open func(context.Context) (io.ReadCloser, error)
	// Cut cuts it into messages.
	Cut       func(io.Reader) Cutter
	MediaType string
	// Peer says where it comes from.
	Peer string
	// Again reports whether it is opened again when it cannot be cut any further, as a pipe that others go on writing to;
	// nil: it is not.
	Again func() bool
}

// NewStream makes a source of one stream.
func NewStream(cfg StreamConfig) *Stream { return &Stream{cfg: cfg} }

// CutNDJSON cuts canonical lines.
func CutNDJSON(r io.Reader) Cutter { return NewLineCutter(r, LineCutter{Limit: ndjson.MaxLine}) }

// NDJSONFile reads canonical lines from a file, once, to its end.
func NDJSONFile(path string) *Stream {
	return NewStream(StreamConfig{
		Open: func(context.Context) (io.ReadCloser, error) {
			return os.Open(path)
		}, Cut: CutNDJSON, MediaType: MediaNDJSON, Peer: path,
	})
}

// NDJSONReader reads canonical lines from standard input or a pipe, once, to its end.
func NDJSONReader(r io.ReadCloser, peer string) *Stream {
	return NewStream(StreamConfig{
		Open: func(context.Context) (io.ReadCloser, error) {
			return r, nil
		}, Cut: CutNDJSON, MediaType: MediaNDJSON, Peer: peer,
	})
}

// Connect opens the stream. One that has been read to its end, or as far as it can be read, is not read again; one that
// was closed before is, from its beginning, and the intake recognises what it has.
func (s *Stream) Connect(ctx context.Context) error {
	if s.ended {
		return ErrEnd
	}
	// then it is never closed in between: that would end who is writing into the pipe
	again := s.cfg.Again != nil && s.cfg.Again()
	if !again {
		if err := s.Close(); err != nil {
			return err
		}
	}
	r, err := s.cfg.Open(ctx)
	if err != nil {
		return fmt.Errorf("open %s: %w", s.cfg.Peer, err)
	}
	if again {
		if f, ok := s.r.(interface{ SetReadDeadline(time.Time) error }); ok && f.SetReadDeadline(time.Now().Add(time.Millisecond)) == nil {
			_, _ = io.Copy(io.Discard, s.r) // the rest of what could not be cut
		}
		if err := s.Close(); err != nil {
			return errors.Join(err, r.Close())
		}
	}
	s.r, s.pieces, s.stop = r, make(chan scanned), make(chan struct{})
	// A read from a terminal or pipe cannot be interrupted: it gets its own goroutine, which ends with the stream, or
	// with the first message after Close.
	go scan(s.cfg.Cut(r), s.pieces, s.stop)
	return nil
}

// scan reads to the end, or until stop is closed.
func scan(c Cutter, pieces chan<- scanned, stop <-chan struct{}) {
	for {
		p, err := c.Next()
		select {
		case pieces <- scanned{p, err}:
		case <-stop:
			return
		}
		if err != nil {
			return
		}
	}
}

// Read returns the next message.
func (s *Stream) Read(ctx context.Context) (Raw, Ack, error) {
	if s.ended {
		return Raw{}, nil, ErrEnd
	}
	if s.why != nil {
		s.ended = true
		return Raw{}, nil, fmt.Errorf("%w: %w", ErrEnd, s.why)
	}
	select {
	case p := <-s.pieces:
		if p.err == nil {
			s.some = true
			return Raw{Peer: s.cfg.Peer, MediaType: cmp.Or(p.MediaType, s.cfg.MediaType), Bytes: p.Bytes}, nil, nil
		}
		if s.ended = errors.Is(p.err, io.EOF); s.ended {
			if f, ok := s.r.(*os.File); ok && !s.some && size(f) > 0 {
				return Raw{}, nil, fmt.Errorf("%w: %s: %w", ErrEnd, s.cfg.Peer, errNothing)
			}
			return Raw{}, nil, ErrEnd
		}
		why := fmt.Errorf("read %s: %w", s.cfg.Peer, p.err)
		if s.cfg.Again != nil && s.cfg.Again() {
			return Raw{}, nil, why
		}
		s.why = why
		return Unread(s.cfg.Peer, p.err), nil, nil
	case <-ctx.Done():
		return Raw{}, nil, ctx.Err()
	}
}

// size is a file's; 0: it is none, or empty.
func size(f *os.File) int64 {
	info, err := f.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return 0
	}
	return info.Size()
}

// Close closes the stream.
func (s *Stream) Close() error {
	if s.r == nil {
		return nil
	}
	select {
	case <-s.stop:
		return nil
	default:
	}
	close(s.stop)
	return s.r.Close()
}

// NDJSON decodes canonical lines. A message is one line, or several where the transport does not split them, as in MQTT.
type NDJSON struct{}

// Name is the decoder's name and version.
func (NDJSON) Name() string { return "ndjson/1" }

// Decode reads the lines of a message. A bad line does not keep the others from being read.
func (NDJSON) Decode(r Raw) ([]treaty.Detection, error) {
	d, err := ndjson.Decode(r.Bytes)
	if first, rest, _ := bytes.Cut(bytes.TrimSpace(r.Bytes), []byte{'\n'}); err != nil && len(rest) > 0 &&
		bytes.HasSuffix(bytes.TrimSpace(first), []byte{'}'}) {
		return decodeLines(r.Bytes)
	}
	if err != nil {
		return nil, err
	}
	return []treaty.Detection{d}, nil
}

func decodeLines(message []byte) (ds []treaty.Detection, err error) {
	const maxProblems = 10
	var errs []error
	number, hash := 0, treaty.HashOf(message)
	for line := range bytes.Lines(message) {
		number++
		if line = bytes.TrimSpace(line); len(line) == 0 {
			continue
		}
		d, err := ndjson.Decode(line)
		if err == nil {
			d.Raw = hash // the raw log has the message, and not its lines
			ds = append(ds, d)
		} else if len(errs) < maxProblems {
			errs = append(errs, fmt.Errorf("line %d: %w", number, err))
		}
	}
	return ds, errors.Join(errs...)
}
