package scenario

import (
	"fmt"
	"slices"

	"truceline/treaty"
)

// Sector is a part of the line whose sensors belong to a few nations. The accord gets a stretch for it, with these
// nations as watchers.
type Sector struct {
	ID string `yaml:"id"`
	// ToKm is the end of the sector, which begins at the end of the previous one. The last sector extends to the end of
	// the line.
	ToKm float64 `yaml:"to_km"`
	// Owners are indexes into the sorted list of nations. They get the sector's sensors in turn, so a nation that is
	// listed twice gets twice as many.
	Owners []int `yaml:"owners"`
	// Resilience is e, the number of watchers that may lie.
	Resilience uint32 `yaml:"resilience"`
}

// Watchers returns the distinct owners in ascending order.
func (c *Sector) Watchers() []int { return slices.Compact(slices.Sorted(slices.Values(c.Owners))) }

// SectorAt returns the index of the sector at a distance along the line, or -1 if the scenario has no sectors.
func (s *Scenario) SectorAt(km float64) int {
	if i := slices.IndexFunc(s.Sectors, func(c Sector) bool { return km < c.ToKm }); i >= 0 {
		return i
	}
	return len(s.Sectors) - 1
}

// WatchedBy returns a copy of s in which only the first `nations` nations own sensors. These nations watch the whole
// line. Their sensors report the same as they would in a network of these nations alone.
func (s *Scenario) WatchedBy(nations int) *Scenario {
	whole := Sector{ID: "line", ToKm: lineLength(s.Terms.LineKm), Resilience: uint32(treaty.Resilience(nations))}
	for i := range nations {
		whole.Owners = append(whole.Owners, i)
	}
	o := *s
	o.Sectors = []Sector{whole}
	return &o
}

// LeastNations returns the smallest number of nations that includes every sector's owners.
func (s *Scenario) LeastNations() int {
	least := treaty.MinNations
	for _, c := range s.Sectors {
		for _, owner := range c.Owners {
			least = max(least, owner+1)
		}
	}
	return least
}

func (s *Scenario) checkRoster(nations int) error {
	if least := s.LeastNations(); nations < least && len(s.Sectors) > 0 {
		return fmt.Errorf("scenario %s has sensors of nation %d, and the roster has %d nations: use --nations %d or more",
			s.Name, least-1, nations, least)
	}
	return nil
}

// owners returns the indexes of the nations that own sensors, in ascending order.
func (s *Scenario) owners(nations int) (all []int) {
	for i := range nations {
		owns := func(c Sector) bool { return slices.Contains(c.Owners, i) }
		if len(s.Sectors) == 0 || slices.ContainsFunc(s.Sectors, owns) {
			all = append(all, i)
		}
	}
	return all
}

// ownerAssigner returns a function that assigns sensors to nations round-robin within each sector. That function takes
// a sensor's distance along the line in metres, and returns the owning nation's index.
func (s *Scenario) ownerAssigner(nations int) func(along float64) int {
	dealt := map[int]int{} // number of sensors assigned so far, by sector
	return func(along float64) int {
		sector := s.SectorAt(along / 1000)
		turn := dealt[sector]
		dealt[sector]++
		if sector < 0 {
			return turn % nations
		}
		owners := s.Sectors[sector].Owners
		return owners[turn%len(owners)]
	}
}

func (s *Scenario) checkSectors(p *problems) {
	p.bad(len(s.Sectors) > treaty.MaxStretches, "%d sectors, at most %d", len(s.Sectors), treaty.MaxStretches)
	p.bad(len(s.Sectors) > 0 && len(s.Terms.Stretches) > 0, "sectors become the accord's stretches: remove one of the two")
	from, length := 0.0, lineLength(s.Terms.LineKm)
	seen := map[string]bool{}
	for i, c := range s.Sectors {
		p.bad(c.ID == "" || seen[c.ID], "sector %d: id %q is missing or used twice", i, c.ID)
		seen[c.ID] = true
		p.bad(!(c.ToKm > from) || from >= length,
			"sector %s: from km %g to km %g is not part of the line (0 to %.1f): list the sectors in order", c.ID,
			from, c.ToKm, length)
		from = c.ToKm
		watchers := c.Watchers()
		p.bad(len(watchers) > 0 && (watchers[0] < 0 || watchers[len(watchers)-1] >= treaty.MaxNations),
			"sector %s: owners are indices in the roster, 0 to %d", c.ID, treaty.MaxNations-1)
		p.bad(c.Resilience < 1 || int64(len(watchers)) < 2*int64(c.Resilience)+2,
			"sector %s has %d owners and resilience %d: resilience e is at least 1, and needs 2e+2 owners", c.ID,
			len(watchers), c.Resilience)
	}
}

// nameWatchers gives an accord one stretch for each sector, watched by the sector's owners.
func (s *Scenario) nameWatchers(a *treaty.Accord) error {
	if len(s.Sectors) == 0 {
		return nil
	}
	if err := s.checkRoster(len(a.Members)); err != nil {
		return err
	}
	a.Policy.Rules = max(a.Policy.Rules, 2)
	a.Stretches = make([]treaty.Stretch, len(s.Sectors))
	from := int64(0)
	for i, c := range s.Sectors {
		// The accord measures distances on the ellipsoid, but the scenario in a plane, so convert the sector's end.
		to, _ := a.Along(s.Terms.at(s.Terms.toPlane(c.ToKm, 0)), a.Founded)
		if i == len(s.Sectors)-1 {
			to = a.LineLength(a.Founded) + treaty.CoverageKmMm // a stretch does not include its end
		}
		var watchers []treaty.Nation
		for _, nation := range c.Watchers() {
			watchers = append(watchers, a.Members[nation].Nation)
		}
		a.Stretches[i] = treaty.Stretch{
			ID: c.ID, FromMm: from, ToMm: to, Watchers: treaty.ListOf(watchers...), Resilience: c.Resilience,
		}
		from = to
	}
	for _, x := range s.placeMicrophones(len(a.Members)) {
		if !x.observer {
			stretch := &a.Stretches[s.SectorAt(x.along/1000)]
			stretch.Microphones = min(stretch.Microphones+1, treaty.MaxMicrophones)
		}
	}
	return nil
}
