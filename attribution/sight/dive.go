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
	// A drone that caused a blast was last plotted between diveWithin before the blast and diveAfter after the blast.
	diveWithin, diveAfter = 12 * time.Second, 3 * time.Second
	// diveNearM is how close to the blast the drone's course must lead, in addition to the errors of both positions.
	diveNearM = 100.0
)

// Dived returns, for each nation that tracked a drone into the blast e, the last plot of that track.
func (j *Finder) Dived(ev []*event.Evidence, e *event.Event) (hits []treaty.Ref) {
	var about []*event.Evidence
	for _, x := range ev {
		if d := x.Detection; flies(d.Class) && x.Independent &&
			event.Within(d.Time.Value, e.Time, diveWithin+diveWithin) {
			about = append(about, x)
		}
	}
	var last treaty.Nation
	for _, w := range j.plotsBySensor(about) {
		if w.nation == last {
			continue
		}
		at := w.frame.Local(e.Position)
		off := func(p *plot, dt float64, c *course) float64 {
			x, y := p.at[0]+num.Mul(c.vx, dt)-at[0], p.at[1]+num.Mul(c.vy, dt)-at[1]
			return math.Sqrt(num.Sq(x) + num.Sq(y))
		}
		slack := diveNearM + float64(2*math.Sqrt(float64(float64(e.Covariance.EE+e.Covariance.NN)/1e6)))
		for _, tr := range w.follow(func(*plot) int { return -1 }) {
			l := tr.last()
			gap := e.Time.Sub(l.t)
			c := tr.at(len(tr.plots) - 1)
			if len(tr.plots) < confirmPlots || gap > diveWithin || gap < -diveAfter ||
				off(l, seconds(max(0, gap)), &c) > slack+float64(2*math.Sqrt(l.ee+l.nn+l.biasM2)) {
				continue
			}
			goesOn := slices.ContainsFunc(w.plots, func(p plot) bool {
				return p.t.Sub(e.Time) > diveAfter &&
					off(&p, 0, &course{}) <= num.Mul(airSpeedMps, seconds(p.t.Sub(e.Time)))
			})
			if !goesOn {
				hits, last = append(hits, l.ref), w.nation
				break
			}
		}
	}
	return hits
}
