package sight

import (
	"math"
	"slices"
	"time"

	"truceline/attribution/internal/motion"
	"truceline/attribution/num"
	"truceline/treaty"
)

// track is the sequence of one sensor's plots of one object. The tracker may confuse objects that came from the same
// side of the line, which is harmless because it does not change which party crossed.
type track struct {
	plots          []plot
	startParty     int      // index of the party that holds the ground at the track's start; -1 if uncertain
	endParty       int      // like startParty, for the last plot
	ambiguousUntil int      // plots before this index may be another object's, so they do not identify the owner
	confusedWith   []*track // tracks that competed with this one for a plot
	owner          int      // index of the party whose markings the object bears; -1 if unknown

	// recent caches the course that the first recentOf plots predict. In a column, every plot is tried on every track.
	recent   motion.Course
	recentOf int
}

const (
	// A track ends if it gets no plot for the period lostAfter, or for walkerLost if the object is a person on foot.
	// After a longer gap, a new plot may be a different object.
	lostAfter, walkerLost = 10 * time.Second, 30 * time.Second
	// Plots less than scanInterval apart belong to one scan: they are different objects, or duplicates.
	scanInterval = time.Second
	// Top speeds of vehicles, drones, people and missiles, and the greatest acceleration of any target.
	groundSpeedMps, airSpeedMps, walkSpeedMps = 40.0, 80.0, 4.0
	missileSpeedMps                           = 2500.0
	maxAccelMps2                              = 4.0
	// smoothingWindow is the time on each side of a plot over which its course is fitted.
	smoothingWindow = 6 * time.Second
)

func flies(c treaty.EventClass) bool { return c == treaty.ClassUAV }

func speedOf(c treaty.EventClass) float64 {
	switch c {
	case treaty.ClassUAV:
		return airSpeedMps
	case treaty.ClassPerson:
		return walkSpeedMps
	}
	return groundSpeedMps
}

// topSpeed returns the greatest speed, in m/s, of the plotted object if it is of class c.
func (p *plot) topSpeed(c treaty.EventClass) float64 {
	if p.fast {
		return missileSpeedMps
	}
	return speedOf(c)
}

// majorityClass returns the most frequent class among the last six plots.
func majorityClass(ps []plot) treaty.EventClass {
	_, best := classHypotheses(ps[max(0, len(ps)-6):])
	return best
}

// lost reports whether, at time t, the track has had no plot for too long.
func (tr *track) lost(t treaty.Time) bool {
	idle := t.Sub(tr.last().t)
	return idle > lostAfter && (idle > walkerLost || majorityClass(tr.plots) != treaty.ClassPerson)
}

func seconds(d time.Duration) float64 { return float64(d) / 1e9 }

func (tr *track) last() *plot { return &tr.plots[len(tr.plots)-1] }

// before returns the track's plots, without the last one if that belongs to the same sensor scan as p.
func (tr *track) before(p *plot) []plot {
	if p.t.Sub(tr.last().t) < scanInterval {
		return tr.plots[:len(tr.plots)-1]
	}
	return tr.plots
}

// follow associates the sensor's plots into tracks. The callback `home` returns the index of the party on whose ground
// a plot lies.
//
// The association is ambiguous if a plot fits tracks from different sides of the line, or if two plots compete for a
// track of unknown origin. Those tracks then end, and new ones start without a history, so that opposing vehicles that
// meet are never swapped.
func (w *sensor) follow(home func(p *plot) int) (out []*track) {
	var open []*track
	for i := range w.plots {
		p := &w.plots[i]
		open = slices.DeleteFunc(open, func(tr *track) bool { return tr.lost(p.t) })
		if slices.ContainsFunc(open, func(tr *track) bool { return tr.repeats(p) }) {
			continue
		}
		candidates := slices.DeleteFunc(slices.Clone(open), func(tr *track) bool {
			_, ok := tr.offCourse(p)
			return !ok
		})
		var own *track // the new track that p starts, if any
		switch best := nearest(candidates, p); {
		case len(candidates) == 0:
			own = &track{plots: []plot{*p}, startParty: home(p)}
		case slices.ContainsFunc(candidates, func(tr *track) bool {
			return tr.startParty != candidates[0].startParty
		}), best == nil && candidates[0].startParty < 0:
			own = &track{plots: []plot{*p}, startParty: home(p)}
			open = slices.DeleteFunc(open, func(tr *track) bool { return slices.Contains(candidates, tr) })
			// If one of the ending tracks has already received a plot in this sensor scan, that plot is ambiguous too.
			// Move it to a new track.
			for _, tr := range candidates {
				if n := len(tr.before(p)); n < len(tr.plots) {
					other := &track{plots: slices.Clone(tr.plots[n:]), startParty: home(tr.last())}
					tr.plots = tr.plots[:n]
					open, out = append(open, other), append(out, other)
				}
			}
		// Every track that p fits already has a plot from this sensor scan. So p is a further object, which came from
		// the same side as those tracks.
		case best == nil:
			own = &track{plots: []plot{*p}, startParty: candidates[0].startParty}
		default:
			best.plots = append(best.plots, *p)
			if best.startParty < 0 {
				best.startParty = home(p)
			}
		}
		if len(candidates) > 1 {
			for _, tr := range candidates {
				tr.ambiguousUntil = len(tr.plots)
				for _, o := range candidates {
					if !slices.Contains(tr.confusedWith, o) {
						tr.confusedWith = append(tr.confusedWith, o)
					}
				}
			}
		}
		if own != nil {
			open, out = append(open, own), append(out, own)
		}
	}
	for _, tr := range out {
		tr.endParty = home(tr.last())
	}
	for _, tr := range out {
		if !slices.ContainsFunc(tr.confusedWith, func(o *track) bool { return !tr.travelsWith(o) }) {
			tr.ambiguousUntil = 0
		}
	}
	return out
}

// travelsWith reports whether two ground tracks start on the same side and end on the same side, so that they are taken
// to have one owner. Drones never qualify, because they can take off anywhere.
func (tr *track) travelsWith(o *track) bool {
	return tr == o ||
		!flies(tr.last().class) && tr.startParty >= 0 && tr.startParty == o.startParty && tr.endParty == o.endParty
}

// repeats reports whether p duplicates the track's last plot. Duplicates arise because video produces many plots per
// second.
func (tr *track) repeats(p *plot) bool {
	l := tr.last()
	dt := p.t.Sub(l.t)
	off := math.Sqrt(num.Sq(p.at[0]-l.at[0]) + num.Sq(p.at[1]-l.at[1]))
	return dt < scanInterval && dt > 0 && flies(l.class) == flies(p.class) &&
		off <= num.Mul(2, l.noise())+num.Mul(p.topSpeed(p.class)/2, seconds(dt))
}

// nearest returns the track whose predicted position is closest to p, or nil. It skips the tracks that already have a
// plot from the same sensor scan as p.
func nearest(trs []*track, p *plot) (best *track) {
	least := 0.0
	for _, tr := range trs {
		if len(tr.before(p)) == len(tr.plots) {
			if off, _ := tr.offCourse(p); best == nil || off < least {
				best, least = tr, off
			}
		}
	}
	return best
}

// offCourse returns the distance of p from the position that the track's earlier scans predict, and whether p is close
// enough to continue the track.
func (tr *track) offCourse(p *plot) (off float64, ok bool) {
	ps := tr.before(p)
	if len(ps) == 0 || flies(ps[0].class) != flies(p.class) || ps[0].fast != p.fast {
		return 0, false
	}
	last, recent := &ps[len(ps)-1], ps[max(0, len(ps)-6):]
	if len(recent) >= 3 && last.t.Sub(recent[0].t) >= 2*time.Second {
		if tr.recentOf != len(ps) {
			tr.recent, tr.recentOf = fit(recent), len(ps)
		}
		c := &tr.recent
		off = p.distance(c.At(p.t))
		return off, off <= c.Gate(p.t, p.noise(), maxAccelMps2)
	}
	// Too few plots for a course: the object may have moved in any direction at its top speed.
	c := fit(ps[len(ps)-1:])
	off = p.distance(last.at)
	reach := num.Mul(last.topSpeed(majorityClass(ps)), motion.Elapsed(last.t, p.t))
	return off, off <= c.Gate(p.t, p.noise(), maxAccelMps2)+reach
}

// noise returns the radial error of a plot, in metres.
func (p *plot) noise() float64 { return math.Sqrt(p.ee + p.nn) }

// fit returns the least-squares course through the plots.
func fit(ps []plot) motion.Course {
	return motion.Fit(len(ps), func(i int) motion.Fix {
		return motion.Fix{Time: ps[i].t, At: ps[i].at, Noise: ps[i].noise()}
	})
}

// course is an object's position (m) and velocity (m/s) at one time, in the sensor's frame.
type course struct {
	x, y, vx, vy float64
	ee, en, nn   float64 // covariance of a single plot, m²: errors are correlated, so averaging does not reduce it
}

// fitLine fits a straight course to the plots, and returns its state at time t. The covariance is the plots' mean
// covariance plus their largest systematic error.
func fitLine(ps []plot, t treaty.Time) course {
	line, n := fit(ps), float64(len(ps))
	at := line.At(t)
	c := course{x: at[0], y: at[1], vx: line.Velocity[0], vy: line.Velocity[1]}
	var common float64
	for i := range ps {
		p := &ps[i]
		c.ee, c.en, c.nn, common = c.ee+p.ee/n, c.en+p.en/n, c.nn+p.nn/n, max(common, p.biasM2)
	}
	c.ee, c.nn = c.ee+common, c.nn+common
	return c
}

// at returns the smoothed course at plot i.
func (tr *track) at(i int) course {
	from, to := i, i+1
	for from > 0 && tr.plots[i].t.Sub(tr.plots[from-1].t) <= smoothingWindow {
		from--
	}
	for to < len(tr.plots) && tr.plots[to].t.Sub(tr.plots[i].t) <= smoothingWindow {
		to++
	}
	return fitLine(tr.plots[from:to], tr.plots[i].t)
}
