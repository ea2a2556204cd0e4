package accuracy

import (
	"slices"
	"testing"

	"truceline/attribution"
	"truceline/testnet/accuracy/internal/battle"
)

// Would catch a column or a blind sector without a prompt alarm, an alarm that the liar raises alone, and an accused
// defender. Without the sightings the same fire must accuse the defender, or else the measurement could not fail.
func TestGround(t *testing.T) {
	t.Parallel()
	g, err := newGroundAccord("plain")
	if err != nil {
		t.Fatal(err)
	}
	kinds := battle.GroundKinds()
	for _, family := range []battle.Family{battle.Column, battle.Blinding, battle.Deserting} {
		kind := kinds[slices.IndexFunc(kinds, func(k battle.GroundKind) bool { return k.Family == family })]
		scene := kind.Play(1)
		if r := g.play(t.Context(), family, scene, true); r.prompt() == (family == battle.Deserting) || r.accused != "" {
			t.Errorf("%s: %+v", kind.Name, r)
		}
		if family != battle.Column {
			continue
		}
		scene.Evidence = slices.DeleteFunc(scene.Evidence, func(e attribution.Evidence) bool {
			return attribution.OnGround(e.Detection)
		})
		if r := g.play(t.Context(), family, scene, false); r.reported || r.accused == "" {
			t.Errorf("%s, unseen: %+v", kind.Name, r)
		}
	}
}
