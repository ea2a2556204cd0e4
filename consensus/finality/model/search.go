package model

import "fmt"

// Take returns the state after step t, which must be allowed in s.
func (m *Model) Take(s State, t Step) State {
	i, h, r := t.Nation, t.Height, t.Round
	if m.Order != Free {
		s = m.advancePhase(s, t)
	}
	switch t.Kind {
	case RoundChange:
		s.set(i, requested(h, r), uint8(t.Lock+2))
	case Prepare:
		s.set(i, prepared(h, r), s.get(i, prepared(h, r))|uint8(t.Value))
	case Commit:
		s.set(i, committed(h, r), s.get(i, committed(h, r))|uint8(t.Value))
	case Settle:
		s.set(i, settled(h), uint8(t.Value))
	}
	return s
}

// advancePhase moves a sorted run to the sort key of step t, and discards the state that is no longer read.
//
// Sorted runs find every conflict. Take any run in which step b of nation j is directly followed by step a of nation i
// with a lower sort key. The two can be swapped:
//
//   - If i = j, both steps are in one round or both are round changes, because a nation's other steps have rising
//     rounds and it settles a height last. A round change reads only its signer's commits of lower rounds, and forbids
//     no other round change. A prepare reads neither its nation's round change nor its commit.
//   - If i != j, step a reads only statements with a lower key than its own, so it does not need b. A prepare reads the
//     round changes for its round and the votes of lower rounds behind their locks. A commit reads the prepares of its
//     round, and a settle the commits of its height. Other nations' statements can allow a step but never forbid one,
//     so b is still allowed after a.
//
// The swap leaves the final state unchanged, and repeating it sorts the run. A conflict is a property of a state, so
// every conflict has a sorted run of the same length.
func (m *Model) advancePhase(s State, t Step) State {
	s.phase = m.sortKey(t)
	if m.Order == SortedWhole {
		return s
	}
	if t.Kind == Settle {
		t.Round = m.Rounds
	}
	return m.forget(s, t.Height, t.Round)
}

// forget shrinks a state by discarding the parts that no later step reads. It requires that steps are taken in sorted
// order (see [Sorted]), and that the run has reached the given height and round. A round equal to m.Rounds stands for
// the last step of a height, [Settle].
//
// For a finished round, it discards the round changes and prepare votes, and keeps only which values have a prepare
// certificate. Later round changes need nothing else. For a finished height, it keeps only the value that each nation
// has cosigned, because a conflict among the commit votes would already have been found. With the seeded bug
// Rules.CosignInCommit, the commit votes are kept, since they carry cosignatures.
func (m *Model) forget(s State, height, round int) State {
	for h := range height + 1 {
		past := h < height
		for r := range m.Rounds {
			if !past && r >= round {
				break
			}
			for _, v := range values {
				if m.count(&s, prepared(h, r), v)+m.liars >= m.quorum {
					s.proven[h][r] |= uint8(v)
				}
			}
			if past || round == m.Rounds {
				s.proven[h][r] = 0
			}
			for i := range m.honest {
				s.set(i, prepared(h, r), 0)
				s.set(i, requested(h, r), 0)
				if past && !m.Rules.CosignInCommit {
					s.set(i, committed(h, r), 0)
				}
			}
		}
	}
	return s
}

// Conflict describes the safety violation in a state, or returns "". It assumes that the Byzantine nations have signed
// every vote.
func (m *Model) Conflict(s *State) string {
	for h := range m.Heights {
		_, one := m.certifiable(s, h, V1)
		_, two := m.certifiable(s, h, V2)
		if one && two {
			return fmt.Sprintf("two certificates at height %d", h+1)
		}
		if m.cosigned(s, h, V1) && m.cosigned(s, h, V2) {
			return fmt.Sprintf("two cosigned checkpoints at height %d", h+1)
		}
	}
	return ""
}

// cosigned reports whether q cosignatures of value v exist at height h, counting the Byzantine nations.
func (m *Model) cosigned(s *State, h int, v Value) bool {
	n := m.liars
	for i := range m.honest {
		has := s.get(i, settled(h)) == uint8(v)
		for r := 0; r < m.Rounds && m.Rules.CosignInCommit; r++ {
			has = has || s.get(i, committed(h, r))&uint8(v) != 0
		}
		if has {
			n++
		}
	}
	return n >= m.quorum
}

// Result is the outcome of a search.
type Result struct {
	States int // states visited, counting symmetric states once
	Steps  int // steps taken between those states
	Depth  int // the greatest distance of a state from the start, in steps
	// Conflict describes the conflict found, and Run is a shortest run that leads to it. Conflict is "" if the search
	// found none.
	Conflict string
	Run      []Step
	// Settled counts the states in which a nation has finished and cosigned every height. If it is 0, the search proves
	// nothing.
	Settled int
}

// Search visits every state within the bound, breadth first, until it finds a conflict.
func (m *Model) Search() (res Result) {
	path := m.walk(func(s *State, depth int) bool {
		res.Depth = depth
		if m.count(s, settled(m.Heights-1), V1)+m.count(s, settled(m.Heights-1), V2) > 0 {
			res.Settled++
		}
		res.Conflict = m.Conflict(s)
		return res.Conflict == ""
	}, &res)
	if path != nil {
		res.Run = m.graph().replay(path)
	}
	return res
}

// walk calls `show` for each reachable state, counting symmetric states once. If `show` returns false, walk stops and
// returns the path to the current state, last state first.
func (m *Model) walk(show func(s *State, depth int) bool, res *Result) (path []State) {
	path, res.States, res.Steps = m.graph().walk(show)
	return path
}

func (m *Model) graph() graph[State, Step] {
	return graph[State, Step]{steps: m.Steps, take: m.Take, canonical: m.canonical}
}
