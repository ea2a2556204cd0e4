package attribution

import (
	"slices"
	"strings"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// withBuffer returns a change that adds a buffer of 2 km on each side of the line, and leaves one clause on howitzers.
func withBuffer(change func(*treaty.Accord, *treaty.Clause)) func(*treaty.Accord) {
	return func(a *treaty.Accord) {
		a.Zones = append(a.Zones, treaty.Zone{
			ID: "strip", Name: "Strip", Kind: treaty.ZoneBuffer, From: a.Founded, Band: &treaty.Band{ToMm: 2_000_000},
		})
		a.Clauses = []treaty.Clause{{
			ID: "1", Text: "No heavy fire", Act: treaty.ActFire, Severity: 3, From: a.Founded,
			Classes: []treaty.EventClass{treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassRocketArtillery},
		}}
		change(a, &a.Clauses[0])
	}
}

// Would catch fire that is cleared, or blamed on a party, because nobody holds its place. Also would catch fire from a
// buffer that stays undecided although it is forbidden to neither party.
func TestFireFromABuffer(t *testing.T) {
	t.Parallel()
	band := func(a *treaty.Accord, party treaty.Party, fromMm int64) []string {
		a.Zones = append(a.Zones, treaty.Zone{
			ID: "z", Name: "Z", Kind: treaty.ZoneExercise, Party: party, From: a.Founded,
			Band: &treaty.Band{FromMm: fromMm, ToMm: 9_000_000},
		})
		return []string{"z"}
	}
	type change = func(*treaty.Accord, *treaty.Clause)
	everywhere := func(*treaty.Accord, *treaty.Clause) {}
	for name, c := range map[string]struct {
		north   float64
		change  change
		finding treaty.Finding
		reason  treaty.Reason
	}{
		"forbidden to both": {900, everywhere, treaty.Inconclusive, treaty.ReasonOwnerUnknown},
		"at the rim":        {2000, everywhere, treaty.Inconclusive, treaty.ReasonOwnerUnknown},
		"forbidden to the party of the far side": {
			900, func(a *treaty.Accord, k *treaty.Clause) { k.Zones = band(a, "B", 0) },
			treaty.Inconclusive, treaty.ReasonOwnerUnknown,
		},
		"allowed to one party": {
			900, func(a *treaty.Accord, k *treaty.Clause) { k.ExceptIn = band(a, "A", 0) },
			treaty.Inconclusive, treaty.ReasonOwnerUnknown,
		},
		"allowed to both": {
			900, func(a *treaty.Accord, k *treaty.Clause) { k.ExceptIn = band(a, "", 0) },
			treaty.NoBreach, treaty.ReasonException,
		},
		"forbidden elsewhere": {
			900, func(a *treaty.Accord, k *treaty.Clause) { k.Zones = band(a, "", 5_000_000) },
			treaty.NoBreach, treaty.ReasonOutsideZones,
		},
	} {
		j := newJudge(t, 6, withBuffer(c.change))
		w := worldtest.New(4, 6, 24, 12_000, 5000)
		w.Weather(15_000)
		w.Shoot(500, c.north, 100, worldtest.Howitzer, nil)
		all := blasts(t, j, w)
		if len(all) != 1 {
			t.Fatalf("%s: %d blasts", name, len(all))
		}
		a := all[0]
		if a.Finding != c.finding || !slices.Contains(a.Reasons, c.reason) ||
			slices.Contains(a.Reasons, treaty.ReasonCloseToLine) {
			t.Errorf("%s: %v %v, control %+v", name, a.Finding, a.Reasons, a.Control)
		}
		_, steps := j.Ask(w.Frame.Position(ground.Vec{500, c.north - 100, 0}), treaty.Conduct{
			Act: treaty.ActFire, Time: w.Start,
			Weapons: []treaty.Hypothesis{{Class: treaty.ClassArtillery, Odds: treaty.Whole}},
		}, new(treaty.LedgerFacts))
		if last := steps[len(steps)-1]; !strings.Contains(last, c.reason.String()) || strings.Contains(last, "broken") {
			t.Errorf("%s: explained as %q", name, last)
		}
	}
}
