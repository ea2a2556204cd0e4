package sound

import (
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/sight"
)

// What seismic stations feel is placed by those that say how far off it was. They do not say what it was: an
// earthquake, a quarry and a shell all shake the ground. So it is an event that accuses nobody, until others hear or
// see what it was.

const (
	// feltBy is how many stations must have felt an event, or heard it from afar: two leave two places open.
	feltBy = 3
	// maxFelt bounds the lines of all nations that a search begins with, and so the fits to a square of that.
	maxFelt = 24
	// gunReach is how far guns shoot, metres.
	gunReach = 40_000.0
)

// shaken are the places where two stations' distances cross, fitted to all that agrees with them.
func (s *scene) shaken(free []bool) (out []found) {
	var felt []*sight.Line
	of := make([]int, len(s.nations))
	most := max(2, int(maxFelt/max(1, len(s.nations))))
	for i := range s.sights {
		if w := &s.sights[i]; free[i] && w.Felt() && of[w.Nation] < most && len(felt) < maxFelt {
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
				if !s.settle(&f) {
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

// feltWidely reports whether stations enough felt an event, of more than one nation. Arrays that heard it count too.
func (s *scene) feltWidely(f *fit) bool {
	var at []*sight.Line
	nations := map[int]bool{}
	for i := range f.sights {
		if w := &f.sights[i]; s.ev[w.Evidence].Detection.Arrival != nil && !slices.ContainsFunc(at, func(o *sight.Line) bool { return o.At == w.At }) {
			at = append(at, w)
			nations[w.Nation] = true
		}
	}
	return len(at) >= feltBy && len(nations) > 1 && slices.ContainsFunc(at, (*sight.Line).Felt)
}

// OnlyFelt reports whether nobody heard or saw anything of it, and seismic stations felt the ground shake.
func (o *Shot) OnlyFelt() bool { return o.found.fit.onlyFelt() }

func (f *fit) onlyFelt() bool {
	return len(f.picks) == 0 && !slices.ContainsFunc(f.sights, func(w sight.Line) bool { return !w.Felt() })
}

// offTheLine reports whether an event is further from the line than guns on it reach. Most of what shakes a region is:
// quarries and earthquakes of every day, of which nobody need hear.
func (j *Finder) offTheLine(s *scene, f *found) bool {
	top := &f.modes[0]
	frame := ground.NewFrame(s.placeOf(&top.v))
	here := j.atlas.At(&frame, s.timeAt(top.v[nT])).Here()
	return float64(here.Treaty().LineMm)/1000-float64(3*math.Sqrt(top.cov[0][0]+top.cov[1][1])) > gunReach
}

// image is the other place where an event may have been that stations in a row felt: beyond the row, as far from all of
// them.
func (s *scene) image(e *found) (m mode, ok bool) {
	f := &e.fit
	var x, y, n float64
	for i := range f.sights {
		if !f.sights[i].Felt() {
			return m, false // a bearing tells the sides apart
		}
		x, y, n = x+f.sights[i].At[0], y+f.sights[i].At[1], n+1
	}
	x, y = x/n, y/n
	var xx, xy, yy float64
	for i := range f.sights {
		dx, dy := f.sights[i].At[0]-x, f.sights[i].At[1]-y
		xx, xy, yy = xx+num.Sq(dx), xy+num.Mul(dx, dy), yy+num.Sq(dy)
	}
	ax, ay := principal(xx, xy, yy)
	px, py := f.v[nX]-x, f.v[nY]-y
	along := num.Mul(px, ax) + num.Mul(py, ay)
	g := s.startAt(x+num.Mul(along+along, ax)-px, y+num.Mul(along+along, ay)-py, &f.sights[0])
	g.sights = f.sights
	apart := func() float64 { return math.Sqrt(num.Sq(g.v[nX]-f.v[nX]) + num.Sq(g.v[nY]-f.v[nY])) }
	if !s.settle(&g) || apart() < float64(3*math.Sqrt(f.cov[0][0]+f.cov[1][1])) || g.seen-f.seen > float64(2*modeNats) {
		return m, false
	}
	return mode{weight: min(1, num.Exp(-(g.seen-f.seen)/2)), v: g.v, cov: g.cov}, true
}

// addShared adds to an event's covariance what all stations that felt it are off by together, which no residual shows:
// how much it moves when the waves are faster by one sigma, and when the S waves come later.
func (s *scene) addShared(f *fit) {
	if !slices.ContainsFunc(f.sights, func(w sight.Line) bool { return w.Felt() }) {
		return
	}
	for _, off := range sight.SharedErrors {
		g := *f
		g.sights = slices.Clone(f.sights)
		for i := range g.sights {
			off(&g.sights[i])
		}
		if !s.settle(&g) {
			continue
		}
		d := [3]float64{g.v[nX] - f.v[nX], g.v[nY] - f.v[nY], g.v[nT] - f.v[nT]}
		for a := range d {
			for b := range d {
				f.cov[a][b] += num.Mul(d[a], d[b])
			}
		}
	}
}
