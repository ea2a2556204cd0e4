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

// Bounds of the search for events that no microphones tell of. Each nation starts a round of it with so many
// places, and all together with so many directions; 40 nations make 320 places and 780 crossings at most. maxMeets bounds all fits of a
// call.
const (
	seedPlaces     = 8
	seedDirections = 24
	maxMeets       = 2000
	maxUnheard     = 64
)

// unheard finds the events that only others than lone microphones tell of: where radars, cameras, direction finders,
// infrasound arrays or craters of two nations or more agree. What agrees with an event of fs is taken for that one's.
func (s *scene) unheard(fs []found, limit int) []found {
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
	tried, budget := make([]bool, len(s.sights)), maxMeets
	trials, seeds := s.shaken(free), s.seeds(free, tried, true)
	for len(seeds)+len(trials) > 0 {
		var fitted []found
		for _, seed := range seeds {
			if f, ok := s.fitSeed(seed, free); ok && !slices.ContainsFunc(fs, func(o found) bool { return sameMisplaced(&f, &o) }) {
				fitted = append(fitted, f)
			}
		}
		budget -= len(seeds)
		out = append(out, s.acceptUnheard(append(fitted, trials...), free, min(limit, maxUnheard)-len(out), &budget)...)
		if len(out) >= min(limit, maxUnheard) || budget <= 0 {
			break
		}
		trials, seeds = nil, s.seeds(free, tried, false)
	}
	for i := range s.sights {
		if w := &s.sights[i]; free[i] && !tried[i] && w.NamesPlace() && s.maySeed(w) {
			s.drop(w.Evidence)
		}
	}
	return out
}

// acceptUnheard returns up to limit trials, the best first, and takes their sights out of free. Each further fit
// lowers budget.
func (s *scene) acceptUnheard(trials []found, free []bool, limit int, budget *int) (out []found) {
	for len(out) < limit && len(trials) > 0 {
		best := 0
		for i := range trials {
			if trials[i].score > trials[best].score {
				best = i
			}
		}
		f := trials[best]
		out = append(out, f)
		for i := range free {
			free[i] = free[i] && !s.agrees(&s.sights[i], &f.modes[0], false)
		}
		for i := range f.fit.sights { // also one that the end of the fit left behind, or the event would be found again
			free[f.fit.sights[i].ID] = false
		}
		// What is left of those that lost a sight is looked at again, where there is enough of it.
		kept := trials[:0]
		for _, t := range trials {
			left := slices.DeleteFunc(slices.Clone(t.fit.sights), func(w sight.Line) bool { return !free[w.ID] })
			if len(left) == len(t.fit.sights) {
				kept = append(kept, t)
				continue
			}
			*budget--
			if *budget < 0 {
				s.dropSights(&t.fit)
				continue
			}
			if g, ok := s.fitSeed(left, free); ok {
				kept = append(kept, g)
			}
		}
		trials = kept
	}
	for i := range trials {
		s.dropSights(&trials[i].fit)
	}
	return out
}

// sameMisplaced reports whether an event of sights is one that microphones heard, placed a little otherwise: one shot must
// not become two.
func sameMisplaced(f, heard *found) bool {
	a, b := &f.modes[0], &heard.modes[0]
	apart := math.Sqrt(num.Sq(a.v[nX]-b.v[nX]) + num.Sq(a.v[nY]-b.v[nY]))
	spread := math.Sqrt(a.cov[0][0] + a.cov[1][1] + b.cov[0][0] + b.cov[1][1])
	return !heard.impact && apart < 500+float64(5*spread) &&
		math.Abs(a.v[nT]-b.v[nT]) < 3+float64(5*math.Sqrt(a.cov[2][2]+b.cov[2][2]))
}

// coincides is like sameMisplaced without the allowance for errors, by which vague noise would fit every shot.
func (f *found) coincides(heard found) bool {
	const metres, seconds = 500, 3
	a, b := &f.modes[0].v, &heard.modes[0].v
	return !heard.impact && num.Norm3(a[nX]-b[nX], a[nY]-b[nY], 0) < metres && math.Abs(a[nT]-b[nT]) < seconds
}

// maySeed reports whether a search may start from a sight.
func (s *scene) maySeed(w *sight.Line) bool {
	return w.SigmaT != 0 && sight.TellsOfFire(s.ev[w.Evidence].Detection)
}

// seeds returns the sights that a round of the search starts from: one that names a place and was not tried yet, or with
// directions also two of different nations whose directions cross. It marks the former as tried.
func (s *scene) seeds(free, tried []bool, directions bool) (out [][]sight.Line) {
	places, ways := make([]int, len(s.nations)), make([]int, len(s.nations))
	most := max(1, int(seedDirections/max(1, len(s.nations))))
	var lines []sight.Line
	for i := range s.sights {
		w := s.sights[i]
		if !free[i] || tried[i] || !s.maySeed(&w) {
			continue
		}
		if w.NamesPlace() {
			if places[w.Nation]++; places[w.Nation] <= seedPlaces {
				out, tried[i] = append(out, []sight.Line{w}), true
			}
		} else if directions && w.GivesDirection() {
			if ways[w.Nation]++; ways[w.Nation] <= most {
				lines = append(lines, w)
			}
		}
	}
	for i := range lines {
		for k := range i {
			if a, b := &lines[i], &lines[k]; a.Nation != b.Nation {
				if _, _, ok := sight.Intersection(a, b); ok {
					out = append(out, []sight.Line{*a, *b})
				}
			}
		}
	}
	return out
}

// fitSeed fits an event to a seed, and then to all that agrees with that.
func (s *scene) fitSeed(seed []sight.Line, free []bool) (found, bool) {
	x, y, ok := sight.PlaceOf(seed)
	if !ok {
		return found{}, false
	}
	f := s.startAt(x, y, &seed[0])
	f.sights = seed
	if !s.settle(&f) {
		return found{}, false
	}
	return s.fitAgreeing(&f, free)
}

// startAt is a fit at a place, at the time that a sight gives it, as high as what the scene's sights stand on.
func (s *scene) startAt(x, y float64, w *sight.Line) fit {
	f := fit{zSigma: 200, halfHeardAt: 1, z0: s.level - (num.Sq(x)+num.Sq(y))/ground.Diameter}
	f.v = [nBase]float64{x, y, f.z0, w.Origin(ground.Vec{x, y, f.z0}), 0, s.air.wind[0], s.air.wind[1]}
	return f
}

// fitAgreeing takes in what agrees with a fit, twice, and scores it. Two nations must be among it.
func (s *scene) fitAgreeing(f *fit, free []bool) (found, bool) {
	for range 2 {
		f.sights = slices.DeleteFunc(s.agreeing(&mode{v: f.v, cov: f.cov}, false), func(w sight.Line) bool {
			return free != nil && !free[w.ID]
		})
		for i := range f.sights {
			f.sights[i].Own()
		}
		if len(f.sights) < 2 || !s.settle(f) {
			return found{}, false
		}
	}
	s.addShared(f)
	e := found{fit: *f, cluster: &cluster{}, modes: []mode{{weight: 1, v: f.v, cov: f.cov}}}
	nations := 0
	e.score, nations = s.scoreSights(f)
	e.rank = e.score
	if m, ok := s.image(&e); ok {
		sum := 1 + m.weight
		e.modes[0].weight, m.weight = 1/sum, m.weight/sum
		e.modes = append(e.modes, m)
	}
	return e, nations > 1 && (s.fired(f) || s.feltWidely(f)) && e.score >= s.accept && f.misfit <= maxMisfit &&
		s.placeOf(&f.v).Check() == nil
}

// fired reports whether two nations' sights, or more, are of a shot, and not of a gun that stands there.
func (s *scene) fired(f *fit) bool {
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

// scoreSights are the log odds, in nats, that sights are of one event rather than false reports that lie anywhere, as
// score has them for arrivals: at most NationCap for each nation, with the same prior rate of events.
func (s *scene) scoreSights(f *fit) (score float64, nations int) {
	plus := make([]float64, len(s.nations))
	has := make([]bool, len(s.nations))
	at := guessOf(&f.v)
	var ls [sight.MaxResiduals]sight.Residual
	for i := range f.sights {
		w := &f.sights[i]
		if !has[w.Nation] {
			has[w.Nation] = true
			nations++
		}
		plus[w.Nation] += num.Log(0.5)
		for k := range w.Residuals(&at, &ls) {
			l := &ls[k]
			plus[w.Nation] += num.Log(l.Span/float64(l.Sigma*2.5066282746310002)) - float64(num.Sq(l.R/l.Sigma)/2)
		}
	}
	for _, p := range plus {
		score += min(p, s.p.NationCap)
	}
	det := max(float64(num.Mul(f.cov[0][0], f.cov[1][1])-num.Sq(f.cov[0][1])), 1e-6)
	volume := float64(2 * math.Pi * math.Sqrt(det) * 2.5066282746310002 * math.Sqrt(max(f.cov[2][2], 1e-10)))
	return score + min(0, num.Log(float64(s.p.EventRate*volume))), nations
}

// findAgain finds an event that no microphones tell of again, among what some nations saw.
func (s *scene) findAgain(e *event.Event) (found, bool) {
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
