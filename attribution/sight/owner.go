package sight

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Whose a thing is only its markings tell, and who reads them often does not see it do what it may not. So his word
// must be brought to the right thing: a drone that may fly must not lend its markings to one that may not, two
// kilometres on.

// where is a track's course at a moment, straight on from its nearest plot; false where the sensor did not follow it
// then.
func (tr *track) where(t treaty.Time) (c course, ok bool) {
	i, _ := slices.BinarySearchFunc(tr.plots, t, func(p plot, t treaty.Time) int { return cmp.Compare(p.t, t) })
	if i == len(tr.plots) || i > 0 && t.Sub(tr.plots[i-1].t) < tr.plots[i].t.Sub(t) {
		i--
	}
	gap, far := t.Sub(tr.plots[i].t), smooth
	if mostTakenFor(tr.plots) == treaty.ClassPerson {
		far = walkerLost
	}
	if gap.Abs() > far {
		return c, false
	}
	c = tr.at(i)
	c.x, c.y = c.x+num.Mul(c.vx, seconds(gap)), c.y+num.Mul(c.vy, seconds(gap))
	return c, true
}

// readOn reports whether a mark was read where a track was at that very moment, within nearby and what both are off by.
func (m *sighting) readOn(w *watcher, tr *track) (yes, followed bool) {
	c, ok := tr.where(m.t)
	if !ok {
		return false, false
	}
	o := w.frame.Earth(c.x, c.y).Sub(m.place)
	return num.Norm3(o[0], o[1], o[2]) <= nearby+num.Mul(wholeWay, math.Sqrt(c.ee+c.nn+m.off2)), true
}

// meant reports whether a mark was read on the thing that an act is about, as far as the act's own sensor can tell: that
// read the same, or saw nothing else there on which it may have been read.
func (a *Act) meant(m *sighting) (yes, followed bool) {
	if yes, followed = m.readOn(a.by, a.track); !yes || a.track.owner >= 0 {
		return yes && a.track.owner == m.owner, followed
	}
	for _, tr := range a.by.tracks {
		if len(tr.plots) < confirmed || !a.track.another(tr) {
			continue
		}
		if other, _ := m.readOn(a.by, tr); other {
			return false, true
		}
	}
	return true, true
}

// another reports whether a track is another thing, whose markings would say nothing of this one: not this one lost and
// found again, and not its company.
func (tr *track) another(o *track) bool {
	return flies(tr.last().class) == flies(o.last().class) && o.plots[0].t < tr.last().t &&
		tr.plots[0].t < o.last().t && !tr.goesWith(o)
}

// ownerClue is a mark, and how many nations who followed the thing then say that it was read on it, or on something
// else. Few follow it for long, so it is not asked that more than may lie say yes: that would cost one finding in
// twenty.
type ownerClue struct {
	sighting
	yes, no int
}

func (g *JointAct) read(m *sighting) ownerClue {
	t := ownerClue{sighting: *m}
	for i := range g.Acts {
		switch meant, followed := g.Acts[i].meant(m); {
		case meant:
			t.yes++
		case followed:
			t.no++
		}
	}
	return t
}

// Owner is whose it was, an index into the accord's parties: who enough nations say, and no more than may lie say
// otherwise; else -1. A mark counts where most of those who followed this very thing say that it was read on it, and no
// more than may lie deny it.
func (g *JointAct) Owner(need int) int {
	var by [2][]treaty.Nation
	for i := range g.owned {
		if m := &g.owned[i]; m.Sealed && m.no <= need && !slices.Contains(by[m.owner], m.Nation) {
			by[m.owner] = append(by[m.owner], m.Nation)
		}
	}
	for x := range by {
		if len(by[x]) >= need+event.Backing && len(by[1-x]) <= need {
			return x
		}
	}
	return -1
}

// Contradicting returns how many nations followed the thing in a way that contradicts an owner's markings: from the
// other party's ground towards the owner's. For a drone, which crosses the line unseen more easily, either half of
// that is enough, unless it was seen to take off.
func (j *Finder) Contradicting(g *JointAct, owner int) (nations int) {
	for i := range g.Acts {
		a := &g.Acts[i]
		first, last := &a.track.plots[0], a.track.last()
		land := j.atlas.At(&a.by.frame, first.t)
		inward := land.Depth(last.at, owner)-land.Depth(first.at, owner) >= leastAdvance
		foreign := a.track.home == 1-owner
		if foreign && inward || flies(a.class) && (foreign || inward && !a.track.tookOff()) {
			nations++
		}
	}
	return nations
}
