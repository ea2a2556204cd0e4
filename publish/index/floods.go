package index

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"truceline/treaty"
)

// Every node keeps a nation's records for ever. A nation floods the ledger when it reaches either limit within
// floodWindow.
const (
	floodWindow = time.Hour
	// floodStatements limits the records that people write one by one. An honest nation withdraws a barrage round by
	// round, and reports as much misbehaviour as others commit, so only floodBytes limits those records.
	floodStatements = 500
	// floodBytes limits all records, unless heavy fire raises the limit (see floodMeter.excessive).
	floodBytes = 64 << 20
)

// Flood counts the records that one nation added to the ledger within an hour.
type Flood struct {
	Nation     treaty.Nation `json:"nation"`
	Statements int           `json:"statements"`
	Bytes      int64         `json:"bytes"`
}

// floodMeter counts each nation's records per hour, to detect a nation that floods the ledger. It counts only records
// that were indexed since the node started. It is safe for concurrent use.
type floodMeter struct {
	net *treaty.Network

	mu sync.Mutex
	// `latest` holds the time of each nation's newest record. The meter uses the (f+1)th highest of these times as its
	// clock. Flooding nations cannot control that clock, and the clock is also right while the index catches up on old
	// records.
	latest []treaty.Time
	// `current` holds the counts for the hour that starts at `began`. `previous` holds the counts for the hour before.
	began             treaty.Time
	current, previous []Flood
}

func newFloodMeter(net *treaty.Network) *floodMeter {
	return &floodMeter{
		net: net, latest: make([]treaty.Time, net.N), current: make([]Flood, net.N), previous: make([]Flood, net.N),
	}
}

func (m *floodMeter) count(r *treaty.Record) {
	i := m.net.Index(r.Nation)
	if i < 0 {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.latest[i] = max(m.latest[i], r.Time)
	if r.Time.Sub(m.began) >= floodWindow {
		now := slices.Sorted(slices.Values(m.latest))[m.net.N-1-m.net.F]
		if now.Sub(m.began) >= floodWindow {
			m.began, m.previous, m.current = now, m.current, make([]Flood, m.net.N)
		}
	}
	f := &m.current[i]
	f.Nation = r.Nation
	f.Bytes += int64(len(r.Raw()))
	automatic := r.Seal != nil || r.Incident != nil || r.Attestation != nil || r.Misbehaviour != nil
	if !automatic && (r.Remark == nil || r.Remark.Withdraws == nil) {
		f.Statements++
	}
}

// excessive reports whether nation i floods the ledger in the hour with the given counts. Under heavy fire every
// nation's attestations exceed floodBytes, so a nation must also have twice the bytes that more than f nations reach.
// One of those is honest, so hostile nations cannot raise that limit.
func (m *floodMeter) excessive(hour []Flood, i int) bool {
	byBytes := slices.SortedFunc(slices.Values(hour), func(a, b Flood) int { return cmp.Compare(b.Bytes, a.Bytes) })
	return hour[i].Statements >= floodStatements || hour[i].Bytes >= max(floodBytes, 2*byBytes[m.net.F].Bytes)
}

// Floods returns the nations that have flooded the ledger in the current or the previous hour.
func (x *Index) Floods() (floods []Flood) {
	m := x.floods
	m.mu.Lock()
	defer m.mu.Unlock()
	for i, f := range m.current {
		switch {
		case m.excessive(m.current, i):
			floods = append(floods, f)
		case m.excessive(m.previous, i):
			floods = append(floods, m.previous[i])
		}
	}
	return floods
}
