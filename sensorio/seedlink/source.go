package seedlink

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"sync"
	"time"

	"truceline/sensorio"
)

// Source is a sensorio.Source of miniSEED records.
type Source struct {
	cfg      Config
	stations map[string]bool

	// of the goroutine that calls Connect, Read and Close
	conn    net.Conn
	r       *bufio.Reader
	version int
	fresh   map[string]bool // stations that have sent nothing since Connect

	mu    sync.Mutex
	lines map[string]*line  // by the book's key
	again map[string]uint64 // the first record that was not kept, of lines of which the book knows nothing
	lost  error             // why a record was not kept: everything from it on must be sent again
	// counts the times that records were lost, so that acknowledgements of before count no more
	round  int
	flying int
}

// line is what was handed out of one station and is not safe yet, in order.
type line struct {
	last   uint64 // handed out
	flight []record
	base   int // number of flight[0] since the beginning
}

type record struct {
	seq  uint64
	done bool
}

// maxFlight bounds the records that are handed out and not acknowledged: the intake's queue holds 1,000.
const maxFlight = 10_000

// New is a source; it does not connect yet.
func New(cfg Config) (*Source, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if cfg.Timeout == 0 {
		cfg.Timeout = defaultTimeout
	}
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	if cfg.Dial == nil {
		cfg.Dial = func(ctx context.Context) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "tcp", cfg.Address)
		}
	}
	s := &Source{cfg: cfg, stations: map[string]bool{}, lines: map[string]*line{}, again: map[string]uint64{}}
	for _, x := range cfg.Stations {
		s.stations[x.ID()] = true
	}
	return s, nil
}

// Connect dials and shakes hands.
func (s *Source) Connect(ctx context.Context) error {
	s.drop()
	// Each station takes a few round trips, of a second where the server is far and slow.
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Timeout+time.Duration(len(s.cfg.Stations))*perStation)
	defer cancel()
	conn, err := s.cfg.Dial(ctx)
	if err != nil {
		return fmt.Errorf("seedlink %s: %w", s.cfg.Address, err)
	}
	s.conn, s.r = conn, bufio.NewReaderSize(conn, 64<<10)
	defer s.watch(ctx)()
	if err := s.handshake(); err != nil {
		s.drop()
		return fmt.Errorf("seedlink %s: %w", s.cfg.Address, errors.Join(err, ctx.Err()))
	}
	return nil
}

func (s *Source) handshake() (err error) {
	h := shake{s.conn, s.r}
	if s.version, err = h.hello(s.cfg.Version); err != nil {
		return err
	}
	s.forget()
	s.fresh = map[string]bool{}
	var without []error
	for _, x := range s.cfg.Stations {
		at := s.resume(x.ID())
		err := h.begin(s.version, x, at.seq, at.known, s.cfg.From)
		if err != nil {
			err = fmt.Errorf("station %s: %w", x.ID(), err)
		}
		if _, refused := errors.AsType[refusal](err); refused {
			without = append(without, err)
			continue
		}
		if err != nil {
			return err
		}
		s.fresh[x.ID()] = at.safe
	}
	if len(without) == len(s.cfg.Stations) {
		return errors.Join(without...)
	}
	for _, err := range without {
		s.cfg.Log.Warn("the server refuses a station, which has no data until the next connection: check its name",
			slog.String("server", s.cfg.Address), slog.Any("error", err))
	}
	return h.send("END")
}

// watch closes the connection when ctx is done, which ends all waiting on it; the function it returns ends the watch.
func (s *Source) watch(ctx context.Context) func() bool {
	conn := s.conn
	return context.AfterFunc(ctx, func() { _ = conn.Close() })
}

// Read is the next record.
func (s *Source) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	if s.conn == nil {
		return sensorio.Raw{}, nil, sensorio.ErrNotConnected
	}
	p, err := s.next(ctx)
	if err != nil {
		s.drop()
		if ctx.Err() != nil {
			return sensorio.Raw{}, nil, ctx.Err()
		}
		return sensorio.Raw{}, nil, fmt.Errorf("%w: seedlink %s: %w", sensorio.ErrNotConnected, s.cfg.Address, err)
	}
	raw := sensorio.Raw{Peer: s.cfg.Address, MediaType: MediaType, Bytes: p.record}
	if !s.stations[p.station] {
		// Not asked for, or its codes cannot be read: the decoder judges it like any other, but it moves nothing in the
		// book.
		return raw, nil, nil
	}
	return raw, s.hand(p), nil
}

// next is the next packet that is a record and not the one that a resumed stream repeats.
func (s *Source) next(ctx context.Context) (packet, error) {
	for {
		if err := s.waiting(); err != nil {
			return packet{}, err
		}
		p, err := s.packet(ctx)
		if err != nil {
			return packet{}, err
		}
		if p.record == nil {
			continue
		}
		first := s.fresh[p.station]
		s.fresh[p.station] = false
		if first && s.resume(p.station).seq == p.seq {
			continue
		}
		return p, nil
	}
}

// packet reads a packet. A server that is silent for half of the timeout is asked for a sign of life, once.
func (s *Source) packet(ctx context.Context) (packet, error) {
	defer s.watch(ctx)()
	for asked := false; ; asked = true {
		_ = s.conn.SetDeadline(time.Now().Add(s.cfg.Timeout / 2)) // fails on a closed connection only, as Peek will
		_, err := s.r.Peek(1)
		switch {
		case err == nil:
			return readPacket(s.r)
		case ctx.Err() != nil:
			return packet{}, ctx.Err()
		case !errors.Is(err, os.ErrDeadlineExceeded):
			return packet{}, err
		case asked:
			return packet{}, fmt.Errorf("silent for %s", s.cfg.Timeout)
		}
		_ = s.conn.SetDeadline(time.Now().Add(s.cfg.Timeout / 2))
		if err := (shake{conn: s.conn}).send("INFO ID"); err != nil {
			return packet{}, err
		}
	}
}

// Close ends the connection and writes the book.
func (s *Source) Close() error {
	s.drop()
	return s.cfg.Book.Save()
}

func (s *Source) drop() {
	if s.conn != nil {
		_ = s.conn.Close() // nothing is lost by it: what was not acknowledged comes again
	}
	s.conn, s.r = nil, nil
}
