package thinning

import (
	"time"

	"truceline/treaty"
)

const (
	// usualStep is the longest time between two kept plots. The judge's rules were measured with radars that scan every
	// 2 to 4 s. The tenth of a second allows for the jitter of a radar that reports every second.
	usualStep = 3100 * time.Millisecond
	// closeStep is the time between kept plots where each may affect a finding (see isCritical). The judge ignores
	// plots that are closer in time.
	closeStep = 950 * time.Millisecond
	// heldStep is the least time between undecided plots in filter.held, which bounds their number.
	heldStep = 90 * time.Millisecond
	// clockReset is how far back a track's time must jump to begin a new track.
	clockReset = 10 * time.Second
	// fastSpeed is the speed in m/s above which a track may be a missile or a jet, which a radar sees for only a few
	// seconds.
	fastSpeed = 110
	// A plot counts as off its course, or away from a line, if the distance exceeds sigmas standard errors plus margin
	// metres.
	sigmas, margin = 3, 20
)

// fix is a radar plot, with the caller's item that it stands for.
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
	held   []fix[T] // undecided fixes after kept, by time; the newest may be the track's last
	dense  bool     // whether any fix of this track has been held
	owner  treaty.Party

	// clearance is the distance in metres from the point surveyed to the nearest line. It is cached, because a line has
	// thousands of segments.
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

// keep keeps x. Of the held fixes before x, it keeps only the one at a turn, if any.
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

// turn returns the index of the held fix that deviates most from the straight path to x, or -1 if none deviates. Its
// neighbours must deviate too, so that a radar's outliers are not kept as turns.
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

// isCritical reports whether a fix shows a new owner, is fast, or may reach a line within usualStep.
func (f *filter[T]) isCritical(x *fix[T]) bool {
	if x.owner != "" && x.owner != f.owner {
		return true
	}
	if n := len(f.held); n > 0 { // judge by the previous fix, so that an outlier cannot select itself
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
