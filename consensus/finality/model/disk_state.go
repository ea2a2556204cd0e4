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
	// signed holds all of the nation's statements at the last height, packed as in State. onDisk holds the statements
	// that the nation has made since it last lost its disk.
	signed, onDisk uint32
	entries        Value // the set of proposed checkpoints whose entries the nation holds, in its Raft log or saved
	stored         uint8 // the height of the nation's last stored certificate
	committed      bool  // the nation has committed at height diskState.certified+1, which is below the last height
	mode           mode
	replied        uint8 // in the mode asking: the set of peers that have replied
	highest        uint8 // in backup mode: the highest certified height in the replies
}

// mode is a nation's stage of recovery.
type mode uint8

const (
	intact  mode = iota
	asking       // in backup mode, with too few replies
	waiting      // in backup mode, until it has stored enough certificates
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
