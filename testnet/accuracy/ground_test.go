package accuracy

import (
	"slices"
	"testing"

	"truceline/attribution"
	"truceline/internal/fullset"
	"truceline/sensorio/groundradar"
	"truceline/testnet/accuracy/internal/battle"
)

// Would catch a column or a blind sector without a prompt alarm, an alarm that the liar raises alone, and an accused
// defender. Without the sightings such fire must accuse the defender, or else the measurement could not fail.
func TestGround(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	g, err := newGroundAccord("plain")
	if err != nil {
		t.Fatal(err)
	}
	kinds := battle.GroundKinds()
	for _, family := range []battle.Family{battle.Column, battle.Blinding, battle.Deserting} {
		kind := kinds[slices.IndexFunc(kinds, func(k battle.GroundKind) bool { return k.Family == family })]
		scene := kind.Play(1)
		// Return fire before the crossing is a breach unless a notice counts.
		r := g.play(t.Context(), family, scene, true)
		spared := r.accused == "" && (r.named == "" || r.named == battle.ReturnFire)
		if r.prompt() == (family == battle.Deserting) || !spared {
			t.Errorf("%s: %+v", kind.Name, r)
		}
		if family != battle.Column {
			continue
		}
		scene = kind.Play(2)
		scene.Evidence = slices.DeleteFunc(scene.Evidence, func(e attribution.Evidence) bool {
			return attribution.OnGround(e.Detection) || groundradar.Unclassified(e.Detection)
		})
		if r := g.play(t.Context(), family, scene, false); r.reported || r.accused == "" || r.named == "" {
			t.Errorf("%s, unseen: %+v", kind.Name, r)
		}
	}
}

// No sensor sees these attacks. Would catch an ordinary attack that accuses the defender, or is played as a framing.
func TestOrdinaryAttack(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	g, err := newGroundAccord("plain")
	if err != nil {
		t.Fatal(err)
	}
	kinds := battle.GroundKinds()
	kind := kinds[len(kinds)-1]
	for family, accuses := range map[battle.Family]bool{battle.Ordinary: false, battle.Unseen: true} {
		kind.Family = family
		if r := g.play(t.Context(), family, kind.Play(1), false); r.reported || (r.accused != "") != accuses {
			t.Errorf("%s, as a framing: %t: %+v", kind.Name, accuses, r)
		}
	}
}

// Would catch a tractor or a flock that excuses a gun. Laps from deep inside must do so until they are cleared, or else
// the measurement could not fail.
func TestStagedIncursions(t *testing.T) {
	t.Parallel()
	g, err := newGroundAccord("plain")
	if err != nil {
		t.Fatal(err)
	}
	for _, kind := range battle.GroundKinds() {
		if kind.Family != battle.Staged {
			continue
		}
		deceives := kind.Name == battle.DeepLaps || kind.Name == battle.UnmeasuredGeese
		if r := g.play(t.Context(), kind.Family, kind.Play(1), false); r.shields != deceives || r.shieldsStill {
			t.Errorf("%s: %+v", kind.Name, r)
		}
	}
}
