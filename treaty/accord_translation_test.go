package treaty_test

import (
	"strings"
	"testing"

	"truceline/treaty"
	"truceline/treaty/accordfile"
	"truceline/treaty/lint"
	"truceline/treaty/treatytest"
)

// Would catch translations that are lost between the file and the signed accord, that change the accord's own text, or
// that older rules accept.
func TestTranslations(t *testing.T) {
	plain := string(accordfile.Format(treatytest.Accord(4, func(a *treaty.Accord) { a.Policy.Rules = 2 })))
	file := plain + "translations:\n  uk:\n    parties: {A: Північ}\n    clauses: {\"1\": Вогонь заборонено.}\n"
	a, err := accordfile.Parse([]byte(file), nil)
	if err == nil {
		a, err = accordfile.Parse(accordfile.Format(a), nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	if uk := a.In("uk"); uk.Parties[0].Name != "Північ" || uk.Clauses[0].Text != "Вогонь заборонено." ||
		a.PartyName("uk", "B") != "Southern side" || a.Parties[0].Name != "Northern side" {
		t.Errorf("in Ukrainian %v, signed %v", uk.Parties, a.Parties)
	}
	if changes := lint.Changes(treatytest.Accord(4, func(a *treaty.Accord) { a.Policy.Rules = 2 }), a); changes[len(changes)-1].About != "translations" {
		t.Errorf("those who sign are told of these changes: %v", changes)
	}
	for wrong, want := range map[string]string{
		strings.Replace(file, "rules: 2", "rules: 1", 1): "need `rules: 2`", strings.Replace(file, "{A:", "{C:", 1): `has no "C"`,
	} {
		if _, err := accordfile.Parse([]byte(wrong), nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, got %v", want, err)
		}
	}
}
