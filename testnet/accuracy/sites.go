package accuracy

import (
	"context"
	"time"

	"truceline/attribution/ground"
	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
)

const sitesGroup = "sites"

// siteCase is one kind of fire at a protected zone, or just past it.
type siteCase struct {
	name string
	// `scenes` is the number of scenes at the default sample size.
	scenes int
	radars bool
	fire   func(s *airScene, side string, km float64)
}

var siteCases = []siteCase{
	{"single rounds with weapon radars", 60, true, singleRound},
	{"single rounds without them", 60, false, singleRound},
	{"batteries with weapon radars", 12, true, smallBattery},
	{"batteries without them", 12, false, smallBattery},
	{"rocket salvoes with weapon radars", 12, true, func(s *airScene, side string, km float64) {
		s.addSalvo(side, 10*time.Second, km, 4+s.IntN(5))
	}},
	{"single rounds beyond earshot, with weapon radars", 24, true, func(s *airScene, side string, km float64) {
		s.shoot(trial.Guns, side, 10*time.Second, km).ImpactOffM = s.between(6000, 15_000)
	}},
}

func singleRound(s *airScene, side string, km float64) {
	s.shoot([]trial.Weapon{trial.FarGuns, trial.Guns, trial.Mortars}[s.IntN(3)], side, 10*time.Second, km)
}

func smallBattery(s *airScene, side string, km float64) {
	s.addBattery(battery{
		weapon: []trial.Weapon{trial.Guns, trial.Mortars}[s.IntN(2)], side: side, at: 10 * time.Second, km: km,
		weapons: 2 + s.IntN(2), rounds: 2 + s.IntN(3),
	})
}

// wellInsideM is the distance from a protected zone's edge at which a landing should be proven to lie inside.
const wellInsideM = 500

// siteRows measures how often a named round gets the clause of a protected zone.
func siteRows(ctx context.Context, r *run) (rows []Row, err error) {
	inside := func(c *nightCount) part { return c.site.inside }
	var all nightCounts
	for i, c := range siteCases {
		r.progress(i, len(siteCases))
		scenes, err := playNights(ctx, r.silent(), r.scaled(c.scenes), func(seed uint64) (*scenario.Scenario, error) {
			return peaceScene(seed+uint64(200+i)<<20, c.draw)
		})
		if err != nil {
			return nil, err
		}
		if row := scenes.share(c.name+": named rounds well inside that get the zone's clause", inside); row.N > 0 {
			rows = append(rows, row.reported())
		}
		all = append(all, scenes...)
	}
	return append(rows,
		all.share("named rounds over 500 m inside a protected zone that get its clause", inside).atLeast(90),
		all.share("named rounds nearer its edge that get it", func(c *nightCount) part { return c.site.edge }).reported(),
		all.share("named rounds outside it that get it", func(c *nightCount) part { return c.site.outside }).atMost(0),
	), nil
}

// draw adds the fire, and a protected zone of up to 3 by 3 km. In a third of the scenes the first round is aimed within
// 400 m of the zone's edge, on either side of it.
func (c siteCase) draw(s *airScene) {
	radars, owners := s.onlyMicrophones()
	if c.radars {
		s.Sensors.WeaponRadars, s.Sensors.WeaponRadarOwners = radars, owners
	}
	side := s.anySide()
	c.fire(s, side, s.between(10, s.km-10))
	alongKm, depthKm := s.Events[0].ImpactAlongKm, s.Events[0].ImpactOffM/1000
	toEdge := func() float64 { return s.between(0.5, 1.5) }
	zone := scenario.ZoneSpec{
		ID: "site", Name: "Site", Side: s.otherSide(side), AlongKm: [2]float64{alongKm - toEdge(), alongKm + toEdge()},
		DepthKm: [2]float64{max(0.1, depthKm-toEdge()), depthKm + toEdge()},
	}
	if s.IntN(3) == 0 {
		zone.AlongKm[1] = alongKm + s.between(-0.4, 0.4)
	}
	s.Terms.ProtectedZones = []scenario.ZoneSpec{zone}
	s.endAfterEvents()
}

// siteCount counts the named rounds that get the clause of a protected zone, by where they have really landed.
type siteCount struct{ inside, edge, outside part }

func countSites(t *scenario.Table, truth []scenario.Event, a *treaty.Accord) (c siteCount) {
	sites := treaty.NewRules(a).Sites()
	if sites.IsEmpty() {
		return c
	}
	atlas := ground.NewAtlas(a)
	for _, row := range t.Rows {
		if row.Verdict == nil || row.Verdict.Outcome != treaty.Breach {
			continue
		}
		var impact *scenario.Event
		if row.Event != nil {
			impact = scenario.ImpactOf(truth, row.Event)
		}
		isInside := func(marginM float64) bool {
			frame := ground.NewFrame(impact.Position)
			containing, _ := atlas.At(&frame, impact.Time).Zones(ground.Vec{}, marginM)
			return !containing.Intersect(sites).IsEmpty()
		}
		p := &c.edge
		switch {
		case impact == nil || !isInside(0):
			p = &c.outside
		case isInside(wellInsideM):
			p = &c.inside
		}
		*p = p.plus(part{k: one(!a.SitesOf(row.Verdict.Clause).IsEmpty()), n: 1})
	}
	return c
}
