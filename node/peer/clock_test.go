package peer

import (
	"testing"
	"time"

	"truceline/treaty"
)

// Would catch an estimate of a peer's clock offset that is wrong by more than half a round trip.
func TestClocks(t *testing.T) {
	const wrong = 3 * time.Second
	bubble(t, 4, func(i int, m *member) {
		if i == 0 {
			m.mesh.cfg.Clock = func() treaty.Time { return treaty.TimeOf(time.Now().Add(wrong)) }
		}
	}, func(_ *wire, ms []*member) {
		for _, m := range ms[1:] {
			for _, s := range m.mesh.Status() {
				want := time.Duration(0)
				if s.Nation == ms[0].nation {
					want = wrong
				}
				if s.ClockAhead == nil || (*s.ClockAhead-want).Abs() > s.RTT/2 {
					t.Errorf("%s sees the clock of %s ahead by %v, want %v", m.nation, s.Nation, s.ClockAhead, want)
				}
				if s.Version != Version() {
					t.Errorf("%s says that it runs %q, not %q", s.Nation, s.Version, Version())
				}
			}
		}
	})
}
