package thinning

import (
	"time"

	"truceline/treaty"
)

const (
	// usualStep is the longest time between two kept plots (a radar's position reports). The rules for judging flights
	// were tested with radars that scan every 2 to 4 s. The extra tenth of a second allows for the jitter of a radar
	// that reports every second.
	usualStep = 3100 * time.Millisecond
	// closeStep is the time between kept plots while each plot may affect a finding (see isCritical). Judging ignores
	// plots that are closer in time.
	closeStep = 950 * time.Millisecond
	// heldStep is the least time between the plots that wait in filter.held to be kept or dropped. It bounds their
	// number.
	heldStep = 90 * time.Millisecond
	// clockReset is how far back a track's time must jump to begin a new track.
	clockReset = 10 * time.Second
	// fastSpeed is the speed in m/s above which a track may be a missile or a jet, which a radar sees for only a few
	// seconds.
	fastSpeed = 110
	// A plot counts as off its course, or away from a line, only if the distance exceeds sigmas·σ + margin metres,
	// where σ is the plot's standard error.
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

// filter thins one track. It keeps or drops each plot exactly once, in the method add or the method end.
type filter[T any] struct {
	lines  Lines
	decide func(item T, keep bool)

	begin  treaty.Time // the time of the track's first plot; zero until then
	kept   fix[T]
	latest treaty.Time
	held   []fix[T] // plots after f.kept that are not decided yet, by time; the newest may end the track
	dense  bool     // whether any plot of this track has had to wait in f.held
	owner  treaty.Party

	// clearance is the distance in metres from f.surveyed to the nearest line. It is cached, because a line has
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

// end keeps the newest waiting plot, because it is the track's last.
func (f *filter[T]) end() {
	if n := len(f.held); n > 0 {
		last := f.held[n-1]
		f.held = f.held[:n-1]
		f.keep(last)
	}
}

// keep keeps the plot x. It drops the earlier plots that are still waiting, except one at which the track turns.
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

// turn returns the index in f.held of the plot that deviates most from the straight path to x, or -1 if no plot
// deviates. The plot's neighbours must deviate too, so that a radar's outliers are not kept as turns.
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

// isCritical reports whether a plot may affect a finding: it names a new party as the object's owner, or the object is
// fast, or may reach a line within usualStep.
func (f *filter[T]) isCritical(x *fix[T]) bool {
	if x.owner != "" && x.owner != f.owner {
		return true
	}
	if n := len(f.held); n > 0 { // use the previous plot, so that an outlier is not kept because of its own error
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

// thinPoints thins the points of a trajectory by the same rules as a track of radar plots.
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
