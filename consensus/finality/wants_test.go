package finality

import (
	"testing"
	"time"

	"truceline/treaty"
)

// A proposal is costly to verify, because it carries q round changes and their certificates. Would catch a machine that
// wants proposals from a nation other than the proposer, or more than one per round.
func TestWantsProposals(t *testing.T) {
	w, err := newWorld(4, time.Second, true)
	if err != nil {
		t.Fatal(err)
	}
	m := w.nodes[0].m
	for round := range uint64(maxRoundsAhead + 3) {
		for _, n := range w.fix.Net.Nations() {
			want := n == m.Proposer(1, round) && round <= maxRoundsAhead
			if got := m.Wants(n, Place{Type: treaty.TypeProposal, Height: 1, Round: round}); got != want {
				t.Errorf("round %d, proposal of %s: wanted %v", round, n, got)
			}
		}
	}
}
