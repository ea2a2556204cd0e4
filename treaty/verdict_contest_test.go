package treaty_test

import (
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch contested ground that outlasts its verdict, that ends although an inquiry has confirmed it, or that
// protects the party which the officers have named.
func TestContestsFollowVerdicts(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	a, at := treatytest.Accord(4, nil), treatytest.Founded.Add(day)
	km := func(north, east int64) treaty.Position {
		return treaty.Position{LatE7: 48e7 + north*90_000, LonE7: 38e7 + east*134_000}
	}
	counted := treaty.Verdict{
		Outcome: treaty.Inconclusive, Time: at, Position: km(0, 0),
		Incursion: &treaty.Incursion{CameFrom: "B", Vehicles: 4, CountedAt: at},
	}
	named := func(v *treaty.Verdict) { v.Outcome, v.Party, v.Basis = treaty.Breach, "B", treaty.BasisInquiry }
	occupied := func(v *treaty.Verdict) {
		named(v)
		v.Occupation = &treaty.Occupation{Ring: []treaty.Position{km(0, -9), km(0, 9), km(20, 9), km(20, -9), km(0, -9)}}
	}
	for name, c := range map[string]struct {
		amend     func(*treaty.Verdict)
		after     time.Duration
		north     int64
		protected treaty.Party
	}{
		"undecided":             {func(*treaty.Verdict) {}, 6 * day, 4, "A"},
		"expired":               {func(*treaty.Verdict) {}, 8 * day, 4, ""},
		"named":                 {named, 900 * day, 4, "A"},
		"named, out of reach":   {named, 2 * day, 6, ""},
		"a retreat":             {func(v *treaty.Verdict) { named(v); v.Party = "A" }, 2 * day, 4, "B"},
		"ended":                 {func(v *treaty.Verdict) { named(v); v.EndedAt = at.Add(day) }, 2 * day, 4, ""},
		"cleared":               {func(v *treaty.Verdict) { v.Outcome = treaty.NoBreach }, 2 * day, 4, ""},
		"withdrawn":             {func(v *treaty.Verdict) { v.Withdrawn = true }, 2 * day, 4, ""},
		"before its withdrawal": {func(v *treaty.Verdict) { v.Withdrawn = true }, day / 2, 4, "A"},
		"deep in an occupation": {occupied, 900 * day, 10, "A"},
		"beside it":             {occupied, 900 * day, 24, "A"},
		"beyond it":             {occupied, 900 * day, 26, ""},
	} {
		later := counted
		later.Amends, later.LedgerTime = treaty.Hash{1}, at.Add(day)
		c.amend(&later)
		all := treaty.Contests{}.With(a, treaty.Hash{1}, &counted).With(a, treaty.Hash{2}, &later)
		for _, party := range []treaty.Party{"A", "B"} {
			got := all.Protect(party, treaty.ClassArtillery, at.Add(c.after), km(c.north, 0))
			if got != (party == c.protected) {
				t.Errorf("%s: party %s is protected: %v", name, party, got)
			}
		}
	}
}
