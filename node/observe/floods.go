package observe

import (
	"slices"
	"sync"
	"time"

	"truceline/treaty"
)

// The tally takes any number of valid records, and every node keeps them for ever. A nation floods the ledger when it
// reaches either limit within floodWindow.
const (
	floodWindow = time.Hour
	// floodStatements counts the records that people write: all but seals, incidents and attestations.
	floodStatements = 500
	floodBytes      = 64 << 20
)

// Flood is what one nation added to the ledger within an hour.
type Flood struct {
	Nation     treaty.Nation `json:"nation"`
	Statements int           `json:"statements"`
	Bytes      int64         `json:"bytes"`
}

func (f Flood) excessive() bool { return f.Statements >= floodStatements || f.Bytes >= floodBytes }

// floodMeter counts what the index reads after the node's start. Its methods may run at once.
type floodMeter struct {
	net *treaty.Network

	mu sync.Mutex
	// latest are the times of the nations' newest records. The f+1st highest is the meter's clock: no flooder sets it,
	// and it also holds while the index catches up.
	latest []treaty.Time
	// current is counted since began; previous is the window before.
	began             treaty.Time
	current, previous []Flood
}

func newFloodMeter(net *treaty.Network) *floodMeter {
	return &floodMeter{
		net: net, latest: make([]treaty.Time, net.N), current: make([]Flood, net.N), previous: make([]Flood, net.N),
	}
}

// count adds a record of the ledger.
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
	if r.Seal == nil && r.Incident == nil && r.Attestation == nil {
		f.Statements++
	}
}

// Floods returns the nations that flood the ledger in this hour or did in the one before.
func (s *Server) Floods() (out []Flood) {
	m := s.floods
	m.mu.Lock()
	defer m.mu.Unlock()
	for i, f := range m.current {
		switch {
		case f.excessive():
			out = append(out, f)
		case m.previous[i].excessive():
			out = append(out, m.previous[i])
		}
	}
	return out
}
