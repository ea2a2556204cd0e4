package event

import (
	"cmp"
	"iter"
	"slices"

	"truceline/treaty"
)

// RefIndex maps references to numbers, such as positions in a list. A reference may have several. It stores each seal's
// hash once, and so takes a tenth of the memory of a map by reference. It is immutable.
type RefIndex struct{ bySeal map[treaty.Hash][]refEntry }

type refEntry struct {
	index  uint32
	number int32
}

// NewRefIndex returns the index of the given pairs.
func NewRefIndex(pairs iter.Seq2[treaty.Ref, int]) RefIndex {
	x := RefIndex{map[treaty.Hash][]refEntry{}}
	for r, number := range pairs {
		x.bySeal[r.Seal] = append(x.bySeal[r.Seal], refEntry{r.Index, int32(number)})
	}
	for _, entries := range x.bySeal {
		slices.SortFunc(entries, func(a, b refEntry) int {
			return cmp.Or(cmp.Compare(a.index, b.index), cmp.Compare(a.number, b.number))
		})
	}
	return x
}

// Append appends the numbers of r to a list, ascending.
func (x RefIndex) Append(numbers []int, r treaty.Ref) []int {
	entries := x.bySeal[r.Seal]
	i, _ := slices.BinarySearchFunc(entries, r.Index, func(e refEntry, index uint32) int { return cmp.Compare(e.index, index) })
	for ; i < len(entries) && entries[i].index == r.Index; i++ {
		numbers = append(numbers, int(entries[i].number))
	}
	return numbers
}
