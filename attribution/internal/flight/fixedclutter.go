package flight

import (
	"cmp"
	"math/bits"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/internal/motion"
	"truceline/attribution/num"
	"truceline/treaty"
)

// All radars in range track the blades of a wind turbine and the traffic on a road, and some classify them as drones.
// Agreement between nations therefore does not separate such clutter from a target. Persistence does: clutter is
// reported at the same place all the time.

const (
	// A place counts as busy with clutter if a nation keeps reporting plots within busyRadiusM of it. The time before a
	// shot is divided into slots of slotLength, and at least busySlots of them must have such a plot.
	busyRadiusM, busySlots = 150, 3
	slotLength             = 30 * time.Second
	// tallestTurbineM is the greatest height of a turbine blade's tip.
	tallestTurbineM = 250
)

// isFixedClutter reports whether a radar's track looks like a wind turbine or road traffic. Before the shot, the track
// must have stayed at places where its nation had plots again and again, and no honest nation may have other evidence
// of a drone there. Only the plots of the track's own nation count, so a liar cannot make a real target look like
// clutter.
func (p *Picture) isFixedClutter(tr *track, shot treaty.Time, w treaty.WatcherSet) bool {
	from, until := shot.Add(-event.Lookback), motion.Later(shot, targetAfterS)
	own := tr.between(from, until)
	if height, _ := medianHeight(own); !isRadar(tr.sensor.modality) || height > tallestTurbineM {
		return false
	}
	around, elsewhere := p.plotsAround(own, tr.nation(), from, until), 0
	for _, q := range own {
		if !isBusy(q, around, from) {
			elsewhere++
		}
		if elsewhere > len(own)/4 { // tolerate a few outliers
			return false
		}
	}
	return w.Honest(p.heardDrone(tr, shot)) == 0
}

// between returns the track's plots in the interval [from, until).
func (tr *track) between(from, until treaty.Time) []*plot {
	return tr.plots[tr.index(from):tr.index(until)]
}

// plotsAround returns the nation's plots in the interval [from, until) that may lie within busyRadiusM of any plot in
// `own`.
func (p *Picture) plotsAround(own []*plot, nation treaty.Nation, from, until treaty.Time) (around []*plot) {
	reach := 0.0
	for _, q := range own {
		reach = max(reach, distance(q.at, own[0].at)+busyRadiusM+q.noise)
	}
	for _, tr := range p.tracks {
		if tr.nation() != nation {
			continue
		}
		for _, q := range tr.between(from, until) {
			if isWithin(q, own[0], reach) {
				around = append(around, q)
			}
		}
	}
	return around
}

func isWithin(a, b *plot, radiusM float64) bool {
	v := a.at.Sub(b.at)
	return v.Dot(v) <= num.Sq(radiusM)
}

// isBusy reports whether the given plots recur near the plot q, as clutter does. They must do so in at least busySlots
// time slots, of which the first begins at the time `from`.
func isBusy(q *plot, around []*plot, from treaty.Time) bool {
	var slots uint
	for _, o := range around {
		if isWithin(o, q, busyRadiusM+q.noise) {
			slots |= 1 << (o.t.Sub(from) / slotLength)
		}
	}
	return bits.OnesCount(slots) >= busySlots
}

// heardDrone returns the nations with a non-radar report of a drone that matches the track tr, around the time of the
// shot.
func (p *Picture) heardDrone(tr *track, shot treaty.Time) (by []treaty.Nation) {
	first, _ := slices.BinarySearchFunc(p.signs, shot.Add(-slotLength),
		func(s sign, t treaty.Time) int { return cmp.Compare(s.Detection.Time.Value, t) })
	for _, s := range p.signs[first:] {
		if s.Detection.Time.Value > motion.Later(shot, targetAfterS) {
			break
		}
		if s.Independent && !slices.Contains(by, s.Nation) && distance(s.from, tr.last().at) <= bearingReachM &&
			signOf(s.Detection)(tr) {
			by = append(by, s.Nation)
		}
	}
	return by
}
