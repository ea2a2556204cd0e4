package events

import (
	"slices"

	"truceline/attribution/barrage"
	"truceline/treaty"
)

// joinFire joins the rounds of each barrage, and adds the impacts that fit no other barrage.
func (g *groups) joinFire() {
	var fire []barrage.Judged
	for _, m := range g.members {
		if m.joinable() && m.Role != RoleCrossing && m.Role != RoleStrike {
			fire = append(fire, barrage.Judged{ID: m.ID, Verdict: m.sensed})
		}
	}
	incidents := slices.DeleteFunc(barrage.Of(fire), func(i barrage.Incident) bool { return i.Check() != nil })
	for chunk := range slices.Chunk(incidents, barrage.MaxIncidents) {
		reading, err := barrage.Read(chunk)
		if err != nil {
			panic(err) // Read refuses only invalid incidents, or too many
		}
		for _, b := range reading.Barrages {
			g.joinRounds(b.Verdicts)
		}
		for _, b := range reading.Barrages {
			landed := b.Class == treaty.ClassImpact || b.Class == treaty.ClassUndetermined
			if landed && len(b.LandingOf) == 1 {
				g.joinImpacts(b.Verdicts, reading.Barrages[b.LandingOf[0]-1].Verdicts)
			}
		}
	}
}

// joinRounds joins the verdicts of one barrage. Permitted rounds form an event of their own.
func (g *groups) joinRounds(verdicts []treaty.Hash) {
	first := map[bool]int{}
	for _, id := range verdicts {
		i := g.at[id]
		permitted := g.members[i].status() == NoBreach
		if _, known := first[permitted]; !known {
			first[permitted] = i
		}
		g.merge(first[permitted], i)
	}
}

// joinImpacts joins impacts to the rounds of a barrage, unless the rounds are in several events. A blast on the
// firing party's own ground is more probably the enemy's answer.
func (g *groups) joinImpacts(impacts, rounds []treaty.Hash) {
	gun := g.leadOf(g.at[rounds[0]])
	ground := g.members[gun].sensed.Ground
	elsewhere := func(id treaty.Hash) bool { return g.leadOf(g.at[id]) != gun }
	atHome := func(id treaty.Hash) bool { return ground != "" && g.members[g.at[id]].sensed.Ground == ground }
	if slices.ContainsFunc(rounds, elsewhere) || slices.ContainsFunc(impacts, atHome) {
		return
	}
	for _, id := range impacts {
		if g.merge(gun, g.at[id]) {
			g.members[g.at[id]].Role = RoleImpact
		}
	}
}
