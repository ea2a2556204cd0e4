package status

import (
	"testing"

	"truceline/node/alert"
	"truceline/node/internal/cosigner"
	"truceline/treaty"
)

func TestPostQuantumAlarm(t *testing.T) {
	for name, c := range map[string]struct {
		status *cosigner.Status
		alarm  bool
	}{
		"an older program":  {nil, false},
		"a recent note":     {&cosigner.Status{Keys: 4}, false},
		"no note for hours": {&cosigner.Status{Keys: 4, Overdue: true}, true},
		"one outdated":      {&cosigner.Status{Keys: 4, Overdue: true, Outdated: []treaty.Nation{"BEL"}}, true},
		"two outdated":      {&cosigner.Status{Keys: 4, Overdue: true, Outdated: []treaty.Nation{"BEL", "CZE"}}, false},
		"no key of its own": {&cosigner.Status{Keys: 4, Overdue: true, KeyMissing: true}, false},
	} {
		got := &conditions{s: &Status{PostQuantum: c.status}}
		got.s.Network.Quorum = 3
		if got.postQuantum(); (len(got.all) == 1 && got.all[0].Kind == alert.PostQuantum) != c.alarm {
			t.Errorf("%s: %+v", name, got.all)
		}
	}
}
