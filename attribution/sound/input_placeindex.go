package sound

import (
	"cmp"
	"slices"
	"sort"

	"truceline/attribution/ground"
)

// indexedPlace is an earth-centred place, and an index into a list of the caller.
type indexedPlace struct {
	index int
	at    ground.Vec
}

// placeIndex finds the places near a box without reading all those of a long line.
type placeIndex struct {
	axis   int            // along which the places spread most
	places []indexedPlace // ascending along that axis
}

// newPlaceIndex sorts places and keeps them.
func newPlaceIndex(places []indexedPlace) placeIndex {
	var all box
	for i := range places {
		all.add(places[i].at)
	}
	axis := all.longestAxis()
	slices.SortFunc(places, func(a, b indexedPlace) int { return cmp.Compare(a.at[axis], b.at[axis]) })
	return placeIndex{axis, places}
}

// slab returns all places in a box, and some outside it.
func (x *placeIndex) slab(b *box) []indexedPlace {
	from := sort.Search(len(x.places), func(i int) bool { return x.places[i].at[x.axis] >= b.lo[x.axis] })
	rest := x.places[from:]
	return rest[:sort.Search(len(rest), func(i int) bool { return rest[i].at[x.axis] > b.hi[x.axis] })]
}

func (b *box) longestAxis() int {
	size := b.hi.Sub(b.lo)
	return slices.Index(size[:], slices.Max(size[:]))
}
