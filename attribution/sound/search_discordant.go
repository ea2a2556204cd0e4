package sound

import (
	"cmp"
	"slices"

	"truceline/attribution/num"
)

// A nation can report a whole barrage that never happened. No event takes those arrivals, so they vote in every pass,
// and the chance candidates that they support exhaust the budget. Such a nation shows in the events found so far: they
// hold most arrivals of the honest nations, and few of its own. Its arrivals then lose their votes.
//
// They still count in the fits. While few events are known, the test can pick an honest nation, whose share could never
// recover if no event took its arrivals.

// minJudgedArrivals is the fewest arrivals from which a nation's share of explained arrivals is estimated.
const minJudgedArrivals = 50

// markDiscordant finds the nations, at most e, whose share of explained arrivals at the tile's microphones in range
// is less than half of the median. It sets pick.discordant for their arrivals there.
func (t *tile) markDiscordant() {
	s := t.s
	if s.bundle.explained == nil {
		return
	}
	all, share := make([]float64, len(s.nations)), make([]float64, len(s.nations))
	for _, i := range t.part.sensors {
		sn := &s.sensors[i]
		for _, p := range sn.picks {
			if all[sn.nation]++; s.bundle.explained[s.picks[p].sound] {
				share[sn.nation]++
			}
		}
	}
	var nations []int
	var shares []float64
	for n := range all {
		if all[n] >= minJudgedArrivals {
			share[n] /= all[n]
			nations, shares = append(nations, n), append(shares, share[n])
		}
	}
	slices.SortStableFunc(nations, func(a, b int) int { return cmp.Compare(share[a], share[b]) })
	median := num.Median(shares)
	nations = slices.DeleteFunc(nations[:min(len(nations), t.e)], func(n int) bool { return share[n] >= median/2 })
	for _, i := range t.part.sensors {
		if sn := &s.sensors[i]; slices.Contains(nations, sn.nation) {
			for _, p := range sn.picks {
				s.picks[p].discordant = true
			}
		}
	}
}
