package attribution

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// feel adds the P and S onsets that a nation's seismic station would pick for a source at from and time t.
func feel(w *worldtest.World, nation int, station, from ground.Vec, t, p, s float64) (refs []treaty.Ref) {
	far := math.Hypot(station[0]-from[0], station[1]-from[1])
	for _, speed := range []float64{p, s} {
		refs = append(refs, w.Witness(nation, station, t+far/speed+0.05*w.Rand.NormFloat64(), 0.05,
			treaty.ModalitySeismic, func(d *treaty.Detection) {
				d.Sensor, d.Arrival = treaty.SensorID(fmt.Sprint("seismic:", station[0], station[1])),
					&treaty.Arrival{Phase: treaty.PhaseP}
			}))
	}
	return refs
}

// around holds station sites 20 to 140 km from the origin.
var around = []ground.Vec{
	{20_000, 5000, 0},
	{-30_000, 40_000, 0},
	{10_000, -80_000, 0},
	{-110_000, -20_000, 0},
	{90_000, 107_000, 0},
}

// TestTremor catches an explosion that seismic stations detect but the search does not locate, or locates with wave
// speeds other than the accord's. It also catches an accusation, since the source may be an earthquake.
func TestTremor(t *testing.T) {
	t.Parallel()
	slow := func(a *treaty.Accord) { a.Policy.PWaveMm, a.Policy.SWaveMm = 5_000_000, 2_900_000 }
	for _, c := range []struct {
		name   string
		change func(*treaty.Accord)
		p, s   float64
	}{{"as is usual", nil, 6500, 3750}, {"slow rock", slow, 5000, 2900}} {
		j := newJudge(t, 7, c.change)
		w := worldtest.New(1, 7, 1, 0, 0)
		from := ground.Vec{4000, 3000, 0}
		for i, at := range around {
			feel(w, i, at, from, 100, c.p, c.s)
		}
		es := j.Associate(of(w.Evidence))
		if len(es) != 1 {
			t.Fatalf("%s: %d events", c.name, len(es))
		}
		at := w.Frame.Local(es[0].Position)
		off, sigma := math.Hypot(at[0]-from[0], at[1]-from[1]),
			math.Sqrt(float64(es[0].Covariance.EE+es[0].Covariance.NN)/1e6)
		if off > 2500 || off > 2*sigma || sigma > 5000 {
			t.Errorf("%s: %.0f m off, sure to %.0f m", c.name, off, sigma)
		}
		a := j.Assess(of(w.Evidence), es[0])
		check(t, a)
		if a.Finding != treaty.Inconclusive || a.Class != treaty.ClassUndetermined ||
			len(a.Contributors) != len(around) {
			t.Errorf("%s: %v, %v by %v", c.name, a.Finding, a.Class, a.Contributors)
		}
	}
}

// TestTremorHeard catches an explosion that is lost or mislocated when two seismic stations and one infrasound array
// detect it.
func TestTremorHeard(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 7, nil)
	w := worldtest.New(1, 7, 1, 0, 0)
	from, array := ground.Vec{4000, 3000, 0}, ground.Vec{150_000, -30_000, 0}
	feel(w, 0, around[0], from, 100, 6500, 3750)
	feel(w, 1, around[2], from, 100, 6500, 3750)
	w.Witness(2, array, 100+math.Hypot(array[0]-from[0], array[1]-from[1])/300, 1, treaty.ModalityAcoustic,
		func(d *treaty.Detection) {
			d.Arrival = &treaty.Arrival{
				Phase:       treaty.PhaseInfrasound,
				BackAzimuth: new(worldtest.Angle(array, from, 0, 0.03)),
			}
		})
	es := j.Associate(of(w.Evidence))
	if len(es) != 1 || len(es[0].Members) != 3 {
		t.Fatalf("%d events: %+v", len(es), es)
	}
	at := w.Frame.Local(es[0].Position)
	if off := math.Hypot(at[0]-from[0], at[1]-from[1]); off > 6000 {
		t.Errorf("%.0f m off", off)
	}
	if a := j.Assess(of(w.Evidence), es[0]); a.Finding != treaty.Inconclusive || a.Class != treaty.ClassExplosion {
		t.Errorf("%v, %v, %v", a.Finding, a.Class, a.Reasons)
	}
}

// TestQuarryFarOff catches routine quarry blasts, 90 km from the line, that become events for the nations to judge.
func TestQuarryFarOff(t *testing.T) {
	t.Parallel()
	w := worldtest.New(1, 7, 1, 0, 0)
	for i, at := range around {
		feel(w, i, at, ground.Vec{4000, 90_000, 0}, 100, 6500, 3750)
	}
	if es := newJudge(t, 7, nil).Associate(of(w.Evidence)); len(es) > 0 {
		t.Errorf("%d events, the first at %v", len(es), es[0].Position)
	}
}

// TestTremorIsAWitness catches seismic stations that detect a gun but do not count, and a station that counts on one
// chance trigger at the P wave's predicted time.
func TestTremorIsAWitness(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 9, nil)
	w := worldtest.New(1, 5, 15, 16_000, 6_000)
	w.Weather(15_000)
	gun := ground.Vec{1000, 3000, 0}
	w.Shoot(gun[0], gun[1], 100, worldtest.Howitzer, nil)
	w.Nations = 9
	for i, at := range around[:4] {
		feel(w, 5+i, at, gun, 100, 6500, 3750)
	}
	w.Evidence = w.Evidence[:len(w.Evidence)-1] // the last station misses the S wave
	es := j.Associate(of(w.Evidence))
	if len(es) != 1 {
		t.Fatalf("%d events", len(es))
	}
	a := j.Assess(of(w.Evidence), es[0])
	check(t, a)
	counts := func(i int) bool { return slices.Contains(a.Contributors, treatytest.Names[i]) }
	if a.Finding != treaty.Breach || !counts(5) || !counts(6) || !counts(7) || counts(8) ||
		!slices.Contains(a.Modalities, treaty.ModalitySeismic) {
		t.Errorf("%v; contributors %v, modalities %v", a.Finding, a.Contributors, a.Modalities)
	}
}

// TestTremorsOfLiars catches liars who move a shot across the line with mirrored acoustic and seismic reports.
func TestTremorsOfLiars(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	j := newJudge(t, 7, nil)
	right := 0
	n := worldtest.Scenes(t, 60)
	for seed := range n {
		w := worldtest.New(uint64(seed)+2000, 7, 14, 12_000, 4_000)
		w.Weather(15_000)
		x, y := (w.Rand.Float64()-0.5)*8000, 500+3000*w.Rand.Float64()
		lies := func(i int) bool { return (i+seed)%7 < 2 }
		w.Shoot(x, y, 100, worldtest.Howitzer, func(i int) bool { return !lies(i) })
		w.Shoot(x, -y, 100, worldtest.Howitzer, lies)
		for i := range 7 {
			at := around[(i+seed)%len(around)]
			if lies(i) {
				feel(w, i, at, ground.Vec{x, -y, 0}, 100, 6500, 3750)
				feel(w, i, ground.Vec{at[1], at[0], 0}, ground.Vec{x, -y, 0}, 100, 6500, 3750)
			} else if i%2 == 0 {
				feel(w, i, at, ground.Vec{x, y, 0}, 100, 6500, 3750)
			}
		}
		for _, e := range j.Associate(of(w.Evidence)) {
			a := j.Assess(of(w.Evidence), e)
			check(t, a)
			if a.Finding == treaty.Breach && a.Party == "A" {
				right++
			} else if a.Finding != treaty.Inconclusive {
				t.Errorf("scene %d: %v by %q", seed, a.Finding, a.Party)
			}
		}
	}
	t.Logf("%d scenes: %d right", n, right)
	if right < n/4 {
		t.Errorf("only %d of %d right", right, n)
	}
}
