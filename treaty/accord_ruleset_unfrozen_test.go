package treaty_test

import (
	"errors"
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

// Would catch a real accord under rules that a later release counts differently.
func TestUnfrozenRulesOnlyInExercises(t *testing.T) {
	a := treatytest.Accord(4, func(a *treaty.Accord) { a.Policy.Rules = 4 })
	if err := a.CheckRules(); err != nil {
		t.Errorf("an exercise: %v", err)
	}
	a.Exercise = false
	if err := a.CheckRules(); !errors.Is(err, treaty.ErrUnknownRules) {
		t.Errorf("a real accord: %v", err)
	}
}
