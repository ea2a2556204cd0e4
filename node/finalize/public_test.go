package finalize

import (
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a liar that keeps the honest nations' checkpoint from forming, and a checkpoint beyond this node's log.
func TestLargestPublicQuorum(t *testing.T) {
	net := treatytest.NewWith(4, treatytest.Findings).Net
	var p publicCosignatures
	add := func(size uint64, root byte, nations ...treaty.Nation) {
		for _, k := range nations {
			p.add(&treaty.Cosignature{Nation: k, Size: size, Root: treaty.Hash{root}})
		}
	}
	expect := func(above, upTo, size uint64) {
		t.Helper()
		got := p.largestQuorum(net, above, upTo)
		if size == 0 && got != nil || size > 0 && (len(got) != net.Q || got[0].Size != size) {
			t.Fatalf("in (%d, %d]: %v, want a quorum at size %d", above, upTo, got, size)
		}
	}
	add(5, 1, "AUT", "BEL")
	add(5, 9, "DNK")
	expect(0, 9, 0)
	add(7, 2, "AUT") // a minute ahead of the others
	add(5, 1, "CZE")
	expect(0, 9, 5)
	add(7, 2, "BEL", "CZE", "DNK")
	expect(0, 9, 7)
	expect(0, 6, 5)
	expect(7, 9, 0)
	for size := range uint64(100) {
		add(100+size, 9, "DNK")
	}
	if expect(0, 1000, 7); len(p.of["DNK"]) > keepPublic {
		t.Errorf("%d cosignatures of one nation are kept", len(p.of["DNK"]))
	}
}
