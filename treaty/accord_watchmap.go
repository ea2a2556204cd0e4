package treaty

import "slices"

// WatchMap finds the watchers of any place under an accord. It is immutable and safe for concurrent use.
type WatchMap struct {
	accord *Accord // nil if the accord names no watchers
	line   *StretchMap
	rings  []lineIndex // each zone's outline, by zone index; empty for a zone without watchers
}

// NewWatchMap returns the WatchMap of an accord that passes Check.
func NewWatchMap(a *Accord) *WatchMap {
	if !a.HasWatchers() {
		return new(WatchMap)
	}
	line := NewStretchMap(a)
	m := &WatchMap{accord: line.accord, line: line, rings: make([]lineIndex, len(a.Zones))}
	for i := range a.Zones {
		if z := &a.Zones[i]; len(z.Watchers) > 0 {
			m.rings[i] = newLineIndex(z.Ring)
		}
	}
	return m
}

// Any reports whether the accord names watchers anywhere.
func (m *WatchMap) Any() bool { return m.accord != nil }

// At returns the nations whose evidence counts for an act at a place and time. Judging, the tally and coverage reports
// all use this method. A zone with watchers takes precedence over the stretch. If two such zones contain the place, the
// one with the lower id wins.
func (m *WatchMap) At(p Position, t Time) WatcherSet { return m.within(p, t, NeighbourReachMm) }

// AreaAt is like WatchMap.At, but faster, and Watch.Neighbours may be incomplete in its result. It is for callers that
// need only e (Watch.Resilience).
func (m *WatchMap) AreaAt(p Position, t Time) WatcherSet { return m.within(p, t, 0) }

// MicrophonesAt returns the nations whose microphones may stand at a place. A microphone counts only if it stands in a
// stretch or zone that its nation watches, or within MicrophoneMarginMm of one. So a nation's microphones give evidence
// on a neighbouring area only for sounds that carry into the nation's own area.
func (m *WatchMap) MicrophonesAt(p Position, t Time) WatcherSet {
	return m.within(p, t, MicrophoneMarginMm)
}

// Area identifies a stretch or zone with watchers. The limits of judging apply to each Area, so that fire or noise in
// one cannot use up those of another. The zero value stands for all other places together.
type Area struct {
	id     string
	isZone bool
}

// AreaOf returns the Area that contains a place.
func (m *WatchMap) AreaOf(p Position, t Time) Area {
	w := m.AreaAt(p, t)
	return Area{w.Area, w.IsZone}
}

// AreaWatchedBy returns the nearest Area that nation k watches, within NeighbourReachMm of a place. A nation therefore
// gains no further limits by claiming sensors elsewhere.
func (m *WatchMap) AreaWatchedBy(k Nation, p Position, t Time) (nearest Area) {
	leastMm := NeighbourReachMm + 1
	m.eachArea(p, t, NeighbourReachMm, func(w WatcherSet, inside bool, awayMm int64) {
		if inside {
			awayMm = -1 // the end of a stretch is at distance 0 from it, but lies inside the next
		}
		if awayMm < leastMm && slices.Contains(w.Watchers, k) {
			nearest, leastMm = Area{w.Area, w.IsZone}, awayMm
		}
	})
	return nearest
}

func (m *WatchMap) within(p Position, t Time, reachMm int64) (w WatcherSet) {
	var near []WatcherSet
	m.eachArea(p, t, reachMm, func(area WatcherSet, inside bool, awayMm int64) {
		switch {
		case inside && !w.Named():
			w = area
		case awayMm <= reachMm:
			near = append(near, area)
		}
	})
	if w.Named() {
		w.addNeighbours(near)
	}
	return w
}

// eachArea calls `consider` for each zone with watchers, and then for each stretch within reachMm of a place.
func (m *WatchMap) eachArea(p Position, t Time, reachMm int64, consider func(area WatcherSet, inside bool, awayMm int64)) {
	a := m.accord
	if a == nil {
		return
	}
	alongCm, distSq := m.line.project(p, t)
	alongMm, haveLine := alongCm*10, distSq >= 0
	for i := range a.Zones {
		switch z := &a.Zones[i]; {
		case len(z.Watchers) == 0 || !inSpan(z.From, z.Until, t):
		case z.Band != nil && haveLine:
			inside, awayMm := outside(squareRoot(distSq)*10, z.Band.FromMm, z.Band.ToMm)
			consider(a.ZoneWatch(z), inside, awayMm)
		case z.Band == nil && inRing(z.Ring, p):
			consider(a.ZoneWatch(z), true, 0)
		case z.Band == nil:
			_, square := m.rings[i].project(p)
			consider(a.ZoneWatch(z), false, squareRoot(square)*10)
		}
	}
	for i := range a.Stretches {
		s := &a.Stretches[i]
		if inside, awayMm := outside(alongMm, s.FromMm, s.ToMm); haveLine && awayMm <= reachMm {
			consider(a.StretchWatch(s), inside, awayMm)
		}
	}
}

func (w *WatcherSet) addNeighbours(areas []WatcherSet) {
	for _, area := range areas {
		known := len(w.Neighbours)
		for _, k := range area.Watchers {
			if !slices.Contains(w.Watchers, k) {
				w.Neighbours = append(w.Neighbours, k)
			}
		}
		w.NeighbourResilience += min(area.Resilience, len(w.Neighbours)-known)
	}
	slices.Sort(w.Neighbours)
	w.Neighbours = slices.Compact(w.Neighbours)
}

// outside reports whether x lies in the interval [from, to), and returns the distance from x to that interval.
func outside(x, from, to int64) (inside bool, by int64) {
	return x >= from && x < to, max(0, from-x, x-to)
}

// inRing reports whether a place lies in a closed polygon whose edges are straight in longitude and latitude, as in
// GeoJSON. The products of coordinate differences stay below 2^63, so they cannot overflow.
func inRing(ring []Position, p Position) (in bool) {
	for i := 1; i < len(ring); i++ {
		low, high := ring[i-1], ring[i]
		if low.LatE7 > high.LatE7 {
			low, high = high, low
		}
		if p.LatE7 >= low.LatE7 && p.LatE7 < high.LatE7 &&
			(p.LonE7-low.LonE7)*(high.LatE7-low.LatE7) < (high.LonE7-low.LonE7)*(p.LatE7-low.LatE7) {
			in = !in
		}
	}
	return in
}
