package scenario

import (
	"runtime"
	"slices"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// nightsBefore holds the golden hashes of the accord and of seven nations' feeds, for the scenarios without movers.
var nightsBefore = map[string][2]string{
	"breach":  {"8dc59ba45a99", "54fe89638fd4"},
	"impacts": {"8dc59ba45a99", "409f31263fe6"},
	"night":   {"8dc59ba45a99", "d759211f71e6"},
	"quiet":   {"8dc59ba45a99", "0f4090e7f76d"},
}

// TestUnchanged catches a new kind of sensor or clause that changes the nights and accords of scenarios that do not ask
// for it.
func TestUnchanged(t *testing.T) {
	if runtime.GOARCH != "amd64" {
		t.Skip("the last bits of floating point differ between processors")
	}
	for name, want := range nightsBefore {
		s, err := Builtin(name)
		if err != nil {
			t.Fatal(err)
		}
		members := treatytest.Accord(7, nil).Members
		a, err := s.Accord(members, treaty.TimeOf(s.Start.Add(-time.Hour)))
		if err != nil {
			t.Fatal(err)
		}
		a.Policy.Rules = 0 // the golden hashes are for rules 0
		var all []byte
		night := play(t, s, 7)
		for _, k := range slices.Sorted(slices.Values(treatytest.Names[:7])) {
			for _, f := range night.Feed[k] {
				all = append(all, treaty.Encode(&f.Detection)...)
				all = append(all, f.At.String()...)
			}
		}
		if got := [2]string{a.Digest().Short(), treaty.HashOf(all).Short()}; got != want {
			t.Errorf("%s: accord and night are %q, were %q", name, got, want)
		}
	}
}
