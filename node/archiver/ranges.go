package archiver

import (
	"slices"
	"sort"

	"truceline/consensus/ledger"
)

// ranges is a set of numbers, as ascending ranges that neither overlap nor touch. Its methods never modify it.
type ranges []ledger.Range

// with returns the union of s and [from, to).
func (s ranges) with(from, to uint64) ranges {
	if from >= to {
		return s
	}
	i := sort.Search(len(s), func(i int) bool { return s[i].To >= from })
	j := sort.Search(len(s), func(j int) bool { return s[j].From > to })
	if i < j {
		from, to = min(from, s[i].From), max(to, s[j-1].To)
	}
	return slices.Concat(s[:i], ranges{{From: from, To: to}}, s[j:])
}

// without returns s minus [from, to).
func (s ranges) without(from, to uint64) ranges {
	i := sort.Search(len(s), func(i int) bool { return s[i].To > from })
	j := sort.Search(len(s), func(j int) bool { return s[j].From >= to })
	if from >= to || i >= j {
		return s
	}
	return slices.Concat(s[:i], ranges{}.with(s[i].From, from).with(to, s[j-1].To), s[j:])
}

func (s ranges) union(other ranges) ranges {
	for _, r := range other {
		s = s.with(r.From, r.To)
	}
	return s
}

func (s ranges) minus(other ranges) ranges {
	for _, r := range other {
		s = s.without(r.From, r.To)
	}
	return s
}

func (s ranges) has(n uint64) bool {
	i := sort.Search(len(s), func(i int) bool { return s[i].To > n })
	return i < len(s) && s[i].From <= n
}

func (s ranges) count() (n uint64) {
	for _, r := range s {
		n += r.Len()
	}
	return n
}

// nth returns the element of s with index n, in ascending order. n must be less than s.count().
func (s ranges) nth(n uint64) uint64 {
	for n >= s[0].Len() {
		n, s = n-s[0].Len(), s[1:]
	}
	return s[0].From + n
}

// entries converts a set of files to the set of their entries.
func (s ranges) entries() (out ranges) {
	for _, r := range s {
		out = append(out, ledger.Range{From: r.From * ledger.FileEntries, To: r.To * ledger.FileEntries})
	}
	return out
}
