// Package whatif applies an accord's rules to supposed acts, so that negotiators can try their terms before they sign.
// It assumes that every fact about an act is certain.
package whatif

import (
	"math"

	"truceline/attribution"
	"truceline/attribution/ground"
	"truceline/treaty"
)

// Ask judges one act at one place, and explains the steps. Unless `lands` is nil, the act's round lands there.
func Ask(
	net *treaty.Network, place treaty.Position, did treaty.Conduct, lands *treaty.Position,
) (charges []treaty.Charge, steps []string, err error) {
	j, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		return nil, nil, err
	}
	if lands != nil {
		side := 0
		if mapAt(net.Accord, place, did.Time).Depth(ground.Vec{}, side) < 0 {
			side = 1
		}
		did.Landing = landingsAt(net.Accord, *lands, did.Time)[side]
	}
	charges, steps = j.Ask(place, did, noNotices())
	return charges, steps, nil
}

// landingsAt returns, for each party, the landing of a round that radars track from its ground to a place.
func landingsAt(a *treaty.Accord, place treaty.Position, t treaty.Time) (landings [2]treaty.Landing) {
	m, sites := mapAt(a, place, t), treaty.NewRules(a).Sites()
	hit, _ := m.Zones(ground.Vec{}, 0)
	for side := range landings {
		landings[side].Missed = sites
		if m.Depth(ground.Vec{}, side) < 0 {
			landings[side] = treaty.Landing{Crossed: treaty.CrossingTracked, Hit: hit, Missed: sites.Without(hit)}
		}
	}
	return landings
}

// mapAt returns the accord's map whose origin is a place.
func mapAt(a *treaty.Accord, place treaty.Position, t treaty.Time) *ground.Map {
	return ground.NewAtlas(a).At(new(ground.NewFrame(place)), t)
}

// noNotices returns a set of ledger facts in which no notice was filed, and none can arrive any more.
func noNotices() *treaty.LedgerFacts { return &treaty.LedgerFacts{Through: math.MaxInt64} }

// WeaponsOf returns the weapons that a verdict's class may stand for. A verdict on fire has the class LAUNCH if
// the evidence did not identify the kind of heavy weapon (attribution/weapon/classes.go). A node then tests the clauses
// against each kind of heavy weapon, so `accord ask` must do the same.
func WeaponsOf(act treaty.Act, class treaty.EventClass, calibreMm uint32) (weapons []treaty.Hypothesis) {
	classes := []treaty.EventClass{class}
	if act == treaty.ActFire && class == treaty.ClassLaunch {
		classes = []treaty.EventClass{treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassRocketArtillery}
	}
	n := treaty.PPB(len(classes))
	for _, k := range classes {
		weapons = append(weapons, treaty.Hypothesis{Class: k, Odds: treaty.Whole / n, FromMm: calibreMm, ToMm: calibreMm})
	}
	weapons[0].Odds += treaty.Whole % n
	return weapons
}
