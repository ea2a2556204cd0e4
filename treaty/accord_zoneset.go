package treaty

// ZoneSet is a set of indexes into Accord.Zones.
type ZoneSet [MaxZones / 64]uint64

// Add puts zone i into the set.
func (s *ZoneSet) Add(i int) { s[i/64] |= 1 << (i % 64) }

// Has reports whether zone i is in the set.
func (s ZoneSet) Has(i int) bool { return s[i/64]&(1<<(i%64)) != 0 }

// IsEmpty reports whether the set has no zone.
func (s ZoneSet) IsEmpty() bool { return s == ZoneSet{} }

// Intersect returns the zones that are in both sets.
func (s ZoneSet) Intersect(o ZoneSet) ZoneSet { return s.Without(s.Without(o)) }

// Without returns the zones of s that are not in o.
func (s ZoneSet) Without(o ZoneSet) ZoneSet {
	for i := range s {
		s[i] &^= o[i]
	}
	return s
}

// Union returns the zones that are in either set.
func (s ZoneSet) Union(o ZoneSet) ZoneSet {
	for i := range s {
		s[i] |= o[i]
	}
	return s
}
