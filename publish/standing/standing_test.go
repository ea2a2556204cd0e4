package standing_test

import (
	"strings"
	"testing"

	"truceline/publish/standing"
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
		change       standing.Change
	}{
		{"b unsure j -", "a", "-", standing.Unchanged},
		{"b unsure j -; c none j a", "c", "c", standing.Replaced},
		{"b none j a; c breach j b", "c", "c", standing.Confirmed},
		{"b breach j a; c withdrawal j b", "c", "c", standing.Withdrawn},
		{"b withdrawal i a; c unsure j -", "b", "b", standing.Withdrawn},
		{"b withdrawal i a; c breach j b; d unsure j -", "c", "b", standing.Withdrawn},
		{"b confirms i a", "b", "b", standing.Confirmed},
		{"b confirms i a; c withdrawal i b", "c", "c", standing.Withdrawn},
		{"b blamesB i a", "b", "b", standing.Overturned},
		{"b doubts i a; c confirms i b", "c", "b", standing.Overturned},
	} {
		set := history("a breach i -; " + c.after)
		for _, name := range []string{"a", "b", "c", "d"}[:2+strings.Count(c.after, ";")] {
			status := set.Status(id(name))
			if status.Stands() != (name == c.stands) || !status.YieldsTo.IsZero() && status.YieldsTo != id(c.stands) {
				t.Errorf("%s: %s has status %+v, but %s stands", c.after, name, status, c.stands)
			}
		}
		r := set.Of(id("a"))
		if r.Later.ID != id(c.fate) || r.Change != c.change || r.Keys().Result(r.Entry) != r {
			t.Errorf("%s: a is %s by %c, want %s by %s", c.after, r.Change, r.Later.ID[0], c.change, c.fate)
		}
		set.MarkUnsourced(r.InForce().ID)
		if lost := set.Of(id("a")).Unsourced; lost != (c.after == "b confirms i a") {
			t.Errorf("%s: a has lost its sources: %t", c.after, lost)
		}
		set.Announce(r.InForce().ID)
		if got := set.Of(id("a")); !got.Change.Annuls() || got.Unsourced {
			t.Errorf("%s: after an announced withdrawal, a is %+v", c.after, got)
		}
	}
}
