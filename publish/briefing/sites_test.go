package briefing

import (
	"slices"
	"strings"
	"testing"

	"truceline/treaty"
)

// Would catch a briefing that gives the gun's place as that of the shelled site, or does not name the site on its map,
// and a change to the pages that stored folders hold.
func TestBriefingShowsAProtectedSite(t *testing.T) {
	t.Parallel()
	c := sampleCase()
	net, accord, v := *c.Net, *c.Net.Accord, c.Breaches[0].Verdict
	corner := func(north, east int64) treaty.Position {
		return treaty.Position{LatE7: v.Position.LatE7 + 500_000 + north, LonE7: v.Position.LonE7 + east}
	}
	accord.Zones = []treaty.Zone{{
		ID: "works", Name: "Waterworks", Kind: treaty.ZoneProtected, From: accord.Founded,
		Ring: []treaty.Position{corner(0, 0), corner(0, 200_000), corner(200_000, 0), corner(0, 0)},
	}}
	accord.Clauses = append(slices.Clone(accord.Clauses),
		treaty.Clause{ID: "1.2.1", Act: treaty.ActFire, Zones: []string{"works"}})
	net.Accord, c.Net, v.Clause = &accord, &net, "1.2.1"
	for format, shown := range map[Format]bool{Format6: false, Current: true} {
		page := string(must(c.HTML(format, "en")))
		if strings.Contains(page, ">Waterworks</text>") != shown || strings.Contains(page, ">Fired from: ") != shown {
			t.Errorf("format %d: the site and the origin should be shown: %t", format, shown)
		}
	}
}
