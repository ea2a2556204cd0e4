package flight

import (
	"cmp"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/internal/motion"
	"truceline/attribution/num"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// Passage is one object's flight over a line, as tracked by at least two honest nations.
type Passage struct {
	treaty.Passage
	// Watch lists the nations whose evidence counts at the crossing point. Watch.Resilience, the number of them that
	// may lie, is set even if the accord names no watchers.
	Watch treaty.WatcherSet
	// Nations lists the nations that tracked the object over the line. Contributors lists those of them that sealed
	// their plots before they could have copied them. Both are sorted.
	Nations, Contributors []treaty.Nation
	Modalities            []treaty.Modality

	crossings []*crossing // at most one per sensor
	best      []*crossing // one per nation
	middle    *crossing
	signs     []*event.Evidence // non-radar evidence of a drone, one report per nation
}

// maxCrossings bounds how many of one nation's tracked crossings of the line a Picture holds in one area. The limit is
// four times as many as the busiest nation needs on the whole line, on a day of 20,000 passages.
const maxCrossings = 2048

// findPassages groups the crossings into passages (rule F2 in doc.go), starting with the crossing that most nations
// confirm.
func (p *Picture) findPassages() {
	if !p.accord.FollowsFlights() {
		return
	}
	all := p.crossings()
	p.passageOf = map[*crossing]*Passage{}
	near := neighbours(all)
	support, order := make([]int, len(all)), make([]int, len(all))
	for i := range all {
		support[i], order[i] = len(nationsOf(near[i], (*crossing).nation)), i
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return cmp.Or(cmp.Compare(support[b], support[a]), cmp.Compare(all[a].sigma, all[b].sigma))
	})
	for _, i := range order {
		if p.passageOf[all[i]] != nil || support[i] < 2 {
			continue
		}
		g := p.gather(all[i], near[i])
		if g == nil {
			continue
		}
		twin := slices.IndexFunc(p.followed, g.repeats)
		owner := g
		if twin >= 0 {
			owner = p.followed[twin]
		} else {
			p.followed = append(p.followed, g)
		}
		for _, c := range g.crossings {
			p.passageOf[c] = owner
		}
	}
	slices.SortStableFunc(p.followed, func(a, b *Passage) int { return cmp.Compare(a.Time, b.Time) })
	for _, g := range p.followed {
		m := measure(g.tracks(), g.Time, g.Watch)
		g.Kind = m.kind()
		if g.Kind.IsMunition() && p.whole != nil {
			if whole := measure(p.withOmitted(g.tracks(), g.Watch), g.Time, g.Watch); !whole.kind().IsMunition() {
				g.Kind = whole.kind()
			}
		}
		if g.Kind == 0 {
			continue
		}
		if m.speed < birdSpeedMps {
			g.signs = p.signsOf(g)
		}
		if m.speed >= birdSpeedMps || g.isDrone() {
			p.Passages = append(p.Passages, g)
		}
	}
}

// crossings returns the crossings onto a party's ground, sorted by time. It skips tracks of only two plots, which may
// be false alarms.
func (p *Picture) crossings() (all []*crossing) {
	count := map[event.Watcher]int{}
	for _, tr := range p.witnesses {
		for _, c := range tr.crossings {
			if len(tr.plots) < 3 || p.party(c.to) == "" || !tr.flies() {
				continue
			}
			by := event.WatcherOf(p.atlas.Watches, tr.nation(), c.after.source.Detection)
			if count[by]++; count[by] > maxCrossings {
				p.Dropped = append(p.Dropped, tr.around(c.t, 1)[0].source)
			} else {
				all = append(all, c)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *crossing) int { return cmp.Compare(a.t, b.t) })
	return all
}

// neighbours returns, for each crossing, the crossings that may be of the same object, itself included. If an object
// crosses at a shallow angle, sensors disagree widely on the crossing point. Two crossings therefore match if each
// one's track passes through the other's crossing point.
func neighbours(byTime []*crossing) [][]*crossing {
	near := make([][]*crossing, len(byTime))
	for i, a := range byTime {
		near[i] = append(near[i], a)
		for k := i + 1; k < len(byTime) && event.Within(a.t, byTime[k].t, sameshot.SightingWindow); k++ {
			b := byTime[k]
			if v := a.at.Sub(b.at); a.from != b.from || a.to != b.to || v.Dot(v) > num.Sq(sameshot.PassageReach) {
				continue
			}
			if a.track.sensor != b.track.sensor &&
				a.track.passes(b.t, b.at, b.sigma) && b.track.passes(a.t, a.at, a.sigma) {
				near[i], near[k] = append(near[i], b), append(near[k], a)
			}
		}
	}
	return near
}

// gather forms a passage from the crossing `seed` and the nearby crossings that belong to no passage yet. It returns
// nil unless those crossings come from enough nations to include two honest ones.
func (p *Picture) gather(seed *crossing, near []*crossing) *Passage {
	w := p.watchAt(seed.position(), seed.t, nationsOf(near, (*crossing).nation))
	near = slices.DeleteFunc(slices.Clone(near), func(c *crossing) bool {
		return p.passageOf[c] != nil || !w.Counts(c.nation())
	})
	slices.SortStableFunc(near, func(a, b *crossing) int {
		return cmp.Compare(seed.separationM(a), seed.separationM(b))
	})
	g := &Passage{Watch: w}
	for _, c := range near {
		if !g.hasSensor(c.track.sensor) {
			g.crossings = append(g.crossings, c)
		}
	}
	g.Nations = nationsOf(g.crossings, (*crossing).nation)
	if w.Honest(g.Nations) < event.Backing {
		return nil
	}
	g.chooseBest()
	g.Passage = treaty.Passage{
		Time: g.middle.t, Position: g.middle.position(), CameFrom: p.party(seed.from), Towards: p.party(seed.to),
	}
	return g
}

// separationM returns how far apart two crossings are in space and time, in metres. Their time difference counts as the
// distance that the object flies in that time.
func (c *crossing) separationM(o *crossing) float64 {
	return num.Norm3(distance(c.at, o.at), num.Mul(c.track.course.Speed(), motion.Elapsed(c.t, o.t)), 0)
}

func (g *Passage) hasSensor(s *sensor) bool {
	return slices.ContainsFunc(g.crossings, func(c *crossing) bool { return c.track.sensor == s })
}

// chooseBest selects one crossing per nation. It prefers a crossing whose plots were sealed before they could have been
// copied from another nation. Among equals it takes the crossing that was complete first, so that later evidence does
// not change the choice. It sets g.middle to the selected crossing nearest to all others.
func (g *Passage) chooseBest() {
	for _, k := range g.Nations {
		var best *crossing
		for _, c := range g.crossings {
			if c.nation() == k && (best == nil || c.sealed() && !best.sealed() ||
				c.sealed() == best.sealed() && c.after.t < best.after.t) {
				best = c
			}
		}
		g.best = append(g.best, best)
		if best.sealed() {
			g.Contributors, g.Modalities = append(g.Contributors, k), append(g.Modalities, best.track.sensor.modality)
		}
	}
	slices.Sort(g.Modalities)
	g.Modalities = slices.Compact(g.Modalities)
	least := 0.0
	for _, c := range g.best {
		sum := 0.0
		for _, o := range g.best {
			sum += distance(c.at, o.at)
		}
		if g.middle == nil || sum < least {
			g.middle, least = c, sum
		}
	}
}

// repeats reports whether g duplicates an earlier passage: the two are close, and no honest nation has a sensor that
// saw them as two objects. This keeps one flight from becoming two breaches when sensors disagree on its position, or
// when liars add false reports between the differing positions.
func (g *Passage) repeats(earlier *Passage) bool {
	// `highest` is an upper bound on any flight's height, in metres. The distance allowed below grows with the height,
	// so this bound rejects distant passages without the cost of measuring their height.
	const highest = 50_000
	if g.Towards != earlier.Towards || !event.Within(g.Time, earlier.Time, sameshot.SightingWindow) ||
		distance(g.middle.at, earlier.middle.at) > sameshot.PassageReach+highest {
		return false
	}
	// A radar that measures no elevation can misplace a flight horizontally by as much as the flight's height.
	height := measure(earlier.tracks(), earlier.Time, earlier.Watch).height
	if distance(g.middle.at, earlier.middle.at) > sameshot.PassageReach+max(0, height) {
		return false
	}
	resolved := slices.DeleteFunc(slices.Clone(g.crossings), func(c *crossing) bool {
		return !earlier.hasSensor(c.track.sensor)
	})
	return g.Watch.Honest(nationsOf(resolved, (*crossing).nation)) == 0
}

// tracks returns the tracks of all the passage's crossings.
func (g *Passage) tracks() (tracks []*track) {
	for _, c := range g.crossings {
		tracks = append(tracks, c.track)
	}
	return tracks
}

// A passage's published path runs from pathBeforeS before the crossing to pathAfterS after it, as far as it was
// tracked.
const pathBeforeS, pathAfterS = 60, 30

// Flight returns the passage as an assessment describes it.
func (g *Passage) Flight() *treaty.Flight {
	return &treaty.Flight{
		Act: treaty.ActPassage, Kind: g.Kind, CameFrom: g.CameFrom, Towards: g.Towards,
		Path: path(g.tracks(), motion.Later(g.Time, -pathBeforeS), motion.Later(g.Time, pathAfterS), g.Watch),
	}
}

// Event returns the passage as an event. The event's detections (Members) are each nation's plots just before and after
// the line.
func (g *Passage) Event() event.Event {
	variance := num.Sq(g.middle.sigma)
	e := event.Event{
		Act: treaty.ActPassage, ClassGuess: g.Kind.Class(), Time: g.Time, TimeSigma: 1e9, Position: g.Position,
		Covariance: event.RoundCovariance([3][3]float64{{variance}, {0, variance}}), Nations: g.Nations,
		Score: float64(len(g.Nations)), Misfit: 1, LatestArrival: g.Time.Add(sameshot.SightingWindow),
	}
	e.Mixture = []event.Component{{
		Weight: treaty.Certain, Time: e.Time, Position: e.Position, Covariance: e.Covariance,
	}}
	for _, c := range g.best {
		e.Members = append(e.Members, c.before.source.Ref, c.after.source.Ref)
	}
	for _, s := range g.signs {
		e.Corroborating = append(e.Corroborating, s.Ref)
	}
	slices.SortFunc(e.Members, treaty.Ref.Compare)
	slices.SortFunc(e.Corroborating, treaty.Ref.Compare)
	e.Members = slices.Compact(e.Members)
	return e
}

// Find returns the passage that corresponds to the event e, or nil.
func (p *Picture) Find(e *event.Event) (found *Passage) {
	cites, most := treaty.NewCites(e.Members), 0.0
	for _, g := range p.Passages {
		if !event.Within(g.Time, e.Time, sameshot.SightingWindow) {
			continue
		}
		// One detection can hold a trajectory that crosses the line and comes back. It then matches two passages
		// equally well, and the passage nearer in time wins.
		m := event.Match(g.Event().Members, cites)
		nearer := found != nil && g.Time.Sub(e.Time).Abs() < found.Time.Sub(e.Time).Abs()
		if m >= sameshot.MinOverlap && (m > most || m == most && nearer) {
			found, most = g, m
		}
	}
	return found
}
