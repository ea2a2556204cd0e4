package treaty_test

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// flightAccord excepts observers' flights from its clauses on passages and strikes, and exercises from that on fire.
func flightAccord(rules uint32) *treaty.Accord {
	return treatytest.Accord(4, func(a *treaty.Accord) {
		except := func(kind treaty.ExceptionKind) []treaty.Exception {
			return []treaty.Exception{{Kind: kind, AheadNs: int64(hour)}}
		}
		a.Policy.Rules = rules
		a.Clauses = []treaty.Clause{
			{ID: "1", Act: treaty.ActFire, Classes: []treaty.EventClass{treaty.ClassLaunch}, Exceptions: except(treaty.ExceptExercise)},
			{ID: "6", Act: treaty.ActPassage, Exceptions: except(treaty.ExceptObserverFly)},
			{ID: "7", Act: treaty.ActStrike, Exceptions: except(treaty.ExceptObserverFly)},
		}
		for i := range a.Clauses {
			a.Clauses[i].Text, a.Clauses[i].From = "No.", a.Founded
		}
	})
}

// Would catch a notice that excuses other classes or places than it names, an observers' flight that excuses a missile
// or a strike, and an act at the edge of a notice that is held to be a breach.
func TestNoticesAreNarrow(t *testing.T) {
	at, centre := treatytest.Founded+100*hour, treaty.Position{LatE7: 48e7, LonE7: 38e7}
	north := func(metres int64) treaty.Circle {
		return treaty.Circle{Centre: treaty.Position{LatE7: centre.LatE7 + metres*90, LonE7: centre.LonE7}, RadiusM: 100}
	}
	broad := treaty.Notice{Kind: treaty.ExceptObserverFly, From: at - hour, Until: at + hour}
	drones := broad
	drones.Classes, drones.Area = treaty.ClassesOf(treaty.ClassUAV), treaty.Circle{Centre: centre, RadiusM: 5000}
	mortars := drones
	mortars.Kind, mortars.Party, mortars.Classes = treaty.ExceptExercise, "A", treaty.ClassesOf(treaty.ClassMortar)
	either := []treaty.Hypothesis{{Class: treaty.ClassMortar, Odds: whole / 2}, {Class: treaty.ClassArtillery, Odds: whole / 2}}
	for name, c := range map[string]struct {
		notice  treaty.Notice
		act     treaty.Act
		weapons []treaty.Hypothesis
		region  treaty.Circle
		want    string
	}{
		"a broad notice, a drone":            {broad, treaty.ActPassage, gun(treaty.ClassUAV, 0), north(0), "allowed"},
		"a broad notice, a missile":          {broad, treaty.ActPassage, gun(treaty.ClassMissile, 0), north(0), "breach"},
		"a broad notice, a glide bomb":       {broad, treaty.ActPassage, gun(treaty.ClassGlideBomb, 0), north(0), "breach"},
		"a broad notice, either of the two":  {broad, treaty.ActPassage, gun(treaty.ClassProjectile, 0), north(0), "breach"},
		"a broad notice, an unknown object":  {broad, treaty.ActPassage, gun(treaty.ClassUndetermined, 0), north(0), "claimed"},
		"a broad notice, a drone's strike":   {broad, treaty.ActStrike, gun(treaty.ClassUAV, 0), north(0), "breach"},
		"a drone in the circle":              {drones, treaty.ActPassage, gun(treaty.ClassUAV, 0), north(4800), "allowed"},
		"a drone on its edge":                {drones, treaty.ActPassage, gun(treaty.ClassUAV, 0), north(5050), "claimed"},
		"a drone outside":                    {drones, treaty.ActPassage, gun(treaty.ClassUAV, 0), north(5200), "breach"},
		"a drone at an unknown place":        {drones, treaty.ActPassage, gun(treaty.ClassUAV, 0), treaty.Circle{}, "claimed"},
		"an aircraft in the drones' circle":  {drones, treaty.ActPassage, gun(treaty.ClassAircraft, 0), north(0), "breach"},
		"a mortar at the mortars' exercise":  {mortars, treaty.ActFire, gun(treaty.ClassMortar, 0), north(0), "allowed"},
		"a howitzer at that exercise":        {mortars, treaty.ActFire, gun(treaty.ClassArtillery, 0), north(0), "breach"},
		"a weapon that may be either at one": {mortars, treaty.ActFire, either, north(0), "claimed"},
	} {
		did := treaty.Conduct{
			Act: c.act, Time: at, Weapons: c.weapons, Places: spotOf(0, 1), Owner: [2]treaty.PPB{0, whole}, Region: c.region,
		}
		facts := treaty.LedgerFacts{Through: at + hour, Filings: filed(at-2*hour, c.notice, "AUT", "BEL")}
		got := ""
		for _, ch := range treaty.NewRules(flightAccord(3)).Weigh(&did, &facts) {
			switch {
			case ch.Exempt == whole:
				got = "allowed"
			case ch.Claimed == whole:
				got = "claimed"
			case ch.Place[0]+ch.Place[1] == whole:
				got = "breach"
			}
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// Would catch new signed bytes under released rules, which older nodes refuse, and a broad notice under rules 3.
func TestRules3Bytes(t *testing.T) {
	broad := treaty.Notice{Kind: treaty.ExceptObserverFly, From: 1, Until: 2}
	narrow := broad
	narrow.Classes, narrow.Area = treaty.ClassesOf(treaty.ClassUAV, treaty.ClassAircraft), treaty.Circle{RadiusM: 1}
	withdraws := func(v treaty.Verdict) *treaty.Record { return &treaty.Record{Remark: &treaty.Remark{Withdraws: &v}} }
	for name, c := range map[string]struct {
		record         *treaty.Record
		under2, under3 bool
	}{
		"a broad notice":     {&treaty.Record{Notice: &broad}, true, false},
		"a narrow notice":    {&treaty.Record{Notice: &narrow}, false, true},
		"a presumed verdict": {withdraws(treaty.Verdict{Basis: treaty.BasisPresumed}), false, true},
		"a verdict's ground": {withdraws(treaty.Verdict{Ground: "A"}), false, true},
	} {
		for rules, want := range map[uint32]bool{2: c.under2, 3: c.under3} {
			if err := c.record.CheckRules(treaty.Policy{Rules: rules}); (err == nil) != want {
				t.Errorf("%s under rules %d: %v", name, rules, err)
			}
		}
	}
	var again treaty.Notice
	text, _ := json.Marshal(narrow)
	if err := json.Unmarshal(text, &again); err != nil || again != narrow || !strings.Contains(string(text), `["UAV","AIRCRAFT"]`) {
		t.Errorf("%s: %v", text, err)
	}
	narrow.Classes |= treaty.ClassesOf(treaty.ClassMissile)
	if narrow.Check() == nil {
		t.Error("an observers' flight names a missile")
	}
	for want, change := range map[string]func(*treaty.Accord){
		"needs `rules: 3`":    func(a *treaty.Accord) { a.Policy.Rules = 2 },
		"needs `act: strike`": func(a *treaty.Accord) { a.Clauses[1].By = treaty.ByOrigin },
	} {
		a := flightAccord(3)
		a.Clauses[2].By = treaty.ByOrigin
		change(a)
		if err := errors.Join(a.Check(), a.CheckRules()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	a := flightAccord(3)
	a.Exercise, a.Origin = false, "verdicts.test/1"
	if err := errors.Join(a.Check(), a.CheckRules()); err != nil {
		t.Errorf("rules 3 outside an exercise: %v", err)
	}
}

// Would catch a default that leaves a class of an announced exercise unexcused.
func TestExcusable(t *testing.T) {
	widest := treaty.ExceptExercise.Excusable().All()
	for c := range treaty.EventClass(64) {
		if c.Valid() && !slices.ContainsFunc(widest, func(w treaty.EventClass) bool { return w.Covers(c) }) {
			t.Errorf("%v do not cover %s", widest, c)
		}
	}
}
