package sim

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/node/judging"
	"truceline/treaty"
)

// Half of the old network is permanently lost, and the governments have signed a handover to the successor. Would catch
// an exercise that becomes a breach because the old ledger's time stands still, and a real breach that is delayed for
// that reason, also at nations without the old ledger. Also catches a notice that counts although it follows the
// handover's checkpoint.
func TestHandover(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		c := undecided(t, seed, nil)
		c.old.Settle(time.Minute)
		last := &judging.HandedOver{Handover: treaty.Handover{Accord: c.new.Net.Digest}, From: c.at}
		if code, b := c.old.get(0, "/v1/checkpoint"); code != 200 || json.Unmarshal(b, &last.Handover) != nil {
			t.Fatalf("checkpoint: %d %s", code, b)
		}
		late := c.old.wideNotice(treaty.ExceptExercise, "A", c.at, c.at.Add(time.Hour))
		for _, s := range c.old.seats[:2] {
			r, err := s.node.Filer().Notice(t.Context(), late, true)
			if err != nil {
				t.Fatal(err)
			}
			c.old.acknowledge(s, s.node, r.Record.ID)
		}
		c.old.Settle(time.Minute)
		c.old.Stop(0, 1, 2, 3)
		for _, s := range c.old.seats[:2] {
			s.nextConfig = func(cfg *node.Config) { cfg.HandedOver = last }
		}
		c.old.Start(0, 1)

		c.fireFor([]*World{c.new}, gun{"B", 20 * time.Second}, gun{"A", 60 * time.Second})
		want := []treaty.Finding{treaty.NoBreach, treaty.Breach}
		if got := c.outcomes(c.new); !slices.Equal(got, want) {
			t.Errorf("under the new accord: %v, want %v", got, want)
		}
		c.old.End()
		c.new.End()
	})
}
