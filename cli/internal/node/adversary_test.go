package node

import (
	"strings"
	"testing"

	"truceline/cli/internal/nodefile"
	"truceline/node"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch an "adversary" setting that is accepted under a real accord, or silently ignored in an exercise because
// it is misspelt.
func TestHostileInExercisesOnly(t *testing.T) {
	exercise := treatytest.New(4)
	real := treatytest.NewWith(4, func(a *treaty.Accord) {
		a.Exercise = false
		a.Origin = strings.TrimPrefix(a.Origin, "EXERCISE.")
	})
	names := exercise.Net.Nations()
	for _, c := range []struct {
		net    *treaty.Network
		text   string
		wanted string // expected in the error; "" for no error
	}{
		{exercise.Net, "", ""},
		{real.Net, "", ""},
		{exercise.Net, "censor:" + string(names[1]) + "+equivocator", ""},
		{exercise.Net, "censor", "write censor:NATION"},
		{exercise.Net, "equivocater", "is not a behaviour"},
		{real.Net, "equivocator", "only under an exercise accord"},
	} {
		f := &nodefile.File{Nation: names[0], Adversary: c.text}
		tamper, err := hostile(f, "", c.net, node.Keys{Treaty: exercise.Keys[names[0]].Treaty})
		switch {
		case c.wanted == "" && err != nil, c.wanted != "" && (err == nil || !strings.Contains(err.Error(), c.wanted)):
			t.Errorf("%q: %v, want %q", c.text, err, c.wanted)
		case (tamper != nil) != (c.wanted == "" && c.text != ""):
			t.Errorf("%q: hostile is %t", c.text, tamper != nil)
		}
	}
}
