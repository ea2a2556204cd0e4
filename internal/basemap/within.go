package basemap

// Within is the part of a map near a box, given by its south-western and north-eastern corners. Lines are cut to the
// stretches that may touch it; areas stay whole. It shares its places with the map.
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
		ps, start := s.Places, -1 // where the stretch began that is being followed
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

// touches reports whether a box and the one around two places share a point.
func touches(low, high, a, b Place) bool {
	return max(a.LatE7, b.LatE7) >= low.LatE7 && min(a.LatE7, b.LatE7) <= high.LatE7 &&
		max(a.LonE7, b.LonE7) >= low.LonE7 && min(a.LonE7, b.LonE7) <= high.LonE7
}

// corners are those of the box around some places.
func corners(ps []Place) (low, high Place) {
	low, high = ps[0], ps[0]
	for _, p := range ps {
		low = Place{LatE7: min(low.LatE7, p.LatE7), LonE7: min(low.LonE7, p.LonE7)}
		high = Place{LatE7: max(high.LatE7, p.LatE7), LonE7: max(high.LonE7, p.LonE7)}
	}
	return low, high
}
