package plot

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"truceline/internal/fullset"
	"truceline/treaty"
)

func draw(seed uint64) *Plot {
	return Draw(seed, Options{
		Nations: []int{4, 7, 8, 9, 10, 35}[seed%6], Drafts: 1 + int(seed%5)/2, Rules: []uint32{2, 3, 4},
		DrawCast: func(*rand.Rand, []treaty.Nation) string { return "silent" }, Laggards: []string{"slow-leader"},
	})
}

// Would catch a seed whose accord or scenario is invalid: its rehearsal would fail without a fault of the program.
func TestPlotsCanBeStaged(t *testing.T) {
	for seed := range uint64(5) {
		if err := draw(seed).Stage(); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
}

// Would catch a plot outside the limits of docs/governments/trust.md, for which no promise holds. Also catches
// overlapping faults, which the rehearsal cannot play, and a kind of act or fault that is never drawn.
func TestPlotsStayWithinTheLimits(t *testing.T) {
	fullset.InCI(t)
	acts, faults := map[ActKind]bool{}, map[FaultKind]bool{}
	for seed := range uint64(300) {
		p := draw(seed)
		if again := draw(seed); again.String() != p.String() || again.End != p.End {
			t.Fatalf("seed %d gives %s and %s", seed, p, again)
		}
		for _, a := range p.Accords {
			if hostile := len(a.Nations) - len(p.Honest(a)); hostile > treaty.Faulty(len(a.Nations)) {
				t.Errorf("seed %d: %d of %d nations are hostile", seed, hostile, len(a.Nations))
			}
		}
		for _, s := range p.land.Sectors {
			hostile := slices.DeleteFunc(s.Watchers(), func(i int) bool { return !p.IsHostile(p.Nations[i]) })
			if len(hostile) > int(s.Resilience) {
				t.Errorf("seed %d: stretch %s has %d hostile watchers", seed, s.ID, len(hostile))
			}
		}
		healed := p.QuietUntil
		for _, f := range p.Faults {
			if f.From < healed || f.Until > p.End.Add(-lastQuiet) {
				t.Errorf("seed %d: the %s overlaps another fault or a quiet period", seed, f)
			}
			healed, faults[f.Kind] = f.Until, true
		}
		for _, a := range p.Acts {
			acts[a.Kind] = true
		}
	}
	if len(acts) != 10 || len(faults) != 9 {
		t.Errorf("the seeds draw only %v and %v", slices.Sorted(maps.Keys(acts)), slices.Sorted(maps.Keys(faults)))
	}
}
