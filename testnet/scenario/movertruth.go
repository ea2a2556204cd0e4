package scenario

import (
	"math"
	"slices"
	"time"

	"truceline/treaty"
)

// The kinds of events that movers (people, vehicles, tanks and drones) cause. They are derived from a mover's path and
// the accord, and cannot be written in a scenario file.
const (
	KindCrossing Kind = "crossing" // a person or vehicle is on the other side of the line
	KindFlight   Kind = "flight"   // a drone is in the no-fly zone
	KindPresence Kind = "presence" // a tank is in its own side's withdrawal zone
	KindMovement Kind = "movement" // a person, vehicle or drone moves, and breaks no clause
)

const (
	// A sensor counts as having seen an act, such as a crossing, if it detects the person or vehicle this soon
	// afterwards.
	noticeWithin = 30 * time.Second
	// A camera's reading of markings counts if it is this close in time to the act.
	readWithin   = time.Minute
	clearMarginM = 100 // a violation of a boundary by fewer metres may be judged INCONCLUSIVE
)

// moves reports whether the event is a movement on the ground or in the air, rather than a sound.
func (e *Event) moves() bool {
	return e.Kind == KindCrossing || e.Kind == KindFlight || e.Kind == KindPresence || e.Kind == KindMovement ||
		e.Kind == KindPassage || e.Kind == KindIncursion
}

// recordActs adds a true event for each clause that m breaks. If m breaks none, it adds a KindMovement event at the
// time when m was detected nearest to the line.
func (p *player) recordActs(m *mover) {
	if m.With != "" {
		return
	}
	t := &p.s.Terms
	clean := true
	note := func(kind Kind, boundM float64, from time.Duration) {
		begins, deepest := p.penetration(m, boundM, from)
		if deepest <= 0 {
			return
		}
		clean = false
		expect := ExpectBreach
		if deepest < clearMarginM || m.Unmarked {
			expect = ExpectOpen
		}
		p.recordAct(m, kind, begins, expect)
	}
	switch {
	case m.Kind == MoverDrone && t.NoFlightKm > 0:
		note(KindFlight, t.NoFlightKm*1000, 0)
	case m.Kind != MoverDrone && t.NoCrossing:
		note(KindCrossing, 0, 0)
	}
	if m.Kind == MoverTank && t.NoTanks {
		note(KindPresence, t.WithdrawalKm*1000, p.firstSeen(m, t.WithdrawalKm*1000))
	}
	if clean {
		p.recordAct(m, KindMovement, p.nearest(m), ExpectNoBreach)
	}
}

// penetration returns the first time at which m is past a boundary, and m's greatest depth past that boundary in
// metres. The boundary runs boundM from the line on m's own side. Times before `from` are ignored. If m never passes
// the boundary, `begins` is -1.
func (p *player) penetration(m *mover, boundM float64, from time.Duration) (begins time.Duration, deepest float64) {
	begins, deepest = -1, math.Inf(-1)
	for at := from; at <= p.s.Duration; at += 500 * time.Millisecond {
		place, there := m.where(at)
		if !there {
			continue
		}
		by := boundM - m.offLine(&p.s.Terms, place)
		if by > 0 && begins < 0 {
			begins = at
		}
		deepest = max(deepest, by)
	}
	return begins, deepest
}

// nearest returns the time at which m was detected nearest to the line, or its start time if it was never detected.
func (p *player) nearest(m *mover) time.Duration {
	best, when := math.Inf(1), m.At
	for _, g := range m.seen {
		place, _ := m.where(g.at)
		if d := math.Abs(m.offLine(&p.s.Terms, place)); d < best {
			best, when = d, g.at
		}
	}
	return when
}

// firstSeen returns the time of m's first detection less than boundM from the line, or 0 if there is none.
func (p *player) firstSeen(m *mover, boundM float64) time.Duration {
	var first time.Duration
	for _, g := range m.seen {
		place, _ := m.where(g.at)
		if m.offLine(&p.s.Terms, place) < boundM && (first == 0 || g.at < first) {
			first = g.at
		}
	}
	return first
}

func (p *player) recordAct(m *mover, kind Kind, at time.Duration, expect Expect) {
	place, _ := m.where(at)
	e := Event{
		ID: m.ID, Kind: kind, Class: m.class, Party: treaty.Party(m.Side), Time: p.time(at),
		Position: p.s.Terms.at(place),
		Expect:   expect, LastArrival: p.time(at),
	}
	e.LineM = fromLine(e.Position, p.line)
	by, nations := map[*sensor]bool{}, map[int]bool{}
	for _, g := range m.seen { // m.seen is grouped by sensor, and ordered by time within each group
		if g.markingsRead && (g.at-at).Abs() <= readWithin && !slices.Contains(e.Readers, g.by.nation) {
			e.Readers = append(e.Readers, g.by.nation)
		}
		if g.at < at || g.at > at+noticeWithin || by[g.by] {
			continue
		}
		by[g.by], nations[g.by.nation] = true, true
		e.LastArrival = max(e.LastArrival, p.time(g.at))
	}
	e.Heard, e.Nations = len(by), len(nations)
	p.truth = append(p.truth, e)
}

// offLine returns p's distance from the line in metres: positive on the mover's own side, negative beyond the line.
func (m *mover) offLine(t *Terms, p vec) float64 {
	_, off := t.fromPlane(p)
	return t.onSide(m.Side, off)
}
