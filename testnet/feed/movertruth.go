package feed

import (
	"math"
	"slices"
	"time"

	"truceline/treaty"
)

// What movers do. It is written into no scenario: it follows from their paths and the accord.
const (
	KindCrossing Kind = "crossing" // being on the other side of the line
	KindFlight   Kind = "flight"   // a drone where none may fly
	KindPresence Kind = "presence" // a tank in its own side's withdrawal zone
	KindMovement Kind = "movement" // going and standing as everybody may
)

const (
	noticeWithin = 30 * time.Second
	readWithin   = time.Minute
	clearlyM     = 100 // who goes less far than this over a bound has perhaps not gone over it
)

// moves reports whether the event is what a mover did, or a passage.
func (e *Event) moves() bool {
	return e.Kind == KindCrossing || e.Kind == KindFlight || e.Kind == KindPresence || e.Kind == KindMovement ||
		e.Kind == KindPassage
}

// acts writes down the truth about a mover: what it did that it may not, or else that it did nothing of that, when it
// was seen nearest to the line.
func (p *player) acts(m *mover) {
	if m.With != "" {
		return
	}
	t := &p.s.Terms
	clean := true
	note := func(kind Kind, boundM float64, from time.Duration) {
		begins, deepest := p.over(m, boundM, from)
		if deepest <= 0 {
			return
		}
		clean = false
		expect := ExpectBreach
		if deepest < clearlyM {
			expect = ExpectOpen
		}
		p.act(m, kind, begins, expect)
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
		p.act(m, KindMovement, p.nearest(m), ExpectNoBreach)
	}
}

// over is when, from a moment on, a mover first is nearer to the line than a bound, or beyond the line, and how far
// over the bound it ever is, m. The bound is metres from the line on the mover's own side.
func (p *player) over(m *mover, boundM float64, from time.Duration) (begins time.Duration, deepest float64) {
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

// nearest is when anybody saw a mover nearest to the line; when it set out if nobody ever did.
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

// firstSeen is when anybody first saw a mover nearer to the line than a bound; 0 if nobody ever did.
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

func (p *player) act(m *mover, kind Kind, at time.Duration, expect Expect) {
	place, _ := m.where(at)
	e := Event{
		ID: m.ID, Kind: kind, Class: m.class, Party: treaty.Party(m.Side), Time: p.time(at),
		Position: p.s.Terms.at(place),
		Expect:   expect, LastArrival: p.time(at),
	}
	e.LineM = fromLine(e.Position, p.line)
	by, nations := map[*sensor]bool{}, map[int]bool{}
	for _, g := range m.seen { // of each sensor's in turn, by time
		if g.read && (g.at-at).Abs() <= readWithin && !slices.Contains(e.Readers, g.by.nation) {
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

// offLine is how far a point is from the line on the mover's own side, m; below 0 it is beyond.
func (m *mover) offLine(t *Terms, p vec) float64 {
	_, off := t.read(p)
	return t.onSide(m.Side, off)
}
