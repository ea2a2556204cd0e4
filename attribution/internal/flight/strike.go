package flight

import (
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/internal/motion"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Tolerances and limits for linking tracks to a blast.
const (
	// The object that caused a blast was last plotted at most diveBeforeS before the blast. Because the sensor's clock
	// may be off, the last plot may also be up to diveAfterS after the blast.
	diveBeforeS, diveAfterS = 12, 3
	// The object's course must lead to within diveNearM of the blast. The tolerance also includes both position errors,
	// and the distance that an acceleration of diveAccelMps2 could add after the last plot.
	diveNearM, diveAccelMps2 = 100, 2
	// diveHeightM is how far above the sensor the ground at the blast may be.
	diveHeightM = 100
	// legGapS is the longest gap between two consecutive tracks that may still be joined as one object's flight.
	legGapS = 20
	// If one sensor has two tracks at once for at least resolvedForS seconds, the tracks show different objects.
	resolvedForS = 5
	// maxLegs bounds the tracks of one nation that are considered when a flight is traced back from a blast.
	maxLegs = 64
)

// Strike is a flight that an honest nation tracked into a blast.
type Strike struct {
	Kind treaty.FlightKind
	// Passage is the flight's passage over the line, or nil if no chain of tracks leads back to one.
	Passage *Passage
	// LastPlots holds each nation's last plot of the flight.
	LastPlots []treaty.Ref
	Path      []treaty.Position
}

// StrikeOf returns the flight that ended in a blast, or nil (rule F5 in doc.go).
func (p *Picture) StrikeOf(blast *event.Event, w treaty.Watch) *Strike {
	counts := func(tr *track) bool { return tr.countsIn(w) }
	dives, flownOn := p.endedIn(divesInto(p.witnesses, blast, w), p.tracks, blast.Time, w)
	if honest(w, flownOn) > 0 {
		// A drone above the blast does not explain where a missile's tracks have ended.
		dives, flownOn = p.endedIn(fastTracks(divesInto(p.witnesses, blast, w)), fastTracks(p.tracks), blast.Time, w)
	}
	if honest(w, dives) == 0 || honest(w, flownOn) > 0 {
		return nil
	}
	m := measure(dives, blast.Time, w)
	s := &Strike{Kind: m.kind()}
	for i, tr := range dives { // the tracks are sorted by nation
		if i == 0 || dives[i-1].nation() != tr.nation() {
			s.LastPlots = append(s.LastPlots, tr.last().source.Ref)
		}
	}
	from := motion.Later(blast.Time, -pathBeforeS)
	legs, g := p.traceBack(dives, w, counts)
	// The last seconds of a munition's dive can pass for a shell's fall. The passage then decides.
	if g != nil && g.Kind != 0 && (s.Kind != 0 || g.Kind.IsMunition()) && blast.Time.Sub(g.Time) <= event.Lookback &&
		!ambiguous(p.withOmitted(legs.tracks, w), w) && !p.isFlock(g, legs.tracks) {
		s.Passage, s.Kind, from, dives = g, g.Kind, g.Time, legs.tracks
	}
	if s.Kind == 0 {
		return nil
	}
	s.Path = path(dives, from, blast.Time, w)
	return s
}

// MayBeStrike reports whether a blast is a strike, or an honest nation tracked a munition or a lost drone into it.
// Another object that flies on nearby leaves the strike unproven, but does not make the blast a shell's.
func (p *Picture) MayBeStrike(blast *event.Event, w treaty.Watch) bool {
	dives := divesInto(p.tracks, blast, w)
	ended, _ := p.endedIn(dives, p.tracks, blast.Time, w)
	fast, lost := measure(fastTracks(dives), blast.Time, w), measure(ended, blast.Time, w)
	if fast.kind().IsMunition() || honest(w, ended) > 0 && lost.kind() != 0 {
		return true
	}
	return p.StrikeOf(blast, w) != nil
}

// divesInto returns those of the tracks that show flying objects, and end in a blast.
func divesInto(tracks []*track, blast *event.Event, w treaty.Watch) (dives []*track) {
	for _, tr := range tracks {
		if tr.endsIn(blast) && tr.countsIn(w) && tr.flies() {
			dives = append(dives, tr)
		}
	}
	return dives
}

// countsIn reports whether the track is a watcher's, and ends with a plot that was sealed on time.
func (tr *track) countsIn(w treaty.Watch) bool {
	return w.Counts(tr.nation()) && tr.last().source.Independent
}

// endsIn reports whether the track's last plots lead to a blast.
func (tr *track) endsIn(blast *event.Event) bool {
	l, c := tr.last(), &tr.course
	gap := motion.Elapsed(l.t, blast.Time)
	if gap > diveBeforeS || gap < -diveAfterS || len(tr.plots) < 3 {
		return false
	}
	gap = max(0, gap)
	if !tr.mayBeDownAfter(gap) {
		return false
	}
	blastSigma := math.Sqrt(float64(max(blast.Covariance.EE, blast.Covariance.NN))) / 1000
	near := diveNearM + gate(blastSigma, num.Norm3(c.Sigma(blast.Time), c.Bias, 0), c.Speed()) - minGateM
	return distance(c.At(blast.Time), surface(blast.Position)) <= near+float64(diveAccelMps2/2*num.Sq(gap))
}

// mayBeDownAfter reports whether the track's object can have reached the ground the given seconds after its last plot.
func (tr *track) mayBeDownAfter(s float64) bool {
	return !tr.last().hasHeight || tr.last().height <= diveHeightM+num.Mul(tr.course.Speed(), s+1)
}

// fastTracks returns the tracks that end at a munition's speed.
func fastTracks(tracks []*track) []*track {
	return slices.DeleteFunc(slices.Clone(tracks), func(tr *track) bool { return tr.course.Speed() < fastSpeedMps })
}

// endedIn divides the tracks that end in a blast at time t into those whose objects ended there too, and those whose
// objects flew on. Each track is tested by itself, because a liar can invent one that leads from any object to the blast.
func (p *Picture) endedIn(dives, others []*track, t treaty.Time, w treaty.Watch) (ended, flownOn []*track) {
	for _, tr := range dives {
		if p.fliesOn(tr, others, t, w) {
			flownOn = append(flownOn, tr)
		} else {
			ended = append(ended, tr)
		}
	}
	return ended, flownOn
}

// fliesOn reports whether an object kept flying after time t, although its track `lost` ended. At least one honest
// nation must have continued to track the object, in one of the tracks in `others`.
func (p *Picture) fliesOn(lost *track, others []*track, t treaty.Time, w treaty.Watch) bool {
	var by []treaty.Nation
	for _, tr := range others {
		if motion.Elapsed(t, tr.last().t) <= diveAfterS || slices.Contains(by, tr.nation()) || !w.Counts(tr.nation()) {
			continue
		}
		if tr.passesPlot(lost.last()) && !p.mayBeStray(tr) {
			by = append(by, tr.nation())
		}
	}
	return w.Honest(by) > 0
}

// legs is a graph of the tracks that may be consecutive parts of one flight into a blast. The tracks that end in the
// blast itself come first, and the field `dives` is their number.
type legs struct {
	passageOf map[*crossing]*Passage

	tracks  []*track
	dives   int
	earlier [][]int // for each track, the indices of the tracks that it may continue
}

// traceBack follows a flight backwards from a blast. It starts with `dives`, the tracks that end in the blast, and
// repeatedly adds earlier tracks that may show the same object. It stops as soon as the tracks lead to a passage,
// because every further step may bring in the tracks of another object nearby.
func (p *Picture) traceBack(dives []*track, w treaty.Watch, counts func(*track) bool) (*legs, *Passage) {
	g := &legs{passageOf: p.passageOf, tracks: slices.Clone(dives), dives: len(dives), earlier: make([][]int, len(dives))}
	taken := map[treaty.Nation]int{}
	for i := 0; i < len(g.tracks); {
		if found := g.passage(w); found != nil {
			return g, found
		}
		for end := len(g.tracks); i < end; i++ {
			if len(g.tracks[i].crossings) == 0 {
				g.extend(i, p.witnesses, counts, taken)
			}
		}
	}
	return g, g.passage(w)
}

// extend adds to g the earlier tracks that may show the same object as g.tracks[i]. The map `taken` counts how many
// tracks of each nation have been added.
func (g *legs) extend(i int, all []*track, counts func(*track) bool, taken map[treaty.Nation]int) {
	for _, tr := range all {
		if !tr.precedes(g.tracks[i]) || !counts(tr) {
			continue
		}
		k := slices.Index(g.tracks, tr)
		if k < 0 && taken[tr.nation()] < maxLegs {
			taken[tr.nation()]++
			k, g.tracks, g.earlier = len(g.tracks), append(g.tracks, tr), append(g.earlier, nil)
		}
		if k >= 0 {
			g.earlier[i] = append(g.earlier[i], k)
		}
	}
}

// precedes reports whether the later track `next` may show the same object as tr. Tracks that overlap in time must
// coincide at both ends of the overlap. If there is a gap between them, each track's course must extrapolate across the
// gap to the other track.
func (tr *track) precedes(next *track) bool {
	begin := next.first()
	gap := motion.Elapsed(tr.last().t, begin.t)
	switch {
	case tr.first().t >= begin.t || gap > legGapS:
		return false
	case gap > 0:
		end, start := tr.last(), fit(next.plots[:min(len(next.plots), fitPlots)])
		return distance(tr.course.At(begin.t), begin.at) <= courseGate(&tr.course, begin.t, begin.sigma()) &&
			distance(start.At(end.t), end.at) <= courseGate(&start, end.t, end.sigma())
	case tr.last().t < next.last().t:
		return tr.passesPlot(begin) && next.passesPlot(tr.last())
	}
	return tr.passesPlot(begin) && tr.passesPlot(next.last())
}

// ambiguous reports whether the tracks show more than one object. That is so if one sensor of an honest nation
// had two of them at the same time.
func ambiguous(tracks []*track, w treaty.Watch) bool {
	var twice []*track
	for i, a := range tracks {
		if slices.ContainsFunc(tracks[:i], func(b *track) bool {
			return a.sensor == b.sensor &&
				motion.Elapsed(max(a.first().t, b.first().t), min(a.last().t, b.last().t)) >= resolvedForS
		}) {
			twice = append(twice, a)
		}
	}
	return honest(w, twice) > 0
}

// passage returns the passage to which the tracks lead back from the blast, or nil. A chain of tracks proves the link
// only if no liar contributed to it. The function therefore collects chains of which no two share a nation, so that
// each liar can spoil only one. It succeeds when the chains outnumber the possible liars among their nations. It first
// tries the chains that consist of one nation's tracks.
func (g *legs) passage(w treaty.Watch) *Passage {
	var spent []treaty.Nation
	chains, in := map[*Passage]int{}, map[*Passage][]treaty.Nation{}
	take := func(may func(treaty.Nation) bool) (found *Passage, enough bool) {
		found, used := g.chain(func(k treaty.Nation) bool { return may(k) && !slices.Contains(spent, k) })
		slices.Sort(used)
		used = slices.Compact(used)
		spent, in[found] = append(spent, used...), append(in[found], used...)
		chains[found]++
		return found, found != nil && chains[found] > liars(w, in[found])
	}
	for _, k := range nationsOf(g.tracks, (*track).nation) {
		if found, enough := take(func(o treaty.Nation) bool { return o == k }); enough {
			return found
		}
	}
	for {
		if found, enough := take(func(treaty.Nation) bool { return true }); enough || found == nil {
			return found
		}
	}
}

// chain finds the shortest chain of tracks from the blast back to a passage, and returns that passage and the chain's
// nations. It uses only the tracks of nations that satisfy the given predicate.
func (g *legs) chain(may func(treaty.Nation) bool) (*Passage, []treaty.Nation) {
	next := map[int]int{} // each track's successor towards the blast; -1 for the last
	var queue []int
	visit := func(i, from int) {
		if _, seen := next[i]; !seen && may(g.tracks[i].nation()) {
			next[i], queue = from, append(queue, i)
		}
	}
	for i := range g.dives {
		visit(i, -1)
	}
	for ; len(queue) > 0; queue = queue[1:] {
		i := queue[0]
		if cs := g.tracks[i].crossings; len(cs) > 0 && g.passageOf[cs[len(cs)-1]] != nil {
			var nations []treaty.Nation
			for ; i >= 0; i = next[i] {
				nations = append(nations, g.tracks[i].nation())
			}
			return g.passageOf[cs[len(cs)-1]], nations
		}
		for _, k := range g.earlier[i] {
			visit(k, i)
		}
	}
	return nil, nil
}
