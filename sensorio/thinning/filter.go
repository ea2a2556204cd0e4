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
	// closeStep is the time between kept plots (a radar's position reports) in the parts of a track where every plot
	// may affect a finding (see isCritical). A shorter step would be useless, because judging ignores plots that are
	// closer in time.
	closeStep = 950 * time.Millisecond
	// heldStep is the least time between two of the radar plots that wait in filter.held for the decision to keep or
	// drop them. It bounds the number of waiting plots.
	heldStep = 90 * time.Millisecond
	// clockReset is how far back a track's time must jump to begin a new track.
	clockReset = 10 * time.Second
	// fastSpeed is the speed in m/s above which a track may be a missile or a jet, which a radar sees for only a few
	// seconds.
	fastSpeed = 110
	// A radar plot counts as off the track's course, or as clear of the accord's lines, only if its distance from them
	// exceeds sigmas*σ + margin metres. σ is the plot's standard error.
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

// filter thins one radar track. It calls `decide` exactly once for each plot (position report), to keep or drop it.
type filter[T any] struct {
	lines  Lines
	decide func(item T, keep bool)

	begin  treaty.Time // the time of the track's first plot; zero until then
	kept   fix[T]
	latest treaty.Time
	held   []fix[T] // undecided plots since the last kept one, by time; the newest is kept if the track ends
	dense  bool     // whether plots have ever come so close together that one had to wait in `held`
	owner  treaty.Party

	// `clearance` is the distance in metres from the position `surveyed` to the nearest line of the accord. It is
	// cached, because a line has thousands of segments.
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

// end finishes the track. It keeps the newest undecided plot, because a track's last plot is always kept.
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

// turn looks for a change of course among the undecided plots in f.held. It returns the index of the plot that deviates
// most from the straight path between the last kept plot and x, or -1 if no plot deviates. The plot's neighbours must
// deviate too, so that a radar's outliers are not kept as turns.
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

// isCritical reports whether a radar plot may affect a finding. That is so if the plot names a new party as the
// object's owner, if the object is fast, or if the object may reach a line of the accord within usualStep.
func (f *filter[T]) isCritical(x *fix[T]) bool {
	if x.owner != "" && x.owner != f.owner {
		return true
	}
	// Judge by the previous plot if one is waiting. Otherwise an outlier would seem fast or close to a line, and be
	// kept because of its own error.
	if n := len(f.held); n > 0 {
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
