package treaty_test

import (
	"slices"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// square returns a ring north-east of 48 N 38 E.
func square(sideE7 int64) []treaty.Position {
	at := func(north, east int64) treaty.Position {
		return treaty.Position{LatE7: 48e7 + north, LonE7: 38e7 + east}
	}
	return []treaty.Position{at(0, 0), at(0, sideE7), at(sideE7, sideE7), at(sideE7, 0), at(0, 0)}
}

// siteAccord has the protected zones "dam" (index 0) and "region" (index 1). Clause 1.2.1 refines the general ban for
// the dam, and clause 2 stands alone for it. All fire may be announced.
func siteAccord() *treaty.Accord {
	return treatytest.Accord(4, func(a *treaty.Accord) {
		a.Policy.Rules = treaty.DefaultRules
		a.Zones = []treaty.Zone{
			{ID: "dam", Name: "Dam", Kind: treaty.ZoneProtected, From: a.Founded, Ring: square(200_000)},
			{ID: "region", Name: "Region", Kind: treaty.ZoneProtected, From: a.Founded, Ring: square(400_000)},
		}
		a.Clauses[0].Exceptions = []treaty.Exception{{Kind: treaty.ExceptExercise, AheadNs: int64(hour)}}
		for _, id := range []treaty.ClauseID{"1.2.1", "2"} {
			a.Clauses = append(a.Clauses, treaty.Clause{
				ID: id, Text: "No shelling of the dam.", Act: treaty.ActFire, Zones: []string{"dam"}, Severity: 5,
				Classes: []treaty.EventClass{treaty.ClassArtillery}, From: a.Founded,
			})
		}
	})
}

var shotAt = treatytest.Founded + 100*hour

// weighShell names the part of a clause's charge that holds the whole probability of A's shell.
func weighShell(id treaty.ClauseID, gunIn []int, l treaty.Landing, filings []treaty.Filing) string {
	did := treaty.Conduct{
		Act: treaty.ActFire, Time: shotAt, Weapons: gun(treaty.ClassArtillery, 0), Places: spotOf(0, 5, gunIn...),
		Region: treaty.Circle{Centre: square(0)[0], RadiusM: 50}, Landing: l,
	}
	charges := treaty.NewRules(siteAccord()).Weigh(&did, &treaty.LedgerFacts{Through: shotAt + hour, Filings: filings})
	ch := charges[slices.IndexFunc(charges, func(c treaty.Charge) bool { return c.Clause.ID == id })]
	return map[treaty.PPB]string{whole: "broken"}[ch.Place[0]] + map[treaty.PPB]string{whole: "allowed"}[ch.Exempt] +
		map[treaty.PPB]string{whole: "claimed"}[ch.Claimed] + map[treaty.PPB]string{whole: "unproven"}[ch.Unproven]
}

// Would catch a site's clause that is read as a ban on fire from the site, one that a doubtful landing breaks or
// escapes, and a moratorium that two unrelated blasts break.
func TestSiteClauseAppliesWhereTheRoundLands(t *testing.T) {
	dam, region := treaty.ZoneSet{1}, treaty.ZoneSet{2}
	for name, c := range map[string]struct {
		gunIn           []int
		landing         treaty.Landing
		refining, alone string
	}{
		"tracked into it":    {nil, treaty.Landing{Crossed: treaty.CrossingTracked, Hit: dam}, "broken", "broken"},
		"heard to land":      {nil, treaty.Landing{Crossed: treaty.CrossingHeard, Hit: dam}, "broken", "unproven"},
		"without a crossing": {nil, treaty.Landing{Hit: dam}, "unproven", "unproven"},
		"into another zone":  {nil, treaty.Landing{Crossed: treaty.CrossingTracked, Hit: region}, "unproven", "unproven"},
		"fired from it":      {[]int{0}, treaty.Landing{Crossed: treaty.CrossingTracked, Missed: dam}, "", ""},
	} {
		refining, alone := weighShell("1.2.1", c.gunIn, c.landing, nil), weighShell("2", c.gunIn, c.landing, nil)
		if refining != c.refining || alone != c.alone {
			t.Errorf("%s: %q and %q, want %q and %q", name, refining, alone, c.refining, c.alone)
		}
	}
}

// Would catch a party that announces its own immunity, and an announced demolition that a distant blast makes a breach.
func TestNoticeDoesNotExcuseACrossing(t *testing.T) {
	for name, c := range map[string]struct {
		zone    string
		radiusM uint32
		span    treaty.Time
		heard   string
	}{
		"at both limits": {"", 2000, 6 * hour, "claimed"},
		"too wide":       {"", 2001, 6 * hour, "broken"},
		"too long":       {"", 2000, 6*hour + 1, "broken"},
		"a small zone":   {"dam", 0, hour, "claimed"},
		"a large zone":   {"region", 0, hour, "broken"},
	} {
		n := treaty.Notice{
			Kind: treaty.ExceptExercise, Party: "A", Zone: c.zone, From: shotAt - 1,
			Until: shotAt - 1 + c.span,
		}
		if c.radiusM > 0 {
			n.Area = treaty.Circle{Centre: square(0)[0], RadiusM: c.radiusM}
		}
		for proof, want := range []string{0: "allowed", treaty.CrossingHeard: c.heard, treaty.CrossingTracked: "broken"} {
			l := treaty.Landing{Crossed: treaty.Crossing(proof)}
			if got := weighShell("1.2", []int{0, 1}, l, filed(shotAt-2*hour, n, "AUT", "BEL")); got != want {
				t.Errorf("%s, proof %d: %q, want %q", name, proof, got, want)
			}
		}
	}
}
