package sound

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// A sensor's spacing, the distance to its k-th nearest neighbour, determines its cluster and its assumed detection
// range. A nation can claim any number of microphones anywhere, so the spacing is measured without the e nations that
// would reduce it most. Then e liars cannot make the spacing smaller than it is among the honest nations alone.

// maxNeighbours is the largest k for which scene.spacing can find the k-th nearest neighbour.
const maxNeighbours = 6

// neighbour is a nearby station's index and its squared distance in m².
type neighbour struct {
	station int
	d2      float64
}

// spacing returns the distance in metres from sn to its k-th nearest neighbour. Up to e nations may lie, so this is the
// smallest radius that holds k neighbours even without the e nations that have the most sensors in it. The result is at
// least 50. If there are fewer than k neighbours, spacing uses the farthest, and if there are none it returns 0.
func (s *scene) spacing(sn *sensor, k int) float64 {
	near := s.bundle.neighbours(sn.station, k)
	e := s.resilienceAround(sn, near)
	var count [treaty.MaxNations]int   // neighbours so far, by nation
	var atLeast [maxNeighbours + 1]int // atLeast[c] is the number of nations with c or more neighbours
	// `remaining` counts the neighbours so far, except those of the e nations that have the most.
	d2, remaining := -1.0, 0
	for _, o := range near {
		i := s.sensorOf[o.station]
		if i < 0 {
			continue
		}
		c := &count[s.sensors[i].nation%len(count)]
		if *c == k {
			continue
		}
		d2 = o.d2
		*c++
		atLeast[*c]++
		if atLeast[*c] > e {
			remaining++
		}
		if remaining == k {
			break
		}
	}
	if d2 < 0 {
		return 0
	}
	return max(50, math.Sqrt(d2))
}

// resilienceAround returns e, the number of nations that scene.spacing leaves out when it measures the distance from sn
// to its neighbours. The result is always less than half the number of the scene's nations that have a sensor within
// hearing range of sn.
func (s *scene) resilienceAround(sn *sensor, near []neighbour) int {
	var nations nationSet
	nations.add(sn.nation)
	for _, o := range near {
		if i := s.sensorOf[o.station]; i >= 0 && o.d2 <= num.Sq(s.p.HearingRange) {
			nations.add(s.sensors[i].nation)
		}
	}
	return min(s.resilienceAmong(nations.len(), s.bundle.stations[sn.station].at), (nations.len()-1)>>1)
}

// liarsAround is like resilienceAround, but at least 1, so that no nation decides anything alone.
func (s *scene) liarsAround(sn *sensor) int {
	if sn.liars == 0 {
		sn.liars = max(1, s.resilienceAround(sn, s.bundle.neighbours(sn.station, 1)))
	}
	return sn.liars
}

// neighbourhoods is a nearest-neighbour index of a bundle's stations, with a cache of its results.
type neighbourhoods struct {
	axis     int         // the earth-centred axis along which the stations spread most
	byNation [][]located // each nation's stations, in ascending order along that axis
	near     [][]neighbour
	asked    []int // by station: how many neighbours per nation were requested for its cached entry in `near`
	scratch  []neighbour
}

// located is a station's index and its earth-centred place.
type located struct {
	station int
	at      ground.Vec
}

// newNeighbourhoods indexes b's stations. It omits the positions that a moving device has left, because a patrol's
// route would otherwise look like a dense array.
func newNeighbourhoods(b *bundle) *neighbourhoods {
	h := &neighbourhoods{
		byNation: make([][]located, len(b.nations)), near: make([][]neighbour, len(b.stations)),
		asked: make([]int, len(b.stations)),
	}
	var all box
	for i := range b.stations {
		if st := &b.stations[i]; !st.movedAway {
			h.byNation[st.nation] = append(h.byNation[st.nation], located{i, st.ecef})
			all.add(st.ecef)
		}
	}
	h.axis = all.longestAxis()
	for _, own := range h.byNation {
		slices.SortFunc(own, func(a, b located) int { return cmp.Compare(a.at[h.axis], b.at[h.axis]) })
	}
	return h
}

// neighbours returns the neighbours of a station within twice the hearing range, nearest first. The result includes
// each nation's k nearest stations, and may include more.
func (b *bundle) neighbours(station, k int) []neighbour {
	if b.neighbourIndex == nil {
		b.neighbourIndex = newNeighbourhoods(b)
	}
	h := b.neighbourIndex
	if h.asked[station] >= k {
		return h.near[station]
	}
	near := h.scratch[:0]
	var room [maxNeighbours]neighbour
	from := located{station, b.stations[station].ecef}
	for _, own := range h.byNation {
		near = append(near, h.nearest(own, from, num.Sq(float64(2*b.p.HearingRange)), room[:0:k])...)
	}
	slices.SortFunc(near, func(a, b neighbour) int { return cmp.Compare(a.d2, b.d2) })
	h.scratch, h.near[station], h.asked[station] = near, slices.Clone(near), k
	return h.near[station]
}

// nearest finds the stations in `own` that are nearest to the station `to`. It appends them to `near`, up to that
// slice's capacity. It ignores a station unless its squared distance is less than `within`.
func (h *neighbourhoods) nearest(own []located, to located, within float64, near []neighbour) []neighbour {
	if len(own) == 0 {
		return near
	}
	// On a long front, a nation's stations usually all lie out of range on the same side. They then need no scan.
	beyond := max(0, own[0].at[h.axis]-to.at[h.axis], to.at[h.axis]-own[len(own)-1].at[h.axis])
	if num.Sq(beyond) >= within {
		return near
	}
	first := sort.Search(len(own), func(i int) bool { return own[i].at[h.axis] >= to.at[h.axis] })
	// The scan alternates between the two directions. Each ends at the end of the list, or where the distance along the
	// axis is too large, and its `next` index is then -1.
	next, step := [2]int{first, first - 1}, [2]int{1, -1}
	for side := 0; next[0] >= 0 || next[1] >= 0; side ^= 1 {
		if next[side] < 0 || next[side] >= len(own) {
			next[side] = -1
			continue
		}
		o := &own[next[side]]
		next[side] += step[side]
		d2 := num.Sq(to.at[0]-o.at[0]) + num.Sq(to.at[1]-o.at[1]) + num.Sq(to.at[2]-o.at[2])
		if d2 < within && o.station != to.station {
			if near = insert(near, neighbour{o.station, d2}); len(near) == cap(near) {
				within = near[len(near)-1].d2
			}
		}
		if !(num.Sq(to.at[h.axis]-o.at[h.axis]) < within) {
			next[side] = -1
		}
	}
	return near
}

// insert adds n to a list that is sorted by distance. If the list is at capacity, n replaces its farthest element.
func insert(near []neighbour, n neighbour) []neighbour {
	near = append(near[:min(len(near), cap(near)-1)], n)
	for p := len(near) - 1; p > 0 && near[p-1].d2 > n.d2; p-- {
		near[p-1], near[p] = near[p], near[p-1]
	}
	return near
}
