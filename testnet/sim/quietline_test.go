package sim

import (
	"fmt"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// One nation hears a sound while all other sensors are silent. Would catch evidence that stays sealed until the next
// heartbeat, because the nations with nothing to reveal stop sealing.
func TestQuietLineRevealsPromptly(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		first, length := w.seats[0], w.Net.Accord.Policy.Window()
		pick := w.playStatuses(20*time.Second, 10*time.Second, 0)[first.nation][0].Detection
		time.Sleep(20 * time.Second)
		time.Sleep(untilNextMinute() + 21*time.Second) // the statuses are sealed, and no heartbeat is near

		pick.Time.Value, pick.NativeID, pick.Status = w.now(), "pick", nil
		pick.Class, pick.Arrival = treaty.ClassUndetermined, &treaty.Arrival{Phase: treaty.PhaseUnknown}
		w.sensors(first, []scenario.Timed{{At: w.now(), Detection: pick}})
		time.Sleep(4 * length)
		w.Close()

		db, l, err := w.store(first)
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		if picked := treaty.WindowOf(pick.Time.Value, length); l.FinalClosed() <= picked {
			t.Errorf("the sound is in window %d, and windows are open from %d on", picked, l.FinalClosed())
		}
	})
}

// The leader of a large network holds seals until the next window, so some record always waits while a sensor keeps
// reporting. Would catch a Settle that waits for a silence that never comes.
func TestLargeNetworkSettlesWhileASensorReports(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Nations: unpacedNations + 1})
		w.StartAll()
		w.Ready()
		first := w.seats[0]
		pick := w.playStatuses(10*time.Second, 10*time.Second, 0)[first.nation][0].Detection
		pick.Status, pick.Class, pick.Arrival = nil, treaty.ClassUndetermined, &treaty.Arrival{Phase: treaty.PhaseUnknown}
		var sounds []scenario.Timed
		for i := range 30 {
			pick.Time.Value, pick.NativeID = w.now().Add(time.Duration(i)*time.Second), fmt.Sprint("pick ", i)
			sounds = append(sounds, scenario.Timed{At: pick.Time.Value, Detection: pick})
		}
		w.playing.Go(func() { w.sensors(first, sounds) })
		time.Sleep(12 * time.Second)
		w.Settle(15 * time.Second)
		w.End()
	})
}
