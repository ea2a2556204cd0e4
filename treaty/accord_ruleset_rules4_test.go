package treaty_test

import (
	"errors"
	"slices"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a ledger under released rules that accepts a seal which older nodes cannot read.
func TestWaitedNeedsRules4(t *testing.T) {
	for rules := range uint32(treaty.NewestRules + 1) {
		f := treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Rules = rules })
		r := must(f.Signers["BEL"].SignRecord(1, at, &treaty.Seal{Window: 7, Waited: at}))
		_, err := f.Net.ParseRecord(r.Raw())
		if (err == nil) != (rules >= 4) || (f.Net.Admit(r) == nil) != (rules >= 4) {
			t.Errorf("rules %d: parse: %v; admit: %v", rules, err, f.Net.Admit(r))
		}
	}
	if err := (&treaty.Seal{Window: 7, Waited: -1}).Check(); !errors.Is(err, treaty.ErrMalformed) {
		t.Errorf("a negative time: %v", err)
	}
}

// Would catch a new accord that gets older rules, and a real accord that cannot have the newest.
func TestNewAccordsGetRules6(t *testing.T) {
	a := treatytest.Accord(4, func(a *treaty.Accord) {
		a.Policy, a.Exercise, a.Origin = treaty.DefaultPolicy(), false, "verdicts.test/1"
	})
	if err := errors.Join(a.Check(), a.CheckRules()); err != nil || a.Policy.Rules != 6 {
		t.Errorf("rules %d: %v", a.Policy.Rules, err)
	}
}

// Would catch rules 4 that refuse a notice for the whole line, which rules 2 accepted.
func TestNoticeWithoutArea(t *testing.T) {
	n := treaty.Notice{Kind: treaty.ExceptObserverFly, From: 1, Until: 2, Classes: treaty.ClassesOf(treaty.ClassUAV)}
	for rules, want := range map[uint32]bool{3: false, 4: true} {
		if err := n.CheckRules(treaty.Policy{Rules: rules}); (err == nil) != want {
			t.Errorf("rules %d: %v", rules, err)
		}
	}
}

// Would catch a notice without an area that excuses nothing, or that excuses other classes than it names.
func TestNoticeWithoutAreaExcuses(t *testing.T) {
	at := treatytest.Founded + 100*hour
	n := treaty.Notice{
		Kind: treaty.ExceptExercise, Party: "A", From: at - hour, Until: at + hour,
		Classes: treaty.ClassesOf(treaty.ClassMortar),
	}
	facts := treaty.LedgerFacts{Through: at + hour, Filings: filed(at-2*hour, n, "AUT", "BEL")}
	for class, want := range map[treaty.EventClass]bool{treaty.ClassMortar: true, treaty.ClassArtillery: false} {
		did := treaty.Conduct{
			Act: treaty.ActFire, Time: at, Weapons: gun(class, 0), Places: spotOf(0, 1),
			Region: treaty.Circle{Centre: there, RadiusM: 100},
		}
		charges := treaty.NewRules(flightAccord(4)).Weigh(&did, &facts)
		if got := slices.ContainsFunc(charges, func(c treaty.Charge) bool { return c.Exempt == whole }); got != want {
			t.Errorf("%s is excused: %v", class, got)
		}
	}
}
