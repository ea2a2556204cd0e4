package sound

import (
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/sight"
)

// Seismic events are located from stations that estimate their range to the source. These stations cannot distinguish
// an earthquake, a quarry blast and a shell. So a seismic event accuses no party unless other sensors classify it.

const (
	// minSeismicStations is the fewest seismic or infrasound stations that locate an event. Two stations leave two
	// possible positions.
	minSeismicStations = 3
	// maxSeismicSeeds limits the seismic measurements that are paired to start fits. The number of fits grows with the
	// square of this limit.
	maxSeismicSeeds = 24
	// gunRangeM is the longest range of artillery.
	gunRangeM = 40_000.0
)

// seismicTrials returns candidate events from seismic stations. Each station's estimate of range gives a circle of
// possible sources. A fit starts at each intersection of two circles, and then uses all unassigned measurements in
// s.sights that agree with the fit.
func (s *scene) seismicTrials(free []bool) (out []found) {
	var felt []*sight.Line
	of := make([]int, len(s.nations))
	most := max(2, int(maxSeismicSeeds/max(1, len(s.nations))))
	for i := range s.sights {
		if w := &s.sights[i]; free[i] && w.Felt() && of[w.Nation] < most && len(felt) < maxSeismicSeeds {
			of[w.Nation]++
			felt = append(felt, w)
		}
	}
	for i, a := range felt {
		for _, b := range felt[:i] {
			if a.Nation == b.Nation || a.At == b.At || !sight.SameTremor(a, b) {
				continue
			}
			for _, at := range sight.Crossings(a, b) {
				f := s.startAt(at[0], at[1], a)
				f.sights = []sight.Line{*a, *b}
				if !s.converge(&f) {
					continue
				}
				if e, ok := s.fitAgreeing(&f, free); ok {
					out = append(out, e)
				}
			}
		}
	}
	return out
}

// feltWidely reports whether f has arrivals at minSeismicStations or more sites, from at least two nations. Infrasound
// arrays count too, but at least one site must be seismic.
func (s *scene) feltWidely(f *fit) bool {
	var at []*sight.Line
	nations := map[int]bool{}
	for i := range f.sights {
		if w := &f.sights[i]; s.ev[w.Evidence].Detection.Arrival != nil &&
			!slices.ContainsFunc(at, func(o *sight.Line) bool { return o.At == w.At }) {
			at = append(at, w)
			nations[w.Nation] = true
		}
	}
	return len(at) >= minSeismicStations && len(nations) > 1 && slices.ContainsFunc(at, (*sight.Line).Felt)
}

// OnlyFelt reports whether seismic stations are the only sensors that detected the shot.
func (o *Shot) OnlyFelt() bool { return o.found.fit.onlyFelt() }

func (f *fit) onlyFelt() bool {
	return len(f.picks) == 0 && !slices.ContainsFunc(f.sights, func(w sight.Line) bool { return !w.Felt() })
}

// beyondGunRange reports whether f is farther from the contact line than gunRangeM, by more than three sigmas. Most
// seismic events of a region are that far away. They are everyday quarry blasts and earthquakes, and are not reported.
func (j *Finder) beyondGunRange(s *scene, f *found) bool {
	top := &f.modes[0]
	frame := ground.NewFrame(s.placeOf(&top.state))
	here := j.atlas.At(&frame, s.timeAt(top.state[iTime])).Here()
	return float64(here.Treaty().LineMm)/1000-float64(3*math.Sqrt(top.cov[0][0]+top.cov[1][1])) > gunRangeM
}

// mirrorMode returns a second possible location of a seismic event: its mirror image across the line along which the
// stations stand. The result's weight is its likelihood relative to the event's own location. ok is false if the image
// fits much worse, or coincides with the event.
func (s *scene) mirrorMode(e *found) (m mode, ok bool) {
	f := &e.fit
	var x, y, n float64
	for i := range f.sights {
		if !f.sights[i].Felt() {
			return m, false // a non-seismic measurement rules out the mirror image
		}
		x, y, n = x+f.sights[i].At[0], y+f.sights[i].At[1], n+1
	}
	x, y = x/n, y/n
	var xx, xy, yy float64
	for i := range f.sights {
		dx, dy := f.sights[i].At[0]-x, f.sights[i].At[1]-y
		xx, xy, yy = xx+num.Sq(dx), xy+num.Mul(dx, dy), yy+num.Sq(dy)
	}
	ax, ay := principalAxis(xx, xy, yy)
	px, py := f.state[iEast]-x, f.state[iNorth]-y
	along := num.Mul(px, ax) + num.Mul(py, ay)
	g := s.startAt(x+num.Mul(along+along, ax)-px, y+num.Mul(along+along, ay)-py, &f.sights[0])
	g.sights = f.sights
	apart := func() float64 {
		return math.Sqrt(num.Sq(g.state[iEast]-f.state[iEast]) + num.Sq(g.state[iNorth]-f.state[iNorth]))
	}
	if !s.converge(&g) || apart() < float64(3*math.Sqrt(f.cov[0][0]+f.cov[1][1])) ||
		g.sightCost-f.sightCost > float64(2*modeNats) {
		return m, false
	}
	return mode{weight: min(1, num.Exp(-(g.sightCost-f.sightCost)/2)), state: g.state, cov: g.cov}, true
}

// addCommonErrors widens f.cov by the errors that all seismic stations share, which residuals cannot reveal. An example
// is a wave speed that is off by one sigma. For each error in sight.SharedErrors, it refits f with that error applied,
// and adds the square of the resulting shift to the covariance.
func (s *scene) addCommonErrors(f *fit) {
	if !slices.ContainsFunc(f.sights, func(w sight.Line) bool { return w.Felt() }) {
		return
	}
	for _, off := range sight.SharedErrors {
		g := *f
		g.sights = slices.Clone(f.sights)
		for i := range g.sights {
			off(&g.sights[i])
		}
		if !s.converge(&g) {
			continue
		}
		d := [3]float64{
			g.state[iEast] - f.state[iEast], g.state[iNorth] - f.state[iNorth],
			g.state[iTime] - f.state[iTime],
		}
		for a := range d {
			for b := range d {
				f.cov[a][b] += num.Mul(d[a], d[b])
			}
		}
	}
}
