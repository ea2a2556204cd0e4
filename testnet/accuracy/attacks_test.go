package accuracy

import (
	"context"
	"slices"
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

// A search without some watchers mistakes an impact for a rifle in the first scene. In the second it places a gun 10 km
// from the drone at which it fired. Would catch a second search that ignores what all nations together show.
func TestSecondSearchAccusesNoVictim(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for _, c := range []struct {
		kind           string
		scene, nations int
	}{{"a gun and its shell's impact", 7, 4}, {"a gun against a drone", 10, 7}} {
		j, err := battleJudge(c.nations, false)
		if err != nil {
			t.Fatal(err)
		}
		kinds := battle.Kinds()
		kind := kinds[slices.IndexFunc(kinds, func(k battle.Kind) bool { return k.Name == c.kind })]
		if slices.Contains(breaches(j, kind.Play(90145<<32+uint64(c.scene), c.nations).Evidence), "B") {
			t.Errorf("%s: B is accused", c.kind)
		}
	}
}
