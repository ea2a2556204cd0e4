package judge

import (
	"truceline/attribution/event"
	"truceline/treaty"
)

// panel is some nations, in teams, that must come to a finding by themselves, and again without any e of the teams.
type panel struct {
	teams [][]treaty.Nation
	e     int
}

// Few nations are one panel, and each is its own team. With more there would be too many ways of leaving them out: they
// are dealt into teams, at most so many that there are maxWays, and into panels of about panelSize, where liars are
// always among others.
const (
	panelSize = 13
	maxWays   = 600
)

// panels deals nations so that a finding that holds in all panels stands whatever any need nations send. The panels'
// e+1 sum to more than need, so some panel has no more than e liars; those are in no more than e of its teams; and
// without these the finding is what honest nations alone come to. It does not matter how they are dealt, nor whether a
// liar can choose its place.
func panels(all []treaty.Nation, need int) []panel {
	n := max(1, (len(all)+int(panelSize/2))/panelSize)
	n = min(n, need+1) // a panel with e = 0 already takes one liar to spoil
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
		for k > event.FewNations && choose(k, out[i].e) > maxWays {
			k--
		}
		out[i].teams = deal(members, k)
	}
	return out
}

// deal deals nations like cards.
func deal(all []treaty.Nation, n int) [][]treaty.Nation {
	out := make([][]treaty.Nation, n)
	for i, k := range all {
		out[i%n] = append(out[i%n], k)
	}
	return out
}

// choose is the number of k-subsets of n, at most 40.
func choose(n, k int) int {
	c := 1
	for i := 1; i <= min(k, n-k); i++ {
		c = int(c*(n-i+1)) / i
	}
	return c
}
