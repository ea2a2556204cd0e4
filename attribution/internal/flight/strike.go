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
)

// Strike is a flight that an honest nation tracked into a blast.
type Strike struct {
	Kind treaty.FlightKind
	// Passage is the flight's passage over the line, or nil unless the tracks prove where it came from.
	Passage *Passage
	// LastPlots holds each nation's last plot of the flight.
	LastPlots []treaty.Ref
	Path      []treaty.Position
}

// StrikeOf returns the flight that ended in a blast, or nil (rule F5 in doc.go).
func (p *Picture) StrikeOf(blast *event.Event, w treaty.WatcherSet) *Strike {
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
	// The last seconds of a munition's dive can pass for a shell's fall. The passage then decides.
	if g, legs := p.originOf(dives, blast.Time, w); g != nil && (s.Kind != 0 || g.Kind.IsMunition()) {
		s.Passage, s.Kind, from, dives = g, g.Kind, g.Time, legs
	}
	if s.Kind == 0 {
		return nil
	}
	s.Path = path(dives, from, blast.Time, w)
	return s
}

// MayBeStrike reports whether a blast is a strike, or an honest nation tracked a munition or a lost drone into it.
// Another object that flies on nearby leaves the strike unproven, but does not make the blast a shell's.
func (p *Picture) MayBeStrike(blast *event.Event, w treaty.WatcherSet) bool {
	dives := divesInto(p.tracks, blast, w)
	ended, _ := p.endedIn(dives, p.tracks, blast.Time, w)
	fast, lost := measure(fastTracks(dives), blast.Time, w), measure(ended, blast.Time, w)
	if fast.kind().IsMunition() || honest(w, ended) > 0 && lost.kind() != 0 {
		return true
	}
	return p.StrikeOf(blast, w) != nil
}

// divesInto returns those of the tracks that show flying objects, and end in a blast.
func divesInto(tracks []*track, blast *event.Event, w treaty.WatcherSet) (dives []*track) {
	for _, tr := range tracks {
		if tr.endsIn(blast) && tr.countsIn(w) && tr.flies() {
			dives = append(dives, tr)
		}
	}
	return dives
}

// countsIn reports whether the track is a watcher's, and ends with a plot that was sealed on time.
func (tr *track) countsIn(w treaty.WatcherSet) bool {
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
func (p *Picture) endedIn(dives, others []*track, t treaty.Time, w treaty.WatcherSet) (ended, flownOn []*track) {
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
func (p *Picture) fliesOn(lost *track, others []*track, t treaty.Time, w treaty.WatcherSet) bool {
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
