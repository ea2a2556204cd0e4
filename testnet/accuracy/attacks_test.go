package accuracy

import (
	"context"
	"testing"

	"truceline/attribution/worldtest"
	"truceline/internal/fullset"
	"truceline/testnet/accuracy/internal/battle"
)

// Would catch the attacked party found in breach after an ordinary attack, with sensors that misclassify.
func TestVictimIsNotAccused(t *testing.T) {
	fullset.InCI(t)
	for _, kind := range battle.Kinds() {
		t.Run(kind.Name, func(t *testing.T) {
			t.Parallel()
			for _, nations := range []int{4, 7} {
				got := accusations{step: func() {}}
				if err := got.play(context.Background(), &run{}, kind, nations, 0, worldtest.Scenes(t, 15)); err != nil {
					t.Fatal(err)
				}
				if len(got.witnessed.victim) > 0 {
					t.Errorf("%d nations: B is accused in scenes %v", nations, got.witnessed.victim)
				}
			}
		})
	}
}
