package view

import (
	"testing"
	"time"
)

// The ledger keeps growing, but one record has waited for minutes. Would catch a leader that stays in office because it
// certifies other records, and one that is blamed for its predecessor's backlog or for an outage.
func TestOldBacklogEndsAView(t *testing.T) {
	w := newWorld(4)
	w.run(time.Second)
	m, now := w.machines["BEL"], w.now
	step := func(d time.Duration, l Observation) Reason {
		for end := now + d; now < end; now += look {
			l.Final = uint64(now)
			m.Step(now, l)
		}
		return m.Why()
	}
	if why := step(time.Minute, Observation{Backlog: 29 * time.Second}); why != "" {
		t.Fatalf("with a backlog within the limit: %s", why)
	}
	step(time.Second, Observation{})
	if why := step(time.Minute, Observation{Backlog: time.Hour, Cut: true}); why != "" {
		t.Fatalf("without a quorum: %s", why)
	}
	for _, when := range []string{"the first leader", "the next leader"} {
		if why := step(29*time.Second, Observation{Backlog: time.Hour}); why != "" {
			t.Fatalf("before the time of %s is over: %s", when, why)
		}
		if why := step(2*time.Second, Observation{Backlog: time.Hour}); why != NoProgress {
			t.Fatalf("after the time of %s: %q", when, why)
		}
		next := m.View() + 1
		for _, k := range w.nations {
			m.Hear(now, k, Change{Nation: k, View: next})
		}
	}
}
