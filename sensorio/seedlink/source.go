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

	// These fields belong to the goroutine that calls Connect, Read and Close.
	conn    net.Conn
	r       *bufio.Reader
	version int
	// the stations whose next record may be a duplicate, because their stream has just resumed
	mayRepeat map[string]bool

	mu            sync.Mutex
	queues        map[string]*stationQueue // keyed by protocol version and station: see [Source.key]
	firstUnstored map[string]uint64        // each station's first record that failed to be stored
	storeErr      error                    // set if a record could not be stored, which forces a resend
	// generation is incremented whenever rewindAfterLoss forgets the unacknowledged records. Acks from an earlier
	// generation are then ignored.
	generation int
	inFlight   int
}

// A stationQueue holds one station's miniSEED records in order. A record enters the queue when Read returns it, and
// leaves once it and all earlier records are stored.
type stationQueue struct {
	last    uint64 // the sequence number of the last record returned
	unacked []record
	base    int // the number of records removed from the front of `unacked`
}

type record struct {
	seq  uint64
	done bool
}

// maxInFlight bounds the miniSEED records that have been read but not yet stored. It is well above the 1,000 messages
// that the queue of sensorio.Intake holds.
const maxInFlight = 10_000

// New returns a Source that is not connected yet.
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
	s := &Source{
		cfg: cfg, stations: map[string]bool{}, queues: map[string]*stationQueue{},
		firstUnstored: map[string]uint64{},
	}
	for _, x := range cfg.Stations {
		s.stations[x.ID()] = true
	}
	return s, nil
}

// Connect dials the server and performs the handshake.
func (s *Source) Connect(ctx context.Context) error {
	s.disconnect()
	// Each station takes a few round trips, which can last a second each with a distant, slow server.
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Timeout+time.Duration(len(s.cfg.Stations))*handshakePerStation)
	defer cancel()
	conn, err := s.cfg.Dial(ctx)
	if err != nil {
		return fmt.Errorf("seedlink %s: %w", s.cfg.Address, err)
	}
	s.conn, s.r = conn, bufio.NewReaderSize(conn, 64<<10)
	defer s.closeOnCancel(ctx)()
	if err := s.handshake(); err != nil {
		s.disconnect()
		return fmt.Errorf("seedlink %s: %w", s.cfg.Address, errors.Join(err, ctx.Err()))
	}
	return nil
}

func (s *Source) handshake() (err error) {
	h := handshaker{s.conn, s.r}
	if s.version, err = h.hello(s.cfg.Version); err != nil {
		return err
	}
	s.rewindAfterLoss()
	s.mayRepeat = map[string]bool{}
	var refusals []error
	for _, x := range s.cfg.Stations {
		at := s.resume(x.ID())
		err := h.requestStation(s.version, x, at.seq, at.known, s.cfg.From)
		if err != nil {
			err = fmt.Errorf("station %s: %w", x.ID(), err)
		}
		if _, refused := errors.AsType[refusal](err); refused {
			refusals = append(refusals, err)
			continue
		}
		if err != nil {
			return err
		}
		s.mayRepeat[x.ID()] = at.stored
	}
	if len(refusals) == len(s.cfg.Stations) {
		return errors.Join(refusals...)
	}
	for _, err := range refusals {
		s.cfg.Log.Warn("the server refuses a station, which has no data until the next connection: check its name",
			slog.String("server", s.cfg.Address), slog.Any("error", err))
	}
	return h.send("END")
}

// closeOnCancel closes the connection when ctx is done, which unblocks any I/O on it. Call the returned function to
// stop watching ctx.
func (s *Source) closeOnCancel(ctx context.Context) func() bool {
	conn := s.conn
	return context.AfterFunc(ctx, func() { _ = conn.Close() })
}

// Read returns the next record.
func (s *Source) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	if s.conn == nil {
		return sensorio.Raw{}, nil, sensorio.ErrNotConnected
	}
	p, err := s.next(ctx)
	if err != nil {
		s.disconnect()
		if ctx.Err() != nil {
			return sensorio.Raw{}, nil, ctx.Err()
		}
		return sensorio.Raw{}, nil, fmt.Errorf("%w: seedlink %s: %w", sensorio.ErrNotConnected, s.cfg.Address, err)
	}
	raw := sensorio.Raw{Peer: s.cfg.Address, MediaType: MediaType, Bytes: p.record}
	if !s.stations[p.station] {
		// The station was not requested, or its codes are unreadable. Pass the record to the decoder, but do not save
		// its sequence number.
		return raw, nil, nil
	}
	return raw, s.trackRecord(p), nil
}

// next returns the next packet that holds a record. It skips the duplicate with which a resumed stream may begin.
func (s *Source) next(ctx context.Context) (packet, error) {
	for {
		if err := s.checkInFlight(); err != nil {
			return packet{}, err
		}
		p, err := s.packet(ctx)
		if err != nil {
			return packet{}, err
		}
		if p.record == nil {
			continue
		}
		first := s.mayRepeat[p.station]
		s.mayRepeat[p.station] = false
		if first && s.resume(p.station).seq == p.seq {
			continue
		}
		return p, nil
	}
}

// packet reads one packet. If the server is silent for half of the timeout, it sends the command "INFO ID" once, as a
// keepalive.
func (s *Source) packet(ctx context.Context) (packet, error) {
	defer s.closeOnCancel(ctx)()
	for asked := false; ; asked = true {
		_ = s.conn.SetDeadline(time.Now().Add(s.cfg.Timeout / 2)) // on a closed connection Peek reports the error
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
		if err := (handshaker{conn: s.conn}).send("INFO ID"); err != nil {
			return packet{}, err
		}
	}
}

// Close closes the connection and saves the stations' sequence numbers to disk.
func (s *Source) Close() error {
	s.disconnect()
	return s.cfg.Book.Save()
}

func (s *Source) disconnect() {
	if s.conn != nil {
		_ = s.conn.Close() // nothing is lost: the server resends unacknowledged records
	}
	s.conn, s.r = nil, nil
}
