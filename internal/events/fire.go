package events

import (
	"cmp"
	"iter"
	"slices"

	"truceline/attribution/barrage"
	"truceline/treaty"
)

// joinFire joins the verdicts on the rounds of each barrage into one event. It adds a series of impacts to that event
// if no other barrage can have caused them.
func (g *groups) joinFire(withRuns bool) {
	for reading := range readFire(g.members) {
		for _, b := range reading.Barrages {
			if !isImpacts(&b) {
				g.joinRounds(&b)
			}
		}
		for _, b := range reading.Barrages {
			if !isImpacts(&b) {
				continue
			}
			if withRuns {
				b.Verdicts = g.joinRuns(reading, &b)
			}
			g.joinRounds(&b)
			g.joinImpacts(reading, &b)
		}
	}
}

// readFire groups the joinable verdicts into barrages.
func readFire(members []*Member) iter.Seq[*barrage.Reading] {
	return readSelected(members, (*Member).joinable)
}

// readSelected groups the selected verdicts into barrages. It calls barrage.Read once for each chunk of
// barrage.MaxIncidents, and yields the results.
func readSelected(members []*Member, selected func(*Member) bool) iter.Seq[*barrage.Reading] {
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
	for _, id := range b.Verdicts {
		i := g.at[id]
		f := finding{cmp.Or(g.members[i].Verdict.Party, b.Party), g.members[i].status() == NoBreach}
		if _, known := first[f]; !known {
			first[f] = i
		}
		g.merge(first[f], i)
	}
}

// joinImpacts adds a series of impacts to the event of the fire that caused them. It does so only if all fire that may
// have caused them belongs to one event. It ignores fire from the side that was hit, because the impacts are then more
// probably the enemy's reply to that fire.
func (g *groups) joinImpacts(reading *barrage.Reading, impacts *barrage.Barrage) {
	var guns []int
	for _, number := range impacts.LandingOf {
		for _, round := range reading.Barrages[number-1].Verdicts {
			if i := g.at[round]; g.members[i].joinable() {
				guns = append(guns, g.leadOf(i))
			}
		}
	}
	slices.Sort(guns)
	guns = slices.DeleteFunc(slices.Compact(guns), func(gun int) bool {
		ground := g.members[gun].sensed.Ground
		hit := func(id treaty.Hash) bool { return g.members[g.at[id]].sensed.Ground == ground }
		return ground != "" && slices.ContainsFunc(impacts.Verdicts, hit)
	})
	if len(guns) != 1 || g.members[guns[0]].Role != RoleFire {
		return
	}
	for _, id := range impacts.Verdicts {
		if g.merge(guns[0], g.at[id]) {
			g.members[g.at[id]].Role = RoleImpact
		}
	}
}
