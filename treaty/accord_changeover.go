package treaty

import (
	"cmp"
	"slices"
	"time"
)

// heldBefore is for how long before its founding an accord's terms hold. It is more than the time around a change for
// which both accords judge.
const heldBefore = time.Minute

// AroundChange is an accord as acts are judged by it: of one that follows another, what holds from its founding on
// holds for acts right before that too. Else it would have no line there, and could forbid nothing.
func (a *Accord) AroundChange() *Accord {
	if a.Follows.IsZero() {
		return a
	}
	b := *a
	b.Lines, b.Zones, b.Clauses = slices.Clone(a.Lines), slices.Clone(a.Zones), slices.Clone(a.Clauses)
	early := func(from *Time) {
		if *from == a.Founded {
			*from = a.Founded.Add(-heldBefore)
		}
	}
	for i := range b.Lines {
		early(&b.Lines[i].From)
	}
	for i := range b.Zones {
		early(&b.Zones[i].From)
	}
	for i := range b.Clauses {
		early(&b.Clauses[i].From)
	}
	return &b
}

// Carry is what notices that count in the ledger of another accord, the one before or the one that follows, are worth
// under this one. They hold for the same times, where their zone is the same in both. What was announced early enough
// there is so here, or an accord that asks for more notice would make breaches of exercises that everybody was told of.
func (a *Accord) Carry(other *Accord, notices []CountedNotice) (out []CountedNotice) {
	for _, n := range notices {
		if n.Notice.Zone != "" && !a.sameZone(other, n.Notice.Zone) {
			continue
		}
		out = append(out, n)
		if from, _ := other.NoticeCovers(&n.Notice, n.Since); from != 0 && n.Since != 0 {
			n.Notice.From, n.Since = from, 0
			out = append(out, n)
		}
	}
	return out
}

// sameZone reports whether a zone is the same place in two accords, from the later one's founding on.
func (a *Accord) sameZone(other *Accord, id string) bool {
	change := max(a.Founded, other.Founded)
	find := func(x *Accord) int { return slices.IndexFunc(x.Zones, func(z Zone) bool { return z.ID == id }) }
	i, k := find(a), find(other)
	if i < 0 || k < 0 {
		return false
	}
	y, z := &a.Zones[i], &other.Zones[k]
	switch {
	case max(y.From, change) != max(z.From, change) || y.Until != z.Until || (y.Band == nil) != (z.Band == nil):
		return false
	case y.Band == nil:
		return slices.Equal(y.Ring, z.Ring)
	}
	return *y.Band == *z.Band && slices.EqualFunc(a.linesFrom(change), other.linesFrom(change), func(l, m Line) bool {
		return max(l.From, change) == max(m.From, change) && l.Until == m.Until && slices.Equal(l.Vertices, m.Vertices)
	})
}

// linesFrom are the lines in force at a time or later, in their order.
func (a *Accord) linesFrom(t Time) []Line {
	ls := slices.DeleteFunc(slices.Clone(a.Lines), func(l Line) bool { return l.Until != 0 && l.Until <= t })
	slices.SortStableFunc(ls, func(l, m Line) int { return cmp.Compare(l.From, m.From) })
	return ls
}
