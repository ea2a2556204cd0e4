package accord

import (
	"fmt"
	"testing"

	"truceline/publish/view"
	"truceline/treaty"
)

// Would catch a successor with rules that a member does not support or that are older than those in force, and outdated
// members that are not reported.
func TestChooseRules(t *testing.T) {
	for _, c := range []struct {
		before, newest, aut uint32
		bel                 *uint32
		want                string
	}{
		{0, 3, 3, new(uint32(4)), "3 []"},
		{0, 3, 2, new(uint32(1)), "1 [AUT BEL]"},
		{0, 3, 3, new(uint32(0)), "0 [BEL]"},
		{2, 3, 3, nil, "2 [BEL]"}, // BEL's node is offline
	} {
		before, next := new(treaty.Accord), new(treaty.Accord)
		before.Policy.Rules, next.Policy.Rules = c.before, c.newest
		older := chooseRules(next, before,
			[]view.Member{{Nation: "AUT", Rules: &c.aut}, {Nation: "BEL", Rules: c.bel}})
		if got := fmt.Sprint(next.Policy.Rules, older); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}
