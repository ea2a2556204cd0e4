package member

import (
	"testing"
	"time"
)

// Would catch defaults that blame the leader before one slow round can end, and so change leaders for ever.
func TestLeaderTimeoutsScaleWithRounds(t *testing.T) {
	for _, round := range []time.Duration{0, time.Second, 2 * time.Second, 30 * time.Second} {
		c := Config{Settings: Settings{RoundTimeout: round}}.WithDefaults()
		if c.Inclusion < 20*time.Second || c.Complain < 4*c.RoundTimeout || c.Progress <= c.Complain {
			t.Errorf("RoundTimeout %s gives Inclusion %s, Complain %s and Progress %s",
				c.RoundTimeout, c.Inclusion, c.Complain, c.Progress)
		}
	}
}
