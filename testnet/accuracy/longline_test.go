package accuracy

import (
	"slices"
	"testing"
	"time"

	"truceline/testnet/scenario"
)

// Would catch a search whose cells grow with the line, until it misses what a hundred sensors heard.
func TestLongLine(t *testing.T) {
	s, err := scenario.Builtin("busiest")
	if err != nil {
		t.Fatal(err)
	}
	s.Duration = 90 * time.Second
	s.Events = slices.DeleteFunc(s.Events, func(e scenario.EventSpec) bool { return e.At > time.Minute })
	n, err := nightOf(s, lineNations)
	if err != nil {
		t.Fatal(err)
	}
	var c associationCount
	c.add(n.judge.Associate(n.ev), n.truth, n.picks)
	if c.found < 9*c.missed || c.found < 30 || c.spurious > c.found/10 {
		t.Errorf("%d shots found, %d missed, %d made up", c.found, c.missed, c.spurious)
	}
}
