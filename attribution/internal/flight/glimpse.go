package flight

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// A drone that crosses low is seen by few sensors, and briefly. It must still count as an open passage, or its return at
// a greater height would be laid to the other party (rule F5).

const (
	// A track's end is a glimpse if its course meets the line within glimpseReach metres and glimpseTime seconds.
	glimpseReach, glimpseTime = 2000, 150
	// Glimpses of one thing lead to the line within sameGlimpse seconds of each other. Each lies within glimpseNear
	// metres of the other's course, and glimpseDrift m/s more for the time between them.
	sameGlimpse, glimpseNear, glimpseDrift = 90, 200, 8
	// stayMargin is how long around an extrapolated crossing others must have seen it stay on its side, in seconds.
	stayMargin = 10
)

// findGlimpses adds the open passages that too few nations followed over the line.
func (p *Picture) findGlimpses(land *tiles) {
	var all []*crossing
	count := map[treaty.Nation]int{}
	for _, tr := range p.tracks {
		own := slices.DeleteFunc(slices.Clone(tr.crossings), func(c *crossing) bool { return c.passage != nil })
		own = append(own, tr.glimpse(land, true), tr.glimpse(land, false))
		for _, c := range own {
			if c != nil && p.party(c.to) != "" && count[c.nation()] < maxCrossings && tr.flies() && !p.partOfPassage(c) {
				count[c.nation()]++
				all = append(all, c)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *crossing) int { return cmp.Compare(a.t, b.t) })
	used := map[*crossing]bool{}
	for _, seed := range all {
		if used[seed] {
			continue
		}
		var group []*crossing
		for _, c := range all {
			if math.Abs(elapsed(seed.t, c.t)) <= sameGlimpse && c.to == seed.to && seed.leadsTo(c) && c.leadsTo(seed) {
				group = append(group, c)
			}
		}
		if p.noteGlimpsed(seed, group) {
			for _, c := range group {
				used[c] = true
			}
		}
	}
}

// leadsTo reports whether the course of one glimpse passes the plot of another. The false tracks of many radars must not
// add up to a flight.
func (c *crossing) leadsTo(o *crossing) bool {
	own, p := fit(c.track.around(c.before.t, fitPlots)), o.before
	drift := num.Mul(glimpseDrift, math.Abs(elapsed(c.before.t, p.t)))
	return distance(own.at(p.t), p.at) <= glimpseNear+drift+gate(own.bias, p.sigma(), 0)
}

// noteGlimpsed adds an open passage if over e nations have glimpsed it, and reports whether it did.
func (p *Picture) noteGlimpsed(seed *crossing, group []*crossing) bool {
	nations := nationsOf(group, (*crossing).nation)
	if len(nations) < 2 {
		return false
	}
	at := seed.position()
	w, e := p.watchAt(at, seed.t, nations)
	var tracks []*track
	for _, c := range group {
		if len(nations) > e && w.Counts(c.nation()) && !p.stayed(c, w, e) {
			tracks = append(tracks, c.track)
		}
	}
	if len(nationsOf(tracks, (*track).nation)) <= e {
		return false
	}
	m := measure(tracks, seed.t, e)
	kind := m.kind()
	if kind != 0 {
		p.Open = append(p.Open, treaty.Passage{
			Time: seed.t, Position: at, Kind: kind, CameFrom: p.party(seed.from), Towards: p.party(seed.to),
		})
	}
	return true
}

// glimpse returns the crossing that the track's course leads to from its end, or comes from at its beginning; or nil.
func (tr *track) glimpse(land *tiles, atEnd bool) *crossing {
	ps := tr.plots[:min(len(tr.plots), fitPlots)]
	tip := ps[0]
	if atEnd {
		ps = tr.plots[max(0, len(tr.plots)-fitPlots):]
		tip = tr.last()
	}
	first, last := ps[0], ps[len(ps)-1]
	rate := (last.depth - first.depth) / elapsed(first.t, last.t)
	if noise := tip.noise / elapsed(first.t, last.t); math.Abs(tip.depth) > glimpseReach || math.Abs(rate) < 1+noise+noise {
		return nil
	}
	until := -tip.depth / rate // seconds from the tip to the line
	if math.Abs(until) > glimpseTime || (until > 0) != atEnd && tip.side != ground.Unsure {
		return nil
	}
	c, t := fit(ps), land.at(tr.sensor, tip)
	g := &crossing{track: tr, t: later(tip.t, until), before: tip, after: tip}
	g.at = c.at(g.t)
	if g.from, g.to = t.air.Sides(t.frame.FromECEF(tip.at)); until < 0 {
		g.from, g.to = g.to, g.from
	}
	if distance(g.at, tip.at) > num.Mul(2, glimpseReach) {
		return nil
	}
	return g
}

// partOfPassage reports whether a glimpse is of something that over e nations followed over the line at about that time.
func (p *Picture) partOfPassage(c *crossing) bool {
	return slices.ContainsFunc(p.followed, func(g *Passage) bool {
		if math.Abs(elapsed(g.Time, c.t)) > sameGlimpse || distance(g.middle.at, c.at) > num.Mul(2, glimpseReach) {
			return false
		}
		same := slices.DeleteFunc(g.tracks(), func(tr *track) bool { return !tr.passesPlot(c.before) })
		return len(nationsOf(same, (*track).nation)) > g.Resilience
	})
}

// stayed reports whether over e nations followed the thing of a glimpse through the time of its extrapolated crossing,
// and saw it stay on its side.
func (p *Picture) stayed(c *crossing, w treaty.Watch, e int) bool {
	if c.before != c.after {
		return false
	}
	from, until := min(c.before.t, later(c.t, -stayMargin)), max(c.before.t, later(c.t, stayMargin))
	var by []treaty.Nation
	for _, tr := range p.tracks {
		if !tr.covers(from, 0) || !tr.covers(until, 0) || slices.Contains(by, tr.nation()) || !tr.passesPlot(c.before) {
			continue
		}
		leaves := func(q *plot) bool { return q.side == ground.Unsure || q.side != c.before.side }
		if w.Counts(tr.nation()) && !slices.ContainsFunc(tr.plots[tr.index(from):tr.index(until)], leaves) {
			by = append(by, tr.nation())
		}
	}
	return len(by) > e
}
