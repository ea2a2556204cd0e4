package datagram

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/sensorio"
)

// What the receiver has read and nobody has taken yet is bounded by both. No other source has such a queue:
// only here the sender cannot be held back, and the kernel's own buffer is small where root has not raised it.
const (
	maxQueued = 4096
	maxHeld   = 16 << 20 // bytes
)

// lookEvery is how often losses are looked for.
const lookEvery = time.Second

// Source is a sensorio.Source of datagrams.
//
//	socket → receive, a goroutine of its own, never waits → queue → Read
//
// The receiver ends with its socket, which Close closes. The queue outlives it.
type Source struct {
	cfg   Config
	queue chan datagram
	held  atomic.Int64 // bytes in queue

	full, long atomic.Uint64 // datagrams lost here since the last look
	refused    prometheus.Counter

	conn   *net.UDPConn
	ended  chan struct{} // closed when the receiver has ended
	ticker *time.Ticker
	kernel uint32    // what the kernel had dropped at the last look
	looked time.Time // the last look: every loss before it is told
}

type datagram struct {
	peer  string
	bytes []byte
}

// New makes a source that does not listen yet.
func New(cfg Config) (*Source, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return &Source{
		cfg: cfg.withDefaults(), queue: make(chan datagram, maxQueued),
		refused: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "sensorio_datagrams_refused_total",
			Help: "Datagrams of senders that are not on the list of peers.",
		}),
	}, nil
}

// Measure registers the source's own metric.
func (s *Source) Measure(reg prometheus.Registerer, source string) error {
	return prometheus.WrapRegistererWith(prometheus.Labels{"source": source}, reg).Register(s.refused)
}

// Connect listens.
func (s *Source) Connect(ctx context.Context) error {
	if err := s.Close(); err != nil {
		return err
	}
	if err := s.listen(ctx); err != nil {
		return err
	}
	s.start()
	return nil
}

// Addr is where it listens, after Connect; a group is joined there.
func (s *Source) Addr() *net.UDPAddr { return s.conn.LocalAddr().(*net.UDPAddr) }

func (s *Source) listen(ctx context.Context) error {
	name := s.cfg.Interface
	addr := net.UDPAddrFromAddrPort(s.cfg.Listen)
	network := "udp"
	if s.cfg.Listen.Addr().Is4() {
		network = "udp4"
	}
	group := s.cfg.Listen.Addr().IsMulticast()
	var err error
	if group {
		var via *net.Interface
		if name != "" {
			if via, err = net.InterfaceByName(name); err != nil {
				return fmt.Errorf("interface %s: %w", name, err)
			}
		}
		s.conn, err = net.ListenMulticastUDP(network, via, addr)
	} else {
		lc := net.ListenConfig{Control: bindTo(name)}
		var c net.PacketConn
		if c, err = lc.ListenPacket(ctx, network, addr.String()); err == nil {
			s.conn = c.(*net.UDPConn) // what a udp network gives
		}
	}
	if err != nil {
		s.conn = nil
		return fmt.Errorf("datagrams: %w", err)
	}
	return s.prepare(group)
}

// prepare sets the socket up; what is lost before is counted all the same.
func (s *Source) prepare(group bool) error {
	size, err := receiveBuffer(s.conn, s.cfg.Buffer)
	if err != nil {
		return fmt.Errorf("datagrams: receive buffer: %w", err)
	}
	if size < s.cfg.Buffer {
		s.cfg.Log.Info("the kernel gives a small receive buffer: for bursts raise net.core.rmem_max",
			slog.Int("bytes", size), slog.Int("wanted", s.cfg.Buffer))
	}
	if group {
		if err := onlyJoined(s.conn); err != nil {
			return fmt.Errorf("datagrams: %w", err)
		}
	}
	if _, err := dropped(s.conn); err != nil {
		s.cfg.Log.Warn("this system does not report dropped datagrams", slog.Any("error", err))
	}
	return nil
}

func (s *Source) start() {
	s.kernel, s.ended, s.ticker, s.looked = 0, make(chan struct{}), time.NewTicker(lookEvery), time.Now()
	go func(c *net.UDPConn, ended chan struct{}) {
		defer close(ended)
		s.receive(c)
	}(s.conn, s.ended)
}

// receive reads the socket until it is closed or fails. Nothing here waits.
func (s *Source) receive(c *net.UDPConn) {
	buf := make([]byte, s.cfg.MaxSize+1)
	told := false
	for {
		n, from, err := c.ReadFromUDPAddrPort(buf)
		if err != nil {
			if !errors.Is(err, net.ErrClosed) {
				s.cfg.Log.Warn("the socket failed", slog.Any("error", err))
			}
			return
		}
		peer := from.Addr().Unmap().WithZone("")
		switch {
		case !s.cfg.allows(peer):
			s.refused.Inc()
			if !told {
				s.cfg.Log.Warn("a sender that is not on the list of peers is ignored",
					slog.String("peer", peer.String()))
				told = true
			}
		case n > s.cfg.MaxSize:
			s.long.Add(1)
		case !s.put(datagram{PeerName(peer), append([]byte(nil), buf[:n]...)}):
			s.full.Add(1)
		}
	}
}

// put reports whether there was room.
func (s *Source) put(d datagram) bool {
	if s.held.Add(int64(len(d.bytes))) <= maxHeld {
		select {
		case s.queue <- d:
			return true
		default:
		}
	}
	s.held.Add(-int64(len(d.bytes)))
	return false
}

// PeerName is Raw.Peer of who sends from an address.
func PeerName(a netip.Addr) string { return "udp:" + a.String() }

// Read returns the next datagram, or what was lost.
func (s *Source) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	if s.conn == nil {
		return sensorio.Raw{}, nil, sensorio.ErrNotConnected
	}
	for {
		select {
		case d := <-s.queue:
			s.held.Add(-int64(len(d.bytes)))
			return sensorio.Raw{Peer: d.peer, MediaType: s.cfg.MediaType, Bytes: d.bytes}, nil, nil
		case <-s.ticker.C:
			now := time.Now()
			if l := s.count(); l.Count > 0 {
				l.Within = now.Sub(s.looked) + slack
				s.looked = now
				return l.Raw(), nil, nil
			}
			s.looked = now
		case <-s.ended:
			return sensorio.Raw{}, nil, sensorio.ErrNotConnected
		case <-ctx.Done():
			return sensorio.Raw{}, nil, ctx.Err()
		}
	}
}

// slack is how much wider a loss is told than it was measured: the intake writes its end down a moment later.
const slack = 100 * time.Millisecond

// count is what was lost since it was called last.
func (s *Source) count() sensorio.Loss {
	var kernel uint64
	if n, err := dropped(s.conn); err == nil { // Connect has told of systems that do not say it
		kernel = uint64(n - s.kernel) // it may wrap
		s.kernel = n
	}
	var l sensorio.Loss
	var where []string
	for _, c := range []struct {
		n    uint64
		name string
	}{{kernel, "by the kernel"}, {s.full.Swap(0), "here"}, {s.long.Swap(0), "too long"}} {
		if c.n > 0 {
			l.Count += c.n
			where = append(where, c.name)
		}
	}
	l.Cause = "datagrams dropped: " + strings.Join(where, ", ")
	return l
}

// Close stops listening, and waits for the receiver.
func (s *Source) Close() error {
	if s.conn == nil {
		return nil
	}
	err := s.conn.Close()
	s.conn = nil
	if s.ended != nil {
		<-s.ended
		s.ticker.Stop()
	}
	return err
}
