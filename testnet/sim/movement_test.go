package sim

import (
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// A scenario with crossings, flights and tanks, and with permitted movements. Would catch nodes that judge sightings
// differently, so that no finding gets a quorum; a tank that becomes a new breach each time it is seen; and a false
// accusation.
func TestWhoMoves(t *testing.T) {
	fullset.Only(t, "long nights of virtual time")
	t.Parallel()
	if testing.Short() {
		t.Skip("the night is eight minutes long")
	}
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Nations: 4, Scenario: "movement"})
		w.StartAll()
		w.Ready()
		night := w.Play()
		w.playing.Wait()
		time.Sleep(night.Ends.Sub(treaty.TimeOf(time.Now())) + 90*time.Second)
		w.Settle(3 * time.Minute)
		for i := range w.seats {
			table := scenario.Score(night.Truth, w.standing(i))
			if !table.OK() || table.Count[scenario.ResultRight] < 2 {
				t.Errorf("%s:\n%s", w.seats[i].nation, table)
			}
		}
		w.End()
	})
}
