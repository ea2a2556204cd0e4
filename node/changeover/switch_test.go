package changeover

import (
	"testing"
	"time"

	"truceline/treaty/treatytest"
)

// Would catch nations that all change over at once when ledger time jumps, so that no sensor is recorded meanwhile.
func TestOneNationAfterTheOther(t *testing.T) {
	net, ready := treatytest.New(4).Net, time.Unix(1, 0)
	for i, nation := range net.Nations() {
		s := &instance{Accord: Accord{Net: net}}
		for second := range 40 {
			got := s.turnHasCome(nation, ready.Add(time.Duration(second)*time.Second))
			if got != (second >= 10*i) {
				t.Fatalf("%s after %d s: %v", nation, second, got)
			}
		}
	}
}
