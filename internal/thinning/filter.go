package thinning

import (
	"time"

	"truceline/treaty"
)

const (
	// usualStep is the longest time between two kept plots. The judge's rules were measured with radars that scan every
	// 2 to 4 s. The tenth of a second allows for the jitter of a radar that reports every second.
	usualStep = 3100 * time.Millisecond
	// closeStep is the time between kept plots where each may decide. The judge uses no plots that are closer.
	closeStep = 950 * time.Millisecond
	// heldStep is the least time between the plots that are held, which bounds their number.
	heldStep = 90 * time.Millisecond
	// clockReset is how far back a track's time must jump to begin a new track.
	clockReset = 10 * time.Second
	// fastSpeed, in m/s, is that of a missile or a jet, which a radar sees for a few seconds only.
	fastSpeed = 110
	// A plot is off its course, or off a line, if it is farther than sigmas of its error and margin metres.
	sigmas, margin = 3, 20
)

// fix is a plot with the caller's item.
type fix[T any] struct {
	t     treaty.Time
	at    vec
	sigma float64
	owner treaty.Party
	item  T
}

// filter thins one track. It decides on each fix exactly once, in add or in end.
type filter[T any] struct {
	lines  Lines
	decide func(item T, keep bool)

	begin  treaty.Time // zero before the first fix
	kept   fix[T]
	latest treaty.Time
	held   []fix[T] // since kept, by time; the newest may be the track's last
	dense  bool     // a fix has been held
	owner  treaty.Party

	// The nearest line is clearance metres from surveyed. A line has thousands of segments.
	surveyed  vec
	clearance float64
}

func (f *filter[T]) add(x fix[T]) {
	since, gap := x.t.Sub(f.kept.t), x.t.Sub(f.latest)
	switch {
	case f.begin == 0 || gap < -clockReset || gap > usualStep:
		f.end()
		f.begin, f.dense = x.t, false
		f.keep(x)
	case gap <= 0: // out of order
		f.decide(x.item, !f.dense || x.t < f.begin)
		return
	case since+gap > usualStep || since >= closeStep && f.isCritical(&x):
		f.keep(x)
	default:
		if n := len(f.held); n > 1 && f.held[n-1].t.Sub(f.held[n-2].t) < heldStep {
			f.decide(f.held[n-1].item, false)
			f.held = f.held[:n-1]
		}
		f.held, f.dense = append(f.held, x), true
	}
	f.latest = x.t
}

// end keeps the newest fix, as the track's last.
func (f *filter[T]) end() {
	if n := len(f.held); n > 0 {
		last := f.held[n-1]
		f.held = f.held[:n-1]
		f.keep(last)
	}
}

// keep keeps a fix, and of those before it the one at a turn.
func (f *filter[T]) keep(x fix[T]) {
	turn := f.turn(&x)
	for i := range f.held {
		f.decide(f.held[i].item, i == turn)
	}
	clear(f.held)
	f.held, f.kept = f.held[:0], x
	if x.owner != "" {
		f.owner = x.owner
	}
	f.decide(x.item, true)
}

// turn returns the index of the held fix that lies farthest off the straight way to x, or -1 if all lie on it. Its
// neighbours must be off too, or a radar's outliers would be the plots that are kept.
func (f *filter[T]) turn(x *fix[T]) int {
	from, way := &f.kept, x.at.sub(f.kept.at)
	off := func(i int) float64 {
		h := &f.held[min(max(i, 0), len(f.held)-1)]
		expected := from.at.advance(way, float64(h.t-from.t)/float64(x.t-from.t))
		return h.at.distance(expected) - sigmas*h.sigma - margin
	}
	turn, most := -1, 0.0
	for i := range f.held {
		if t := f.held[i].t; t.Sub(from.t) < closeStep || x.t.Sub(t) < closeStep {
			continue
		}
		if by := min(off(i-1), off(i), off(i+1)); by > most {
			turn, most = i, by
		}
	}
	return turn
}

// isCritical reports whether a fix has new markings, is fast, or may reach a line before the next usual step.
func (f *filter[T]) isCritical(x *fix[T]) bool {
	if x.owner != "" && x.owner != f.owner {
		return true
	}
	if n := len(f.held); n > 0 { // the fix before it decides, or an outlier would choose itself
		x = &f.held[n-1]
	}
	speed := max(0, x.at.distance(f.kept.at)-sigmas*x.sigma) / x.t.Sub(f.kept.t).Seconds()
	if speed > fastSpeed {
		return true
	}
	beside := sigmas*x.sigma + margin + speed*usualStep.Seconds()
	if f.clearance-x.at.distance(f.surveyed) <= beside {
		f.surveyed, f.clearance = x.at, f.lines.distance(x.at)
	}
	return f.clearance <= beside
}

// thinPoints returns the points of a trajectory that a track of plots would keep.
func thinPoints(lines Lines, points []treaty.TrackPoint) (kept []treaty.TrackPoint) {
	f := filter[int]{lines: lines, decide: func(i int, keep bool) {
		if keep {
			kept = append(kept, points[i])
		}
	}}
	for i, p := range points {
		f.add(fix[int]{t: p.Time, at: centred(p.Position), sigma: float64(p.SigmaMm) / 1000, item: i})
	}
	f.end()
	return kept
}
