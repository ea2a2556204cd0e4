package cosigner

import (
	"slices"
	"time"

	"truceline/internal/postquantum"
	"truceline/node/peer"
	"truceline/treaty"
)

// Status describes one accord's post-quantum notes: its checkpoints with a quorum's ML-DSA-44 cosignatures.
type Status struct {
	// Keys is the number of nations with an ML-DSA-44 key in the accord. A post-quantum checkpoint needs a quorum of
	// such nations.
	Keys int `json:"keys"`
	// KeyMissing means that the accord lists a key of this nation, and that this node does not have it.
	KeyMissing bool `json:"key_missing,omitempty"`
	// Outdated lists the connected nations that have a key, and whose program cannot cosign with it.
	Outdated []treaty.Nation `json:"outdated,omitempty"`
	// Latest is the ledger time up to which post-quantum cosignatures protect the log: the time of the last hourly
	// count that they cover, or 0 if there are none. With a public log it is the earlier time of the two logs.
	Latest treaty.Time `json:"latest,omitzero"`
	// Overdue means that a log has grown for longer than OverdueAfter without new post-quantum cosignatures.
	Overdue bool `json:"overdue,omitempty"`
}

const (
	// OverdueAfter is how much ledger time may pass without new post-quantum cosignatures before the operator must act.
	OverdueAfter = 3 * time.Hour
	// catchUpTime is how long a node that was offline may take to fetch the latest note before it reports Overdue.
	catchUpTime = time.Minute
)

// Status returns the current status.
func (c *Cosigner) Status(peers Peers) Status {
	net := c.cfg.Logs[0].Index.Net()
	lacking := postquantum.Lacking(net.Accord)
	s := Status{Keys: net.N - len(lacking)}
	if len(c.logs) == 0 {
		return s
	}
	s.KeyMissing = c.cfg.Key == nil && !slices.Contains(lacking, c.cfg.Nation)
	connected := peers.Connected()
	serving := peers.Serving(peer.MethodPostQuantum)
	s.Outdated = slices.DeleteFunc(connected, func(k treaty.Nation) bool {
		return slices.Contains(serving, k) || slices.Contains(lacking, k)
	})
	var times []treaty.Time
	for _, l := range c.logs {
		size := l.Latest().Size
		at, err := l.Time(size)
		if err != nil || size == 0 {
			times = append(times, 0)
		} else {
			times = append(times, at)
		}
		// A node that lacks history has its own alarm, and its index is not up to date.
		old := err == nil && !l.Index.LacksHistory() && l.Index.Log().FinalLedgerTime().Sub(at) > OverdueAfter
		s.Overdue = s.Overdue || old && c.waited(l) > catchUpTime
	}
	s.Latest = slices.Min(times)
	return s
}

// waited returns how long a log has been waiting for the post-quantum note that is due, or 0 if none is due.
func (c *Cosigner) waited(l *logState) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if l.waitingSince.IsZero() {
		return 0
	}
	return time.Since(l.waitingSince)
}
