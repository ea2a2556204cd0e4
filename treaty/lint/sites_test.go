package lint

import (
	"slices"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a site's clause that is never named, or that takes the gravest shells away from a trigger.
func TestSiteClauseRefinesTheGeneralBan(t *testing.T) {
	for id, want := range map[treaty.ClauseID]bool{"1.2.1": false, "1.3": true, "8": true} {
		problems := Rules(treatytest.Accord(4, func(a *treaty.Accord) {
			treatytest.ConsultingNewest(a)
			a.Zones = []treaty.Zone{{
				ID: "dam", Name: "Dam", Kind: treaty.ZoneProtected, From: a.Founded,
				Ring: box(480.5e6, 481e6, 375e6, 380e6),
			}}
			a.Clauses = append(a.Clauses, treaty.Clause{
				ID: id, Text: "No shelling of the dam.", Act: treaty.ActFire, Zones: []string{"dam"}, Severity: 5,
				Classes: []treaty.EventClass{treaty.ClassArtillery}, From: a.Founded,
			})
		}))
		if got := slices.ContainsFunc(problems, func(p Problem) bool { return p.Code == "site-beside-ban" }); got != want {
			t.Errorf("clause %s: %v", id, problems)
		}
	}
}
