package sound

import (
	"cmp"
	"slices"
	"sort"

	"truceline/attribution/ground"
)

// indexedPlace is an earth-centred position with an index into one of the caller's lists.
type indexedPlace struct {
	index int
	at    ground.Vec
}

// placeIndex is a list of positions sorted along one axis, for range queries that avoid a scan of the whole front.
type placeIndex struct {
	axis   int            // the axis along which the positions spread most
	places []indexedPlace // in ascending order along that axis
}

// newPlaceIndex returns an index of places. It sorts the slice in place, and retains it.
func newPlaceIndex(places []indexedPlace) placeIndex {
	var all box
	for i := range places {
		all.add(places[i].at)
	}
	axis := all.longestAxis()
	slices.SortFunc(places, func(a, b indexedPlace) int { return cmp.Compare(a.at[axis], b.at[axis]) })
	return placeIndex{axis, places}
}

// slab returns the places that lie between the bounds of the box b on the index's sorting axis. The other two axes are
// not tested, so the result includes all places in b, and may include others.
func (x *placeIndex) slab(b *box) []indexedPlace {
	from := sort.Search(len(x.places), func(i int) bool { return x.places[i].at[x.axis] >= b.lo[x.axis] })
	rest := x.places[from:]
	return rest[:sort.Search(len(rest), func(i int) bool { return rest[i].at[x.axis] > b.hi[x.axis] })]
}

func (b *box) longestAxis() int {
	size := b.hi.Sub(b.lo)
	return slices.Index(size[:], slices.Max(size[:]))
}
