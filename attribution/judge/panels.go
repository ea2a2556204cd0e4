package judge

import (
	"truceline/attribution/event"
	"truceline/treaty"
)

// panel is a group of nations, divided into teams. A finding must hold on the panel's evidence alone, with any e of its
// teams left out.
type panel struct {
	teams [][]treaty.Nation
	e     int
}

// A few nations form one panel, in which each nation is its own team. More nations would need too many leave-out runs.
// They are dealt into panels of about panelSize nations, and within a panel into few enough teams for at most
// maxPanelRuns runs.
const (
	panelSize    = 13
	maxPanelRuns = 600
)

// panels divides the nations so that a finding that holds in all panels tolerates any need liars.
//
// The panels' values of e+1 sum to more than need, so some panel has at most e liars. They are in at most e of its
// teams, so one of its runs has only honest nations. This holds for any assignment, even if the liars choose their
// teams.
func panels(all []treaty.Nation, need int) []panel {
	n := max(1, (len(all)+int(panelSize/2))/panelSize)
	n = min(n, need+1) // need+1 panels with e = 0 already tolerate need liars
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
