package accuracy

import (
	"testing"

	"truceline/internal/fullset"
	"truceline/testnet/scenario"
)

// Would catch a party accused of the other's rifle fire. Four honest sensors cannot determine the side of a shot, and
// two liars report a position on the wrong side.
func TestOverLine(t *testing.T) {
	fullset.InCI(t)
	s := skirmish(901<<32 + 15)
	n, err := nightOf(s, 7)
	if err != nil {
		t.Fatal(err)
	}
	if err := n.overLine(s, 2); err != nil {
		t.Fatal(err)
	}
	for _, row := range n.score().Rows {
		if row.Result == scenario.ResultWrong || row.Result == scenario.ResultTwice {
			t.Errorf("%s: %+v", row.Result, row.Verdict)
		}
	}
}
