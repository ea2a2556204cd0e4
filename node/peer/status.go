package peer

import (
	"strings"
	"time"

	"truceline/treaty"
)

// A peer that commits maxViolations protocol violations within violationWindow is ignored for a time, which is barFor.
const (
	maxViolations   = 3
	violationWindow = 10 * time.Minute
	barFor          = time.Minute
)

// maxVersion bounds the displayed length of a peer's user agent.
const maxVersion = 100

// PeerStatus describes the connection to one peer, for the operator.
type PeerStatus struct {
	Nation    treaty.Nation `json:"nation"`
	Peer      string        `json:"peer"`
	Connected bool          `json:"connected"`
	// Since is when the peer last connected or disconnected, or zero if it has never connected.
	Since     time.Time     `json:"since,omitzero"`
	Transport string        `json:"transport,omitempty"` // tcp or quic
	Address   string        `json:"address,omitempty"`
	RTT       time.Duration `json:"rtt_ns,omitempty"`
	// ClockAhead is the peer's clock offset at the last ping, accurate to half a round trip. It is nil if unknown.
	ClockAhead *time.Duration `json:"clock_ahead_ns,omitempty"`
	// Version is the release that the peer claims to run.
	Version string `json:"version,omitempty"`
	// OtherProtocol is the peer's protocol version, if it differs from this node's. Such a peer can exchange no
	// messages, and counts as disconnected.
	OtherProtocol int `json:"other_protocol,omitempty"`
	// Rules is the newest version of the rules that the peer supports, or nil if unknown.
	Rules *uint32 `json:"rules,omitempty"`
	// LastError describes the last failed dial, stream or ping.
	LastError   string    `json:"last_error,omitempty"`
	LastErrorAt time.Time `json:"last_error_at,omitzero"`
	Dials       uint64    `json:"dials"`
	// Violations counts the peer's protocol violations since this node started.
	Violations    uint64 `json:"violations"`
	LastViolation string `json:"last_violation,omitempty"`
	// DroppedUntil is set while the peer is ignored because of its violations.
	DroppedUntil time.Time     `json:"dropped_until,omitzero"`
	Queues       []QueueStatus `json:"queues"`
}

// QueueStatus gives an outgoing queue's length, and the number of messages dropped since startup.
type QueueStatus struct {
	Class   string `json:"class"`
	Queued  int    `json:"queued"`
	Dropped uint64 `json:"dropped"`
}

// Status returns the status of every other nation, in roster order.
func (m *Mesh) Status() []PeerStatus {
	out := make([]PeerStatus, 0, len(m.order))
	for _, n := range m.order {
		l := m.links[n]
		l.mu.Lock()
		s := l.status
		l.mu.Unlock()
		if agent, err := m.cfg.Host.Peerstore().Get(l.id, "AgentVersion"); err == nil {
			name, _ := agent.(string)
			_, s.Version, _ = strings.Cut(name[:min(len(name), maxVersion)], "/")
		}
		if !time.Now().Before(s.DroppedUntil) {
			s.DroppedUntil = time.Time{}
		}
		for _, c := range Classes {
			queued, dropped := l.queues[c].state()
			s.Queues = append(s.Queues, QueueStatus{Class: c.String(), Queued: queued, Dropped: dropped})
		}
		out = append(out, s)
	}
	return out
}

// Connected returns the connected nations, in ascending order.
func (m *Mesh) Connected() []treaty.Nation {
	var out []treaty.Nation
	for _, n := range m.order {
		if up, _ := m.links[n].state(); up {
			out = append(out, n)
		}
	}
	return out
}

// Unconfirmed returns the number of connected peers that have answered no ping since another peer returned from an
// outage. A dead connection takes up to a minute to time out, so a quorum that depends on these peers may not exist.
func (m *Mesh) Unconfirmed() (n int) {
	for _, l := range m.links {
		l.mu.Lock()
		if l.unconfirmed {
			n++
		}
		l.mu.Unlock()
	}
	return n
}

// Violation counts a protocol violation against a nation. Callers report the violations that the mesh cannot see
// itself, such as a malformed record. After maxViolations within violationWindow, the nation's messages are ignored for
// `barFor`. This node keeps sending to the nation, because the nation still votes independently, and the messages may
// help it recover.
func (m *Mesh) Violation(n treaty.Nation, reason string) {
	l := m.links[n]
	if l == nil {
		return
	}
	now := time.Now()
	l.mu.Lock()
	l.status.Violations++
	l.status.LastViolation = reason
	l.recent = append(l.recent, now)
	for len(l.recent) > 0 && now.Sub(l.recent[0]) > violationWindow {
		l.recent = l.recent[1:]
	}
	drop := len(l.recent) >= maxViolations
	if drop {
		l.recent = nil
		l.status.DroppedUntil = now.Add(barFor)
	}
	l.mu.Unlock()
	m.metrics.violations.WithLabelValues(string(n)).Inc()
	m.cfg.Log.Warn("peer broke the protocol", "peer", n, "reason", reason, "dropped", drop)
	if drop {
		for _, c := range Classes {
			l.in[c].drop()
		}
	}
}

// barredFor returns for how much longer the peer's messages are ignored, or 0.
func (l *link) barredFor() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return max(0, time.Until(l.status.DroppedUntil))
}
