package judging

import (
	"testing"
	"time"

	"truceline/treaty"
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

// A restart reads only the minutes within the horizon again. Would catch a stored state that is older than that. The
// node would take the unread minutes for its sensors' interval, and notice their loss many minutes late.
func TestBlindStateIsWithinTheHorizon(t *testing.T) {
	t.Parallel()
	const horizon = 5 * time.Minute
	playWith(t, func(a *treaty.Accord) { a.Policy.HorizonNs = int64(horizon) }, func(t *testing.T, r *bench) {
		cfg := r.p.cfg
		start, w := minuteOf(cfg.Net.Accord.Founded), newBlindWatch(cfg)
		for at := start.Add(time.Minute); at <= start.Add(blindSaveEvery); at = at.Add(time.Minute) {
			status := treaty.Detection{Sensor: "mic", Modality: treaty.ModalityAcoustic}
			status.Time.Value, status.Status = at, &treaty.SensorStatus{RangeM: 8000}
			w.state.Monitor.Take(cfg.Net.Accord, cfg.Nation, at, &status)
			if err := w.advance(t.Context(), at); err != nil {
				t.Fatal(err)
			}
			restarted := newBlindWatch(cfg)
			if err := restarted.load(); err != nil || at.Sub(restarted.state.Next) > horizon/2 {
				t.Errorf("a restart at %s goes back to %s (%v)", at, restarted.state.Next, err)
			}
		}
	})
}
