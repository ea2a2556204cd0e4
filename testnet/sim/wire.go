package sim

import (
	"cmp"
	"io"
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/x/simlibp2p"
	"github.com/marcopolo/simnet"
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

	tap func(from int, p *simnet.Packet) // if not nil, called under mu for every packet
}

func newWire(n int, oneWay time.Duration) *wire {
	w := &wire{
		oneWay: oneWay, seat: map[string]int{}, group: make([]int, n), unpowered: make([]bool, n),
		slow: make([]time.Duration, n), blocked: map[[2]int]bool{},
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
	if w.unpowered[a] || w.unpowered[b] || w.group[a] != w.group[b] || w.blocked[[2]int{a, b}] {
		return lostDelay
	}
	return w.oneWay + w.slow[a] + w.slow[b]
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

// plug returns the options that connect a libp2p host to the wire, over a link of 100 Mbit/s.
func (w *wire) plug() []libp2p.Option { return w.plugLimited(0) }

// plugLimited is like plug, with the given capacity in each direction. All of the host's peers share that capacity.
func (w *wire) plugLimited(bitsPerSecond int) []libp2p.Option {
	link := simnet.LinkSettings{BitsPerSecond: cmp.Or(bitsPerSecond, 100*simlibp2p.OneMbps)}
	return []libp2p.Option{simlibp2p.QUICSimnet(w.sim, simnet.NodeBiDiLinkSettings{Downlink: link, Uplink: link})}
}
