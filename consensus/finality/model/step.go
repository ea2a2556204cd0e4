package model

// Kind is the type of a Step.
type Kind uint8

// The kinds of step, in their order within a round.
const (
	RoundChange Kind = iota
	Prepare
	Commit
	Settle
)

func (k Kind) String() string { return [...]string{"wish", "prepare", "commit", "settle"}[k] }

// Step is one action of an honest nation. Heights, rounds and nations count from 0.
type Step struct {
	Kind          Kind
	Nation        int
	Height, Round int   // for a Settle, Round is the round of the commits
	Value         Value // unused for a RoundChange
	Lock          int   // for a RoundChange: the round of its prepare certificate, or NoLock
}

// sortKey returns a step's position in the sorted order: by height, then round, then kind. Settle is last in its
// height.
func (m *Model) sortKey(t Step) uint8 {
	if t.Kind == Settle {
		return uint8(t.Height*(3*m.Rounds+1) + 3*m.Rounds)
	}
	return uint8(t.Height*(3*m.Rounds+1) + 3*t.Round + int(t.Kind))
}

// Steps returns the steps that are allowed in s, in a fixed order.
func (m *Model) Steps(s State) (out []Step) {
	add := func(t Step) {
		if m.Allows(&s, t) {
			out = append(out, t)
		}
	}
	for h := range m.Heights {
		for i := range m.honest {
			for r := range m.Rounds {
				if m.Order != Free && int(s.phase) > h*(3*m.Rounds+1)+3*r+int(Commit) {
					continue
				}
				for lock := NoLock; lock < r; lock++ {
					add(Step{RoundChange, i, h, r, 0, lock})
				}
				for _, v := range values {
					add(Step{Prepare, i, h, r, v, NoLock})
					add(Step{Commit, i, h, r, v, NoLock})
				}
			}
			for _, v := range values {
				if r, ok := m.certifiable(&s, h, v); ok {
					add(Step{Settle, i, h, r, v, NoLock})
				}
			}
		}
	}
	return out
}

// Allows reports whether the rules let a nation take a step.
func (m *Model) Allows(s *State, t Step) bool {
	return (m.Order == Free || m.sortKey(t) >= s.phase) && m.consistent(s, t) && m.supported(s, t)
}

// consistent reports whether a step agrees with its nation's own earlier statements. It reads no statements of other
// nations.
func (m *Model) consistent(s *State, t Step) bool {
	i, h, r := t.Nation, t.Height, t.Round
	if s.get(i, settled(h)) != 0 || h > 0 && s.get(i, settled(h-1)) == 0 {
		return false // the nation is at another height
	}
	switch t.Kind {
	case RoundChange:
		return r > 0 && r >= m.voted(s, i, h) && s.get(i, requested(h, r)) == 0 && m.mayCarryLock(s, t)
	case Prepare:
		return r >= m.round(s, i, h) && m.mayVote(s.get(i, prepared(h, r)), t.Value)
	case Commit:
		return r >= m.round(s, i, h) && m.mayVote(s.get(i, committed(h, r)), t.Value)
	}
	return true
}

// supported reports whether the quorum that a step needs exists among the statements of all nations.
func (m *Model) supported(s *State, t Step) bool {
	switch t.Kind {
	case RoundChange:
		return true
	case Prepare:
		return !m.Rules.NoPrepareRound && m.justified(s, t.Height, t.Round, t.Value) != nil
	case Commit:
		return m.commits(s, t)
	}
	return m.count(s, committed(t.Height, t.Round), t.Value)+m.liars >= m.quorum
}

func (m *Model) mayVote(was uint8, v Value) bool {
	return was == 0 || m.Rules.VoteTwice && was&uint8(v) == 0
}

func (m *Model) commits(s *State, t Step) bool {
	if m.Rules.NoPrepareRound {
		return m.justified(s, t.Height, t.Round, t.Value) != nil
	}
	return m.count(s, prepared(t.Height, t.Round), t.Value)+m.liars >= m.quorum
}

// mayCarryLock reports whether the round change t states its signer's lock correctly. A nation's lock is the highest
// earlier round in which that nation voted to commit.
func (m *Model) mayCarryLock(s *State, t Step) bool {
	if m.Rules.Forgetful {
		return t.Lock == NoLock || s.get(t.Nation, committed(t.Height, t.Lock)) != 0
	}
	return t.Lock == m.Lock(s, t.Nation, t.Height, t.Round)
}

// Lock returns the highest round in which nation i voted to commit at height h, or NoLock if there is none. It
// considers only the rounds before round `below`.
func (m *Model) Lock(s *State, i, h, below int) int {
	for r := below - 1; r >= 0; r-- {
		if s.get(i, committed(h, r)) != 0 {
			return r
		}
	}
	return NoLock
}

// provable reports whether the Byzantine nations can present a prepare certificate for value v in round r of height h.
func (m *Model) provable(s *State, h, r int, v Value) bool {
	return m.Rules.NoPrepareRound || s.proven[h][r]&uint8(v) != 0 || m.count(s, prepared(h, r), v)+m.liars >= m.quorum
}

// certifiable returns the first round of height h with q commits for value v, counting the Byzantine nations.
func (m *Model) certifiable(s *State, h int, v Value) (round int, ok bool) {
	for r := range m.Rounds {
		if m.count(s, committed(h, r), v)+m.liars >= m.quorum {
			return r, true
		}
	}
	return 0, false
}

// Proof is a set of round changes that justifies proposing a value in a round.
type Proof struct {
	High         int   // the highest round of any prepare certificate in the round changes, or NoLock
	Liar         bool  // whether that certificate is in a Byzantine nation's round change
	RoundChanges []int // the honest signers; Byzantine nations complete the quorum
}

// justified returns q round changes that justify proposing value v in round r, or nil if there are none. If the round
// changes carry prepare certificates, the one of the highest round must be for v (rule R4 in
// docs/developers/finality.md).
func (m *Model) justified(s *State, h, r int, v Value) *Proof {
	if r == 0 {
		return &Proof{High: NoLock}
	}
	for high := NoLock; high < r; high++ {
		p := &Proof{High: high}
		shows := high == NoLock || m.Rules.NoLock
		for i := range m.honest {
			w := s.get(i, requested(h, r))
			if w == 0 || int(w)-2 > high && !m.Rules.NoLock {
				continue
			}
			if int(w)-2 == high && high != NoLock && s.get(i, committed(h, high))&uint8(v) != 0 && !shows {
				shows = true
				// This round change carries the decisive prepare certificate. Put it first, so that it stays when the
				// list is cut to q round changes.
				p.RoundChanges = append([]int{i}, p.RoundChanges...)
				continue
			}
			p.RoundChanges = append(p.RoundChanges, i)
		}
		if !shows && m.provable(s, h, high, v) {
			shows, p.Liar = true, true
		}
		need := m.quorum
		if m.Rules.FewRoundChanges {
			need--
		}
		if shows && len(p.RoundChanges)+m.liars >= need {
			// List as many honest round changes as possible. If the decisive prepare certificate comes from a Byzantine
			// nation, leave room for that nation's round change.
			honestNeeded := need
			if p.Liar {
				honestNeeded--
			}
			p.RoundChanges = p.RoundChanges[:min(honestNeeded, len(p.RoundChanges))]
			return p
		}
	}
	return nil
}
