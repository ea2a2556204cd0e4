package cover

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"truceline/treaty"
)

// BlindSector is a part of the line in which at least 5 km have lost coverage, because more than e nations have lost
// sensors there. It is confidential, since it shows where an attack would go unseen.
type BlindSector struct {
	// ID stays the same while the sector grows or shrinks.
	ID     string `json:"id"`
	FromKm int    `json:"from_km"`
	ToKm   int    `json:"to_km"`
	// Km counts the kilometres between FromKm and ToKm that have lost coverage.
	Km     int             `json:"km"`
	Middle treaty.Position `json:"middle"`
	// Since is the time of the last status before the sector began to lose coverage.
	Since treaty.Time `json:"since"`
	// Sides lists the parties whose ground has lost coverage. It does not say who caused the loss.
	Sides []treaty.Party `json:"sides"`
	// Fire and Vehicles say which coverage is lost.
	Fire     bool `json:"fire"`
	Vehicles bool `json:"vehicles"`
	// Nations lists the owners of the lost sensors.
	Nations []treaty.Nation `json:"nations"`
}

// BlindDay is the greatest number of kilometres that were blind at once on a day.
type BlindDay struct {
	Day treaty.Time `json:"day"`
	Km  int         `json:"km"`
}

const (
	leastBlindKm = 5
	// bridgedKm is the longest gap within a sector. Where coverage was patchy, not every kilometre has any to lose.
	bridgedKm = 2
)

// updateSectors computes the sectors that are blind at the end of a minute, and notes the day's worst loss.
func (m *Monitor) updateSectors(net *treaty.Network, end treaty.Time) {
	before := slices.Clone(m.Sectors)
	m.Sectors = nil
	if !slices.ContainsFunc(m.Sensors, func(s monitored) bool { return s.Lost }) {
		return
	}
	today := BlindDay{Day: treaty.DayOf(end)}
	if m.line == nil || m.line.net != net || treaty.DayOf(m.line.when) != today.Day {
		m.line = NewHearing(net, today.Day)
	}
	losses, stops := m.line.losses(m.Sensors), net.Accord.CoverageStops(today.Day)
	for _, run := range blindRuns(losses) {
		var sum kmLoss
		for _, km := range run {
			sum.add(losses[km])
		}
		s := sum.sector(net.Accord, run, stops)
		overlaps := func(o BlindSector) bool { return o.FromKm < s.ToKm && s.FromKm < o.ToKm }
		s.ID = fmt.Sprintf("%s/km%d", end.Std().UTC().Format(time.RFC3339), s.FromKm)
		if i := slices.IndexFunc(before, overlaps); i >= 0 {
			s.ID, s.Since = before[i].ID, min(s.Since, before[i].Since)
			before = slices.Delete(before, i, i+1)
		}
		m.Sectors = append(m.Sectors, s)
		today.Km += s.Km
		m.noteDay(today)
	}
}

// blindRuns returns the kilometres of each blind sector.
func blindRuns(losses []kmLoss) (runs [][]int) {
	last := 0
	for km := range losses {
		if losses[km].since == 0 {
			continue
		}
		if runs == nil || km-last > bridgedKm+1 {
			runs = append(runs, nil)
		}
		runs[len(runs)-1], last = append(runs[len(runs)-1], km), km
	}
	return slices.DeleteFunc(runs, func(run []int) bool { return len(run) < leastBlindKm })
}

// sector describes the kilometres whose losses add up to l.
func (l *kmLoss) sector(a *treaty.Accord, run []int, stops []treaty.Stop) BlindSector {
	s := BlindSector{
		FromKm: run[0], ToKm: run[len(run)-1] + 1, Km: len(run), Middle: stops[run[len(run)/2]].At,
		Since: l.since, Fire: l.fire, Vehicles: l.vehicles,
	}
	for side, lost := range l.sides {
		if lost {
			s.Sides = append(s.Sides, a.Parties[side].Code)
		}
	}
	for k, lost := range l.nations {
		if lost {
			s.Nations = append(s.Nations, a.Members[k].Nation)
		}
	}
	return s
}

func (m *Monitor) noteDay(d BlindDay) {
	i, found := slices.BinarySearchFunc(m.Days, d, func(a, b BlindDay) int { return cmp.Compare(a.Day, b.Day) })
	if !found {
		m.Days = slices.Insert(m.Days, i, d)
	}
	m.Days[i].Km = max(m.Days[i].Km, d.Km)
}
