package accuracy

import (
	"fmt"
	"slices"
	"testing"

	"truceline/internal/fullset"
	"truceline/testnet/accuracy/internal/lie"
)

// Would catch a lie of any kind that loses, doubles or invents a breach. `truceline evaluate --only liars` tells more.
func TestGeneratedLies(t *testing.T) {
	fullset.InCI(t)
	for i, kind := range lieScenes {
		t.Run(kind.name, func(t *testing.T) {
			t.Parallel()
			told, err := tellLies(t.Context(), kind, uint64(100+i), 4, 3)
			if err != nil {
				t.Fatal(err)
			}
			for _, l := range told {
				if l.breaksPromise() {
					t.Errorf("{%s, lie.Lie%v}: %+v", l.scene, l.Lie, l.effect)
				}
			}
		})
	}
}

func step(operator string, size float64, seed uint64) lie.Step {
	return lie.Step{Operator: operator, Size: size, Seed: seed}
}

// Each of these shrunk lies stops a breach if the second search is missing.
func TestKnownLies(t *testing.T) {
	for _, c := range []struct {
		scene   string
		seed    uint64
		nations int
		lie     lie.Lie
	}{
		{"mortar", 1, 4, lie.Lie{step("misdate", 0.63, 370734)}},
		{"missile", 5, 4, lie.Lie{step("misdate", 0.82, 727273)}},
		{"distant gun", 14, 7, lie.Lie{step("shift place", 0.83, 188401)}},
		{"gun under a ban on all fire", 16, 4, lie.Lie{step("shift place", 0.44, 892726)}},
		{"drone", 18, 4, lie.Lie{step("copy", 0.5, 113424), step("scale errors", 0.02, 101932)}},
	} {
		t.Run(fmt.Sprint(c.scene, c.seed), func(t *testing.T) {
			t.Parallel()
			kind := lieScenes[slices.IndexFunc(lieScenes, func(k lieScene) bool { return k.name == c.scene })]
			p, err := newPairedScene(kind.scenario(c.seed, c.nations), c.nations)
			if err != nil {
				t.Fatal(err)
			}
			if e := p.effectOf(p.tell(c.lie)); len(p.absent.named) == 0 || e.breaksPromise() || e.excused {
				t.Errorf("the others prove %v, and the lie has the effect %+v", p.absent.named, e)
			}
		})
	}
}
