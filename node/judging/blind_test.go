package judging

import (
	"testing"
	"time"
)

// A handover restarts the nodes. Would catch a successor that then inherits an old list of sensors, and never misses
// those that were destroyed before the change.
func TestBlindStateIsCurrentAtAChange(t *testing.T) {
	t.Parallel()
	play(t, func(t *testing.T, r *bench) {
		cfg := *r.p.cfg
		change := minuteOf(cfg.Net.Accord.Founded).Add(time.Hour)
		cfg.HandedOver = &HandedOver{From: change}
		w := newBlindWatch(&cfg)
		for at := change.Add(-3 * time.Minute); at <= change; at = at.Add(time.Minute) {
			if err := w.advance(t.Context(), at); err != nil {
				t.Fatal(err)
			}
			restarted := newBlindWatch(&cfg)
			if err := restarted.load(); err != nil || restarted.state.Next != at {
				t.Errorf("a restart at %s goes back to %s (%v)", at, restarted.state.Next, err)
			}
		}
	})
}
