package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/num"
)

// In dense fire the distant microphones prove little, because their wide tolerances always hold some arrival. So a fit
// begins with the nearest microphones, and each microphone that should have heard the event counts against it if it did
// not. The search and the review both fit in this way.

const (
	// An event's nearest microphones number nearestMicrophones without those of any e nations, and at most
	// nearestPerNation of each nation. With four nations there are 20.
	nearestMicrophones, nearestPerNation = 15, 5
	// A microphone in range has the event's own arrival about two times in three, and is otherwise mostly masked by
	// another sound. It is silent one time in ten, and without an event more than half the time. These are the log
	// odds of the first and the last case.
	heardNats, silentNats = -0.4, -1.7
	// A blast can mask another that arrives up to maskingS later, or simultaneousS earlier.
	maskingS, simultaneousS = 0.35, 0.06
	// ownSigmas is the largest residual of an event's own arrival. The usual cutoff would admit too many of others.
	ownSigmas = 3
)

// otherRanges lists the factors by which the range of a fit is changed in turn, to try for a better fit.
var otherRanges = [...]float64{2, 1.5, 1.2, 0.8}

// nearest returns the nearest microphones of c that are in range of (x, y) and have arrivals, as ascending indices into
// s.sensors.
func (s *scene) nearest(c *cluster, x, y float64, e int) (near []int) {
	var all []neighbour
	for _, i := range c.sensors {
		sn := &s.sensors[i]
		if d2 := num.Sq(sn.at[0]-x) + num.Sq(sn.at[1]-y); d2 <= num.Sq(sn.reachM) && len(sn.picks) > 0 {
			all = append(all, neighbour{i, d2})
		}
	}
	slices.SortStableFunc(all, func(a, b neighbour) int { return cmp.Compare(a.d2, b.d2) })
	count, remaining := make([]int, len(s.nations)), 0
	var atLeast [nearestPerNation + 1]int // atLeast[n] is the number of nations with n or more microphones
	for _, o := range all {
		n := &count[s.sensors[o.station].nation]
		if *n == nearestPerNation {
			continue
		}
		*n++
		near = append(near, o.station)
		if atLeast[*n]++; atLeast[*n] > e {
			remaining++
		}
		if remaining == nearestMicrophones {
			break
		}
	}
	slices.Sort(near)
	return near
}

// fitNearest fits an event to the arrivals in `set`, which were gathered for (x, y) and the origin time `at`.
func (t *tile) fitNearest(x, y, at float64, set []int) (f fit, ok bool) {
	s := t.s
	f = s.initialFit(t.c, x, y, at)
	if !s.anneal(&f, set, max(1.5, t.tolerance(t.sigmaS, t.c.reachM/3)/float64(tukeyCut*t.sigmaS)), 8) {
		return f, false
	}
	s.associate(&f, set, ownSigmas)
	return f, len(f.picks) >= MinArrivals
}

// denseFit is an event in dense fire, with the result of scene.weigh.
type denseFit struct {
	found
	weight
}

// weight is the evidence for an event in dense fire. Its counts of silent microphones omit the e nations with the most.
type weight struct {
	nats   float64 // the log odds
	silent int     // the microphones that should have heard the event, and did not
	// Of the microphones that are much nearer than most of those that heard it, nearHeard did and nearSilent did not.
	nearHeard, nearSilent int
}

// isLocated reports whether few enough microphones are silent for a finding. A fit to the wrong place can have high log
// odds, because it has some of the true arrivals. But the microphones beside that place have heard nothing.
func (f *denseFit) isLocated() bool {
	return len(f.fit.picks) >= int(3*f.silent) && f.nearHeard >= int(2*f.nearSilent)
}

// isComplete reports whether nearly every microphone that should have heard the event did.
func (f *denseFit) isComplete() bool { return len(f.fit.picks) >= int(10*f.silent) }

// fitInRange extends a fit of the nearest microphones to the free arrivals of all microphones in range. It reports
// whether the result is an event.
func (t *tile) fitInRange(f fit, free []bool) (out denseFit, ok bool) {
	s, c := t.s, t.part
	if out, ok = t.reassociate(f, free); !ok {
		return out, false
	}
	// Microphones on one side fix the range poorly, and at a wrong range a fit keeps the arrivals that agree with it.
	for _, factor := range otherRanges {
		if moved, ok := t.atOtherRange(&out.fit, factor, free); ok && moved.nats > out.nats+minGainNats {
			out = moved
		}
	}
	if s.query.goal != findEvents && !out.isLocated() {
		return out, false
	}
	out.score, out.rank = s.score(c, &out.fit)
	out.rivals = s.mirrorRival(c, &out.found)
	return out, out.score >= s.query.acceptNats
}

// reassociate refits f to the free arrivals whose time, period and level agree with it. It reports whether the result
// has the log odds of an event.
func (t *tile) reassociate(f fit, free []bool) (out denseFit, ok bool) {
	s, c := t.s, t.part
	for range 2 {
		loud := s.loudnessOf(&f)
		set := slices.DeleteFunc(s.nearbyArrivals(c, &f, free), func(p int) bool {
			k := &s.picks[p]
			return math.Abs(loud.deviation(k, s.distanceTo(&s.sensors[k.sensor], &f))) > maxLevelDeviation
		})
		if !s.anneal(&f, set, 1, 4) {
			return out, false
		}
		s.associate(&f, set, ownSigmas)
	}
	if len(f.picks) < manyArrivals || !s.estimateCovariance(&f) || !s.withinReach(&f) {
		return out, false
	}
	out.found = found{fit: f, cluster: c, dense: true}
	out.weight = s.weigh(c, &f, t.e)
	if t.support != nil && out.isComplete() { // an incomplete fit near a target may be a mixture of its impacts
		out.nats += t.support(&f)
	}
	return out, out.nats >= s.p.AcceptScore
}

// atOtherRange multiplies f's distance from its microphones by `factor`, and fits again from there. It reports false
// if the microphones surround f, or if the result is no event.
func (t *tile) atOtherRange(f *fit, factor float64, free []bool) (denseFit, bool) {
	p, oneSided := t.s.newRangeProfile(t.part, f)
	if !oneSided {
		return denseFit{}, false
	}
	g := *f
	g.picks, g.residualsS, g.sigmasS = slices.Clone(g.picks), slices.Clone(g.residualsS), slices.Clone(g.sigmasS)
	if _, _, rangeM := p.radial(&g); !p.fitAt(&g, num.Mul(rangeM, factor)) {
		return denseFit{}, false
	}
	return t.reassociate(g, free)
}

// weigh returns the log odds that f is an event in dense fire. Unlike scene.score, it counts every silent
// microphone, because silence is what exposes a chance fit.
//
// Liars must not hide an event, so the e nations that speak most against it do not count. In a search they must not
// invent one either, so the e nations that speak most for it count only as much as the next. A review leaves those out
// in turn.
func (s *scene) weigh(c *cluster, f *fit, e int) (w weight) {
	byNation, distancesM := make([]float64, len(s.nations)), make([][]float64, len(s.nations))
	heard := make([]bool, len(s.sensors))
	silent, nearSilent := make([]int, len(s.nations)), make([]int, len(s.nations))
	for i, own := range s.arrivalNats(f) {
		k := &s.picks[f.picks[i]]
		n := s.sensors[k.sensor].nation
		byNation[n] += max(own+heardNats, silentNats)
		distancesM[n], heard[k.sensor] = append(distancesM[n], s.distanceTo(&s.sensors[k.sensor], f)), true
	}
	medianM, loud := medianOfNations(distancesM), s.loudnessOf(f)
	for _, i := range c.sensors {
		sn := &s.sensors[i]
		r := s.distanceTo(sn, f)
		near := r < float64(medianM*2/3)
		if heard[i] && near {
			w.nearHeard++
		}
		if heard[i] || r > sn.reachM || sn.movedAway {
			continue
		}
		// The microphone should have heard f if it is nearer than most that did, or has heard much fainter sounds.
		faintest := &pick{level: s.bundle.stations[sn.station].faintest}
		if (r <= medianM || loud.deviation(faintest, r) < -2) && s.covers(sn, f) && !s.inputLost(sn, f) &&
			!s.masked(sn, f) {
			byNation[sn.nation] += silentNats
			if silent[sn.nation]++; near {
				nearSilent[sn.nation]++
			}
		}
	}
	slices.Sort(byNation)
	if s.query.goal == findEvents {
		next := len(byNation) - 1 - e
		for n := max(0, next+1); n < len(byNation); n++ {
			if byNation[n] = 0; next >= 0 {
				byNation[n] = max(0, byNation[next])
			}
		}
	}
	for n, own := range byNation {
		if n >= e || own > 0 {
			w.nats += own
		}
	}
	w.nats += s.priorNats(f)
	w.silent, w.nearSilent = countWithout(silent, e), countWithout(nearSilent, e)
	return w
}

// masked reports whether sn could not report f, because another sound may have merged with it. A search has not yet
// found the other events, so any sound counts there, and so does the end of the evidence. A review excuses only a sound
// that another event explains. Any other may be f's own, which a fit to the wrong place has missed.
func (s *scene) masked(sn *sensor, f *fit) bool {
	due := s.predict(&f.state, sn, nil)
	sounds := s.bundle.soundsIn(sn.station, s.timeAt(due-maskingS), s.timeAt(due+simultaneousS))
	if s.query.goal == findEvents {
		return len(sounds) > 0 || due > s.lastArrivalS[sn.nation]
	}
	return slices.ContainsFunc(sounds, func(i int) bool { return s.bundle.explained[i] })
}

// mirrorRival returns e's mirror image across its sensors, unless the evidence rules the image out. Some arrivals fit
// e and not its image by chance, so those alone do not suffice. Each sensor that could tell the two apart counts
// against e if it missed e, and again if it heard the image.
func (s *scene) mirrorRival(c *cluster, e *found) []trial {
	f, start := &e.fit, s.modeStarts(&e.fit)[0]
	image := s.initialFit(c, start[0], start[1], f.state[iTime])
	if !s.anneal(&image, f.picks, 30, 14) || !s.estimateCovariance(&image) || f.regionContains(&image) ||
		int(3*len(image.picks)) < len(f.picks) {
		return nil
	}
	heard, nats := make([]bool, len(s.sensors)), 0.0
	for i, own := range s.arrivalNats(f) {
		if heard[s.picks[f.picks[i]].sensor] = true; !slices.Contains(image.picks, f.picks[i]) {
			nats += min(own+heardNats, -silentNats)
		}
	}
	for _, i := range c.sensors {
		sn := &s.sensors[i]
		due := s.predict(&image.state, sn, nil)
		if math.Abs(due-s.predict(&f.state, sn, nil)) < maskingS {
			continue
		}
		if !heard[i] && s.distanceTo(sn, f) < sn.reachM/2 && !s.masked(sn, f) {
			nats += silentNats
		}
		if s.distanceTo(sn, &image) < sn.reachM &&
			len(s.bundle.soundsIn(sn.station, s.timeAt(due-codaS), s.timeAt(due+codaS))) > 0 {
			nats += silentNats
		}
	}
	if nats > modeNats {
		return nil
	}
	return []trial{{fit: image, rank: e.rank - nats}}
}
