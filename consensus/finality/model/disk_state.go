package model

import (
	"cmp"
	"slices"
)

// diskState is a state of DiskModel.
type diskState struct {
	nations   [maxHonest]diskNation
	certified uint8 // the highest certified height, not counting the model's last height
	lost      uint8 // the number of disks lost so far
}

// diskNation is the state of one honest nation.
type diskNation struct {
	// `signed` holds every round change and vote that the nation has made at the model's last height, packed as in
	// State.nation. onDisk holds only the round changes and votes that the nation has made since it last lost its disk.
	signed, onDisk uint32
	// `entries` is the set of proposed checkpoints whose ledger entries the nation holds, either in its Raft log or in
	// the copy that it saves at a rollback.
	entries Value
	stored  uint8 // the height of the nation's last stored certificate
	// `committed` is set if the nation has voted to commit at the next uncertified height. It is used only below the
	// model's last height.
	committed bool
	mode      mode
	replied   uint8 // in backup mode: the set of peers that have reported their last certificate
	highest   uint8 // in backup mode: the highest certified height that a peer has reported
}

// mode is a nation's stage of recovery.
type mode uint8

const (
	intact  mode = iota
	asking       // in backup mode, until enough peers have reported their last certificate
	waiting      // in backup mode, until the nation has stored enough further certificates
	resumed
)

func (n *diskNation) inBackupMode() bool { return n.mode == asking || n.mode == waiting }

// statements returns everything that the nations have signed at the last height, and the part that is on their disks.
func (s *diskState) statements() (signed, onDisk State) {
	for i, n := range s.nations {
		signed.nation[i], onDisk.nation[i] = uint64(n.signed), uint64(n.onDisk)
	}
	return signed, onDisk
}

// canonical renames the nations and values so that most symmetric states become equal. If two nations differ only in
// which peers have replied to them, they are not reordered. The search then visits some duplicate states, but misses
// none.
func (m *DiskModel) canonical(s diskState) diskState {
	a, b := m.sorted(s), m.sorted(s.withSwappedValues())
	if slices.CompareFunc(b.nations[:], a.nations[:], compareNations) < 0 {
		return b
	}
	return a
}

func (s diskState) withSwappedValues() diskState {
	signed, onDisk := s.statements()
	signed.swapValues(0)
	onDisk.swapValues(0)
	for i := range s.nations {
		n := &s.nations[i]
		n.signed, n.onDisk = uint32(signed.nation[i]), uint32(onDisk.nation[i])
		n.entries = n.entries>>1 | n.entries&1<<1
	}
	return s
}

func (m *DiskModel) sorted(s diskState) diskState {
	all := [maxHonest]int{0, 1, 2, 3, 4}
	order := all[:m.votes.honest]
	slices.SortStableFunc(order, func(i, j int) int { return compareNations(s.nations[i], s.nations[j]) })
	out := s
	for to, from := range order {
		n := s.nations[from]
		n.replied = 0
		for peerTo, peerFrom := range order {
			n.replied |= s.nations[from].replied >> peerFrom & 1 << peerTo
		}
		out.nations[to] = n
	}
	return out
}

// compareNations orders nations by every field that does not name another nation.
func compareNations(a, b diskNation) int {
	rest := func(n diskNation) (key uint64) {
		if n.committed {
			key = 1
		}
		return key | uint64(n.entries)<<8 | uint64(n.stored)<<16 | uint64(n.mode)<<24 | uint64(n.highest)<<32
	}
	return cmp.Or(cmp.Compare(a.signed, b.signed), cmp.Compare(a.onDisk, b.onDisk), cmp.Compare(rest(a), rest(b)))
}
