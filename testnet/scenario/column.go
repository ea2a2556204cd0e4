package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

const (
	maxMovers = 100
	// columnGap is the default time between two members of a column.
	columnGap = 10 * time.Second
)

// singleMovers returns the scenario's movers, with each column replaced by its members.
func (s *Scenario) singleMovers() []MoverSpec {
	var all []MoverSpec
	for _, m := range s.Movers {
		if m.Count <= 1 {
			all = append(all, m)
			continue
		}
		for i := range m.Count {
			all = append(all, m.member(i))
		}
	}
	return all
}

// member returns the i-th member of a column, counted from 0.
func (m MoverSpec) member(i int) MoverSpec {
	m.ID, m.At = fmt.Sprintf("%s.%d", m.ID, i+1), m.At+time.Duration(i)*cmp.Or(m.Every, columnGap)
	m.Path = slices.Clone(m.Path)
	for k, w := range m.Path {
		m.Path[k].AlongKm += w.SpreadM / 1000 * (float64(i)/float64(m.Count-1) - 0.5)
	}
	return m
}

// moverCount returns the number of movers, including every member of a column.
func (s *Scenario) moverCount() int {
	n := 0
	for _, m := range s.Movers {
		n += min(max(1, m.Count), maxMovers)
	}
	return n
}

func (s *Scenario) checkColumn(p *problems, m MoverSpec) {
	p.bad(m.Count < 0 || m.Count > maxMovers, "mover %s: count %d, must be up to %d", m.ID, m.Count, maxMovers)
	p.bad(m.Every < 0 || m.Every > s.Duration, "mover %s: every %s is outside the night", m.ID, m.Every)
	p.bad(m.Every != 0 && m.Count == 0, "mover %s: every needs count, the size of the column", m.ID)
	p.bad(m.Count > 1 && m.member(m.Count-1).At > s.Duration,
		"mover %s: the last member starts after the night: lower count or every", m.ID)
	for k, w := range m.Path {
		p.bad(!within(w.SpreadM, 0, 10_000), "mover %s, point %d: spread_m %g, must be 0 to 10000", m.ID, k, w.SpreadM)
	}
}
