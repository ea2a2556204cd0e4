package lint

import (
	"slices"
	"testing"

	"truceline/treaty"
)

func TestFlights(t *testing.T) {
	clause := func(a *treaty.Accord, id treaty.ClauseID, act treaty.Act, classes ...treaty.EventClass) {
		a.Clauses = append(a.Clauses, treaty.Clause{ID: id, Text: "No.", Act: act, Classes: classes, Severity: 2, From: a.Founded})
	}
	for want, change := range map[string]func(*treaty.Accord){
		"":               func(a *treaty.Accord) { clause(a, "6", treaty.ActPassage) },
		"no-air-defence": func(a *treaty.Accord) { a.Clauses[0].Exceptions = nil },
		"never-applies":  func(a *treaty.Accord) { clause(a, "7", treaty.ActStrike) },
		"drones-unnamed": func(a *treaty.Accord) {
			a.Policy.Rules = 3
			clause(a, "6", treaty.ActPassage)
			clause(a, "7", treaty.ActStrike)
		},
		"no-effect": func(a *treaty.Accord) {
			a.Flights = a.ReturnLimits(treaty.FlightUnknown)
			a.Flights[0].OpenForNs *= 2
		},
		"counted-twice": func(a *treaty.Accord) {
			clause(a, "5", treaty.ActCrossing, treaty.ClassUAV, treaty.ClassPerson)
			clause(a, "6", treaty.ActPassage)
		},
	} {
		var codes []string
		for _, p := range Rules(good(func(a *treaty.Accord) {
			a.Policy.Rules, a.Clauses[0].Exceptions = 2, []treaty.Exception{{Kind: treaty.ExceptAirDefence}}
			change(a)
		})) {
			codes = append(codes, p.Code)
		}
		if want == "" && len(codes) > 0 || want != "" && !slices.Equal(codes, []string{want}) {
			t.Errorf("problems %q, want %q", codes, want)
		}
	}
}

// Would catch a missing warning for an accord that excepts air defence from its ban on fire, but not from its ban on
// the presence of weapons.
func TestPresenceOfInterceptors(t *testing.T) {
	for class, want := range map[treaty.EventClass]int{treaty.ClassRocketArtillery: 1, treaty.ClassTank: 0} {
		problems := Rules(good(func(a *treaty.Accord) {
			a.Policy.Rules, a.Clauses[0].Exceptions = 2, []treaty.Exception{{Kind: treaty.ExceptAirDefence}}
			a.Clauses = append(a.Clauses, treaty.Clause{
				ID: "9", Text: "No.", Act: treaty.ActPresence, Classes: []treaty.EventClass{class}, WithinMm: 5e6, From: a.Founded,
			})
		}))
		problems = slices.DeleteFunc(problems, func(p Problem) bool { return p.Code != "no-air-defence" })
		if len(problems) != want {
			t.Errorf("%s: %v", class, problems)
		}
	}
}
