package judge

import (
	"testing"

	"truceline/treaty/treatytest"
)

// TestPanels catches a division into panels in which need liars can influence every run, and so could invent a finding.
func TestPanels(t *testing.T) {
	for n := 2; n <= len(treatytest.Names); n++ {
		for need := 1; need < n/2; need++ {
			// spoil is the fewest liars that corrupt every panel: e+1 in each.
			spoil, members, runs := 0, 0, 0
			for _, p := range panels(treatytest.Names[:n], need) {
				spoil += p.e + 1
				runs += choose(len(p.teams), p.e)
				for _, team := range p.teams {
					members += len(team)
				}
				if p.e < 0 || len(p.teams) <= p.e+1 && n > 3 {
					t.Errorf("%d nations, %d liars: %d teams without %d leave no two", n, need, len(p.teams), p.e)
				}
			}
			if spoil <= need || members != n || runs > maxSubsets {
				t.Errorf("%d nations: %d liars can spoil all panels, must stand %d; %d dealt, %d runs", n, spoil, need,
					members, runs)
			}
		}
	}
}
