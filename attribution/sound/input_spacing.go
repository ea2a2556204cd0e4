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

// A sensor's spacing decides its cluster and how far it is taken to hear. A nation can claim any number of microphones
// anywhere, so the spacing is measured without the e nations that would make it smallest: whatever e nations claim, it
// is no smaller than among the honest ones alone.

// mostNeighbours is the largest k that spacing is asked for.
const mostNeighbours = 6

// neighbour is another station, and the square of its distance.
type neighbour struct {
	station int
	d2      float64
}

// spacing returns the distance from a sensor to its k-th neighbour without any e nations, or to the farthest if there
// are fewer; 0 if there is none.
func (s *scene) spacing(sn *sensor, k int) float64 {
	near := s.from.neighbours(sn.station, k)
	e := s.liarsAround(sn, near)
	var count [treaty.MaxNations]int    // by nation
	var atLeast [mostNeighbours + 1]int // how many nations have so many
	d2, left := -1.0, 0                 // left is the count without the e nations that have most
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
			left++
		}
		if left == k {
			break
		}
	}
	if d2 < 0 {
		return 0
	}
	return max(50, math.Sqrt(d2))
}

// liarsAround returns e for a sensor's spacing: always a minority of the scene's nations within its hearing range.
func (s *scene) liarsAround(sn *sensor, near []neighbour) int {
	var nations nationSet
	nations.add(sn.nation)
	for _, o := range near {
		if i := s.sensorOf[o.station]; i >= 0 && o.d2 <= num.Sq(s.p.HearingRange) {
			nations.add(s.sensors[i].nation)
		}
	}
	return min(s.resilienceAmong(nations.len(), s.from.stations[sn.station].at), (nations.len()-1)>>1)
}

// neighbourhoods finds and keeps the neighbours of a bundle's stations.
type neighbourhoods struct {
	axis     int         // the earth-centred axis along which the stations spread most
	byNation [][]located // ascending along that axis
	near     [][]neighbour
	asked    []int // the k that near was computed for
	scratch  []neighbour
}

// located is a station's index and its earth-centred place.
type located struct {
	station int
	at      ground.Vec
}

// newNeighbourhoods leaves out the places that a device has left: a patrol's track is not a dense array.
func newNeighbourhoods(b *bundle) *neighbourhoods {
	h := &neighbourhoods{
		byNation: make([][]located, len(b.nations)), near: make([][]neighbour, len(b.stations)),
		asked: make([]int, len(b.stations)),
	}
	var all box
	for i := range b.stations {
		if st := &b.stations[i]; !st.gone {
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

// neighbours returns at least the k nearest stations of each nation that could hear the same gun as a station, nearest
// first.
func (b *bundle) neighbours(station, k int) []neighbour {
	if b.around == nil {
		b.around = newNeighbourhoods(b)
	}
	h := b.around
	if h.asked[station] >= k {
		return h.near[station]
	}
	near := h.scratch[:0]
	var room [mostNeighbours]neighbour
	from := located{station, b.stations[station].ecef}
	for _, own := range h.byNation {
		near = append(near, h.nearest(own, from, num.Sq(float64(2*b.p.HearingRange)), room[:0:k])...)
	}
	slices.SortFunc(near, func(a, b neighbour) int { return cmp.Compare(a.d2, b.d2) })
	h.scratch, h.near[station], h.asked[station] = near, slices.Clone(near), k
	return h.near[station]
}

// nearest fills near, up to its capacity, with the stations of one nation that are nearest to another, within the
// square of a distance.
func (h *neighbourhoods) nearest(own []located, to located, within float64, near []neighbour) []neighbour {
	// consider reports whether stations farther along the axis may still be nearer than those found.
	consider := func(o *located) bool {
		v := to.at.Sub(o.at)
		if d2 := v.Dot(v); d2 < within && o.station != to.station {
			near = insert(near, neighbour{o.station, d2})
			if len(near) == cap(near) {
				within = near[len(near)-1].d2
			}
		}
		return num.Sq(v[h.axis]) < within
	}
	if len(own) == 0 {
		return near
	}
	// On a long line most nations' stations all lie far to one side.
	beyond := max(0, own[0].at[h.axis]-to.at[h.axis], to.at[h.axis]-own[len(own)-1].at[h.axis])
	if num.Sq(beyond) >= within {
		return near
	}
	first := sort.Search(len(own), func(i int) bool { return own[i].at[h.axis] >= to.at[h.axis] })
	for up, down := first, first-1; up < len(own) || down >= 0; up, down = up+1, down-1 {
		if up < len(own) && !consider(&own[up]) {
			up = len(own)
		}
		if down >= 0 && !consider(&own[down]) {
			down = -1
		}
	}
	return near
}

// insert adds a neighbour to a list that is ordered by distance. A full list loses its farthest.
func insert(near []neighbour, n neighbour) []neighbour {
	near = append(near[:min(len(near), cap(near)-1)], n)
	for p := len(near) - 1; p > 0 && near[p-1].d2 > n.d2; p-- {
		near[p-1], near[p] = near[p], near[p-1]
	}
	return near
}
