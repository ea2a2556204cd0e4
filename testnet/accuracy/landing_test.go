package accuracy

import (
	"testing"

	"truceline/internal/fullset"
	"truceline/testnet/scenario"
)

// Would catch the worst mistake: accusing the victim because a shell's impact on its side is taken for a shot. Only
// some sensors classify an impact as such; most report an unspecified blast.
func TestLandingBlamesNobody(t *testing.T) {
	fullset.InCI(t)
	for seed := range uint64(4) {
		s, err := scenario.Builtin("impacts")
		if err != nil {
			t.Fatal(err)
		}
		s.Seed = seed + 1
		n, err := nightOf(s, 7)
		if err != nil {
			t.Fatal(err)
		}
		table := n.score()
		t.Logf("seed %d: %v", seed, table.Count)
		for _, r := range table.Rows {
			if r.Result == scenario.ResultWrong {
				t.Errorf("seed %d: %+v\n%+v", seed, r.Event, r.Verdict)
			}
		}
		if right := table.Count[scenario.ResultRight]; right < 4 {
			t.Errorf("seed %d: only %d right", seed, right)
		}
	}
}
