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

// MediaNDJSON is the media type of detections in the canonical line format of package ndjson.
const MediaNDJSON = "application/x-ndjson"

// A Stream is a source that reads one file, pipe or standard input to its end, and cuts it into messages.
type Stream struct {
	cfg        StreamConfig
	r          io.ReadCloser
	pieces     chan scanned
	stop       chan struct{}
	ended      bool
	gotMessage bool  // at least one message was read
	cutErr     error // why the input could not be split into messages; Read returns it, and the stream ends
}

// scanned is one result of Splitter.Next.
type scanned struct {
	Piece
	err error
}

// StreamConfig configures a Stream.
type StreamConfig struct {
	// Open opens the input. Connect calls it.
	Open func(context.Context) (io.ReadCloser, error)
	// Cut returns the Splitter that splits the input into messages.
	Cut       func(io.Reader) Splitter
	MediaType string
	// Peer names the input, for example by its path. It becomes Raw.Peer.
	Peer string
	// Again is called when the input could not be split into messages, and reports whether to reopen the input.
	// Reopening suits a pipe that still has writers. If Again is nil, the stream ends instead.
	Again func() bool
}

// NewStream returns a Stream for cfg. Connect opens the input.
func NewStream(cfg StreamConfig) *Stream { return &Stream{cfg: cfg} }

// CutNDJSON returns a Splitter that splits r into lines of at most ndjson.MaxLine bytes.
func CutNDJSON(r io.Reader) Splitter { return NewLineSplitter(r, LineSplitter{Limit: ndjson.MaxLine}) }

// Connect opens the stream, or returns ErrEnd if it has ended. A stream that was closed before its end is read again
// from the beginning, and the intake drops the duplicates.
func (s *Stream) Connect(ctx context.Context) error {
	if s.ended {
		return ErrEnd
	}
	// Reopen a pipe before the old descriptor is closed. If the pipe had no reader for a moment, its writer would be
	// killed by SIGPIPE.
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
			_, _ = io.Copy(io.Discard, s.r) // discard the rest of the input that the splitter failed on
		}
		if err := s.Close(); err != nil {
			return errors.Join(err, r.Close())
		}
	}
	s.r, s.pieces, s.stop = r, make(chan scanned), make(chan struct{})
	// A read from a terminal or pipe cannot be interrupted, so it runs in its own goroutine. That goroutine exits at
	// the end of the stream, or on the first message after Close.
	go scan(s.cfg.Cut(r), s.pieces, s.stop)
	return nil
}

// scan sends each result of c.Next on the channel, until c.Next fails or `stop` is closed.
func scan(c Splitter, pieces chan<- scanned, stop <-chan struct{}) {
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
	if s.cutErr != nil {
		s.ended = true
		return Raw{}, nil, fmt.Errorf("%w: %w", ErrEnd, s.cutErr)
	}
	select {
	case p := <-s.pieces:
		if p.err == nil {
			s.gotMessage = true
			return Raw{Peer: s.cfg.Peer, MediaType: cmp.Or(p.MediaType, s.cfg.MediaType), Bytes: p.Bytes}, nil, nil
		}
		if s.ended = errors.Is(p.err, io.EOF); s.ended {
			if f, ok := s.r.(*os.File); ok && !s.gotMessage && size(f) > 0 {
				return Raw{}, nil, fmt.Errorf("%w: %s: %w", ErrEnd, s.cfg.Peer, errNoMessages)
			}
			return Raw{}, nil, ErrEnd
		}
		why := fmt.Errorf("read %s: %w", s.cfg.Peer, p.err)
		if s.cfg.Again != nil && s.cfg.Again() {
			return Raw{}, nil, why
		}
		s.cutErr = why
		return Unread(s.cfg.Peer, p.err), nil, nil
	case <-ctx.Done():
		return Raw{}, nil, ctx.Err()
	}
}

// size returns the size of f, or 0 if f is not a regular file.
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

// NDJSON decodes detections that are written as one JSON object per line. A message is usually one line, but may have
// several if the transport does not split them, as in MQTT.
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
			d.Raw = hash // hash the whole message, because the raw log does not store single lines
			ds = append(ds, d)
		} else if len(errs) < maxProblems {
			errs = append(errs, fmt.Errorf("line %d: %w", number, err))
		}
	}
	return ds, errors.Join(errs...)
}
