package adversary

import (
	"slices"
	"time"

	"truceline/consensus/raftnet"
	"truceline/node/peer"
	"truceline/treaty"
)

// Favourer, as Raft leader, replicates the log only to the bare majority that Raft needs, and casts no finality votes.
// The nations that receive the log are then too few to make it FINAL.
type Favourer struct {
	base
	toggle
}

// NewFavourer returns a Favourer.
func NewFavourer(s Self) *Favourer { return &Favourer{base: newBase(s)} }

// Ask drops the Raft entries and snapshots that are addressed to nations outside the bare majority which the Favourer
// supplies.
func (f *Favourer) Ask(to string, frame []byte) [][]byte {
	m, err := raftnet.ReadMessage(frame)
	k := slices.Index(f.others(), treaty.Nation(to))
	if err != nil || m.Kind != raftnet.Append && m.Kind != raftnet.Snapshot || f.off.Load() || k < f.Net.N/2 {
		return [][]byte{frame}
	}
	f.lies.Add(1)
	return nil
}

// Out drops all finality votes and view changes.
func (f *Favourer) Out(_ treaty.Nation, c peer.Class, msg []byte) [][]byte {
	if c == peer.Votes && !f.off.Load() {
		return nil
	}
	return [][]byte{msg}
}

// Mumbler, as Raft leader, sends every entry to every nation, but never advances the commit index. It also sends
// nothing to each nation in turn for a few seconds, so that no nation sees an uninterrupted leadership.
type Mumbler struct {
	base
	toggle
}

// NewMumbler returns a Mumbler.
func NewMumbler(s Self) *Mumbler { return &Mumbler{base: newBase(s)} }

// Ask sets the commit index of every append request to 0.
func (b *Mumbler) Ask(to string, frame []byte) [][]byte {
	m, err := raftnet.ReadMessage(frame)
	if err != nil || m.Kind != raftnet.Append || b.off.Load() {
		return [][]byte{frame}
	}
	b.lies.Add(1)
	const each = 100 // every 100 s, ignore the next nation for 3 s
	if at := time.Now().Unix(); at%each < 3 && int(at/each)%b.Net.N == b.Net.Index(treaty.Nation(to)) {
		return nil
	}
	m.Commit = 0
	return reframe(frame, m)
}

// Out drops the node's own requests for a view change.
func (b *Mumbler) Out(_ treaty.Nation, c peer.Class, msg []byte) [][]byte {
	if c == peer.Votes && len(msg) > 0 && msg[0] == wireViewChange {
		return nil
	}
	return [][]byte{msg}
}
