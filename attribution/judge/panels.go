package judge

import (
	"truceline/attribution/event"
	"truceline/treaty"
)

// panel is a group of nations, divided into teams that are each left out as a whole. A finding must hold on the
// evidence of the panel's nations alone, with any e teams left out.
type panel struct {
	teams [][]treaty.Nation
	e     int
}

// With few nations, the judge leaves out every possible set of liars. With many nations, that would take too many
// recomputations. The nations are then split into groups (panels) of about panelSize, each of which must confirm the
// finding. Within a panel, nations are left out in teams and not singly. The teams are made so large that a panel needs
// at most maxPanelRuns recomputations.
const (
	panelSize    = 13
	maxPanelRuns = 600
)

// panels divides the nations into groups (panels), so that a finding that holds in every group tolerates `need` liars
// in all.
//
// Each panel has its own number e of liars that it tolerates, so it takes e+1 liars to defeat a panel. The numbers are
// chosen so that defeating every panel would take need+1 liars, one more than there are. Some panel therefore has at
// most e liars. A panel's nations are left out in teams, and those liars are in at most e teams. Leaving out those
// teams leaves only honest nations. This holds for any assignment, even if the liars choose their teams.
func panels(all []treaty.Nation, need int) []panel {
	n := max(1, (len(all)+int(panelSize/2))/panelSize)
	// Use at most one panel more than there are liars. That already guarantees a panel without any liar.
	n = min(n, need+1)
	out := make([]panel, n)
	held := 0
	for i, members := range deal(all, n) {
		out[i].e = treaty.Resilience(len(members))
		held += out[i].e + 1
	}
	for i := 0; held != need+1; i = (i + 1) % n {
		step := 1
		if held > need+1 {
			step = -1
		}
		out[i].e += step
		held += step
	}
	for i, members := range deal(all, n) {
		k := len(members)
		for k > event.FewNations && choose(k, out[i].e) > maxPanelRuns {
			k--
		}
		out[i].teams = deal(members, k)
	}
	return out
}

// deal distributes the nations round-robin into n groups.
func deal(all []treaty.Nation, n int) [][]treaty.Nation {
	out := make([][]treaty.Nation, n)
	for i, k := range all {
		out[i%n] = append(out[i%n], k)
	}
	return out
}

// choose returns the binomial coefficient of n and k. n must be at most 40.
func choose(n, k int) int {
	c := 1
	for i := 1; i <= min(k, n-k); i++ {
		c = int(c*(n-i+1)) / i
	}
	return c
}
