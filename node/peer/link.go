package peer

import (
	"context"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/peerstore"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	ma "github.com/multiformats/go-multiaddr"

	"truceline/treaty"
)

// The timing of dials and pings.
const (
	firstBackoff = 250 * time.Millisecond
	maxBackoff   = 15 * time.Second
	// passiveWait delays the dials of the nation that comes later in the roster. Otherwise two nations would dial each
	// other at once, and keep two connections.
	passiveWait = 2 * time.Second
	pingEvery   = 20 * time.Second
	// A connection is closed after deadPings consecutive unanswered pings, once its last answer is deadAfter old. The
	// transport's own timeout does not suffice: if a link fails in one direction, QUIC's can take over a minute.
	deadPings = 3
	deadAfter = 45 * time.Second
	// longOutage is the number of failed dials from which redialAfterOutage may cut a peer's backoff short. By then the
	// backoff lasts several seconds.
	longOutage = 5
)

// link holds the connection state and queues of one peer.
type link struct {
	m      *Mesh
	nation treaty.Nation
	id     peer.ID
	addrs  []ma.Multiaddr
	queues map[Class]*queue // immutable map
	in     map[Class]*inbound
	calls  chan struct{} // a semaphore for outgoing calls
	served chan struct{} // a semaphore for incoming calls
	redial chan struct{} // signals that an outage may be over
	probe  chan struct{} // requests a ping at once

	mu          sync.Mutex
	changed     chan struct{} // closed and replaced whenever the peer connects or disconnects
	status      PeerStatus
	up          bool
	errorLogged bool // an error has been logged since the peer last connected or disconnected
	unconfirmed bool // see Mesh.Unconfirmed
	// recent holds the times of the violations within violationWindow.
	recent []time.Time
}

func newLink(m *Mesh, n treaty.Nation) *link {
	l := &link{
		m: m, nation: n, id: m.roster.id[n], queues: map[Class]*queue{}, in: map[Class]*inbound{},
		calls: make(chan struct{}, maxCalls), served: make(chan struct{}, 2*maxCalls), changed: make(chan struct{}),
		redial: make(chan struct{}, 1), probe: make(chan struct{}, 1),
	}
	l.status = PeerStatus{Nation: n, Peer: l.id.String()}
	for _, c := range Classes {
		l.queues[c] = newQueue(rules[c])
		l.in[c] = &inbound{slot: make(chan struct{}, 1)}
	}
	for _, a := range m.cfg.Peers[n] {
		l.addrs = append(l.addrs, ma.StringCast(a)) // Validate has parsed it
	}
	return l
}

// connChanged reads the state of the connection from the host.
func (l *link) connChanged() {
	conns, caps := l.m.cfg.Host.Network().ConnsToPeer(l.id), l.m.capabilitiesOf(l.id)
	// Mark the older connections first, so that they never complete a quorum unconfirmed.
	if up, _ := l.state(); !up && len(conns) > 0 && len(l.m.Connected())+1 < l.m.cfg.Net.Q {
		for _, other := range l.m.links {
			other.requestProbe()
		}
	}
	l.setState(conns, caps)
	if !caps.compatible && caps.other != 0 {
		l.failed(fmt.Sprintf("its program speaks protocol %d, and this one %d", caps.other, l.m.version))
	} else if caps.otherAccord && len(conns) > 0 {
		l.failed("its address leads to its node of another accord: check the port")
	}
}

func (l *link) setState(conns []network.Conn, caps capabilities) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.status.OtherProtocol = 0
	if caps.compatible {
		l.status.Rules = &caps.rules
	} else {
		l.status.OtherProtocol = caps.other
	}
	up := len(conns) > 0 && l.status.OtherProtocol == 0 && !caps.otherAccord
	if up {
		l.status.Address = conns[0].RemoteMultiaddr().String()
		l.status.Transport = "quic"
		if isTCP(conns[0].RemoteMultiaddr()) {
			l.status.Transport = "tcp"
		}
	}
	if up == l.up {
		return
	}
	l.up, l.errorLogged, l.unconfirmed = up, false, false
	l.status.Connected, l.status.Since = up, time.Now()
	if !up {
		l.status.Address, l.status.Transport, l.status.RTT, l.status.ClockAhead = "", "", 0, nil
	}
	l.m.metrics.connected.WithLabelValues(string(l.nation)).Set(b2f(up))
	l.m.cfg.Log.Info("peer connection changed", "peer", l.nation, "connected", up, "addr", l.status.Address)
	close(l.changed)
	l.changed = make(chan struct{})
}

// state reports whether the peer is connected, and returns a channel that is closed when that changes.
func (l *link) state() (up bool, changed <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.up, l.changed
}

// await blocks until the peer is connected. It returns false if the mesh closes.
func (l *link) await() bool {
	for {
		up, changed := l.state()
		if up {
			return l.m.ctx.Err() == nil
		}
		select {
		case <-changed:
		case <-l.m.ctx.Done():
			return false
		}
	}
}

// keepConnected dials whenever there is no connection, and measures the round trip while there is one.
func (l *link) keepConnected() {
	ctx := l.m.ctx
	l.m.cfg.Host.Peerstore().AddAddrs(l.id, l.addrs, peerstore.PermanentAddrTTL)
	failed, missed, wasUp, reopened := 0, 0, false, false
	var answeredAt time.Time // when this connection last answered a ping
	for ctx.Err() == nil {
		up, changed := l.state()
		if up && !wasUp {
			l.m.redialAfterOutage()
		}
		wasUp = up
		var probe, redial <-chan struct{}
		if up {
			probe = l.probe
		} else if failed >= longOutage {
			redial = l.redial
		}
		wait := jitter(pingEvery)
		if !up {
			wait = l.backoff(failed)
		} else if missed > 0 || l.rttUnknown() {
			wait = jitter(time.Second)
		}
		timer := time.NewTimer(wait)
		select {
		case <-timer.C:
		case <-probe:
			timer.Stop()
		case <-changed:
			timer.Stop()
			failed, missed, answeredAt = 0, 0, time.Time{}
			continue
		case <-redial:
			timer.Stop()
			failed = 0
			continue
		case <-ctx.Done():
			timer.Stop()
			return
		}
		switch {
		case up && l.ping():
			missed, answeredAt = 0, time.Now()
			// The peer has started. If its list of protocols is stale, a new connection brings the current one. Try
			// that only once, because a faulty peer may never advertise a complete list.
			complete := l.m.hasAllProtocols(l.id)
			if !complete && !reopened {
				_ = l.m.cfg.Host.Network().ClosePeer(l.id) // an error does not matter: the connection is abandoned
			}
			reopened = !complete
		case up:
			missed++
			if missed >= deadPings && time.Since(answeredAt) >= deadAfter {
				l.failed("connected, but answers nothing; connection closed to try a new one")
				// an error does not matter: the connection is abandoned anyway
				_ = l.m.cfg.Host.Network().ClosePeer(l.id)
			}
		case l.dial():
			failed = 0
		default:
			failed++
		}
	}
}

// redialAfterOutage is called when a peer connects. If this node had no quorum of connections until then, it redials
// all other peers at once, without backoff. Speed matters because finality resumes as soon as a quorum is connected. A
// nation that reconnects after that may find that its seals count as late.
func (m *Mesh) redialAfterOutage() {
	if len(m.Connected()) >= m.cfg.Net.Q {
		return
	}
	for _, l := range m.links {
		select {
		case l.redial <- struct{}{}:
		default:
		}
	}
}

// requestProbe marks the connection as unconfirmed until it answers a ping. It skips a connection that is too new to
// have been measured.
func (l *link) requestProbe() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.up || l.status.RTT == 0 || l.unconfirmed {
		return
	}
	l.unconfirmed = true
	select {
	case l.probe <- struct{}{}:
	default:
	}
}

// backoff returns the delay before the next dial. It grows exponentially with jitter, so that nodes which disconnected
// together do not all redial together.
func (l *link) backoff(failed int) time.Duration {
	d := time.Duration(0)
	if failed > 0 {
		d = jitter(min(maxBackoff, firstBackoff<<min(failed-1, 10)))
	}
	if l.m.cfg.Nation > l.nation {
		d += passiveWait
	}
	return d
}

// jitter returns a random duration in [d/2, 3d/2).
func jitter(d time.Duration) time.Duration { return d/2 + rand.N(d) }

// dial tries every address of the peer once. It first clears libp2p's backoff of 5 s or more, because keepConnected is
// the only dialler and has a backoff of its own.
func (l *link) dial() bool {
	addrs := slices.Concat(l.addrs, l.m.learned(l.nation))
	if len(addrs) == 0 {
		return false
	}
	// The peer's address led to its node under another accord. Close that connection, or Connect would reuse it.
	if l.m.capabilitiesOf(l.id).otherAccord {
		_ = l.m.cfg.Host.Network().ClosePeer(l.id)
		l.m.cfg.Host.Peerstore().ClearAddrs(l.id)
	}
	ctx, cancel := context.WithTimeout(l.m.ctx, dialTimeout)
	defer cancel()
	if s, ok := l.m.cfg.Host.Network().(*swarm.Swarm); ok {
		s.Backoff().Clear(l.id)
	}
	l.mu.Lock()
	l.status.Dials++
	l.mu.Unlock()
	err := l.m.cfg.Host.Connect(ctx, peer.AddrInfo{ID: l.id, Addrs: addrs})
	if err == nil {
		l.connChanged()
		up, _ := l.state()
		return up
	}
	if l.m.ctx.Err() == nil {
		l.failed("dial: " + err.Error())
	}
	return false
}

// failed keeps the last error for Status.
func (l *link) failed(reason string) {
	l.mu.Lock()
	logged := l.errorLogged
	l.errorLogged, l.status.LastError, l.status.LastErrorAt = true, reason, time.Now()
	l.mu.Unlock()
	if !logged { // log once for each outage, although the error texts vary
		l.m.cfg.Log.Warn("peer trouble", "peer", l.nation, "error", reason)
	}
}

// rttUnknown reports whether the connection has not been measured yet.
func (l *link) rttUnknown() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.status.RTT == 0
}

// ping measures the round trip, and how far the peer's clock is ahead.
func (l *link) ping() bool {
	began, asked := time.Now(), l.m.cfg.Clock()
	peerTime, err := l.m.Call(l.m.ctx, l.nation, MethodPing, nil)
	if err != nil {
		if l.m.ctx.Err() == nil {
			l.failed("ping: " + err.Error())
		}
		return false
	}
	rtt, answered := time.Since(began), l.m.cfg.Clock()
	l.mu.Lock()
	l.status.RTT, l.unconfirmed = rtt, false
	if len(peerTime) == 8 {
		ahead := treaty.Time(binary.BigEndian.Uint64(peerTime)).Sub(asked.Add(answered.Sub(asked) / 2))
		l.status.ClockAhead = &ahead
	}
	l.mu.Unlock()
	l.m.metrics.rtt.WithLabelValues(string(l.nation)).Set(rtt.Seconds())
	return true
}
