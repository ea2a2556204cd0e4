package inquiry

import (
	"math/bits"

	"truceline/treaty"
)

// nationSet is a bit set of nations, by roster index.
type nationSet uint64

func (x nationSet) has(i int) bool { return x>>uint(i)&1 == 1 }
func (x nationSet) count() int     { return bits.OnesCount64(uint64(x)) }
func (x *nationSet) add(i int)     { *x |= 1 << uint(i) }
func (x *nationSet) remove(i int)  { *x &^= 1 << uint(i) }

// nationsOf returns the nations in x, in roster order. The result is never nil.
func (s *State) nationsOf(x nationSet) []treaty.Nation {
	nations := []treaty.Nation{}
	for i, m := range s.net.Members() {
		if x.has(i) {
			nations = append(nations, m.Nation)
		}
	}
	return nations
}
