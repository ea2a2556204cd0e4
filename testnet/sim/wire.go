package sim

import (
	"cmp"
	"io"
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/transport"
	quic "github.com/libp2p/go-libp2p/p2p/transport/quic"
	"github.com/libp2p/go-libp2p/x/simlibp2p"
	"github.com/marcopolo/simnet"
	ma "github.com/multiformats/go-multiaddr"
)

// lostDelay is a delay longer than any run, which simulates the loss of a packet.
const lostDelay = 1000 * time.Hour

// wire is the simulated network between the nations. It delays packets, and its links can be cut.
type wire struct {
	sim    *simnet.Simnet
	oneWay time.Duration

	mu        sync.Mutex
	seat      map[string]int // nation's index by IP address
	group     []int          // partition of each nation; packets pass only within a partition
	unpowered []bool         // nations without power, which neither send nor receive
	slow      []time.Duration
	blocked   map[[2]int]bool // one-way cuts: packets from the first nation to the second are lost
	// pausedUntil holds the time at which each paused nation continues. Its packets wait until then.
	pausedUntil []time.Time

	// The following fields serve TCP. simnet has its own for QUIC.
	listeners map[int]*tcpListener
	conns     map[*tcpConn]bool
	thinLinks map[int]*thinLink

	tap func(from int, p *simnet.Packet) // if not nil, called under mu for every packet
}

func newWire(n int, oneWay time.Duration) *wire {
	w := &wire{
		oneWay: oneWay, seat: map[string]int{}, group: make([]int, n), unpowered: make([]bool, n),
		slow: make([]time.Duration, n), blocked: map[[2]int]bool{}, pausedUntil: make([]time.Time, n),
		listeners: map[int]*tcpListener{}, conns: map[*tcpConn]bool{}, thinLinks: map[int]*thinLink{},
	}
	for i := range n {
		w.seat[simnet.IntToPublicIPv4(i).String()] = i
	}
	w.sim = &simnet.Simnet{Logger: slog.New(slog.NewTextHandler(io.Discard, nil)), LatencyFunc: w.delay}
	w.sim.Start()
	return w
}

func (w *wire) delay(p *simnet.Packet) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	a, b := w.of(p.From), w.of(p.To)
	if w.tap != nil {
		w.tap(a, p)
	}
	if !w.passes(a, b) {
		return lostDelay
	}
	return w.latency(a, b)
}

// passes reports whether packets get from nation a to nation b. The caller must hold mu, as for the next three methods.
func (w *wire) passes(a, b int) bool {
	return !w.unpowered[a] && !w.unpowered[b] && w.group[a] == w.group[b] && !w.blocked[[2]int{a, b}]
}

func (w *wire) passesBothWays(a, b int) bool { return w.passes(a, b) && w.passes(b, a) }

// latency returns the time that a packet takes from nation a to nation b.
func (w *wire) latency(a, b int) time.Duration {
	return max(0, time.Until(w.pausedUntil[a]), time.Until(w.pausedUntil[b])) + w.oneWay + w.slow[a] + w.slow[b]
}

// thinLink is a nation's link of limited capacity.
type thinLink struct {
	bitsPerSecond int
	busyUntil     [2]time.Time // for outgoing and for incoming data
}

// serialize returns the time at which TCP data from nation a to nation b has passed their thin links, if any.
func (w *wire) serialize(a, b, bytes int) time.Time {
	const headers = 52
	at := time.Now()
	for direction, l := range [2]*thinLink{w.thinLinks[a], w.thinLinks[b]} {
		if l == nil {
			continue
		}
		if l.busyUntil[direction].After(at) {
			at = l.busyUntil[direction]
		}
		at = at.Add(time.Duration(bytes+headers) * 8 * time.Second / time.Duration(l.bitsPerSecond))
		l.busyUntil[direction] = at
	}
	return at
}

// cutPower stops a nation's packets, including the TCP data that it has not delivered yet.
func (w *wire) cutPower(i int) {
	w.set(func() {
		w.unpowered[i] = true
		for c := range w.conns {
			if c.seat == i {
				c.losePower()
			}
		}
	})
}

// seatAt returns the index of the nation with the given address.
func (w *wire) seatAt(a ma.Multiaddr) int {
	ip, _ := a.ValueForProtocol(ma.P_IP4) // the simulator has no other addresses
	return w.seat[ip]
}

func (w *wire) of(a net.Addr) int { return w.seat[a.(*net.UDPAddr).IP.String()] }

func (w *wire) set(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

func address(i int) string {
	return "/ip4/" + simnet.IntToPublicIPv4(i).String() + "/udp/9000/quic-v1"
}

func tcpAddress(i int) string { return "/ip4/" + simnet.IntToPublicIPv4(i).String() + "/tcp/9000" }

func onlyTCP(i int) []string { return []string{tcpAddress(i)} }

func onlyQUIC(i int) []string { return []string{address(i)} }

// plugTCP is like plugLimited, and also gives nation i the simulated TCP instead of the operating system's.
func (w *wire) plugTCP(i, bitsPerSecond int) []libp2p.Option {
	if bitsPerSecond != 0 {
		w.set(func() { w.thinLinks[i] = &thinLink{bitsPerSecond: bitsPerSecond} })
	}
	tcp := func(u transport.Upgrader, resources network.ResourceManager) *tcpTransport {
		return &tcpTransport{w, u, resources, ma.StringCast(tcpAddress(i))}
	}
	return append(w.plugLimited(bitsPerSecond), libp2p.NoTransports, libp2p.Transport(tcp),
		libp2p.Transport(quic.NewTransport))
}

// plug returns the options that connect a libp2p host to the wire, over a link of 100 Mbit/s.
func (w *wire) plug() []libp2p.Option { return w.plugLimited(0) }

// plugLimited is like plug, with the given capacity in each direction. All of the host's peers share that capacity.
func (w *wire) plugLimited(bitsPerSecond int) []libp2p.Option {
	link := simnet.LinkSettings{BitsPerSecond: cmp.Or(bitsPerSecond, 100*simlibp2p.OneMbps)}
	return []libp2p.Option{simlibp2p.QUICSimnet(w.sim, simnet.NodeBiDiLinkSettings{Downlink: link, Uplink: link})}
}
