package sigcache

import (
	"encoding/binary"
	"testing"
)

// Would catch a cache hit for different rules, key, message or signature, and an invalid signature that passes at the
// second attempt.
func TestOnlyTheSameVerificationIsSkipped(t *testing.T) {
	var c Cache
	verify := func(parts [4]string, valid bool) bool {
		id := IDOf(parts[0], []byte(parts[1]), []byte(parts[2]), []byte(parts[3]))
		return c.Verify(id, func() bool { return valid })
	}
	known := [4]string{"r", "k", "m", "s"}
	if !verify(known, true) || !verify(known, false) {
		t.Error("a valid signature is not remembered")
	}
	for _, other := range [][4]string{
		{"x", "k", "m", "s"}, {"r", "x", "m", "s"}, {"r", "k", "x", "s"}, {"r", "k", "m", "x"}, {"r", "k", "ms", ""},
	} {
		for range 2 {
			if verify(other, false) {
				t.Errorf("%q is accepted", other)
			}
		}
	}
}

// Would catch a cache that grows without bound, or that drops recent signatures when it is full.
func TestOldSignaturesAreDropped(t *testing.T) {
	var c Cache
	id := func(i uint32) (id ID) {
		binary.BigEndian.PutUint32(id[:], i)
		return id
	}
	for i := range uint32(2*generation + 1) {
		c.Add(id(i))
	}
	if c.Has(id(generation-1)) || !c.Has(id(generation)) || !c.Has(id(2*generation)) {
		t.Error("the cache does not hold exactly its last two generations")
	}
}
