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

// Bounds of the queue between the goroutine that receives datagrams and Read. UDP needs this queue because its senders
// cannot be throttled, and the kernel's buffer is small by default.
const (
	maxQueued      = 4096
	maxQueuedBytes = 16 << 20
)

// lossCheckInterval is how often Read checks for lost datagrams.
const lossCheckInterval = time.Second

// Source is a sensorio.Source of datagrams.
//
//	socket → receive, a goroutine of its own, never waits → queue → Read
//
// The receiving goroutine ends when Close closes the socket. Queued datagrams remain, and can be read after the next
// Connect.
type Source struct {
	cfg         Config
	queue       chan datagram
	queuedBytes atomic.Int64 // bytes in queue

	// The numbers of datagrams dropped since lastCheck because the queue was full, and because they were too long.
	droppedFull, droppedLong atomic.Uint64
	refused                  prometheus.Counter

	conn        *net.UDPConn
	ended       chan struct{} // closed when the receiver has ended
	ticker      *time.Ticker
	kernelDrops uint32    // the kernel's count of dropped datagrams at lastCheck
	lastCheck   time.Time // every loss before this time has been reported
}

type datagram struct {
	peer  string
	bytes []byte
}

// New returns a Source for cfg. Connect opens its socket.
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

// Measure registers the counter of refused datagrams, labelled with the source's id.
func (s *Source) Measure(reg prometheus.Registerer, source string) error {
	return prometheus.WrapRegistererWith(prometheus.Labels{"source": source}, reg).Register(s.refused)
}

// Connect opens the socket, and starts to receive.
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

// Addr returns the socket's local address. It may be called only after Connect.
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
			s.conn = c.(*net.UDPConn) // always true for a UDP network
		}
	}
	if err != nil {
		s.conn = nil
		return fmt.Errorf("datagrams: %w", err)
	}
	return s.prepare(group)
}

// prepare sets the socket's options. Datagrams that the kernel dropped before this call are still counted.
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
	s.kernelDrops, s.ended = 0, make(chan struct{})
	s.ticker, s.lastCheck = time.NewTicker(lossCheckInterval), time.Now()
	go func(c *net.UDPConn, ended chan struct{}) {
		defer close(ended)
		s.receive(c)
	}(s.conn, s.ended)
}

// receive queues datagrams until the socket is closed or fails. It drops them rather than block on a full queue.
func (s *Source) receive(c *net.UDPConn) {
	buf := make([]byte, s.cfg.MaxSize+1)
	warned := false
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
			if !warned {
				s.cfg.Log.Warn("a sender that is not on the list of peers is ignored",
					slog.String("peer", peer.String()))
				warned = true
			}
		case n > s.cfg.MaxSize:
			s.droppedLong.Add(1)
		case !s.put(datagram{PeerName(peer), append([]byte(nil), buf[:n]...)}):
			s.droppedFull.Add(1)
		}
	}
}

// put queues d without blocking, and reports whether there was room.
func (s *Source) put(d datagram) bool {
	if s.queuedBytes.Add(int64(len(d.bytes))) <= maxQueuedBytes {
		select {
		case s.queue <- d:
			return true
		default:
		}
	}
	s.queuedBytes.Add(-int64(len(d.bytes)))
	return false
}

// PeerName returns the Raw.Peer of datagrams from the address a.
func PeerName(a netip.Addr) string { return "udp:" + a.String() }

// Read returns the next datagram, or a sensorio.Loss if datagrams were dropped.
func (s *Source) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	if s.conn == nil {
		return sensorio.Raw{}, nil, sensorio.ErrNotConnected
	}
	for {
		select {
		case d := <-s.queue:
			s.queuedBytes.Add(-int64(len(d.bytes)))
			return sensorio.Raw{Peer: d.peer, MediaType: s.cfg.MediaType, Bytes: d.bytes}, nil, nil
		case <-s.ticker.C:
			now := time.Now()
			if l := s.takeLosses(); l.Count > 0 {
				l.Within = now.Sub(s.lastCheck) + lossMargin
				s.lastCheck = now
				return l.Raw(), nil, nil
			}
			s.lastCheck = now
		case <-s.ended:
			return sensorio.Raw{}, nil, sensorio.ErrNotConnected
		case <-ctx.Done():
			return sensorio.Raw{}, nil, ctx.Err()
		}
	}
}

// lossMargin is added to the duration of a reported loss. The start of a loss is computed as its end minus its
// duration, and the intake timestamps the end slightly after Read has measured the duration. Without the margin, the
// start would be too late.
const lossMargin = 100 * time.Millisecond

// takeLosses returns the datagrams lost since its previous call, and resets the counters.
func (s *Source) takeLosses() sensorio.Loss {
	var kernel uint64
	// An error means that this system does not count dropped datagrams. It is ignored here, because s.prepare has
	// already logged it.
	if n, err := dropped(s.conn); err == nil {
		kernel = uint64(n - s.kernelDrops) // correct even if the 32-bit counter has wrapped
		s.kernelDrops = n
	}
	var l sensorio.Loss
	var where []string
	for _, c := range []struct {
		n    uint64
		name string
	}{{kernel, "by the kernel"}, {s.droppedFull.Swap(0), "here"}, {s.droppedLong.Swap(0), "too long"}} {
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
