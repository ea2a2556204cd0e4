package groundradar

import (
	"slices"
	"time"

	"truceline/treaty"
)

// No format states how often a radar scans, and the pauses between its plots do not show it: a turning beam reports
// all the time. So the period is measured as the time after which the radar returns to a spot.

const (
	// Continuous is the shortest period that is measured. Plots that follow each other faster belong to one visit.
	Continuous = 900 * time.Millisecond
	// A visit that lasts longestVisit shows a radar that watches continuously.
	longestVisit = 3 * time.Second
	// A longer absence than longestPeriod says nothing about the radar.
	longestPeriod = 70 * time.Second
	// The period is that of half of the latest keptReturns returns, and at least of minReturns. Returns agree if they
	// differ by less than a sixth.
	keptReturns, minReturns = 16, 4
	// A spot is about spotM across. maxSpots bounds the spots of one radar; beyond it all are forgotten.
	spotM, maxSpots = 500, 1024
)

// Spot identifies a target by its track number, or else by a cell of the ground.
type Spot struct {
	track       string
	east, north int64
}

// SpotOf returns the spot of a plot, which has a location, or a range and bearing.
func SpotOf(d *treaty.Detection) Spot {
	const latE7, lonE7 = 90 * spotM, 130 * spotM // at middle latitudes
	if track := d.Track(); track != "" {
		return Spot{track: track}
	}
	if l := d.Location; l != nil {
		return Spot{east: l.Position.LonE7 / lonE7, north: l.Position.LatE7 / latE7}
	}
	ring := d.RangeBearing.RangeMm / 1000 / spotM
	return Spot{east: (ring + 1) * d.RangeBearing.Azimuth.Urad / 1e6, north: ring} // cells of range and azimuth
}

// Scan measures one radar's period. The zero value is ready for use.
type Scan struct {
	// Period is the time between two scans, or zero until it is known.
	Period time.Duration

	visits  map[Spot]visit
	returns []time.Duration
}

type visit struct{ first, last treaty.Time }

// Note adds a plot. Plots come in order of time.
func (s *Scan) Note(at Spot, t treaty.Time) {
	if s.visits == nil || len(s.visits) == maxSpots {
		s.visits = map[Spot]visit{}
	}
	v, known := s.visits[at]
	switch away := t.Sub(v.last); {
	case !known || away.Abs() > longestPeriod:
	case away > Continuous:
		s.noteReturn(t.Sub(v.first))
	case t.Sub(v.first) > longestVisit:
		s.noteReturn(Continuous)
	default:
		s.visits[at] = visit{v.first, max(v.last, t)}
		return
	}
	s.visits[at] = visit{t, t}
}

// Sweep returns for how long the radar's plots can be taken to be different targets. The latest return shortens it at
// once, since a period that is too long would count each target several times.
func (s *Scan) Sweep() time.Duration {
	if s.Period == 0 {
		return 0
	}
	return min(s.Period, s.returns[len(s.returns)-1]) * 3 / 4
}

// noteReturn updates the period. Missed targets and false ones give scattered returns, which leave it unchanged.
func (s *Scan) noteReturn(after time.Duration) {
	s.returns = append(s.returns[max(0, len(s.returns)+1-keptReturns):], after)
	sorted, half := slices.Sorted(slices.Values(s.returns)), max(minReturns, len(s.returns)/2)
	for i := 0; i+half <= len(sorted); i++ {
		if 6*sorted[i+half-1] < 7*sorted[i] {
			s.Period = sorted[i+half/2]
			return
		}
	}
}
