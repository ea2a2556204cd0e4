package attribution

import (
	"math"
	"slices"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// TestEveryKindMoves catches a kind of sensor that is cited but not used in the fit. Four microphones in a row leave
// the gun's range uncertain. Each kind must shrink the error, and pull the position towards its own measurement.
func TestEveryKindMoves(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	gun := ground.Vec{1000, 6000, 0}
	const at = 100.0
	fresh := func() *worldtest.World {
		w := worldtest.New(1, 6, 5, 0, 0)
		w.Noise = 0
		for i := range w.At {
			w.At[i] = ground.Vec{float64(i)*1500 - 3000, 300 * float64(i%2), 0}
		}
		w.Weather(15_000)
		for i, a := range w.At {
			r := math.Hypot(a[0]-gun[0], a[1]-gun[1])
			w.Arrival(i, at+r/(331.3*math.Sqrt(1+w.Temp/273.15)), treaty.ClassUndetermined, 110, 0.05)
		}
		return w
	}
	event := func(w *worldtest.World) Event {
		es := j.Associate(of(w.Evidence))
		es = slices.DeleteFunc(es, func(e Event) bool { return e.Impact })
		if len(es) != 1 {
			t.Fatalf("%d events", len(es))
		}
		return es[0]
	}
	size := func(e Event) float64 { return float64(e.Covariance.EE+e.Covariance.NN) / 1e6 }
	alone := event(fresh())
	t.Logf("microphones alone: %.0f m", math.Sqrt(size(alone)))
	for name := range worldtest.Kinds(fresh(), gun, at, 0, 0) {
		var is [2]Event
		for i, side := range []float64{-1, 1} {
			w := fresh()
			ref := worldtest.Kinds(w, gun, at, 0.01*side, 40*side)[name]()
			is[i] = event(w)
			if !slices.Contains(is[i].Corroborating, ref) && !slices.Contains(is[i].Members, ref) {
				t.Errorf("%s: does not corroborate", name)
			}
		}
		a, b := w0(is[0]), w0(is[1])
		moved := math.Hypot(b[0]-a[0], b[1]-a[1])
		t.Logf("%-18s region %.0f m, moved by %.1f m", name, math.Sqrt(size(is[0])), moved)
		if size(is[0]) > 0.999*size(alone) || moved < 0.5 {
			t.Errorf("%s: the place does not heed it", name)
		}
	}
}

// w0 returns an event's position in the test world's frame.
func w0(e Event) ground.Vec {
	f := ground.NewFrame(treaty.Position{LatE7: 48e7, LonE7: 38e7, HAEmm: 200_000})
	return f.Local(e.Position)
}

// Would catch a parked gun that is accused of firing. Seven nations' cameras see it, and either nothing happens, one
// camera mistakes a glint for a flash, or a shell lands beside it.
func TestParkedGun(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 7, nil)
	gun := ground.Vec{800, 3000, 0}
	for _, what := range []string{"", "glint", "hit"} {
		w := worldtest.New(1, 7, 14, 12_000, 4000)
		w.Weather(15_000)
		if what == "hit" {
			w.Shoot(gun[0], gun[1], 100, worldtest.Source{
				Class: treaty.ClassImpact, Level: 185, Period: 0.05,
				Reach: 15_000,
			}, nil)
		}
		for i := range w.Evidence {
			if a := w.Evidence[i].Detection.Arrival; a != nil {
				a.Phase = treaty.PhaseUnknown
			}
		}
		for i := range 7 {
			w.Witness(i, ground.Vec{float64(i) * 1000, -1000, 0}, 100, 0.5, treaty.ModalityCamera,
				func(d *treaty.Detection) {
					d.Class, d.Location = treaty.ClassArtillery, w.Location(gun, 10)
					if what == "glint" && i == 0 {
						d.Class = treaty.ClassMuzzleFlash
					}
				})
		}
		for _, e := range j.Associate(of(w.Evidence)) {
			if a := j.Assess(of(w.Evidence), e); a.Finding == treaty.Breach || what != "hit" {
				t.Errorf("%q: %s by %q, %s", what, a.Finding, a.Party, a.Class)
			}
		}
	}
}
