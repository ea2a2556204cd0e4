package flight

import (
	"slices"

	"truceline/attribution/internal/motion"
	"truceline/attribution/num"
	"truceline/treaty"
)

// path returns treaty.PathPoints positions of the tracked object, evenly spaced in time, or nil if the tracks overlap
// too little. The path spans only the period in which at least one honest nation tracked the object. Each point is the
// median of the nations' positions.
func path(tracks []*track, from, until treaty.Time, w treaty.WatcherSet) (points []treaty.Position) {
	nations := nationsOf(tracks, (*track).nation)
	e := liars(w, nations)
	if len(nations) <= e {
		return nil
	}
	var begins, ends []treaty.Time
	for _, k := range nations {
		begin, end := until, from
		for _, tr := range tracks {
			if tr.nation() == k {
				begin, end = min(begin, tr.first().t), max(end, tr.last().t)
			}
		}
		begins, ends = append(begins, begin), append(ends, end)
	}
	slices.Sort(begins)
	slices.Sort(ends)
	from, until = max(from, begins[e]), min(until, ends[len(ends)-1-e])
	for i := range treaty.PathPoints {
		t := motion.Later(from, float64(motion.Elapsed(from, until)*float64(i)/(treaty.PathPoints-1)))
		at, ok := medianPlace(tracks, t)
		if !ok || until <= from {
			return nil
		}
		points = append(points, at)
	}
	return points
}

// medianPlace returns the median over nations of the tracks' positions at time t.
func medianPlace(tracks []*track, t treaty.Time) (p treaty.Position, ok bool) {
	var lat, lon, hae []float64
	var asked []treaty.Nation
	for _, tr := range tracks {
		if !tr.covers(t, overhangS) || slices.Contains(asked, tr.nation()) {
			continue
		}
		ps := tr.around(t, 2)
		c, mid := fit(ps), ps[len(ps)/2]
		at := tr.sensor.position(c.At(t), mid.height)
		asked, lat, lon = append(asked, tr.nation()), append(lat, float64(at.LatE7)), append(lon, float64(at.LonE7))
		if mid.hasHeight {
			hae = append(hae, float64(at.HAEmm))
		}
	}
	p = treaty.Position{LatE7: int64(num.Median(lat)), LonE7: int64(num.Median(lon)), HAEmm: int64(num.Median(hae))}
	return p, len(asked) > 0 && p.Check() == nil
}
