package sound

import (
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/sight"
	"truceline/treaty"
)

// These limits apply to the search for events that no microphone heard, in each area. In each pass, fits start from at
// most seedPlaces reported positions per nation. Fits also start from the intersections of about seedDirections
// bearings in total, and each nation may supply at least one bearing. maxSeedFits limits the fits of one search, and
// maxUnheard its events.
const (
	seedPlaces     = 8
	seedDirections = 24
	maxSeedFits    = 2000
	maxUnheard     = 256
)

// unheardWork counts the fits and the events of each area.
type unheardWork struct{ fits, events map[treaty.Area]int }

// isSpent reports whether no further fit may start in an area.
func (u unheardWork) isSpent(a treaty.Area) bool {
	return u.fits[a] >= maxSeedFits || u.events[a] >= maxUnheard
}

// areaOf returns the area in which a fit lies.
func (s *scene) areaOf(f *fit) treaty.Area {
	return s.bundle.finder.atlas.Watches.AreaOf(s.placeOf(&f.state), s.timeAt(f.state[iTime]))
}

// unheard returns the events that no microphone heard: places where the radars, cameras, direction finders, infrasound
// arrays or crater analyses of two or more nations agree. It ignores the measurements that agree with an event in fs.
func (s *scene) unheard(fs []found) []found {
	free := make([]bool, len(s.sights))
	n := 0
	for i := range s.sights {
		free[i] = s.sights[i].End != sight.Landing && !slices.ContainsFunc(fs, func(f found) bool {
			return s.agrees(&s.sights[i], &f.modes[0], f.impact)
		})
		if free[i] {
			n++
		}
	}
	if n < 2 {
		return nil
	}
	var out []found
	tried, work := make([]bool, len(s.sights)), unheardWork{map[treaty.Area]int{}, map[treaty.Area]int{}}
	trials, seeds := s.seismicTrials(free), s.seeds(free, tried, true, work)
	for len(seeds)+len(trials) > 0 {
		var fitted []found
		for _, seed := range seeds {
			work.fits[s.bundle.watchers[seed[0].Evidence].Area]++
			if f, ok := s.fitSeed(seed, free); ok &&
				!slices.ContainsFunc(fs, func(o found) bool { return duplicatesHeard(&f, &o) }) {
				fitted = append(fitted, f)
			}
		}
		out = append(out, s.acceptUnheard(append(fitted, trials...), free, work)...)
		trials, seeds = nil, s.seeds(free, tried, false, work)
	}
	for i := range s.sights {
		if w := &s.sights[i]; free[i] && !tried[i] && w.NamesPlace() && s.maySeed(w) {
			s.drop(w.Evidence)
		}
	}
	return out
}

// acceptUnheard accepts the given candidate events, up to each area's limit, and returns them, best first. It marks
// their measurements as assigned, by setting free[i] to false. If a remaining candidate loses a measurement in this
// way, it is fitted again.
func (s *scene) acceptUnheard(trials []found, free []bool, work unheardWork) (out []found) {
	for len(trials) > 0 {
		best := 0
		for i := range trials {
			if trials[i].score > trials[best].score {
				best = i
			}
		}
		f, area := trials[best], s.areaOf(&trials[best].fit)
		if work.events[area] == maxUnheard {
			s.dropSights(&f.fit)
			trials = slices.Delete(trials, best, best+1)
			continue
		}
		work.events[area]++
		out = append(out, f)
		for i := range free {
			free[i] = free[i] && !s.agrees(&s.sights[i], &f.modes[0], false)
		}
		// Also mark as used the fit's own measurements that no longer agree with its final position. Otherwise the
		// event would be found again.
		for i := range f.fit.sights {
			free[f.fit.sights[i].ID] = false
		}
		// If a remaining candidate has lost a measurement to f, fit it again to its other measurements.
		kept := trials[:0]
		for _, t := range trials {
			left := slices.DeleteFunc(slices.Clone(t.fit.sights), func(w sight.Line) bool { return !free[w.ID] })
			if len(left) == len(t.fit.sights) {
				kept = append(kept, t)
				continue
			}
			area := s.areaOf(&t.fit)
			if work.fits[area]++; work.fits[area] > maxSeedFits {
				s.dropSights(&t.fit)
				continue
			}
			// A fit starts at its first measurement. A listener's report or a bearing may give it no place to start.
			if i := slices.IndexFunc(left, func(w sight.Line) bool { return w.NamesPlace() }); i > 0 {
				left[0], left[i] = left[i], left[0]
			}
			if g, ok := s.fitSeed(left, free); ok {
				kept = append(kept, g)
			}
		}
		trials = kept
	}
	return out
}

// duplicatesHeard reports whether f, which was located without microphones, is the same shot as the given acoustic
// event. They must agree within 500 m and 3 s, plus five sigmas. One shot must not become two events.
func duplicatesHeard(f, heard *found) bool {
	a, b := &f.modes[0], &heard.modes[0]
	apart := math.Sqrt(num.Sq(a.state[iEast]-b.state[iEast]) + num.Sq(a.state[iNorth]-b.state[iNorth]))
	spread := math.Sqrt(a.cov[0][0] + a.cov[1][1] + b.cov[0][0] + b.cov[1][1])
	return !heard.impact && apart < 500+float64(5*spread) &&
		math.Abs(a.state[iTime]-b.state[iTime]) < 3+float64(5*math.Sqrt(a.cov[2][2]+b.cov[2][2]))
}

// coincides is like duplicatesHeard, but does not add five sigmas to the tolerances. With that margin, a noise with a
// very uncertain location would match any shot.
func (f *found) coincides(heard found) bool {
	const metres, seconds = 500, 3
	a, b := &f.modes[0].state, &heard.modes[0].state
	return !heard.impact && num.Norm3(a[iEast]-b[iEast], a[iNorth]-b[iNorth], 0) < metres &&
		math.Abs(a[iTime]-b[iTime]) < seconds
}

// maySeed reports whether w can start a fit: it must have a time, and indicate fire.
func (s *scene) maySeed(w *sight.Line) bool {
	return w.SigmaT != 0 && sight.TellsOfFire(s.ev[w.Evidence].Detection)
}

// seeds returns the sets of measurements from which the fits of one pass start. Each untried measurement that reports a
// position forms such a set by itself, and is marked in `tried`. If `directions` is true, each pair of intersecting
// bearings from different nations also forms a set.
func (s *scene) seeds(free, tried []bool, directions bool, work unheardWork) (out [][]sight.Line) {
	places, bearings := map[event.Watcher]int{}, map[event.Watcher]int{}
	most := max(1, int(seedDirections/max(1, len(s.nations))))
	var lines []sight.Line
	for i := range s.sights {
		w := s.sights[i]
		by := s.bundle.watchers[w.Evidence]
		if !free[i] || tried[i] || !s.maySeed(&w) || work.isSpent(by.Area) {
			continue
		}
		if w.NamesPlace() {
			if places[by]++; places[by] <= seedPlaces {
				out, tried[i] = append(out, []sight.Line{w}), true
			}
		} else if directions && w.GivesDirection() {
			if bearings[by]++; bearings[by] <= most {
				lines = append(lines, w)
			}
		}
	}
	for i := range lines {
		for k := range i {
			if a, b := &lines[i], &lines[k]; a.Nation != b.Nation && s.mayShareSource(a, b) {
				if _, _, ok := sight.Intersection(a, b); ok {
					out = append(out, []sight.Line{*a, *b})
				}
			}
		}
	}
	return out
}

// mayShareSource reports whether two bearings are worth intersecting. Those of distant areas are not: their pairs would
// use up the fits of each area. Infrasound is heard along the whole line.
func (s *scene) mayShareSource(a, b *sight.Line) bool {
	const neighbouringM = 50_000
	return s.bundle.watchers[a.Evidence].Area == s.bundle.watchers[b.Evidence].Area ||
		distance(a.At, b.At) < neighbouringM ||
		sight.Infrasound(s.ev[a.Evidence].Detection) && sight.Infrasound(s.ev[b.Evidence].Detection)
}

// fitSeed fits an event to the given starting measurements. It then refits the event to all unassigned measurements in
// s.sights that agree with the result.
func (s *scene) fitSeed(seed []sight.Line, free []bool) (found, bool) {
	x, y, ok := sight.PlaceOf(seed)
	if !ok || s.cancelled() {
		return found{}, false
	}
	f := s.startAt(x, y, &seed[0])
	f.sights = seed
	if !s.converge(&f) {
		return found{}, false
	}
	return s.fitAgreeing(&f, free)
}

// startAt returns an initial fit at (x, y), with the origin time that w implies. Its height is the mean height of the
// measurements in s.sights.
func (s *scene) startAt(x, y float64, w *sight.Line) fit {
	f := fit{heightSigmaM: 200, halfRange: 1, heightPriorM: s.sightHeightM - (num.Sq(x)+num.Sq(y))/ground.Diameter}
	f.state = [stateDim]float64{
		x, y, f.heightPriorM, w.Origin(ground.Vec{x, y, f.heightPriorM}), 0, s.air.windMps[0],
		s.air.windMps[1],
	}
	return f
}

// fitAgreeing selects the unassigned measurements in s.sights that agree with f, and refits f to them. It does so
// twice, and scores the result. It reports whether the event is acceptable, which needs at least two nations. free[i]
// is true if measurement i is unassigned. If that slice is nil, all measurements count as unassigned.
func (s *scene) fitAgreeing(f *fit, free []bool) (found, bool) {
	for range 2 {
		agreeing := s.agreeingSights(&mode{state: f.state, cov: f.cov}, false)
		f.sights = slices.DeleteFunc(agreeing, func(w sight.Line) bool {
			return free != nil && !free[w.ID]
		})
		for i := range f.sights {
			f.sights[i].Own()
		}
		if len(f.sights) < 2 || !s.converge(f) {
			return found{}, false
		}
	}
	s.addCommonErrors(f)
	e := found{fit: *f, cluster: &cluster{}, modes: []mode{{weight: 1, state: f.state, cov: f.cov}}}
	nations := 0
	e.score, nations = s.scoreSights(f)
	e.rank = e.score
	if m, ok := s.mirrorMode(&e); ok {
		sum := 1 + m.weight
		e.modes[0].weight, m.weight = 1/sum, m.weight/sum
		e.modes = append(e.modes, m)
	}
	return e, nations > 1 && (s.twoNationsReportFire(f) || s.feltWidely(f)) && e.score >= s.query.acceptNats &&
		f.misfit <= maxMisfit && s.placeOf(&f.state).Check() == nil
}

// twoNationsReportFire reports whether at least two nations' measurements in f.sights show firing, and not merely the
// presence of a weapon.
func (s *scene) twoNationsReportFire(f *fit) bool {
	by := -1
	for i := range f.sights {
		w := &f.sights[i]
		if d := s.ev[w.Evidence].Detection; !sight.TellsOfFire(d) || sight.OnlySeen(d) {
			continue
		}
		if by >= 0 && by != w.Nation {
			return true
		}
		by = w.Nation
	}
	return false
}

// scoreSights returns the log odds, in nats, that the measurements in f.sights show one event rather than uniformly
// scattered false reports. It also returns the number of their nations. It uses the same NationCap and prior event rate
// as scene.score.
func (s *scene) scoreSights(f *fit) (score float64, nations int) {
	natsByNation := make([]float64, len(s.nations))
	has := make([]bool, len(s.nations))
	at := guessOf(&f.state)
	var ls [sight.MaxResiduals]sight.Residual
	for i := range f.sights {
		w := &f.sights[i]
		if !has[w.Nation] {
			has[w.Nation] = true
			nations++
		}
		natsByNation[w.Nation] += num.Log(0.5)
		for k := range w.Residuals(&at, &ls) {
			l := &ls[k]
			natsByNation[w.Nation] += num.Log(l.Span/float64(l.Sigma*2.5066282746310002)) -
				float64(num.Sq(l.R/l.Sigma)/2)
		}
	}
	for _, p := range natsByNation {
		score += min(p, s.p.NationCap)
	}
	det := max(float64(num.Mul(f.cov[0][0], f.cov[1][1])-num.Sq(f.cov[0][1])), 1e-6)
	volume := float64(2 * math.Pi * math.Sqrt(det) * 2.5066282746310002 * math.Sqrt(max(f.cov[2][2], 1e-10)))
	return score + min(0, num.Log(float64(s.p.EventRate*volume))), nations
}

// refindUnheard locates e again without microphones, from the measurements in s.sights alone. It reports false unless
// the fit is acceptable and uses a detection in e.Members.
func (s *scene) refindUnheard(e *event.Event) (found, bool) {
	if len(s.sights) < 2 {
		return found{}, false
	}
	at := s.frame.Local(e.Position)
	f := s.startAt(at[0], at[1], &sight.Line{T: s.seconds(e.Time)})
	c := e.PlaceCovariance()
	f.cov = [3][3]float64{
		{float64(4*float64(c.EE)/1e6) + 1e4, float64(4 * float64(c.EN) / 1e6)},
		{float64(4 * float64(c.EN) / 1e6), float64(4*float64(c.NN)/1e6) + 1e4},
		{0, 0, float64(4*num.Sq(float64(e.TimeSigma)/1e9)) + 1},
	}
	g, ok := s.fitAgreeing(&f, nil)
	return g, ok && slices.ContainsFunc(g.fit.sights, func(w sight.Line) bool {
		_, named := slices.BinarySearchFunc(e.Members, s.ev[w.Evidence].Ref, treaty.Ref.Compare)
		return named
	})
}
