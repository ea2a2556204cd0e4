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

// All radars in reach track the blades of a wind turbine and the traffic on a road, and some call them drones.
// Agreement between nations therefore does not separate them from a target. Their places do: those are reported all the
// time.

const (
	// A place is busy if a nation has plots within busyRadius metres of it in busySlots of the slots before a shot.
	busyRadius, busySlots = 150, 3
	slotLength            = 30 * time.Second
	// tallestTurbine is the height of a blade's tip, in metres.
	tallestTurbine = 250
)

// isFixedClutter reports whether a radar's track stayed at busy places before a shot, and no honest nation has a sign
// of a drone there. Only its own nation's plots count, so a liar cannot make a target's place busy.
func (p *Picture) isFixedClutter(tr *track, shot treaty.Time, w treaty.Watch) bool {
	from, until := shot.Add(-event.Lookback), motion.Later(shot, targetAfter)
	own := tr.between(from, until)
	if height, _ := medianHeight(own); !isRadar(tr.sensor.modality) || height > tallestTurbine {
		return false
	}
	around, elsewhere := p.plotsAround(own, tr.nation(), from, until), 0
	for _, q := range own {
		if !isBusy(q, around, from) {
			elsewhere++
		}
		if elsewhere > len(own)/4 { // a wild plot or two prove no flight
			return false
		}
	}
	return w.Honest(p.heardDrone(tr, shot)) == 0
}

// between returns the track's plots of a period.
func (tr *track) between(from, until treaty.Time) []*plot {
	return tr.plots[tr.index(from):tr.index(until)]
}

// plotsAround returns a nation's plots of a period that may lie within busyRadius of some others.
func (p *Picture) plotsAround(own []*plot, nation treaty.Nation, from, until treaty.Time) (around []*plot) {
	reach := 0.0
	for _, q := range own {
		reach = max(reach, distance(q.at, own[0].at)+busyRadius+q.noise)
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

func isWithin(a, b *plot, metres float64) bool {
	v := a.at.Sub(b.at)
	return v.Dot(v) <= num.Sq(metres)
}

// isBusy reports whether a plot's place is busy among plots that begin at from.
func isBusy(q *plot, around []*plot, from treaty.Time) bool {
	var slots uint
	for _, o := range around {
		if isWithin(o, q, busyRadius+q.noise) {
			slots |= 1 << (o.t.Sub(from) / slotLength)
		}
	}
	return bits.OnesCount(slots) >= busySlots
}

// heardDrone returns the nations with a sign of a drone that fits a track, from one slot before a shot on.
func (p *Picture) heardDrone(tr *track, shot treaty.Time) (by []treaty.Nation) {
	first, _ := slices.BinarySearchFunc(p.signs, shot.Add(-slotLength),
		func(s sign, t treaty.Time) int { return cmp.Compare(s.Detection.Time.Value, t) })
	for _, s := range p.signs[first:] {
		if s.Detection.Time.Value > motion.Later(shot, targetAfter) {
			break
		}
		if s.Independent && !slices.Contains(by, s.Nation) && distance(s.from, tr.last().at) <= bearingReach &&
			signOf(s.Detection)(tr) {
			by = append(by, s.Nation)
		}
	}
	return by
}
