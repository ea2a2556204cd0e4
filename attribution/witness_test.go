package attribution

import (
	"math"
	"slices"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// TestKinds catches a classifier that takes thunder or a quarry blast for fire, or a gun for thunder. The sources have
// typical levels and periods, and the sensors give few classes.
func TestKinds(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	j := newJudge(t, 6, nil)
	for _, k := range []struct {
		worldtest.Source
		word treaty.EventClass
		fire bool
	}{
		{
			worldtest.Source{Class: treaty.ClassArtillery, Level: 181, Period: 0.042, Reach: 15_000},
			treaty.ClassLaunch,
			true,
		},
		{
			worldtest.Source{Class: treaty.ClassMortar, Level: 166, Period: 0.019, Reach: 9_000},
			treaty.ClassLaunch,
			true,
		},
		{
			worldtest.Source{Class: treaty.ClassRocketArtillery, Level: 178, Period: 0.085, Reach: 15_000},
			treaty.ClassLaunch, true,
		},
		{
			worldtest.Source{Class: treaty.ClassSmallArms, Level: 158, Period: 0.0022, Reach: 4_000},
			treaty.ClassShot,
			true,
		},
		{
			worldtest.Source{Class: treaty.ClassQuarryBlast, Level: 175, Period: 0.28, Reach: 15_000},
			treaty.ClassExplosion, false,
		},
		{
			worldtest.Source{Class: treaty.ClassThunder, Level: 178, Period: 0.14, Reach: 15_000},
			treaty.ClassUndetermined, false,
		},
	} {
		right, breach, events := 0, 0, 0
		for seed := range max(20, worldtest.Scenes(t, 20)) { // small arms are heard in only half of the scenes
			w := worldtest.New(uint64(seed)+77, 6, 24, 10_000, 4_000)
			w.Weather(15_000)
			w.Shoot((w.Rand.Float64()-0.5)*6_000, 2500, 100, k.Source, nil)
			for i := range w.Evidence {
				if d := w.Evidence[i].Detection; d.Arrival != nil && i%2 == 0 {
					d.Class = k.word
				}
			}
			for _, e := range j.Associate(of(w.Evidence)) {
				a := j.Assess(of(w.Evidence), e)
				check(t, a)
				events++
				if a.Class == k.Class {
					right++
				}
				if a.Finding == treaty.Breach {
					breach++
				}
			}
		}
		t.Logf("%-18v %2d events: class right in %2d, breach in %2d", k.Class, events, right, breach)
		if !k.fire && breach > 0 {
			t.Errorf("%v was called a breach %d times", k.Class, breach)
		}
		if k.fire && (breach < events/2 || events == 0) {
			t.Errorf("%v was called a breach only %d times of %d", k.Class, breach, events)
		}
	}
}

// TestWitnesses catches a gate that accepts a detection that does not fit, or rejects one that does.
func TestWitnesses(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	w := worldtest.New(1, 6, 18, 16_000, 6_000)
	w.Weather(15_000)
	w.Shoot(1000, 3000, 100, worldtest.Howitzer, nil)
	put := func(name string, off float64, set func(d *treaty.Detection, az int64)) {
		// A detection at the first sensor, whose bearing to the gun is wrong by off radians.
		d := w.Base(0, 100)
		d.Sensor = treaty.SensorID(name)
		d.Modality, d.Time.SigmaNs = treaty.ModalityCamera, 1e8
		az := math.Atan2(1000-w.At[0][0], 3000-w.At[0][1]) + off
		set(d, int64(az*1e6))
		w.Add(w.Nation(5), d)
	}
	loc := func(n, e float64) *treaty.Location {
		return &treaty.Location{
			Position:   w.Frame.Position(ground.Vec{e, n, 0}),
			Covariance: treaty.Covariance{EE: 1e10, NN: 1e10},
		}
	}
	for _, off := range []float64{0, 0.5} {
		name := map[float64]string{0: "fits ", 0.5: "off "}[off]
		put(name+"bearing", off, func(d *treaty.Detection, az int64) {
			d.Bearing = &treaty.Bearing{Azimuth: treaty.Angle{Urad: az, SigmaUrad: 20_000}}
		})
		put(name+"human", off, func(d *treaty.Detection, az int64) {
			d.Modality = treaty.ModalityHuman
			d.Human = &treaty.HumanReport{
				Means: "PATROL", Observation: "HEARD",
				Azimuth: &treaty.Angle{Urad: az, SigmaUrad: 80_000},
			}
		})
		put(name+"range", off, func(d *treaty.Detection, az int64) {
			r := math.Hypot(1000-w.At[0][0], 3000-w.At[0][1])
			d.RangeBearing = &treaty.RangeBearing{
				Azimuth: treaty.Angle{Urad: az, SigmaUrad: 20_000},
				RangeMm: int64(r * 1000), SigmaRangeMm: 100_000,
			}
		})
		put(name+"track", off, func(d *treaty.Detection, _ int64) {
			d.Modality = treaty.ModalityWeaponRadar
			d.Trajectory = &treaty.Trajectory{Launch: loc(3000+off*4000, 1000)}
		})
		put(name+"location", off, func(d *treaty.Detection, _ int64) { d.Location = loc(3000+off*4000, 1000) })
		put(name+"thermal", off, func(d *treaty.Detection, _ int64) {
			d.Modality = treaty.ModalitySatellite
			d.Thermal = &treaty.ThermalPixel{
				Position: w.Frame.Position(ground.Vec{1100 + off*4000, 2900, 0}),
				ScanM:    375, TrackM: 375, Satellite: "N20",
			}
		})
	}
	es := j.Associate(of(w.Evidence))
	if len(es) != 1 {
		t.Fatalf("%d events", len(es))
	}
	for _, e := range w.Evidence {
		d := e.Detection
		if d.Arrival != nil || d.Status != nil {
			continue
		}
		want := d.Sensor[:4] == "fits"
		if got := slices.Contains(es[0].Corroborating, e.Ref); got != want {
			t.Errorf("%s: corroborates %v", d.Sensor, got)
		}
	}
	a := j.Assess(of(w.Evidence), es[0])
	check(t, a)
	if len(a.Modalities) != 5 {
		t.Errorf("modalities %v", a.Modalities)
	}
}

// TestWrongDate catches an association that one wrong clock or one false position can corrupt.
func TestWrongDate(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	w := worldtest.New(1, 6, 18, 16_000, 6_000)
	w.Weather(15_000)
	w.Shoot(1000, 3000, 100, worldtest.Howitzer, nil)
	w.Arrival(3, 5*365*86400, treaty.ClassShot, 90, 0.01)
	far := w.Base(4, 101)
	far.Sensor, far.Pose.Position = "antipode", treaty.Position{LatE7: -48e7, LonE7: -142e7}
	far.Arrival = &treaty.Arrival{Phase: treaty.PhaseMuzzleBlast}
	w.Add(w.Nation(4), far)
	if es := j.Associate(of(w.Evidence)); len(es) != 1 {
		t.Fatalf("%d events, want 1", len(es))
	}
}
