package accuracy

import (
	"testing"

	"truceline/testnet/feed"
)

// TestOverLine catches a party accused of the other's rifles: four honest sensors heard a round that may have come from
// either side of the line, and two liars tell of the wrong place.
func TestOverLine(t *testing.T) {
	s := skirmish(901<<32 + 15)
	n, err := nightOf(s, 7)
	if err != nil {
		t.Fatal(err)
	}
	if err := n.overLine(s, 2); err != nil {
		t.Fatal(err)
	}
	for _, row := range n.score().Rows {
		if row.Result == feed.ResultWrong || row.Result == feed.ResultTwice {
			t.Errorf("%s: %+v", row.Result, row.Verdict)
		}
	}
}
