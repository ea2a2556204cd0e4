package lint

import (
	"testing"

	"truceline/treaty"
)

// Would catch a missing or false note that the accord's rules let a Raft leader suppress a breach.
func TestNoteOnLateSeals(t *testing.T) {
	for rules := range uint32(treaty.NewestRules + 1) {
		notes := Notes(good(func(a *treaty.Accord) { a.Policy.Rules = rules }))
		if noted := len(notes) > 0 && notes[0].Code == "late-seals"; noted != (rules < 4) {
			t.Errorf("rules %d: %v", rules, notes)
		}
	}
}
