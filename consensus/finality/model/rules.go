package model

import (
	"errors"
	"fmt"
)

// Rules selects seeded bugs. Each field weakens one rule of package finality. The zero value is the real protocol.
type Rules struct {
	// VoteTwice drops R1: a nation may prepare, and commit, both values in one round, as if votes were not synced.
	VoteTwice bool
	// NoPrepareRound drops half of R2: a nation commits a proposal without a prepare round. Its wish then carries its
	// highest commit, which has no certificate, so a Byzantine nation can claim any lock.
	NoPrepareRound bool
	// Forgetful drops the other half of R2, and R3: a wish may carry an older prepare certificate than its signer's
	// lock. This also models a nation that commits in a round below one that it has wished for.
	Forgetful bool
	// NoLock drops R4's second half: q wishes allow every value.
	NoLock bool
	// FewWishes drops R4's first half: q-1 wishes justify a proposal.
	FewWishes bool
	// CosignInCommit drops R5: a commit carries the cosignature, which does not bind the round.
	CosignInCommit bool
	// TwoFPlusOne uses 2f+1 as the quorum, which is safe only if n = 3f+1.
	TwoFPlusOne bool
}

// Order selects the interleavings of steps that a search explores.
type Order uint8

// The search orders.
const (
	// Sorted takes steps by height, then round, then kind, and discards the state that no later step reads. It finds
	// every conflict that Free finds. Model.advancePhase has the argument, and tests compare both on small bounds.
	Sorted Order = iota
	// SortedWhole is like Sorted, but discards no state.
	SortedWhole
	// Free takes steps in every order, and discards no state.
	Free
)

// Bound is the extent of an exhaustive search.
type Bound struct {
	Nations int // 4 to 7
	Heights int // 1 or 2
	Rounds  int // 1 to 4
	Rules   Rules
	Order   Order
}

const (
	maxHonest  = 5
	maxHeights = 2
	maxRounds  = 4
)

// Model is the protocol's state space within a Bound.
type Model struct {
	Bound
	honest, liars, quorum int
}

// New returns the model for a bound, and an error if the bound is out of range.
func New(b Bound) (*Model, error) {
	m := &Model{Bound: b, liars: (b.Nations - 1) / 3}
	m.honest, m.quorum = b.Nations-m.liars, (b.Nations+m.liars)/2+1
	if b.Rules.TwoFPlusOne {
		m.quorum = 2*m.liars + 1
	}
	var errs []error
	if b.Nations < 4 || b.Nations > 7 {
		errs = append(errs, fmt.Errorf("model: %d nations, want 4 to 7", b.Nations))
	}
	if b.Heights < 1 || b.Heights > maxHeights {
		errs = append(errs, fmt.Errorf("model: %d heights, want 1 or %d", b.Heights, maxHeights))
	}
	if b.Rounds < 1 || b.Rounds > maxRounds {
		errs = append(errs, fmt.Errorf("model: %d rounds, want 1 to %d", b.Rounds, maxRounds))
	}
	return m, errors.Join(errs...)
}

// Quorum returns the number of nations in a quorum.
func (m *Model) Quorum() int { return m.quorum }

// Honest returns the number of honest nations. They are numbered from 0.
func (m *Model) Honest() int { return m.honest }
