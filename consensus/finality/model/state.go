package model

import (
	"cmp"
	"slices"
)

// Value is one of the two checkpoints that can be proposed at a height.
type Value uint8

// The values. V2 conflicts with V1.
const (
	V1 Value = 1
	V2 Value = 2
)

var values = [...]Value{V1, V2}

// NoLock is the Lock of a round change that carries no prepare certificate.
const NoLock = -1

// State holds each honest nation's round changes and votes, and the value (checkpoint) that it has cosigned at each
// height. The statements of Byzantine nations are not stored, because those nations can sign anything at any time.
// State is a comparable value of 56 bytes.
type State struct {
	// `nation` holds 30 bits for each honest nation and height. Each round has the set of prepared values (2 bits), the
	// set of committed values (2 bits) and the round change (3 bits). The round change is 0 if there is none, 1 if it
	// carries no prepare certificate, and otherwise 2 plus the round of that certificate. The last 2 bits are the
	// cosigned value.
	nation [maxHonest]uint64
	// `proven` holds the set of values that have a prepare certificate. It is filled only for the rounds whose votes
	// [Model.forget] has discarded.
	proven [maxHeights][maxRounds]uint8
	// `phase` is the last step's position in the sorted order of steps (see [Model.sortKey]).
	phase uint8
}

const (
	roundBits  = 7
	heightBits = maxRounds*roundBits + 2
)

// field locates a bit field in State.nation.
type field struct{ shift, mask uint8 }

func prepared(h, r int) field  { return field{uint8(h*heightBits + r*roundBits), 3} }
func committed(h, r int) field { return field{uint8(h*heightBits + r*roundBits + 2), 3} }
func requested(h, r int) field { return field{uint8(h*heightBits + r*roundBits + 4), 7} }
func settled(h int) field      { return field{uint8(h*heightBits + maxRounds*roundBits), 3} }

func (s *State) get(i int, f field) uint8 { return uint8(s.nation[i]>>f.shift) & f.mask }

func (s *State) set(i int, f field, v uint8) {
	s.nation[i] = s.nation[i]&^(uint64(f.mask)<<f.shift) | uint64(v)<<f.shift
}

// count returns the number of honest nations that have the value v in the bit field f, such as their prepare votes of
// one round.
func (m *Model) count(s *State, f field, v Value) (n int) {
	for i := range m.honest {
		if s.get(i, f)&uint8(v) != 0 {
			n++
		}
	}
	return n
}

// round returns the highest round in which nation i has voted or for which it has asked for a later round, at height h.
func (m *Model) round(s *State, i, h int) int {
	for r := m.Rounds - 1; r > 0; r-- {
		if s.get(i, requested(h, r)) != 0 {
			return max(r, m.voted(s, i, h))
		}
	}
	return m.voted(s, i, h)
}

// voted returns the highest round in which nation i has voted at height h, or 0.
func (m *Model) voted(s *State, i, h int) int {
	for r := m.Rounds - 1; r > 0; r-- {
		if s.get(i, prepared(h, r)) != 0 || s.get(i, committed(h, r)) != 0 {
			return r
		}
	}
	return 0
}

// canonical returns one representative of all states that are symmetric to s: the least state that differs from s only
// by a permutation of the honest nations, or of a height's two values. No rule distinguishes between honest nations
// (proposers are not modelled) or between values. So a conflict is reachable from s if and only if it is reachable from
// the canonical state.
func (m *Model) canonical(s State) State {
	best := s
	for swap := range 1 << m.Heights {
		x := s
		for h := range m.Heights {
			if swap>>h&1 != 0 {
				x.swapValues(h)
			}
		}
		slices.Sort(x.nation[:m.honest])
		if swap == 0 || x.compare(&best) < 0 {
			best = x
		}
	}
	return best
}

// lowBits has a bit set wherever the bits of one height store the value V1. The bit for V2 is always the next higher
// one.
const lowBits = 1 | 1<<2 | 1<<roundBits | 1<<(roundBits+2) | 1<<(2*roundBits) | 1<<(2*roundBits+2) |
	1<<(3*roundBits) | 1<<(3*roundBits+2) | 1<<(maxRounds*roundBits)

func (s *State) swapValues(h int) {
	const both = uint64(lowBits | lowBits<<1)
	sets := both << (h * heightBits)
	ones := uint64(lowBits) << (h * heightBits)
	for i, b := range s.nation {
		s.nation[i] = b&^sets | b>>1&ones | b&ones<<1
	}
	for r, p := range s.proven[h] {
		s.proven[h][r] = p>>1 | p&1<<1
	}
}

func (s *State) compare(o *State) int {
	if c := slices.Compare(s.nation[:], o.nation[:]); c != 0 {
		return c
	}
	for h := range s.proven {
		if c := slices.Compare(s.proven[h][:], o.proven[h][:]); c != 0 {
			return c
		}
	}
	return cmp.Compare(s.phase, o.phase)
}
