package sound

import (
	"time"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// A patrol's microphone listens from several places. Each place becomes a separate station, with an input gap for the
// time that the device was elsewhere. The search for events uses all stations. But when an event is located again for a
// finding, only each device's first station in the evidence is used. So a patrol counts for findings only some minutes
// after it has stopped, when its earlier places are no longer in the evidence.

const (
	// A device has left its station if its distance from the station exceeds strayM metres plus straySigmas times its
	// position error. The margin is needed because the position fixes of a stationary receiver scatter.
	strayM, straySigmas = 10, 4
	// forever is a duration longer than any evidence spans.
	forever = 876_000 * time.Hour
)

// hasLeft reports whether a device with the pose p has moved away from st.
func (st *station) hasLeft(p *treaty.Pose) bool {
	v := ground.ECEF(p.Position).Sub(st.ecef)
	return num.Norm3(v[0], v[1], v[2]) > strayM+float64(straySigmas*float64(p.SigmaMm)/1000)
}

// movedTo returns a new station for a device that has moved from st to the position of d. x is the index of st. The new
// station keeps the device's statistics.
func (st *station) movedTo(d *treaty.Detection, x int, distanceM float64) station {
	next := *st
	next.at, next.ecef, next.positionVaries = d.Pose.Position, ground.ECEF(d.Pose.Position), false
	next.from, next.previous, next.distanceM = d.Time.Value, x, distanceM
	return next
}

// linkStations completes all stations (positions) of one device. x is the index of the latest one. Each station gets
// the device's final arrival count, timing errors and coverage. Each also gets input gaps for the times when the device
// was elsewhere, so that the station's silence at those times does not count against an event.
func (b *bundle) linkStations(x int, gaps []treaty.Gap) {
	last := b.stations[x]
	for gone := false; x >= 0; gone = true {
		st := &b.stations[x]
		st.clockSigmaS, st.arrivalCount, st.maxSlackS = last.clockSigmaS, last.arrivalCount, last.maxSlackS
		st.statedRangeM, st.sectors = last.statedRangeM, last.sectors
		st.gaps, st.movedAway = gaps[:len(gaps):len(gaps)], gone
		if st.previous >= 0 {
			st.gaps = append(st.gaps, treaty.Gap{Begin: st.from.Add(-forever), End: st.from})
		}
		if gone {
			st.gaps = append(st.gaps, treaty.Gap{Begin: st.until, End: st.until.Add(forever)})
		}
		x = st.previous
	}
}
