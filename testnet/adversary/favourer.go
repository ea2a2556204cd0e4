package adversary

import (
	"slices"
	"time"

	"truceline/consensus/raftnet"
	"truceline/node/peer"
	"truceline/treaty"
)

// Favourer speaks, as leader, to as few others as Raft needs, and votes for nothing: those who follow it are too few
// for finality.
type Favourer struct {
	base
	manners
}

// NewFavourer makes one.
func NewFavourer(s Self) *Favourer { return &Favourer{base: newBase(s)} }

// Ask says nothing to the others.
func (f *Favourer) Ask(to string, frame []byte) [][]byte {
	m, err := raftnet.ReadMessage(frame)
	k := slices.Index(f.others(), treaty.Nation(to))
	if err != nil || m.Kind != raftnet.Append && m.Kind != raftnet.Snapshot || f.off.Load() || k < f.Net.N/2 {
		return [][]byte{frame}
	}
	f.lies.Add(1)
	return nil
}

// Out votes neither for checkpoints nor for other leaders.
func (f *Favourer) Out(_ treaty.Nation, c peer.Class, msg []byte) [][]byte {
	if c == peer.Votes && !f.off.Load() {
		return nil
	}
	return [][]byte{msg}
}

// Mumbler sends, as leader, every entry to everybody, and never says that one is ordered. Each nation misses it for a
// moment now and then, one after the other, so nobody sees it lead for long.
type Mumbler struct {
	base
	manners
}

// NewMumbler makes one.
func NewMumbler(s Self) *Mumbler { return &Mumbler{base: newBase(s)} }

// Ask takes the commit index out.
func (b *Mumbler) Ask(to string, frame []byte) [][]byte {
	m, err := raftnet.ReadMessage(frame)
	if err != nil || m.Kind != raftnet.Append || b.off.Load() {
		return [][]byte{frame}
	}
	b.lies.Add(1)
	const each = 100 // seconds
	if at := time.Now().Unix(); at%each < 3 && int(at/each)%b.Net.N == b.Net.Index(treaty.Nation(to)) {
		return nil
	}
	m.Commit = 0
	return frames(frame, m)
}

// Out never asks for another leader.
func (b *Mumbler) Out(_ treaty.Nation, c peer.Class, msg []byte) [][]byte {
	if c == peer.Votes && len(msg) > 0 && msg[0] == wireViewChange {
		return nil
	}
	return [][]byte{msg}
}
