package attribution

import (
	"slices"
	"testing"

	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// TestWholeRules catches a rule on calibre, zone width or notices that the judge ignores. A howitzer fires 3 km north
// of the line.
func TestWholeRules(t *testing.T) {
	t.Parallel()
	w := worldtest.New(1, 6, 18, 16_000, 6_000)
	w.Weather(15_000)
	w.Shoot(1000, 3000, 100, worldtest.Howitzer, nil)
	at := w.Start + 100e9
	strip := func(from, to int64, only func(a *treaty.Accord)) func(a *treaty.Accord) {
		return func(a *treaty.Accord) {
			a.Zones = []treaty.Zone{{
				ID: "strip", Name: "s", Kind: treaty.ZoneWithdrawal, Party: "A", From: a.Founded,
				Band: &treaty.Band{FromMm: from, ToMm: to},
			}}
			a.Weapons = []treaty.Weapon{{
				ID: "guns", Name: "g",
				Classes: []treaty.EventClass{treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassRocketArtillery},
			}}
			a.Clauses = []treaty.Clause{{
				ID: "7", Text: "x", Act: treaty.ActPresence, Weapons: []string{"guns"},
				Zones: []string{"strip"}, Severity: 3, From: a.Founded,
			}}
			if only != nil {
				only(a)
			}
		}
	}
	except := func(e treaty.Exception) func(a *treaty.Accord) {
		return strip(0, 15_000_000, func(a *treaty.Accord) { a.Clauses[0].Exceptions = []treaty.Exception{e} })
	}
	exercise := except(treaty.Exception{Kind: treaty.ExceptExercise, AheadNs: 3600e9})
	answer := except(treaty.Exception{Kind: treaty.ExceptReturnFire, AfterNs: 30e9})
	facts := func(kind treaty.ExceptionKind, since treaty.Time, by ...treaty.Nation) *treaty.LedgerFacts {
		d := &treaty.LedgerFacts{Through: at + 60e9}
		for _, k := range by {
			d.Filings = append(d.Filings, treaty.Filing{
				Nation: k, At: since,
				Notice: treaty.Notice{Kind: kind, Party: "A", From: at - 60e9, Until: at + 60e9},
			})
		}
		return d
	}
	none := &treaty.LedgerFacts{Through: at + 60e9}
	for name, c := range map[string]struct {
		change func(*treaty.Accord)
		facts  *treaty.LedgerFacts
		want   treaty.Finding
		reason treaty.Reason
	}{
		"in the strip":     {strip(0, 15_000_000, nil), none, treaty.Breach, 0},
		"beyond the strip": {strip(0, 1_000_000, nil), none, treaty.NoBreach, treaty.ReasonOutsideZones},
		"before the strip": {
			strip(5_000_000, 15_000_000, nil), none, treaty.NoBreach,
			treaty.ReasonOutsideZones,
		},
		"strip of the other": {strip(0, 15_000_000, func(a *treaty.Accord) {
			a.Zones[0].Party = "B"
		}), none, treaty.NoBreach, treaty.ReasonOutsideZones},
		"calibre that nobody can tell": {strip(0, 15_000_000, func(a *treaty.Accord) {
			a.Weapons[0].FromMm = 100
		}), none, treaty.Inconclusive, treaty.ReasonClassAmbiguous},
		"exercise, not notified":    {exercise, none, treaty.Breach, 0},
		"exercise, one nation says": {exercise, facts(treaty.ExceptExercise, at-7200e9, "AUT"), treaty.Breach, 0},
		"exercise, two nations say": {
			exercise, facts(treaty.ExceptExercise, at-7200e9, "AUT", "BEL"),
			treaty.NoBreach, treaty.ReasonException,
		},
		"exercise, nobody knows":    {exercise, new(treaty.LedgerFacts), treaty.Inconclusive, treaty.ReasonException},
		"return fire, not notified": {answer, none, treaty.Breach, 0},
		"return fire, notified": {
			answer, facts(treaty.ExceptReturnFire, at+10e9, "AUT", "BEL"),
			treaty.Inconclusive, treaty.ReasonException,
		},
	} {
		t.Run(name, func(t *testing.T) {
			es := judgeOfExactly(t, 6, nil).Associate(of(w.Evidence))
			if len(es) != 1 {
				t.Fatalf("%d events", len(es))
			}
			a := judgeOfExactly(t, 6, c.change).AssessWith(of(w.Evidence), es[0], c.facts)
			check(t, a)
			if a.Finding != c.want || c.reason != 0 && !slices.Contains(a.Reasons, c.reason) {
				t.Errorf("%v, clause %q, class %v, likelihood %d, reasons %v", a.Finding, a.Clause, a.Class,
					a.Likelihood, a.Reasons)
			}
		})
	}
}
