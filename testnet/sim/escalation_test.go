package sim

import (
	"testing"
	"testing/synctest"

	"truceline/internal/fullset"
	"truceline/publish/view"
)

// The escalation, which truceline demo --scenario escalation shows, must produce the expected events.
func TestEscalation(t *testing.T) {
	fullset.Only(t, "two weeks of virtual time")
	var list []view.Consultation
	synctest.Test(t, func(t *testing.T) {
		list = Escalation{Say: func(l string) { t.Log(l) }, Step: func(int, int) {}}.Play(t)
	})
	if lines, ok := Compared(list); !ok {
		t.Error(lines)
	}
}
