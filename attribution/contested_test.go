package attribution

import (
	"slices"
	"testing"
	"time"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A howitzer of A fires 3 km behind the line. Would catch an accusation of the defender, and also an attacker, or a
// distant or earlier gun, that an incursion shields.
func TestContestedGround(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	w := worldtest.New(4, 6, 24, 12_000, 5000)
	w.Weather(15_000)
	w.Shoot(500, 3000, 100, worldtest.Howitzer, nil)
	p := j.Prepare(of(w.Evidence))
	shot := p.Associate()[0]
	few, walkers := treaty.Incursion{CameFrom: "B", Vehicles: 3}, treaty.Incursion{CameFrom: "B", People: 3}
	column := treaty.Incursion{CameFrom: "B", Major: true}
	for name, c := range map[string]struct {
		incursion   treaty.Incursion
		east, lands float64 // of the crossing; north of the line, if the round's impact is heard
		age         time.Duration
		verdict     byte // 0 for a node's own count
		spared      bool
	}{
		"beside the crossing":     {incursion: few, verdict: 1, age: time.Hour, spared: true},
		"far from it":             {incursion: few, verdict: 1, east: 9000, age: 2 * time.Hour},
		"in its first hour":       {incursion: few, verdict: 1, east: 9000, spared: true},
		"far from a column":       {incursion: column, east: 25_000, age: 48 * time.Hour, spared: true},
		"before it":               {incursion: few, verdict: 1, age: -10 * time.Minute},
		"eight days later":        {incursion: few, verdict: 1, age: 8 * 24 * time.Hour},
		"the attacker":            {incursion: treaty.Incursion{CameFrom: "A", Major: true}},
		"a few vehicles":          {incursion: few},
		"fire at a few vehicles":  {incursion: few, lands: 700, spared: true},
		"fire far from them":      {incursion: few, east: 9000, lands: 700},
		"walkers bring no gun":    {incursion: walkers},
		"fire at the walkers":     {incursion: walkers, lands: 700, spared: true},
		"fire beyond the walkers": {incursion: walkers, lands: -700},
	} {
		c.incursion.CountedAt = shot.Time.Add(-c.age)
		contest := treatytest.Accord(6, nil).
			ContestOf(c.incursion, c.incursion.CountedAt, w.Frame.Position(ground.Vec{c.east}))
		contest.Verdict[0] = c.verdict
		found := []Event{shot}
		if c.lands != 0 {
			impact := shot
			impact.Impact, impact.Members, impact.Mixture = true, nil, nil
			impact.Time, impact.Position = shot.Time.Add(20*time.Second), w.Frame.Position(ground.Vec{0, c.lands})
			found = append(found, impact)
		}
		a, _ := p.Examine(shot, &treaty.Docket{Contested: treaty.Contests{contest}}, Context{Events: found})
		explained := slices.Contains(a.Reasons, j.policy.NearestReason(treaty.ReasonContestedGround))
		if (a.Party != "A") != c.spared || explained != c.spared || a.Check() != nil {
			t.Errorf("%s: %s %s %v", name, a.Finding, a.Party, a.Reasons)
		}
		contest.Reversible = true // the tally then sets the breach aside, because of the reason
		a, _ = p.Examine(shot, &treaty.Docket{Contested: treaty.Contests{contest}}, Context{Events: found})
		if a.Party != "A" || slices.Contains(a.Reasons, j.policy.NearestReason(treaty.ReasonContestedGround)) != c.spared {
			t.Errorf("%s, reversible: %s %s %v", name, a.Finding, a.Party, a.Reasons)
		}
	}
}

// Would catch the holder of the ground being accused of a tank that may have come over the line unseen.
func TestParkedTankNeedsMarkings(t *testing.T) {
	t.Parallel()
	for markings, accused := range map[treaty.Party]treaty.Party{"": "", "A": "A", "B": ""} {
		j, w := watching(t, 7)
		w.Sees(all7, treaty.ClassTank, markings, [2]float64{100, 1500}, [2]float64{100, 1500}, 20, 80)
		ev := of(w.Evidence)
		var named treaty.Party
		for _, e := range j.Associate(ev) {
			named += j.Assess(ev, e).Party
		}
		if named != accused {
			t.Errorf("markings %q: %q is named", markings, named)
		}
	}
}
