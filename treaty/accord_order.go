package treaty

import (
	"cmp"
	"slices"
	"strings"
)

// Sort puts every list of the accord into its canonical order.
func (a *Accord) Sort() {
	slices.SortStableFunc(a.Members, func(x, y Member) int {
		return strings.Compare(string(x.Nation), string(y.Nation))
	})
	for _, m := range a.Members {
		slices.SortStableFunc(m.Keys, func(x, y Key) int {
			return (int(x.Role)-int(y.Role))<<8 + int(x.Kind) - int(y.Kind)
		})
	}
	slices.SortStableFunc(a.Zones, func(x, y Zone) int { return strings.Compare(x.ID, y.ID) })
	slices.SortStableFunc(a.Clauses, func(x, y Clause) int { return strings.Compare(string(x.ID), string(y.ID)) })
	for _, c := range a.Clauses {
		slices.Sort(c.Classes)
		slices.Sort(c.Zones)
		slices.Sort(c.ExceptIn)
		slices.Sort(c.Weapons)
		slices.SortStableFunc(c.Exceptions, func(x, y Exception) int { return int(x.Kind) - int(y.Kind) })
		for _, e := range c.Exceptions {
			slices.Sort(e.Zones)
		}
	}
	slices.SortStableFunc(a.Stretches, func(x, y Stretch) int { return cmp.Compare(x.FromMm, y.FromMm) })
	a.SortWatchers()
	slices.SortStableFunc(a.Flights, func(x, y FlightLimit) int { return cmp.Compare(x.Kind, y.Kind) })
	slices.SortStableFunc(a.Triggers, func(x, y Trigger) int { return strings.Compare(x.ID, y.ID) })
	for _, t := range a.Triggers {
		slices.Sort(t.Clauses)
	}
	slices.SortStableFunc(a.Weapons, func(x, y Weapon) int { return strings.Compare(x.ID, y.ID) })
	for _, w := range a.Weapons {
		slices.Sort(w.Classes)
	}
}

// SortWatchers puts the watchers of each stretch and zone into their canonical order.
func (a *Accord) SortWatchers() {
	for _, s := range a.Stretches {
		slices.Sort(s.Watchers.All())
	}
	for _, z := range a.Zones {
		slices.Sort(z.Watchers)
	}
}
