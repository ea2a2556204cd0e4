package scenario

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// protectSites adds the protected zones, and a clause against strikes on them. A pack's ban on heavy weapons gets a
// clause against shelling them.
func (t *Terms) protectSites(a *treaty.Accord) {
	if len(t.ProtectedZones) == 0 {
		return
	}
	var ids []string
	for _, z := range t.ProtectedZones {
		ids = append(ids, z.ID)
		a.Zones = append(a.Zones, treaty.Zone{
			ID: z.ID, Name: z.Name, Kind: treaty.ZoneProtected, From: a.Founded,
			Ring: t.ring(z.Side, z.AlongKm, z.DepthKm),
		})
	}
	slices.Sort(ids)
	refine := func(id treaty.ClauseID, text string) {
		if i := slices.IndexFunc(a.Clauses, func(c treaty.Clause) bool { return c.ID == id }); i >= 0 {
			up := &a.Clauses[i]
			a.Clauses = slices.Insert(a.Clauses, i+1, treaty.Clause{
				ID: id + ".1", Text: text, Act: up.Act, Classes: up.Classes, Zones: ids, Severity: 5, From: a.Founded,
			})
		}
	}
	if refine("7", "No strike on a protected site."); t.Pack != "" {
		refine("1.2", "No shelling of a protected site.")
	}
	slices.SortFunc(a.Zones, func(a, b treaty.Zone) int { return cmp.Compare(a.ID, b.ID) })
}

// ImpactOf returns the true event in which a shot's round lands, or nil.
func ImpactOf(truth []Event, shot *Event) *Event {
	if i := slices.IndexFunc(truth, func(e Event) bool { return e.ID == shot.ID+"-impact" }); i >= 0 {
		return &truth[i]
	}
	return nil
}
