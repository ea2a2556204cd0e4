package tally

// set is a bit set of integers below 64, such as roster indexes, modalities or reasons.
type set uint64

func (s set) has(i int) bool { return s>>uint(i)&1 == 1 }
func (s *set) add(i int)     { *s |= 1 << uint(i) }
func (s *set) remove(i int)  { *s &^= 1 << uint(i) }

// members returns the elements in ascending order.
func (s set) members() (is []int) {
	for i := range 64 {
		if s.has(i) {
			is = append(is, i)
		}
	}
	return is
}

// setOf returns the set of vs. The caller has checked that they are below 64.
func setOf[T ~uint8](vs []T) (s set) {
	for _, v := range vs {
		s.add(int(v & 63))
	}
	return s
}

// namedByAtLeast returns the elements that occur in the sets of at least k attestations. With k = f+1, at least one
// honest nation names each of them.
func namedByAtLeast(as []*attestation, k int, of func(*attestation) set) (out set) {
	var count [64]int
	for _, a := range as {
		for _, i := range of(a).members() {
			count[i]++
		}
	}
	for i, c := range count {
		if c >= k {
			out.add(i)
		}
	}
	return out
}
