package standing_test

import (
	"strings"
	"testing"

	"truceline/internal/standing"
	"truceline/treaty"
)

// history builds a Set from verdicts of the form "name outcome incident amends". Incident j amends incident i.
func history(lines string) *standing.Set {
	var set standing.Set
	set.AddIncident(id("j"), &treaty.Incident{Amends: id("i")})
	for line := range strings.SplitSeq(lines, ";") {
		f := strings.Fields(line)
		v := map[string]treaty.Verdict{
			"breach":     {Outcome: treaty.Breach, Party: "A"},
			"none":       {Outcome: treaty.NoBreach},
			"unsure":     {Outcome: treaty.Inconclusive},
			"withdrawal": {Outcome: treaty.Inconclusive, Withdrawn: true},
			"confirms":   {Outcome: treaty.Breach, Party: "A", Basis: treaty.BasisInquiry},
			"blamesB":    {Outcome: treaty.Breach, Party: "B", Basis: treaty.BasisInquiry},
			"doubts":     {Outcome: treaty.Inconclusive, Basis: treaty.BasisInquiry},
		}[f[1]]
		v.Incident, v.Amends = id(f[2]), id(f[3])
		set.Add(id(f[0]), &v)
	}
	return &set
}

func id(name string) (h treaty.Hash) {
	copy(h[:], strings.Trim(name, "-"))
	return h
}

// Would catch an event with two standing verdicts or none, and an annulled breach that a later verdict revives.
func TestHistories(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		after        string // the verdicts after the breach a
		stands, fate string
		annulled     bool
	}{
		{"b unsure j -", "a", "-", false},
		{"b unsure j -; c none j a", "c", "c", false},
		{"b breach j a; c withdrawal j b", "c", "c", true},
		{"b withdrawal i a; c unsure j -", "b", "b", true},
		{"b withdrawal i a; c breach j b; d unsure j -", "c", "b", true},
		{"b confirms i a", "b", "b", false},
		{"b confirms i a; c withdrawal i b", "c", "c", true},
		{"b blamesB i a", "b", "b", true},
		{"b doubts i a; c confirms i b", "c", "b", true},
	} {
		set := history("a breach i -; " + c.after)
		for _, name := range []string{"a", "b", "c", "d"}[:2+strings.Count(c.after, ";")] {
			status := set.Status(id(name))
			if status.Stands() != (name == c.stands) || !status.YieldsTo.IsZero() && status.YieldsTo != id(c.stands) {
				t.Errorf("%s: %s has status %+v, but %s stands", c.after, name, status, c.stands)
			}
		}
		if fate := set.Fate(id("a")); fate.ID != id(c.fate) || fate.Annuls(set.Verdict(id("a"))) != c.annulled {
			t.Errorf("%s: the fate of a is %c, want %s, annulled %v", c.after, fate.ID[0], c.fate, c.annulled)
		}
	}
}
