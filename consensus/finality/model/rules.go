package model

import (
	"errors"
	"fmt"
)

// Rules selects deliberate bugs. Each field weakens one of the rules R1 to R5 in docs/developers/finality.md. The zero
// value is the real protocol.
type Rules struct {
	// VoteTwice lets a nation prepare, and commit, both values in one round, as if its votes were not synced to disk.
	// It drops rule R1 in docs/developers/finality.md.
	VoteTwice bool
	// NoPrepareRound lets a nation commit a proposal that no quorum has prepared. A round change then reports its
	// signer's highest commit without a certificate to prove it, so a Byzantine nation can claim any commit. This bug
	// drops the first half of rule R2 in docs/developers/finality.md.
	NoPrepareRound bool
	// Forgetful lets a nation's round change carry an outdated prepare certificate, instead of the certificate behind
	// the nation's last commit. That also models a nation that commits in a round that it has already given up. This
	// bug drops rule R3 and half of rule R2 in docs/developers/finality.md.
	Forgetful bool
	// NoLock lets any q round changes justify any proposal, whatever prepare certificates they carry. It drops the
	// second half of rule R4 in docs/developers/finality.md.
	NoLock bool
	// FewRoundChanges lets q-1 round changes, instead of q, justify a proposal. It drops the first half of rule R4 in
	// docs/developers/finality.md.
	FewRoundChanges bool
	// CosignInCommit lets a nation cosign as soon as it commits. A cosignature names no round, so cosignatures from
	// different rounds can then add up to a quorum. It drops rule R5 in docs/developers/finality.md.
	CosignInCommit bool
	// TwoFPlusOne uses 2f+1 as the quorum, which is safe only if n = 3f+1.
	TwoFPlusOne bool
}

// Order selects the interleavings of steps that a search explores.
type Order uint8

// The search orders.
const (
	// Sorted explores only the runs whose steps are ordered by height, then round, then kind, and discards the state
	// that no later step reads. It still finds every conflict that a search of all runs ([Free]) finds. The comment on
	// Model.advancePhase explains why, and tests compare the two orders on small searches.
	Sorted Order = iota
	// SortedWhole is like Sorted, but discards no state.
	SortedWhole
	// Free takes steps in every order, and discards no state.
	Free
)

// Bound is the extent of an exhaustive search.
type Bound struct {
	Nations int // 4 to 7
	Heights int // successive checkpoints to certify: 1 or 2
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
