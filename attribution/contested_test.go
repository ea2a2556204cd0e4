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
		a, _ := p.Examine(shot, &treaty.LedgerFacts{Contested: treaty.Contests{contest}}, Context{Events: found})
		explained := slices.Contains(a.Reasons, j.policy.NearestReason(treaty.ReasonContestedGround))
		if (a.Party != "A") != c.spared || explained != c.spared || a.Check() != nil {
			t.Errorf("%s: %s %s %v", name, a.Finding, a.Party, a.Reasons)
		}
		contest.Reversible = true // the tally then sets the breach aside, because of the reason
		a, _ = p.Examine(shot, &treaty.LedgerFacts{Contested: treaty.Contests{contest}}, Context{Events: found})
		if a.Party != "A" || slices.Contains(a.Reasons, j.policy.NearestReason(treaty.ReasonContestedGround)) != c.spared {
			t.Errorf("%s, reversible: %s %s %v", name, a.Finding, a.Party, a.Reasons)
		}
	}
}

// underRules6 returns the contest of an incursion that B began the given time before t, at the place p.
func underRules6(in treaty.Incursion, age time.Duration, t treaty.Time, p treaty.Position) treaty.Contest {
	in.CameFrom, in.CountedAt = "B", t.Add(-age)
	c := treatytest.Accord(6, func(a *treaty.Accord) { a.Policy.Rules = 6 }).ContestOf(in, in.CountedAt, p)
	c.Verdict[0], c.Reversible = 1, true
	return c
}

// Under rules 6 the tally protects nobody because of a few vehicles. Would catch a mortar that they bring and that
// frames the defender, and also an excuse that covers guns or drones, or outlasts its cause.
func TestSmallIncursion(t *testing.T) {
	t.Parallel()
	type assessment = treaty.Assessment
	const heard, reported = treaty.ModalityAcoustic, treaty.ModalityHuman
	class := func(k treaty.EventClass, by treaty.Modality) func(*assessment, *treaty.Contest) {
		return func(a *assessment, _ *treaty.Contest) { a.Class, a.Modalities = k, []treaty.Modality{by} }
	}
	now, place := treatytest.Founded.Add(48*time.Hour), treaty.Position{LatE7: 48e7, LonE7: 38e7}
	few := treaty.Incursion{Vehicles: 4}
	returned := treaty.Incursion{Vehicles: 4, ReturnedAt: now.Add(-time.Hour)}
	for name, c := range map[string]struct {
		incursion treaty.Incursion
		age       time.Duration
		eastM     float64
		change    func(*assessment, *treaty.Contest)
		spared    bool
	}{
		"a mortar":            {incursion: few, eastM: 4500, spared: true},
		"after walkers":       {incursion: treaty.Incursion{People: 3}, age: 23 * time.Hour, spared: true},
		"too far":             {incursion: few, eastM: 5500},
		"too far from armour": {incursion: treaty.Incursion{Vehicles: 8, Armoured: 8}, eastM: 5500},
		"before the crossing": {incursion: few, age: -10 * time.Minute},
		"a day later":         {incursion: few, age: 25 * time.Hour},
		"after the return":    {incursion: returned, age: 2 * time.Hour},
		"an unknown weapon":   {incursion: few, change: class(treaty.ClassLaunch, heard), spared: true},
		"a reported gun":      {incursion: few, change: class(treaty.ClassArtillery, reported), spared: true},
		"a heard gun":         {incursion: few, change: class(treaty.ClassArtillery, heard)},
		"a tracked gun":       {incursion: few, change: class(treaty.ClassArtillery, treaty.ModalityWeaponRadar)},
		"a marked tank":       {incursion: few, change: class(treaty.ClassTank, treaty.ModalityCamera)},
		"a drone's strike":    {incursion: few, change: class(treaty.ClassDroneStrike, heard)},
		"the attacker":        {incursion: few, change: func(a *assessment, _ *treaty.Contest) { a.Party = "B" }},
		"once it is decided":  {incursion: few, change: func(_ *assessment, c *treaty.Contest) { c.ClosedAt = now }},
	} {
		a := assessment{Party: "A", Class: treaty.ClassMortar, Time: now, Position: ground.Shifted(place, c.eastM, 0, 0)}
		contest := underRules6(c.incursion, c.age, now, place)
		if c.change != nil {
			c.change(&a, &contest)
		}
		if got := IsContested(treaty.Contests{contest}, &a); got != c.spared {
			t.Errorf("%s: spared: %t", name, got)
		}
	}
}

// Would catch a framing that stands, and a finding that the tally could not restore because it names nobody.
func TestFramingIsLeftToTheTally(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	w := worldtest.New(4, 6, 24, 6000, 3000)
	w.Weather(15_000)
	w.Shoot(500, 1500, 100, lightMortar, nil)
	p := j.Prepare(of(w.Evidence))
	shot := p.Associate()[0]
	raid := underRules6(treaty.Incursion{Vehicles: 4}, time.Hour, shot.Time, w.Frame.Position(ground.Vec{}))
	a := p.Assess(shot, &treaty.LedgerFacts{Contested: treaty.Contests{raid}})
	if a.Party != "A" || !slices.Contains(a.Reasons, j.policy.NearestReason(treaty.ReasonContestedGround)) {
		t.Errorf("%s by %q, %s, %v", a.Finding, a.Party, a.Class, a.Reasons)
	}
}

// reportedGun returns terms that ban guns, and a world in which a patrol of each nation reports one.
func reportedGun(t *testing.T, gun ground.Vec, allowsDefence bool) (*Judge, *worldtest.World) {
	j := newJudge(t, 7, func(a *treaty.Accord) {
		a.Policy.Rules = 2
		a.Clauses = append(a.Clauses, treaty.Clause{
			ID: "2", Text: "No guns.", Act: treaty.ActPresence, Severity: 3, From: a.Founded,
			Classes: []treaty.EventClass{treaty.ClassArtillery},
		})
		if allowsDefence {
			a.Clauses[0].Exceptions = []treaty.Exception{{Kind: treaty.ExceptAirDefence}}
		}
	})
	w := worldtest.New(5, 7, 7, 2000, 1000)
	for i := range w.At {
		d := w.Base(i, 300)
		d.Sensor, d.Modality, d.Location = "patrol", treaty.ModalityHuman, w.Location(gun, 20)
		d.Class, d.NotFiring = treaty.ClassArtillery, true
		w.Add(w.Nation(i), d)
	}
	return j, w
}

// Would catch one nation that gets the defender accused of an intruder's gun, by naming a radar as its report's source.
func TestReportedGunNearIncursion(t *testing.T) {
	t.Parallel()
	for _, m := range []treaty.Modality{
		treaty.ModalityHuman, treaty.ModalityRadar, treaty.ModalityWeaponRadar, treaty.ModalityAcoustic,
	} {
		j, w := reportedGun(t, ground.Vec{0, 1500, 0}, true)
		w.Evidence[0].Detection.Modality = m
		a := only(t, j, w)
		raid := underRules6(treaty.Incursion{Vehicles: 4}, time.Hour, a.Time, w.Frame.Position(ground.Vec{}))
		if a.Party != "A" || !IsContested(treaty.Contests{raid}, &a) {
			t.Errorf("%s: %s by %q from %v is not set aside", m, a.Finding, a.Party, a.Modalities)
		}
	}
}

// A lorry of B drives from B's trench to a gun in B's withdrawal zone, which patrols then report. Would catch a party
// that excuses its gun that way, and terms that forbid every shot losing their protection against a true intruder.
func TestLorryAtReportedGun(t *testing.T) {
	t.Parallel()
	gun := ground.Vec{0, -1500, 0}
	for allowsDefence, accused := range map[bool]treaty.Party{true: "B", false: ""} {
		j, w := reportedGun(t, gun, allowsDefence)
		plotted(w, 7, treaty.ClassVehicle, ground.Vec{0, -700, 0}, gun, 100, 180)
		if a := only(t, j, w); a.Party != accused || a.Class != treaty.ClassArtillery {
			t.Errorf("air defence allowed: %t: %s by %q, %s, %v", allowsDefence, a.Finding, a.Party, a.Class, a.Reasons)
		}
	}
}

// Would catch the holder of the ground being accused of a tank that may have come over the line unseen.
func TestParkedTankNeedsMarkings(t *testing.T) {
	t.Parallel()
	for markings, accused := range map[treaty.Party]treaty.Party{"": "", "A": "A", "B": ""} {
		j, w := watching(t, 7)
		// Radars read no markings, so their tracks make an event of any tank.
		at, before := [2]float64{100, 1500}, len(w.Evidence)
		w.Sees(all7, treaty.ClassTank, "", at, at, 20, 80)
		for _, e := range w.Evidence[before:] {
			e.Detection.Sensor, e.Detection.Modality = "radar", treaty.ModalityRadar
		}
		w.Sees(all7, treaty.ClassTank, markings, at, at, 20, 80)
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
