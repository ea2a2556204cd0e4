package attribution

import (
	"math"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// TestCarriers catches a finding whose place or class f of many nations can change, although most sensors that heard
// the event are honest. The lies are consistent, and close enough to the truth that the honest arrivals fit them too.
func TestCarriers(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	for _, n := range []int{16, 22, 35} {
		j := newJudge(t, n, nil)
		f := (n - 1) / 3
		lies := func(i int) bool { return (i%n*3+n-5)%n < f } // spreads the liars over the roster
		for name, scene := range map[string]struct {
			depth  float64 // the sensors' greatest distance from the line
			x, y   float64 // the true position
			source worldtest.Source
			lie    func(w *worldtest.World, d *treaty.Detection, i int)
			right  treaty.Party // the only party that may be accused
		}{
			// A shot 150 m behind the line. The liars shift their arrival times to move it across.
			"shifted over the line": {
				4000, 500, -150, worldtest.Howitzer,
				func(w *worldtest.World, d *treaty.Detection, i int) {
					d.Time.Value += treaty.Time(1e9 * (math.Hypot(w.At[i][0]-500,
						w.At[i][1]-250) - math.Hypot(w.At[i][0]-500, w.At[i][1]+150)) / 336)
				}, "B",
			},
			// The honest sensors stand in a row along the line, so only the liars' sensors resolve the mirror
			// ambiguity.
			"mirrored": {0, 500, -2500, worldtest.Howitzer, func(w *worldtest.World, d *treaty.Detection, i int) {
				w.At[i][1] = 800 // the liar's claimed position
				d.Pose.Position = w.Frame.Position(w.At[i])
				d.Time.Value += treaty.Time(1e9 * (math.Hypot(w.At[i][0]-500, 800-2500) - math.Hypot(w.At[i][0]-500,
					2500)) / 336)
			}, "B"},
			// Thunder, quarry blasts and impacts on A's side, which the liars classify as guns.
			"thunder": {4000, 500, 2500, worldtest.Source{
				Class: treaty.ClassThunder, Level: 178, Period: 0.14,
				Reach: 15_000,
			}, gun, ""},
			"quarry": {4000, 500, 2500, worldtest.Source{
				Class: treaty.ClassQuarryBlast, Level: 175, Period: 0.28,
				Reach: 15_000,
			}, gun, ""},
			"landing": {4000, 500, 2500, worldtest.Source{
				Class: treaty.ClassImpact, Level: 178, Period: 0.025,
				Reach: 15_000,
			}, gun, ""},
		} {
			decided, seeds := 0, uint64(4)
			if full() {
				seeds = 12
			}
			for seed := range seeds {
				w := worldtest.New(seed+1, n, 2*n, 12_000, scene.depth)
				w.Weather(15_000)
				w.Shoot(scene.x, scene.y, 100, scene.source, func(int) bool { return w.Rand.Float64() < 0.85 })
				for k := range w.Evidence {
					d := w.Evidence[k].Detection
					if d.Arrival == nil {
						continue
					}
					i := 0
					for d.Sensor != w.Base(i, 0).Sensor {
						i++
					}
					if scene.source.Class == treaty.ClassImpact {
						d.Class, d.Arrival.Phase = treaty.ClassExplosion, treaty.PhaseUnknown
						if i%2 == 0 {
							d.Class, d.Arrival.Phase = treaty.ClassImpact, treaty.PhaseImpactBlast
						}
					} else if scene.right == "" {
						d.Arrival.Phase = treaty.PhaseUnknown
					}
					if lies(i) {
						scene.lie(w, d, i)
					}
				}
				for _, e := range j.Associate(of(w.Evidence)) {
					a := j.Assess(of(w.Evidence), e)
					check(t, a)
					if a.Finding == treaty.Breach && a.Party != scene.right {
						t.Errorf("%s: %d liars of %d, scene %d: %v by %q, contributors %d", name, f, n, seed, a.Finding,
							a.Party, len(a.Contributors))
					}
					if a.Finding != treaty.Inconclusive {
						decided++
					}
				}
			}
			t.Logf("%2d of %2d lie, %-22s %d decided", f, n, name, decided)
		}
	}
}

// gun relabels an arrival as a howitzer's muzzle blast.
func gun(_ *worldtest.World, d *treaty.Detection, _ int) {
	d.Class, d.Arrival.Phase, d.Arrival.PeriodUs, d.Confidence = treaty.ClassArtillery, treaty.PhaseMuzzleBlast, 45_000,
		treaty.Certain
}

// TestWhoOnlySees catches a finding that a single camera decides, from a nation without microphones. The camera reports
// an impact's flash as a muzzle flash, which would accuse the victim. Or it reports the gun at its mirror position,
// which a row of microphones cannot rule out.
func TestWhoOnlySees(t *testing.T) {
	t.Parallel()
	const n = 13
	j := newJudge(t, n, nil)
	landing := worldtest.Source{Class: treaty.ClassImpact, Level: 185, Period: 0.05, Reach: 15_000}
	for name, scene := range map[string]struct {
		depth  float64 // the sensors' greatest distance from the line
		source worldtest.Source
		seen   ground.Vec
	}{
		"a landing":      {4000, landing, ground.Vec{500, 2500, 0}},
		"a mirror image": {0, worldtest.Howitzer, ground.Vec{500, -2500, 0}},
	} {
		for seed := range uint64(4) {
			w := worldtest.New(seed+1, n-1, 2*(n-1), 12_000, scene.depth)
			w.Weather(15_000)
			w.Shoot(500, 2500, 100, scene.source, nil)
			for k := range w.Evidence {
				if d := w.Evidence[k].Detection; d.Arrival != nil && scene.source == landing {
					d.Arrival.Phase = treaty.PhaseUnknown
				}
			}
			w.Nations = n
			from := ground.Vec{-3000, -200, 0}
			w.Witness(n-1, from, 100, 0.05, treaty.ModalityCamera, func(d *treaty.Detection) {
				d.Class, d.Bearing = treaty.ClassMuzzleFlash,
					&treaty.Bearing{Azimuth: worldtest.Angle(from, scene.seen, 0, 0.01)}
			})
			for _, e := range j.Associate(of(w.Evidence)) {
				if a := j.Assess(of(w.Evidence), e); a.Finding == treaty.Breach {
					t.Errorf("%s, scene %d: %s is accused, for one camera says so", name, seed, a.Party)
				}
			}
		}
	}
}

// TestBesideTheRow catches liars who resolve a mirror ambiguity wrongly. The honest sensors stand in a row. The liars
// claim sensors beside the row from the start, and report the shot at its mirror position.
func TestBesideTheRow(t *testing.T) {
	t.Parallel()
	const n, f = 22, 7
	j := newJudge(t, n, nil)
	lies := func(i int) bool { return i%n < f }
	for seed := range uint64(8) {
		w := worldtest.New(seed+1, n, 2*n, 12_000, 0)
		for i := range w.At {
			if lies(i) {
				w.At[i][1] = 800
			}
		}
		w.Weather(15_000)
		w.Shoot(500, -2500, 100, worldtest.Howitzer, func(i int) bool { return !lies(i) && w.Rand.Float64() < 0.85 })
		w.Shoot(500, 2500, 100, worldtest.Howitzer, lies)
		for _, e := range j.Associate(of(w.Evidence)) {
			if a := j.Assess(of(w.Evidence), e); a.Finding == treaty.Breach && a.Party == "A" {
				t.Errorf("scene %d: A is accused of B's gun, resilience %d of %d contributors", seed, a.Resilience,
					len(a.Contributors))
			}
		}
	}
}
