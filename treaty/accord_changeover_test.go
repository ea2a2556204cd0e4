package treaty_test

import (
	"slices"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// An exercise is announced days ahead, and then the accord changes. Would catch a notice that is lost in the
// changeover, that applies in a redrawn zone or outside its period, or that becomes late because the successor requires
// more notice.
func TestCarry(t *testing.T) {
	const day = treaty.Time(24 * time.Hour)
	asks := func(ahead treaty.Time) func(*treaty.Accord) {
		return func(a *treaty.Accord) {
			a.Clauses = slices.Clone(a.Clauses)
			a.Clauses[0].Exceptions = []treaty.Exception{{Kind: treaty.ExceptExercise, AheadNs: int64(ahead)}}
		}
	}
	zones := func(name string, north int64, until treaty.Time) func(*treaty.Accord) {
		return func(a *treaty.Accord) {
			south := treaty.Position{LatE7: 480000000}
			ring := []treaty.Position{south, {LatE7: 480000000, LonE7: 1e7}, {LatE7: north, LonE7: 1e7}, south}
			z := treaty.Zone{Name: name, Kind: treaty.ZoneExercise, From: treatytest.Founded}
			a.Zones = []treaty.Zone{z, z}
			a.Zones[0].ID, a.Zones[0].Until, a.Zones[0].Ring = "range", until, ring
			a.Zones[1].ID, a.Zones[1].Band = "strip", &treaty.Band{ToMm: 5_000_000}
		}
	}
	line := func(a *treaty.Accord) {
		l := a.Lines[0]
		l.Vertices = slices.Clone(l.Vertices)
		l.Vertices[0].LatE7++
		a.Lines = []treaty.Line{l}
	}
	first := treatytest.NewWith(4, func(a *treaty.Accord) { asks(7 * day)(a); zones("Range", 49e7, 0)(a) })
	change := treatytest.Next(first, 4, nil).Net.Accord.Founded
	for name, c := range map[string]struct {
		zone  string
		next  func(*treaty.Accord)
		ahead treaty.Time // how long before the changeover the exercise was announced
		at    treaty.Time // time of the act, after the changeover
		want  bool
	}{
		"anywhere":                         {ahead: 10 * day, want: true},
		"before it begins":                 {ahead: 10 * day, at: -2 * day},
		"when it is over":                  {ahead: 10 * day, at: 2 * day},
		"too late for both":                {ahead: 5 * day},
		"more notice is asked now":         {next: asks(14 * day), ahead: 10 * day, want: true},
		"less notice is asked now":         {next: asks(2 * day), ahead: 5 * day, want: true},
		"anywhere, the line was redrawn":   {next: line, ahead: 10 * day, want: true},
		"in a zone":                        {zone: "range", ahead: 10 * day, want: true},
		"in a zone with a new name":        {zone: "range", next: zones("New", 49e7, 0), ahead: 10 * day, want: true},
		"in a zone that was redrawn":       {zone: "range", next: zones("Range", 490000001, 0), ahead: 10 * day},
		"in a zone that has an end now":    {zone: "range", next: zones("Range", 49e7, change+20*day), ahead: 10 * day},
		"in a zone, the line was redrawn":  {zone: "range", next: line, ahead: 10 * day, want: true},
		"in a strip":                       {zone: "strip", ahead: 10 * day, want: true},
		"in a strip, the line was redrawn": {zone: "strip", next: line, ahead: 10 * day},
		"in a zone that there never was":   {zone: "moon", ahead: 10 * day},
	} {
		next := treatytest.Next(first, 4, c.next)
		n := treaty.Notice{
			Kind: treaty.ExceptExercise, Party: "A", Zone: c.zone, From: change - day, Until: change + day,
		}
		carried := next.Net.Accord.Carry(first.Net.Accord, []treaty.CountedNotice{{Notice: n, Since: change - c.ahead}})
		spot := treaty.Spot{Odds: treaty.Whole, Holds: [2]treaty.PPB{treaty.Whole, 0}, LineMm: 1_000_000}
		spot.Rings.Add(0)
		did := &treaty.Conduct{
			Act: treaty.ActFire, Time: change + c.at, Places: []treaty.Spot{spot},
			Weapons: []treaty.Hypothesis{{Class: treaty.ClassArtillery, Odds: treaty.Whole}},
		}
		rules := treaty.NewRules(next.Net.Accord)
		ch := rules.Weigh(did, &treaty.LedgerFacts{Through: did.Time + 60e9, Carried: carried})[0]
		if got := ch.Exempt > 0; got != c.want || got == (ch.Place[0] > 0) {
			t.Errorf("%s: excused is %v: %+v", name, got, ch)
		}
		third := treatytest.Next(next, 4, nil).Net.Accord
		if again := third.Carry(next.Net.Accord, carried); len(again) < len(carried) {
			t.Errorf("%s: of %v a third accord has only %v", name, carried, again)
		}
	}
}
