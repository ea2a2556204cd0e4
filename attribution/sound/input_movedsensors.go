package sound

import (
	"time"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Patrols listen here and there. What a device heard counts where it heard it, so each place that it listens from is a
// station: of its own nation and rate, and deaf while the device was elsewhere. That finds and places events. A
// judgement rests on those who stayed where they were when the evidence at hand begins: some minutes after a patrol has
// stopped, it is one of them.

const (
	// strayM is how far, metres, a device must be from its station to have left it, beyond straySigmas of its
	// position's error: one that stands still gives a slightly different place each time.
	strayM, straySigmas = 10, 4
	// ever is longer than any evidence lasts.
	ever = 876_000 * time.Hour
)

// left reports whether a device is no longer where the station is.
func (st *station) left(p *treaty.Pose) bool {
	if p.Position == st.at {
		return false
	}
	v := ground.ECEF(p.Position).Sub(st.ecef)
	return num.Norm3(v[0], v[1], v[2]) > strayM+float64(straySigmas*float64(p.SigmaMm)/1000)
}

// movedTo is the next station of the device of one, whose index is x: what it is known to be, it stays.
func (st *station) movedTo(d *treaty.Detection, x int, way float64) station {
	next := *st
	next.at, next.ecef, next.moved = d.Pose.Position, ground.ECEF(d.Pose.Position), false
	next.from, next.before, next.way = d.Time.Value, x, way
	return next
}

// linkStations goes back from a device's last station, whose index is x, to its first, and gives each what is known of
// the device, and the times at which it did not listen there: its silence says nothing then.
func (b *bundle) linkStations(x int, deaf []treaty.Gap) {
	last := b.stations[x]
	for gone := false; x >= 0; gone = true {
		st := &b.stations[x]
		st.bias, st.count, st.vague, st.stated, st.sectors = last.bias, last.count, last.vague, last.stated,
			last.sectors
		st.gaps, st.gone = deaf[:len(deaf):len(deaf)], gone
		if st.before >= 0 {
			st.gaps = append(st.gaps, treaty.Gap{Begin: st.from.Add(-ever), End: st.from})
		}
		if gone {
			st.gaps = append(st.gaps, treaty.Gap{Begin: st.until, End: st.until.Add(ever)})
		}
		x = st.before
	}
}
