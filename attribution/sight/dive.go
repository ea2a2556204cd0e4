package sight

import (
	"math"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/treaty"
)

const (
	// diveWithin is how long before a bang a drone was last seen that made it, and how long after it none may be near.
	diveWithin, diveAfter = 12 * time.Second, 3 * time.Second
	// diveNear is how near to the bang its way must lead, metres, beyond what both are off by.
	diveNear = 100.0
)

// Dived are the last sightings, one of each nation, of a drone whose way ended in an event.
func (j *Finder) Dived(ev []*event.Evidence, e *event.Event) (hits []treaty.Ref) {
	var about []*event.Evidence
	for _, x := range ev {
		if d := x.Detection; flies(d.Class) && x.Independent && event.Within(d.Time.Value, e.Time, diveWithin+diveWithin) {
			about = append(about, x)
		}
	}
	var last treaty.Nation
	for _, w := range j.watchers(about) {
		if w.nation == last {
			continue
		}
		at := w.frame.Local(e.Position)
		off := func(p *plot, dt float64, c *course) float64 {
			x, y := p.at[0]+num.Mul(c.vx, dt)-at[0], p.at[1]+num.Mul(c.vy, dt)-at[1]
			return math.Sqrt(num.Sq(x) + num.Sq(y))
		}
		slack := diveNear + float64(2*math.Sqrt(float64(float64(e.Covariance.EE+e.Covariance.NN)/1e6)))
		for _, tr := range w.follow(func(*plot) int { return -1 }) {
			l := tr.last()
			gap := e.Time.Sub(l.t)
			c := tr.at(len(tr.plots) - 1)
			if len(tr.plots) < confirmed || gap > diveWithin || gap < -diveAfter ||
				off(l, seconds(max(0, gap)), &c) > slack+float64(2*math.Sqrt(l.ee+l.nn+l.common)) {
				continue
			}
			goesOn := slices.ContainsFunc(w.plots, func(p plot) bool {
				return p.t.Sub(e.Time) > diveAfter &&
					off(&p, 0, &course{}) <= num.Mul(airSpeed, seconds(p.t.Sub(e.Time)))
			})
			if !goesOn {
				hits, last = append(hits, l.ref), w.nation
				break
			}
		}
	}
	return hits
}
