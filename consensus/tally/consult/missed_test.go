package consult

import (
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Trigger "pattern" needs breaches in three quarter-hours within two hours, in two stretches. Would catch breaches on
// both sides of a change of accord, or restored ones, that are never counted together; a request for a trigger that one
// tally detects alone; and one shot that counts twice because the two ledgers date it differently.
func TestMissed(t *testing.T) {
	accord := treatytest.NewWith(4, treatytest.Consulting).Net.Accord
	const m, west, east = time.Minute, 371e6, 389e6
	own := func(after time.Duration, lonE7 int64) Uncovered {
		at := accord.Founded.Add(after)
		return Uncovered{Clause: "1.1", Time: at, CountsAt: at, Position: treaty.Position{LatE7: 48e7, LonE7: lonE7}}
	}
	carried := func(after time.Duration, lonE7 int64) Uncovered {
		u := own(after, lonE7)
		u.Carried = true
		return u
	}
	restored := func(u Uncovered) Uncovered {
		u.Restored = true
		return u
	}
	for name, c := range map[string]struct {
		breaches []Uncovered
		want     string
	}{
		"two before, one after": {[]Uncovered{carried(-80*m, west), carried(-50*m, east), own(20*m, west)}, "pattern"},
		"one before, two after": {[]Uncovered{carried(-30*m, west), own(20*m, east), own(50*m, west)}, "pattern"},
		"all before":            {[]Uncovered{carried(-80*m, west), carried(-50*m, east), carried(-20*m, west)}, ""},
		"all after":             {[]Uncovered{own(20*m, west), own(50*m, east), own(80*m, west)}, ""},
		"too far apart":         {[]Uncovered{carried(-80*m, west), carried(-50*m, east), own(50*m, west)}, ""},
		"one stretch":           {[]Uncovered{carried(-30*m, west), own(20*m, west), own(50*m, west)}, ""},
		"one proven later":      {[]Uncovered{carried(-80*m, west), own(-50*m, east), carried(-20*m, west)}, "pattern"},
		"one restored":          {[]Uncovered{own(20*m, west), restored(own(50*m, east)), own(80*m, west)}, "pattern"},
		"restored before": {
			[]Uncovered{restored(carried(-80*m, west)), carried(-50*m, east), carried(-20*m, west)}, "pattern",
		},
		"restored on another day": {
			[]Uncovered{own(20*m, west), own(50*m, east), own(80*m, west), restored(own(2000*m, west))}, "",
		},
		"one shot in both ledgers": {[]Uncovered{carried(-1e6, west), own(1e6, west), own(50*m, east)}, ""},
		"two shots at the change":  {[]Uncovered{carried(-1e6, west), own(1e6, west+2e5), own(50*m, east)}, "pattern"},
	} {
		if got, _ := Missed(accord, c.breaches); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
