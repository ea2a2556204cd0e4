package peer

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/event"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	ma "github.com/multiformats/go-multiaddr"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/treaty"
)

// Handler receives one message, and may retain msg. It runs on the stream's goroutine, one message at a time for each
// nation and class, so blocking delays only that nation's messages of that class.
//
// A Handler may block while a queue drains, but never on the network or a person. Over QUIC, all streams of a
// connection share one flow-control window (initially 768 KiB in libp2p), of which a blocked class fills up to 512 KiB.
// Two blocked classes would stall all traffic from that nation, including Raft. Over TCP each stream has its own
// window.
type Handler func(from treaty.Nation, c Class, msg []byte)

// Config holds a Mesh's dependencies.
type Config struct {
	// Host is shared with Raft's transport; the mesh does not close it.
	Host   host.Host
	Net    *treaty.Network
	Nation treaty.Nation
	// Peers holds the configured multiaddresses of each nation. The mesh also dials the addresses that a nation has
	// signed and published itself.
	Peers map[treaty.Nation][]string
	// SaveAddresses, if set, is called with the encoded signed addresses of all nations whenever they change. Addresses
	// is the value that an earlier run last saved in this way, or nil.
	SaveAddresses func([]byte)
	Addresses     []byte
	Handler       Handler
	// Clock provides the time in replies to pings. It defaults to the system clock.
	Clock      func() treaty.Time
	Registerer prometheus.Registerer
	Log        *slog.Logger
}

// Validate checks the configuration, and reports all problems in one error.
func (c Config) Validate() error {
	var errs []error
	if c.Host == nil {
		errs = append(errs, errors.New("no libp2p host"))
	}
	if c.Net == nil {
		errs = append(errs, errors.New("no network: load the accord first"))
	} else {
		if _, ok := c.Net.Member(c.Nation); !ok {
			errs = append(errs, fmt.Errorf("%w: %s", treaty.ErrUnknownNation, c.Nation))
		}
		for n := range c.Peers {
			if _, ok := c.Net.Member(n); !ok {
				errs = append(errs, fmt.Errorf("addresses of %s: %w; take it out of the configuration", n,
					treaty.ErrUnknownNation))
			}
		}
	}
	for n, as := range c.Peers {
		for _, a := range as {
			if _, err := ma.NewMultiaddr(a); err != nil {
				errs = append(errs, fmt.Errorf("address of %s %q: %w", n, a, err))
			}
		}
	}
	if c.Handler == nil {
		errs = append(errs, errors.New("no handler for messages"))
	}
	if c.Registerer == nil {
		errs = append(errs, errors.New("no metrics registerer"))
	}
	if c.Log == nil {
		errs = append(errs, errors.New("no logger"))
	}
	return errors.Join(errs...)
}

// Mesh is this node's end of the full mesh. Safe for concurrent use.
type Mesh struct {
	cfg     Config
	roster  *roster
	version int                     // ProtocolVersion, except in tests
	links   map[treaty.Nation]*link // excludes this nation; immutable
	order   []treaty.Nation         // the keys of links, in ascending order
	metrics *metrics
	serve   map[Method]Serve // immutable after Start
	notify  *network.NotifyBundle

	addresses   *addressBook
	maxScope    int         // the highest result of scope (0 public, 1 private, 2 loopback) for a configured address
	reconnected atomic.Bool // a peer has connected since the last poll for addresses

	ctx    context.Context // ends at Close
	cancel context.CancelFunc
	mu     sync.Mutex // guards `state`, and keeps wg.Add from racing with Close
	state  meshState
	wg     sync.WaitGroup
}

type meshState uint8

const (
	meshNew meshState = iota
	meshRunning
	meshClosed
)

// New prepares a mesh. Nothing runs before Start.
func New(c Config) (*Mesh, error) {
	if err := c.Validate(); err != nil {
		return nil, fmt.Errorf("peer mesh: %w", err)
	}
	r, err := newRoster(c.Net)
	if err != nil {
		return nil, fmt.Errorf("peer mesh: %w", err)
	}
	if got := c.Host.ID(); r.id[c.Nation] != got {
		return nil, fmt.Errorf("peer mesh: the host's identity %s is not %s's node key; "+
			"make the host with that nation's key", got, c.Nation)
	}
	mt, err := newMetrics(c.Registerer)
	if err != nil {
		return nil, fmt.Errorf("peer mesh: metrics: %w", err)
	}
	m := &Mesh{
		cfg: c, roster: r, version: ProtocolVersion, links: map[treaty.Nation]*link{}, metrics: mt,
		serve: map[Method]Serve{}, addresses: newAddressBook(c.Net, r),
	}
	if c.Addresses != nil {
		if _, err := m.addresses.merge(c.Addresses); err != nil {
			c.Log.Warn("the saved addresses of peers cannot be read; they are learned again", "error", err)
		}
	}
	m.serve[MethodAddresses] = m.serveAddresses
	m.ctx, m.cancel = context.WithCancel(context.Background())
	if m.cfg.Clock == nil {
		m.cfg.Clock = func() treaty.Time { return treaty.TimeOf(time.Now()) }
	}
	m.serve[MethodPing] = func(context.Context, treaty.Nation, []byte) ([]byte, error) {
		return binary.BigEndian.AppendUint64(nil, uint64(m.cfg.Clock())), nil
	}
	for _, n := range c.Net.Nations() {
		if n != c.Nation {
			m.links[n] = newLink(m, n)
			m.order = append(m.order, n)
			for _, a := range m.links[n].addrs {
				m.maxScope = max(m.maxScope, scope(a))
			}
		}
	}
	return m, nil
}

// Handle registers the handler of a method. Call it before Start.
func (m *Mesh) Handle(k Method, f Serve) { m.serve[k] = f }

// Start connects and serves until Close.
func (m *Mesh) Start() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.state != meshNew {
		return errors.New("peer mesh: started before; make a new one")
	}
	m.state = meshRunning
	events, err := m.cfg.Host.EventBus().Subscribe([]any{
		new(event.EvtPeerIdentificationCompleted), new(event.EvtPeerProtocolsUpdated),
	})
	if err != nil {
		return fmt.Errorf("peer mesh: subscribe to peers' protocols: %w", err)
	}
	m.wg.Go(func() { m.followProtocols(events) })
	for _, p := range m.markerProtocols() {
		m.cfg.Host.SetStreamHandler(p, func(s network.Stream) { _ = s.Reset() })
	}
	for _, c := range Classes {
		m.cfg.Host.SetStreamHandler(m.protocol(c.String()), func(s network.Stream) { m.receive(c, s) })
	}
	m.cfg.Host.SetStreamHandler(m.protocol(callName), m.answer)
	m.notify = &network.NotifyBundle{
		ConnectedF:    func(_ network.Network, c network.Conn) { m.connChanged(c) },
		DisconnectedF: func(_ network.Network, c network.Conn) { m.connEnded(c) },
	}
	m.cfg.Host.Network().Notify(m.notify)
	for _, n := range m.order {
		l := m.links[n]
		l.connChanged()
		m.wg.Go(l.keepConnected)
		for _, c := range Classes {
			m.wg.Go(func() { l.write(c) })
		}
	}
	m.wg.Go(m.exchangeAddresses)
	return nil
}

// Close ends every stream, and waits for all goroutines of the mesh. These include running handlers, which the caller
// must unblock first. The host stays open. Close is idempotent.
func (m *Mesh) Close() {
	m.mu.Lock()
	was := m.state
	m.state = meshClosed
	m.mu.Unlock()
	m.cancel()
	if was == meshRunning {
		for _, c := range Classes {
			m.cfg.Host.RemoveStreamHandler(m.protocol(c.String()))
		}
		m.cfg.Host.RemoveStreamHandler(m.protocol(callName))
		for _, p := range m.markerProtocols() {
			m.cfg.Host.RemoveStreamHandler(p)
		}
		m.cfg.Host.Network().StopNotify(m.notify)
	}
	m.wg.Wait()
	if was != meshClosed {
		m.metrics.unregister(m.cfg.Registerer)
	}
}

// enter registers a goroutine with m.wg, and returns false if the mesh is not running. If it returns true, the caller
// must call m.wg.Done.
func (m *Mesh) enter() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.state != meshRunning {
		return false
	}
	m.wg.Add(1)
	return true
}

// connChanged updates a peer's state after one of its connections has opened or closed.
func (m *Mesh) connChanged(c network.Conn) {
	if l := m.links[m.roster.nation[c.RemotePeer()]]; l != nil {
		l.connChanged()
	}
}

// connEnded is like connChanged, for a connection that has ended. It also records that sent messages may have been
// lost. The peer may still be connected, for example if it has restarted and dialled before its old connection timed
// out.
func (m *Mesh) connEnded(c network.Conn) {
	m.connChanged(c)
	if l := m.links[m.roster.nation[c.RemotePeer()]]; l != nil {
		for _, q := range l.queues {
			q.epoch.Add(1)
		}
	}
}

// Send queues a message for one nation without blocking. It returns false if a full queue drops msg, msg exceeds its
// class's limit, or the nation is unknown. The caller must not modify msg afterwards.
func (m *Mesh) Send(to treaty.Nation, c Class, msg []byte) bool {
	l, rule := m.links[to], rules[c]
	if l == nil || len(msg) == 0 || len(msg) > rule.limit {
		m.metrics.dropped.WithLabelValues(c.String(), "refused").Inc()
		return false
	}
	taken, lost := l.queues[c].put(msg)
	if lost > 0 {
		m.metrics.dropped.WithLabelValues(c.String(), "queue full").Add(float64(lost))
	}
	return taken
}

// Broadcast calls Send for every other nation, and returns the number of queues that accepted msg. All queues share the
// bytes of msg.
func (m *Mesh) Broadcast(c Class, msg []byte) int {
	n := 0
	for _, to := range m.order {
		if m.Send(to, c, msg) {
			n++
		}
	}
	return n
}
