package events

import (
	"cmp"
	"iter"
	"slices"

	"truceline/publish/barrage"
	"truceline/treaty"
)

// joinGuns joins the rounds of each barrage into one event, and returns copies of the series of impacts.
func (g *groups) joinGuns(reading *barrage.Reading) (impacts []*barrage.Barrage) {
	for _, b := range reading.Barrages {
		if isImpacts(&b) {
			impacts = append(impacts, &b)
		} else {
			g.joinRounds(&b)
		}
	}
	return impacts
}

// readFire groups the selected verdicts into barrages. It calls barrage.Read once for each chunk of
// barrage.MaxIncidents, and yields the results.
func readFire(members []*Member, selected func(*Member) bool) iter.Seq[*barrage.Reading] {
	var fire []barrage.Judged
	for _, m := range members {
		if selected(m) && m.Role != RoleCrossing && m.Role != RoleStrike {
			fire = append(fire, barrage.Judged{ID: m.ID, Verdict: m.sensed})
		}
	}
	incidents := slices.DeleteFunc(barrage.Of(fire), func(i barrage.Incident) bool { return i.Check() != nil })
	// Sound cannot reliably distinguish heavy weapons. Give them one class, so that the class neither splits a barrage
	// nor excludes an impact.
	for i := range incidents {
		if treaty.ClassLaunch.Covers(incidents[i].Class) {
			incidents[i].Class = treaty.ClassLaunch
		}
	}
	return func(yield func(*barrage.Reading) bool) {
		for chunk := range slices.Chunk(incidents, barrage.MaxIncidents) {
			reading, err := barrage.Read(chunk)
			if err != nil {
				panic(err) // Read refuses only invalid incidents, or too many
			}
			if !yield(reading) {
				return
			}
		}
	}
}

// joinRounds joins the verdicts of one barrage into an event. Rounds judged NO_BREACH form a separate event. So do
// rounds for which an inquiry has named a different party than the sensors did.
func (g *groups) joinRounds(b *barrage.Barrage) {
	type finding struct {
		party     treaty.Party
		permitted bool
	}
	first := map[finding]int{}
	// The barrage's occurrence starts from a round that no inquiry has given to another party.
	usual := max(0, slices.IndexFunc(g.membersOf(b.Verdicts), func(m *Member) bool {
		return cmp.Or(m.Verdict.Party, b.Party) == b.Party
	}))
	for _, id := range b.Verdicts {
		i := g.at[id]
		g.occurrences.merge(g.at[b.Verdicts[usual]], i)
		if !g.members[i].joinable() {
			continue
		}
		f := finding{cmp.Or(g.members[i].Verdict.Party, b.Party), g.members[i].status() == NoBreach}
		if _, known := first[f]; !known {
			first[f] = i
		}
		g.merge(first[f], i)
	}
}

// joinImpacts adds a series of impacts to the event of the fire that caused them, if all fire that may have caused them
// belongs to one event. If it belongs to several events of one occurrence, the impacts join only that occurrence.
func (g *groups) joinImpacts(reading *barrage.Reading, impacts *barrage.Barrage) {
	var rounds []int
	for _, number := range impacts.LandingOf {
		for _, round := range reading.Barrages[number-1].Verdicts {
			rounds = append(rounds, g.at[round])
		}
	}
	gun, ok := g.onlyGun(g.occurrences, rounds, impacts)
	if !ok && !g.members[0].released {
		return // a gun whose verdict was corrected may still have caused the impacts
	}
	if ok && g.members[gun].isShot() {
		for _, id := range impacts.Verdicts {
			g.occurrences.merge(gun, g.at[id])
		}
	}
	rounds = slices.DeleteFunc(rounds, func(i int) bool { return !g.members[i].joinable() })
	if gun, ok := g.onlyGun(g.events, rounds, impacts); ok && g.members[gun].Role == RoleFire {
		for _, id := range impacts.Verdicts {
			if i := g.at[id]; g.members[i].joinable() && g.merge(gun, i) {
				g.members[i].Role = RoleImpact
			}
		}
	}
}

// onlyGun returns the main verdict of the one tree of f that holds all the rounds. It ignores fire from the side that
// was hit, because the impacts are then more probably the enemy's reply to that fire.
func (g *groups) onlyGun(f forest, rounds []int, impacts *barrage.Barrage) (lead int, ok bool) {
	guns := make([]int, len(rounds))
	for i, round := range rounds {
		guns[i] = f.leadOf(round)
	}
	slices.Sort(guns)
	guns = slices.DeleteFunc(slices.Compact(guns), func(gun int) bool {
		ground := g.members[gun].sensed.Ground
		hit := func(id treaty.Hash) bool { return g.members[g.at[id]].sensed.Ground == ground }
		return ground != "" && slices.ContainsFunc(impacts.Verdicts, hit)
	})
	if len(guns) != 1 {
		return 0, false
	}
	return guns[0], true
}
