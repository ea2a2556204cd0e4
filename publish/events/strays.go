package events

import (
	"slices"
	"time"

	"truceline/publish/barrage"
	"truceline/treaty"
)

// runsOf splits a series of impacts at its unusually long pauses, and returns the parts (runs). It omits short parts,
// which might fit a gun's fire by chance: a part must have at least three impacts, or at least half of the series. It
// returns nil if the series has no such pause.
func runsOf(series *barrage.Barrage, timeOf func(treaty.Hash) treaty.Time) (runs []barrage.Barrage) {
	ids := series.Verdicts
	if !isImpacts(series) || len(ids) < 2 {
		return nil
	}
	pauses := make([]time.Duration, len(ids)-1)
	for i := range pauses {
		pauses[i] = timeOf(ids[i+1]).Sub(timeOf(ids[i]))
	}
	longPause := time.Minute
	if len(pauses) > 1 {
		median := slices.Sorted(slices.Values(pauses))[(len(pauses)-1)/2]
		longPause = max(longPause, 3*median)
	}
	start := 0
	for end := 1; end <= len(ids); end++ {
		if end < len(ids) && pauses[end-1] <= longPause {
			continue
		}
		if n := end - start; n < len(ids) && (n >= 3 || 2*n >= len(ids)) {
			run := *series
			run.Verdicts, run.First, run.Last = ids[start:end], timeOf(ids[start]), timeOf(ids[end-1])
			runs = append(runs, run)
		}
		start = end
	}
	return runs
}

// joinRuns handles a series of impacts that, taken as a whole, matches no gun's fire. That happens if one stray impact
// comes minutes before or after a barrage has landed. Without this step, the impacts and their gun would form two
// events, and the same victims could count in both.
//
// joinRuns splits the series at its long pauses, and matches each part separately. It returns the impacts that remain
// without a gun.
func (g *groups) joinRuns(reading *barrage.Reading, series *barrage.Barrage, match matcher) (rest []treaty.Hash) {
	rest = series.Verdicts
	if len(series.LandingOf) > 0 {
		return rest
	}
	for _, run := range runsOf(series, func(id treaty.Hash) treaty.Time { return g.members[g.at[id]].sensed.Time }) {
		var rounds []*Member
		for i := range reading.Barrages {
			if fire := &reading.Barrages[i]; len(fire.LandedAt) == 0 && run.MayBeLandingOf(fire) {
				rounds = append(rounds, g.membersOf(fire.Verdicts)...)
			}
		}
		for again := range readFire(append(g.membersOf(run.Verdicts), rounds...), (*Member).isConfirmed) {
			for _, b := range again.Barrages {
				if isImpacts(&b) {
					g.joinImpacts(again, &b)
				}
			}
		}
		hasGun := match(g, rounds)
		rest = slices.DeleteFunc(slices.Clone(rest), hasGun)
		// The impacts of a corrected gun form an event of their own.
		run.Verdicts = slices.DeleteFunc(slices.Clone(run.Verdicts), func(id treaty.Hash) bool {
			return !hasGun(id) || g.events.leadOf(g.at[id]) != g.at[id]
		})
		g.joinRounds(&run)
	}
	return rest
}

// A matcher returns a function that reports whether an impact has been assigned to one of the rounds.
type matcher func(g *groups, rounds []*Member) func(impact treaty.Hash) bool

func (g *groups) sharesOccurrence(rounds []*Member) func(treaty.Hash) bool {
	occurrences := map[int]bool{}
	for _, m := range rounds {
		occurrences[g.occurrences.leadOf(g.at[m.ID])] = true
	}
	return func(impact treaty.Hash) bool { return occurrences[g.occurrences.leadOf(g.at[impact])] }
}

// leadsEvent is the matcher of released case pages. It misses a round whose verdict was corrected.
func (g *groups) leadsEvent(rounds []*Member) func(treaty.Hash) bool {
	return func(impact treaty.Hash) bool {
		return slices.Contains(rounds, g.members[g.events.leadOf(g.at[impact])])
	}
}

func (g *groups) membersOf(ids []treaty.Hash) []*Member {
	members := make([]*Member, len(ids))
	for i, id := range ids {
		members[i] = g.members[g.at[id]]
	}
	return members
}

func isImpacts(b *barrage.Barrage) bool {
	return b.Class == treaty.ClassImpact || b.Class == treaty.ClassUndetermined
}
