package treaty

import (
	"cmp"
	"slices"
	"time"
)

// termsLeadTime is how long before its founding a successor's lines, zones and clauses already apply. Around the change
// of accord there is a short period in which both accords judge acts, and termsLeadTime is longer than that period.
const termsLeadTime = time.Minute

// AroundChange returns the accord to use for judging acts. For a successor it returns a copy in which the lines, zones
// and clauses that begin at the founding begin termsLeadTime earlier. Without that shift, the successor could not judge
// an act that happened just before it took over.
func (a *Accord) AroundChange() *Accord {
	if a.Follows.IsZero() {
		return a
	}
	b := *a
	b.Lines, b.Zones, b.Clauses = slices.Clone(a.Lines), slices.Clone(a.Zones), slices.Clone(a.Clauses)
	early := func(from *Time) {
		if *from == a.Founded {
			*from = a.Founded.Add(-termsLeadTime)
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

// Carry converts notices that count under a predecessor or successor (the argument `other`) into notices under the
// receiver. It drops a notice whose zone differs between the two accords.
//
// A notice that was filed early enough for the other accord stays valid, even if the receiver requires earlier filing.
// Otherwise the change of accord could turn an announced exercise into a breach.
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

// sameZone reports whether a zone covers the same area in both accords, from the later accord's founding on.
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

// linesFrom returns the lines in force at t or later, sorted by their start.
func (a *Accord) linesFrom(t Time) []Line {
	ls := slices.DeleteFunc(slices.Clone(a.Lines), func(l Line) bool { return l.Until != 0 && l.Until <= t })
	slices.SortStableFunc(ls, func(l, m Line) int { return cmp.Compare(l.From, m.From) })
	return ls
}
