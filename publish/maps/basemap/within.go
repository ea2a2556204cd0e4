package basemap

// Within returns the part of the map that is near a box. `low` and `high` are the box's south-western and north-eastern
// corners. Lines are clipped to the segments that may touch the box, and areas stay whole. The result shares its points
// with m.
func (m *Map) Within(low, high Place) *Map {
	out := &Map{Credit: m.Credit}
	for _, t := range m.Towns {
		if touches(low, high, t.Place, t.Place) {
			out.Towns = append(out.Towns, t)
		}
	}
	for _, s := range m.Shapes {
		if s.Area {
			from, to := corners(s.Places)
			if touches(low, high, from, to) {
				out.Shapes = append(out.Shapes, s)
			}
			continue
		}
		ps, start := s.Places, -1 // `start` is the index at which the current run of points near the box began, or -1
		for i := 1; i <= len(ps); i++ {
			near := i < len(ps) && touches(low, high, ps[i-1], ps[i])
			switch {
			case near && start < 0:
				start = i - 1
			case !near && start >= 0:
				s.Places, start = ps[start:i], -1
				out.Shapes = append(out.Shapes, s)
			}
		}
	}
	return out
}

// touches reports whether the box from low to high overlaps the bounding box of a and b.
func touches(low, high, a, b Place) bool {
	return max(a.LatE7, b.LatE7) >= low.LatE7 && min(a.LatE7, b.LatE7) <= high.LatE7 &&
		max(a.LonE7, b.LonE7) >= low.LonE7 && min(a.LonE7, b.LonE7) <= high.LonE7
}

// corners returns the south-western and north-eastern corners of the bounding box of ps.
func corners(ps []Place) (low, high Place) {
	low, high = ps[0], ps[0]
	for _, p := range ps {
		low = Place{LatE7: min(low.LatE7, p.LatE7), LonE7: min(low.LonE7, p.LonE7)}
		high = Place{LatE7: max(high.LatE7, p.LatE7), LonE7: max(high.LonE7, p.LonE7)}
	}
	return low, high
}
