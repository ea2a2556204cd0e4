package sight

import (
	"math"
	"slices"
	"time"

	"truceline/attribution/internal/motion"
	"truceline/attribution/num"
	"truceline/treaty"
)

// track is one thing as one sensor followed it, or one of several that came from the same side: who is who among them
// does not matter then.
type track struct {
	plots []plot
	home  int      // the party on whose ground it was first seen, an index; -1: on nobody's for sure
	end   int      // the same of where it was last seen
	mixed int      // plots before this one may be of another: their markings do not count
	met   []*track // those others
	owner int      // whose it is by its markings, an index; -1: nobody knows
}

const (
	// lostAfter is how long a track goes on without a plot, walkerLost that of somebody on foot. Longer, and who
	// appears may be another than who vanished.
	lostAfter, walkerLost = 10 * time.Second, 30 * time.Second
	// scan is how soon after another a plot shows another thing, or the same once more.
	scan = time.Second
	// Speeds (m/s) and acceleration (m/s²) of what drives, flies and walks.
	groundSpeed, airSpeed, walkSpeed = 40.0, 80.0, 4.0
	missileSpeed                     = 2500.0
	agility                          = 4.0
	// smooth is how far before and after a moment plots tell of it.
	smooth = 6 * time.Second
)

func flies(c treaty.EventClass) bool { return c == treaty.ClassUAV }

func speedOf(c treaty.EventClass) float64 {
	switch c {
	case treaty.ClassUAV:
		return airSpeed
	case treaty.ClassPerson:
		return walkSpeed
	}
	return groundSpeed
}

// topSpeed returns how fast the subject of a plot may move, if it is of a class.
func (p *plot) topSpeed(c treaty.EventClass) float64 {
	if p.fast {
		return missileSpeed
	}
	return speedOf(c)
}

// mostTakenFor is what most of the last plots take a thing for.
func mostTakenFor(ps []plot) treaty.EventClass {
	_, best := guesses(ps[max(0, len(ps)-6):])
	return best
}

// lost reports whether a track has gone on without a plot for too long.
func (tr *track) lost(t treaty.Time) bool {
	idle := t.Sub(tr.last().t)
	return idle > lostAfter && (idle > walkerLost || mostTakenFor(tr.plots) != treaty.ClassPerson)
}

func seconds(d time.Duration) float64 { return float64(d) / 1e9 }

func (tr *track) last() *plot { return &tr.plots[len(tr.plots)-1] }

// before are a track's plots from before a plot's scan.
func (tr *track) before(p *plot) []plot {
	if p.t.Sub(tr.last().t) < scan {
		return tr.plots[:len(tr.plots)-1]
	}
	return tr.plots
}

// follow joins a sensor's plots into tracks. home says on whose ground a plot is. Where a plot may continue tracks that
// came from different sides, or a track may be continued by two plots, nobody can say any more who came from where:
// those tracks end, and new ones begin with nothing known. Vehicles that meet must not be swapped.
func (w *watcher) follow(home func(p *plot) int) (out []*track) {
	var open []*track
	for i := range w.plots {
		p := &w.plots[i]
		open = slices.DeleteFunc(open, func(tr *track) bool { return tr.lost(p.t) })
		if slices.ContainsFunc(open, func(tr *track) bool { return tr.repeats(p) }) {
			continue
		}
		takers := slices.DeleteFunc(slices.Clone(open), func(tr *track) bool {
			_, ok := offCourse(tr.before(p), p)
			return !ok
		})
		var own *track // that p begins
		switch best := nearest(takers, p); {
		case len(takers) == 0:
			own = &track{plots: []plot{*p}, home: home(p)}
		case slices.ContainsFunc(takers, func(tr *track) bool {
			return tr.home != takers[0].home
		}), best == nil && takers[0].home < 0:
			own = &track{plots: []plot{*p}, home: home(p)}
			open = slices.DeleteFunc(open, func(tr *track) bool { return slices.Contains(takers, tr) })
			for _, tr := range takers { // what this scan added to one of them is as unknown
				if n := len(tr.before(p)); n < len(tr.plots) {
					other := &track{plots: slices.Clone(tr.plots[n:]), home: home(tr.last())}
					tr.plots = tr.plots[:n]
					open, out = append(open, other), append(out, other)
				}
			}
		case best == nil: // all that could be this one go on already: another one of theirs
			own = &track{plots: []plot{*p}, home: takers[0].home}
		default:
			best.plots = append(best.plots, *p)
			if best.home < 0 {
				best.home = home(p)
			}
		}
		if len(takers) > 1 {
			for _, tr := range takers {
				tr.mixed = len(tr.plots)
				for _, o := range takers {
					if !slices.Contains(tr.met, o) {
						tr.met = append(tr.met, o)
					}
				}
			}
		}
		if own != nil {
			open, out = append(open, own), append(out, own)
		}
	}
	for _, tr := range out {
		tr.end = home(tr.last())
	}
	for _, tr := range out {
		if !slices.ContainsFunc(tr.met, func(o *track) bool { return !tr.goesWith(o) }) {
			tr.mixed = 0
		}
	}
	return out
}

// goesWith reports whether two things on the ground came from one side and went to one: whose the one is, the other is as
// well. Where drones come from says nothing, as they start anywhere.
func (tr *track) goesWith(o *track) bool {
	return tr == o || !flies(tr.last().class) && tr.home >= 0 && tr.home == o.home && tr.end == o.end
}

// repeats reports whether a plot is the track's last once more: video has many a second.
func (tr *track) repeats(p *plot) bool {
	l := tr.last()
	dt := p.t.Sub(l.t)
	off := math.Sqrt(num.Sq(p.at[0]-l.at[0]) + num.Sq(p.at[1]-l.at[1]))
	return dt < scan && dt > 0 && flies(l.class) == flies(p.class) &&
		off <= num.Mul(2, l.noise())+num.Mul(p.topSpeed(p.class)/2, seconds(dt))
}

// nearest is the track that a plot continues best, of those that have none from its scan yet; nil if all have.
func nearest(trs []*track, p *plot) (best *track) {
	least := 0.0
	for _, tr := range trs {
		if b := tr.before(p); len(b) == len(tr.plots) {
			if off, _ := offCourse(b, p); best == nil || off < least {
				best, least = tr, off
			}
		}
	}
	return best
}

// offCourse returns the distance of a plot from the prediction of some plots, and whether it may be their next.
func offCourse(ps []plot, p *plot) (off float64, ok bool) {
	if len(ps) == 0 || flies(ps[0].class) != flies(p.class) || ps[0].fast != p.fast {
		return 0, false
	}
	last, recent := &ps[len(ps)-1], ps[max(0, len(ps)-6):]
	if len(recent) >= 3 && last.t.Sub(recent[0].t) >= 2*time.Second {
		c := fit(recent)
		off = p.distance(c.At(p.t))
		return off, off <= c.Gate(p.t, p.noise(), agility)
	}
	// Without a course it may have gone anywhere at its top speed.
	c := fit(ps[len(ps)-1:])
	off = p.distance(last.at)
	reach := num.Mul(last.topSpeed(mostTakenFor(ps)), motion.Elapsed(last.t, p.t))
	return off, off <= c.Gate(p.t, p.noise(), agility)+reach
}

// noise returns the radial error of a plot, in metres.
func (p *plot) noise() float64 { return math.Sqrt(p.ee + p.nn) }

// fit returns the course through some plots.
func fit(ps []plot) motion.Course {
	return motion.Fit(len(ps), func(i int) motion.Fix {
		return motion.Fix{Time: ps[i].t, At: ps[i].at, Noise: ps[i].noise()}
	})
}

// course is where and how fast something went at a moment, in the frame of who saw it.
type course struct {
	x, y, vx, vy float64
	ee, en, nn   float64 // m²: of one plot, for what is off in one is mostly off in the next as well
}

// fitLine returns the course through some plots at a time, with their mean covariance.
func fitLine(ps []plot, t treaty.Time) course {
	line, n := fit(ps), float64(len(ps))
	at := line.At(t)
	c := course{x: at[0], y: at[1], vx: line.Velocity[0], vy: line.Velocity[1]}
	var common float64
	for i := range ps {
		p := &ps[i]
		c.ee, c.en, c.nn, common = c.ee+p.ee/n, c.en+p.en/n, c.nn+p.nn/n, max(common, p.common)
	}
	c.ee, c.nn = c.ee+common, c.nn+common
	return c
}

// at is the track's course at one of its plots.
func (tr *track) at(i int) course {
	from, to := i, i+1
	for from > 0 && tr.plots[i].t.Sub(tr.plots[from-1].t) <= smooth {
		from--
	}
	for to < len(tr.plots) && tr.plots[to].t.Sub(tr.plots[i].t) <= smooth {
		to++
	}
	return fitLine(tr.plots[from:to], tr.plots[i].t)
}
