package judge

import (
	"math"
	"reflect"
	"slices"
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/sight"
	"truceline/attribution/sound"
	"truceline/attribution/worldtest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// TestLeftOutHasNoSay catches any influence of a nation that is left out: the run must match, bit for bit, a run on
// evidence that never contained that nation. The nation attacks all state that runs share. It sends impossible weather,
// stations at the antipodes, and a flood of arrivals, bearings and tracks that starts long before the other evidence.
func TestLeftOutHasNoSay(t *testing.T) {
	j := testAssessor(6, nil)
	seen, unheard := 0, 0
	for seed := range 6 {
		w := worldtest.New(uint64(seed)+40, 6, 24, 16_000, 6_000)
		gun := ground.Vec{(w.Rand.Float64() - 0.5) * 6000, 2000 + 2000*w.Rand.Float64(), 0}
		if seed%3 > 0 {
			if seed%3 == 1 { // otherwise only the liar reports a temperature
				w.Weather(15_000)
			}
			w.Shoot(gun[0], gun[1], 100, worldtest.Howitzer, nil)
			w.Clutter(20, 200)
		}
		for i := range 4 {
			w.Radar(i, ground.Vec{gun[0] + 3000*(w.Rand.Float64()-0.5), -6000, 0}, gun, 100, 450, 0.7, math.Pi, 6)
			post := ground.Vec{float64(i)*2000 - 3000, -500, 0}
			w.Witness(i, post, 100, 0.05, treaty.ModalityCamera, func(d *treaty.Detection) {
				d.Class, d.Bearing = treaty.ClassMuzzleFlash,
					&treaty.Bearing{Azimuth: worldtest.Angle(post, gun, 0.005*w.Rand.NormFloat64(), 0.01)}
			})
		}
		liar := w.Nation(5)
		honest := slices.DeleteFunc(slices.Clone(w.Evidence), func(e event.Evidence) bool { return e.Nation == liar })
		for i := 5; i < len(w.At); i += 6 {
			d := w.Base(i, -50)
			d.Sensor += "x"
			d.Status = &treaty.SensorStatus{
				System: "OK", RangeM: 100, HaveTemp: true, TempMC: -80_000,
				WindFrom: &treaty.Angle{Urad: 1, SigmaUrad: 1}, WindMmS: 40_000,
			}
			w.Add(liar, d)
			for k := range 60 {
				w.Arrival(i, float64(2*k)-20, treaty.ClassThunder, 100, 0.3)
			}
		}
		far := w.Base(5, -60)
		far.Sensor, far.Pose.Position = "far", treaty.Position{LatE7: -48e7, LonE7: -142e7}
		far.Arrival = &treaty.Arrival{Phase: treaty.PhaseMuzzleBlast}
		w.Add(liar, far)
		for k := range 40 {
			w.Witness(5, ground.Vec{0, 9000, 0}, 60+float64(k), 0.05, treaty.ModalityCamera, func(d *treaty.Detection) {
				d.Class, d.Bearing = treaty.ClassMuzzleFlash,
					&treaty.Bearing{Azimuth: worldtest.Angle(ground.Vec{0, 9000, 0}, ground.Vec{gun[0], -gun[1], 0}, 0,
						0.001)}
			})
		}
		for k := range 2 * sight.MaxFlights {
			w.Radar(5, ground.Vec{0, 9000, 0}, ground.Vec{gun[0], -gun[1], 0}, 90+float64(k), 450, 0.7, 0, 6)
		}
		for _, e := range j.shots.Events(j.shots.Prepare(event.Sort(honest))) {
			run := func(ev []event.Evidence, without treaty.Nation) (outcome, event.Event) {
				q := j.newExamination(j.Prepare(j.shots.Prepare(event.Sort(ev))), &e, new(treaty.LedgerFacts), new(Context))
				q.judgeShot(q.locate(), premise{})
				keep := q.review.Everybody()
				if n := slices.Index(q.review.Nations(), without); n >= 0 {
					keep[n] = false
				}
				c := q.judgeShot(q.review.Find(sound.Run{Keep: keep}), premise{})
				if c.shot == nil {
					return outcome{}, event.Event{}
				}
				out := c.shot.Event()
				c.shot, c.clause = nil, nil
				return c, out
			}
			got, at := run(w.Evidence, liar)
			want, wantAt := run(honest, "")
			if !reflect.DeepEqual(got, want) || !reflect.DeepEqual(at, wantAt) {
				t.Errorf("scene %d: %+v\n%+v\nand where nobody knows of it\n%+v\n%+v", seed, got, at, want, wantAt)
			}
			if want.likelihood > 0 {
				seen++
				if seed%3 == 0 {
					unheard++
				}
			}
		}
	}
	if seen < 3 || unheard < 1 {
		t.Errorf("%d events, %d of them unheard: this compares nothing", seen, unheard)
	}
}

// TestWeatherAloneSways catches a nation that is never left out because it has no stations, although its weather report
// sets the speed of sound for all.
func TestWeatherAloneSways(t *testing.T) {
	j := testAssessor(6, nil)
	w := worldtest.New(3, 5, 20, 16_000, 6_000)
	w.Shoot(1000, 3000, 100, worldtest.Howitzer, nil)
	d := w.Base(0, 90)
	d.Modality, d.Status = treaty.ModalitySeismic, &treaty.SensorStatus{System: "OK", HaveTemp: true, TempMC: 12_000}
	other := treatytest.Names[5]
	w.Add(other, d)
	es := j.shots.Events(j.shots.Prepare(event.Sort(w.Evidence)))
	if len(es) != 1 {
		t.Fatalf("%d events", len(es))
	}
	q := j.newExamination(j.Prepare(j.shots.Prepare(event.Sort(w.Evidence))), &es[0], new(treaty.LedgerFacts), new(Context))
	shot := q.locate()
	if all := q.review.Influential(shot); len(all) != 6 ||
		!slices.Contains(all, other) {
		t.Errorf("left out in turn: %v, want %v among them", all, other)
	}
}

// testAssessor returns a Judge for a test accord of n nations.
func testAssessor(n int, change func(*treaty.Accord)) *Judge {
	a := treatytest.Accord(n, change)
	rules, atlas := treaty.NewRules(a), ground.NewAtlas(a)
	return New(a, rules, atlas, sound.New(a, sound.DefaultParams()), sight.New(a, rules, atlas))
}
