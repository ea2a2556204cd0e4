package model

import "math/bits"

// diskAction is the kind of a diskStep.
type diskAction uint8

const (
	signLast    diskAction = iota // sign a round change or vote at the model's last height
	commitLower                   // vote to commit at an earlier height
	store
	lose
	reply
	resume
	rollBack
)

// diskStep is one action of an honest nation. Heights count from 1.
type diskStep struct {
	action diskAction
	nation int
	vote   Step  // for the action `signLast`: the round change or vote
	height uint8 // for the action `store`: the height of the certificate
	peer   int   // for the action `reply`: the nation that replies
}

// steps lists the possible next steps, in a fixed order.
func (m *DiskModel) steps(s diskState) (out []diskStep) {
	signed, onDisk := s.statements()
	for i, n := range s.nations[:m.votes.honest] {
		add := func(t diskStep) {
			t.nation = i
			out = append(out, t)
		}
		switch {
		case n.mode == asking:
			for k, peer := range s.nations[:m.votes.honest] {
				if k != i && n.replied>>k&1 == 0 && (!peer.inBackupMode() || m.Rules.BackupReplies) {
					add(diskStep{action: reply, peer: k})
				}
			}
		case n.mode == waiting:
			if n.stored >= n.highest+m.margin() {
				add(diskStep{action: resume})
			}
		case int(n.stored) == m.Heights-1:
			m.eachVote(i, func(t Step) {
				if m.votes.consistent(&onDisk, t) && m.votes.supported(&signed, t) {
					add(diskStep{action: signLast, vote: t})
				}
			})
		case n.stored == s.certified && !n.committed:
			add(diskStep{action: commitLower})
		}
		for h := n.stored + 1; h <= s.certified; h++ {
			add(diskStep{action: store, height: h})
		}
		if n.entries != 0 {
			add(diskStep{action: rollBack})
		}
		if int(s.lost) < m.Disks {
			add(diskStep{action: lose})
		}
	}
	return out
}

// eachVote calls try with every round change and vote of nation i, whether it is allowed or not.
func (m *DiskModel) eachVote(i int, try func(Step)) {
	for r := range m.Rounds {
		for lock := NoLock; lock < r; lock++ {
			try(Step{RoundChange, i, 0, r, 0, lock})
		}
		for _, v := range values {
			try(Step{Prepare, i, 0, r, v, NoLock})
			try(Step{Commit, i, 0, r, v, NoLock})
		}
	}
}

// take returns the state after an allowed step.
func (m *DiskModel) take(s diskState, t diskStep) diskState {
	n := &s.nations[t.nation]
	switch t.action {
	case signLast:
		m.sign(&s, t.vote)
	case commitLower:
		n.committed = true
		m.certifyLower(&s)
	case store:
		n.stored = t.height
	case lose:
		*n = diskNation{signed: n.signed, committed: n.committed, mode: asking}
		s.lost++
	case reply:
		n.replied |= 1 << t.peer
		n.highest = max(n.highest, s.nations[t.peer].stored)
		if bits.OnesCount8(n.replied) >= m.honestReplies() {
			n.mode, n.replied = waiting, 0
		}
	case resume:
		n.mode, n.highest = resumed, 0
	case rollBack:
		if m.Rules.DiscardEntries {
			n.entries = 0
		}
	}
	return s
}

// sign adds a round change or vote to the statements of its nation.
func (m *DiskModel) sign(s *diskState, t Step) {
	signed, onDisk := s.statements()
	n := &s.nations[t.Nation]
	if t.Kind == Prepare && !m.preparedBelow(&signed, t.Round, t.Value) {
		// No earlier round has a prepare certificate for this checkpoint. An honest nation prepares such a checkpoint
		// only after applying its entries, so the nation now holds them.
		n.entries |= t.Value
	}
	n.onDisk = uint32(m.votes.Take(onDisk, t).nation[t.Nation])
	// A nation that has lost its disk may send two round changes for one round, but the model stores only one round
	// change. Keep the round change whose prepare certificate (its lock) is from the earlier round, because that round
	// change allows every proposal that the other round change allows.
	if earlier := int(signed.get(t.Nation, requested(0, t.Round))); t.Kind == RoundChange && earlier != 0 {
		t.Lock = min(t.Lock, earlier-2)
	}
	n.signed = uint32(m.votes.Take(signed, t).nation[t.Nation])
}

// preparedBelow reports whether a value has a prepare certificate of a round below the given one.
func (m *DiskModel) preparedBelow(signed *State, round int, v Value) bool {
	for r := range round {
		if m.votes.provable(signed, 0, r, v) {
			return true
		}
	}
	return false
}

// certifyLower certifies the next height once a quorum has voted to commit there. It handles the heights below the
// model's last height.
func (m *DiskModel) certifyLower(s *diskState) {
	commits := m.votes.liars
	for _, n := range s.nations {
		if n.committed {
			commits++
		}
	}
	if commits < m.votes.quorum {
		return
	}
	s.certified++
	for i := range s.nations {
		s.nations[i].committed = false
	}
}
