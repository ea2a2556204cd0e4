package attribution

import (
	"math"
	"slices"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

var (
	lightMortar = worldtest.Source{Class: treaty.ClassMortar, Level: 166, Period: 0.015, Reach: 9000}
	longRocket  = worldtest.Source{Class: treaty.ClassRocketArtillery, Level: 178, Period: 0.09, Reach: 15_000}
)

// blasts returns the assessments of all blasts in a world, by time.
func blasts(t *testing.T, j *Judge, w *worldtest.World) (out []treaty.Assessment) {
	t.Helper()
	p := j.Prepare(of(w.Evidence))
	for _, e := range p.Associate() {
		if e.Act == 0 {
			out = append(out, p.Assess(e, new(treaty.LedgerFacts)))
			check(t, out[len(out)-1])
		}
	}
	return out
}

// plotted adds several nations' radar plots, every two seconds, of an object on a straight course.
func plotted(w *worldtest.World, nations int, class treaty.EventClass, from, to ground.Vec, begin, end float64) {
	for n := range nations {
		for at := begin; at <= end; at += 2 {
			var p ground.Vec
			for i := range p {
				p[i] = from[i] + (to[i]-from[i])*(at-begin)/(end-begin) + 4*w.Rand.NormFloat64()
			}
			d := w.Base(n, at)
			d.Sensor, d.Modality, d.Class, d.Location = "radar", treaty.ModalityRadar, class, w.Location(p, 4)
			w.Add(w.Nation(n), d)
		}
	}
}

// Would catch a defender found in breach, and a gunner excused by liars alone, by clutter or a distant drone, or
// although its shell lands beyond the line. B fires at second 2000, 1.5 km behind the line; e is 2.
func TestDefence(t *testing.T) {
	t.Parallel()
	const uav, person, missile = treaty.ClassUAV, treaty.ClassPerson, treaty.ClassMissile
	gun := ground.Vec{0, -1500, 0}
	raid := func(w *worldtest.World, nations int, east float64) {
		plotted(w, nations, uav, ground.Vec{east, 1500, 200}, ground.Vec{east, -1000, 200}, 1900, 2000)
	}
	assault := func(w *worldtest.World, nations int, east, until float64) {
		plotted(w, nations, person, ground.Vec{east, 100, 0}, ground.Vec{east, -1300, 0}, until-500, until)
	}
	for _, c := range []struct {
		name   string
		weapon worldtest.Source
		scene  func(*worldtest.World)
		excuse treaty.Reason // 0 if a breach is expected
	}{
		{"a drone came over", lightMortar, func(w *worldtest.World) { raid(w, 3, 0) }, treaty.ReasonException},
		{"only e nations tell of it", lightMortar, func(w *worldtest.World) { raid(w, 2, 0) }, 0},
		{"it is beyond a gun's reach", lightMortar, func(w *worldtest.World) { raid(w, 7, 8000) }, 0},
		{"it is within a missile's", longRocket, func(w *worldtest.World) { raid(w, 7, 8000) }, treaty.ReasonException},
		{"the shell lands beyond the line", lightMortar, func(w *worldtest.World) {
			raid(w, 7, 0)
			for n := range 5 {
				w.Radar(n, ground.Vec{500 * float64(n), 4000, 0}, gun, 2000, 220, 1, 0, 10)
			}
		}, 0},
		{"the drone was seen too briefly to tell it from clutter", lightMortar, func(w *worldtest.World) {
			plotted(w, 3, uav, ground.Vec{0, -600, 200}, ground.Vec{0, -1000, 200}, 1984, 2000)
		}, 0},
		{"two honest nations saw it briefly", lightMortar, func(w *worldtest.World) {
			plotted(w, 4, uav, ground.Vec{0, -600, 200}, ground.Vec{0, -1000, 200}, 1984, 2000)
		}, treaty.ReasonException},
		{"the drone was lost two minutes ago", lightMortar, func(w *worldtest.World) {
			plotted(w, 3, uav, ground.Vec{0, 1500, 200}, ground.Vec{0, 500, 200}, 1840, 1880)
		}, treaty.ReasonException},
		{"the drone was lost four minutes ago", lightMortar, func(w *worldtest.World) {
			plotted(w, 3, uav, ground.Vec{0, 1500, 200}, ground.Vec{0, 500, 200}, 1720, 1760)
		}, 0},
		{"a howitzer fires under the drone", worldtest.Howitzer, func(w *worldtest.World) { raid(w, 7, 0) }, 0},
		{"the drone came over and has just left", lightMortar, func(w *worldtest.World) {
			plotted(w, 3, uav, ground.Vec{-1200, 200, 200}, ground.Vec{-300, -100, 200}, 1940, 1970)
			plotted(w, 3, uav, ground.Vec{-240, -100, 200}, ground.Vec{900, 400, 200}, 1972, 2012)
		}, treaty.ReasonException},
		{"a missile comes in", longRocket, func(w *worldtest.World) {
			plotted(w, 3, missile, ground.Vec{3000, 9000, 900}, ground.Vec{3000, -1000, 900}, 1960, 2000)
		}, treaty.ReasonException},
		{"a missile goes out", longRocket, func(w *worldtest.World) {
			plotted(w, 7, missile, ground.Vec{3000, -9000, 900}, ground.Vec{3000, 1000, 900}, 1960, 2000)
		}, 0},
		{"an intruder hid there", lightMortar, func(w *worldtest.World) { assault(w, 3, 0, 600) }, treaty.ReasonOwnerUnknown},
		{"only e nations tell of an intruder", lightMortar, func(w *worldtest.World) { assault(w, 2, 0, 600) }, 0},
		{"the intruder is elsewhere", lightMortar, func(w *worldtest.World) { assault(w, 7, 1500, 600) }, 0},
		{"the intruder was seen too long ago", lightMortar, func(w *worldtest.World) { assault(w, 7, 0, 100) }, 0},
		{"the party's own soldier", lightMortar, func(w *worldtest.World) {
			plotted(w, 7, person, ground.Vec{0, -2000, 0}, gun, 1700, 2000)
		}, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := worldtest.New(5, 7, 28, 6000, 3000)
			w.Weather(15_000)
			w.Shoot(gun[0], gun[1], 2000, c.weapon, nil)
			for _, e := range w.Evidence {
				e.Detection.Class = c.weapon.Class
			}
			c.scene(w)
			got := blasts(t, newJudge(t, 7, nil), w)
			if len(got) != 1 {
				t.Fatalf("%d blasts", len(got))
			}
			a := got[0]
			if c.excuse == 0 && a.Party != "B" ||
				c.excuse != 0 && (a.Finding != treaty.Inconclusive || !slices.Contains(a.Reasons, c.excuse)) {
				t.Errorf("%s by %q, %s, %v", a.Finding, a.Party, a.Class, a.Reasons)
			}
		})
	}
}

// Would catch an interceptor that only cameras saw being treated as a gun, which has a shorter range, and a flash
// excused by a drone beyond any missile's reach.
func TestFlashMayBeAnInterceptor(t *testing.T) {
	t.Parallel()
	launcher := ground.Vec{0, -4000, 0}
	for east, want := range map[float64]treaty.Party{9000: "", 26_000: "B"} {
		w := worldtest.New(5, 7, 7, 6000, 3000)
		for n := range 7 {
			camera := ground.Vec{900*float64(n) - 2700, -1000, 0}
			w.Witness(n, camera, 2000, 0.04, treaty.ModalityCamera, func(d *treaty.Detection) {
				d.Class, d.Location = treaty.ClassMuzzleFlash, w.Location(launcher, 30)
			})
		}
		plotted(w, 7, treaty.ClassUAV, ground.Vec{east, 1500, 200}, ground.Vec{east, -1000, 200}, 1900, 2000)
		if got := blasts(t, newJudge(t, 7, nil), w); len(got) != 1 || got[0].Party != want {
			t.Errorf("a drone %.0f m to the east: want one blast by %q, got %+v", east, want, got)
		}
	}
}

// Would catch a party accused of a drone that bears its markings and came from the other side.
func TestFalseMarkings(t *testing.T) {
	t.Parallel()
	for markings, want := range map[treaty.Party]treaty.Party{"A": "A", "B": ""} {
		j, w := watching(t, 7)
		w.Sees(all7, treaty.ClassUAV, markings, [2]float64{0, 2500}, [2]float64{0, 500}, 40, 140)
		events := j.Associate(of(w.Evidence))
		if len(events) != 1 {
			t.Fatalf("%d events", len(events))
		}
		if a := j.Assess(of(w.Evidence), events[0]); a.Party != want {
			t.Errorf("markings of %s: %s by %q, %v", markings, a.Finding, a.Party, a.Reasons)
		}
	}
}

// Would catch observers' reports of a gun held against another blast that they also fit, and reports that count for
// nothing where they fit one blast only. The microphones cannot classify.
func TestReportIsOfOneEvent(t *testing.T) {
	t.Parallel()
	gun := ground.Vec{0, -6000, 0}
	for _, c := range []struct {
		name   string
		post   ground.Vec
		second bool // another blast follows in the same direction
		want   treaty.Party
	}{
		{"one blast", ground.Vec{0, -3500, 0}, false, "B"},
		{"two blasts", ground.Vec{0, -3500, 0}, true, ""},
		{"the gun may stand beyond the line", ground.Vec{0, -12_000, 0}, false, ""},
	} {
		w := worldtest.New(6, 7, 28, 8000, 7000)
		w.Weather(15_000)
		w.Shoot(gun[0], gun[1], 100, worldtest.Howitzer, nil)
		if c.second {
			w.Shoot(gun[0]+100, gun[1]-700, 190, worldtest.Howitzer, nil)
		}
		for _, e := range w.Evidence {
			if a := e.Detection.Arrival; a != nil {
				a.Phase = treaty.PhaseUnknown
			}
		}
		km := math.Abs(gun[1]-c.post[1]) / 1000
		for n := range 7 {
			w.Witness(n, c.post, 110, 15, treaty.ModalityHuman, func(d *treaty.Detection) {
				d.Class = treaty.ClassLaunch
				d.Human = &treaty.HumanReport{
					Means: "STATIC", Observation: "HEARD", CountMin: 1, CountMax: 1,
					Azimuth:       new(worldtest.Angle(c.post, gun, 0, 0.11)),
					DistanceMinMm: int64(0.8e6 * km), DistanceMaxMm: int64(1.2e6 * km),
				}
			})
		}
		got := blasts(t, newJudge(t, 7, nil), w)
		if len(got) == 0 || slices.ContainsFunc(got, func(a treaty.Assessment) bool { return a.Party != c.want }) {
			t.Errorf("%s: %+v", c.name, got)
		}
	}
}

// Would catch a low-confidence classification that is accepted as proof of fire.
func TestDoubtedLaunch(t *testing.T) {
	t.Parallel()
	w := worldtest.New(5, 7, 28, 6000, 3000)
	w.Weather(15_000)
	w.Shoot(0, -1500, 100, worldtest.Howitzer, nil)
	for _, e := range w.Evidence {
		e.Detection.Confidence = 300_000
	}
	if got := blasts(t, newJudge(t, 7, nil), w); len(got) != 1 || got[0].Finding != treaty.Inconclusive {
		t.Errorf("%+v", got)
	}
}

// Would catch a shot that counts twice because half of the sensors have spoofed clocks, and true rounds from one place
// that are taken for such copies.
func TestSpoofedClocks(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	for _, offset := range []treaty.Time{0, 3e9, -7e9, 45e9} {
		w := worldtest.New(8, 7, 56, 9000, 3500)
		w.Weather(15_000)
		const rounds = 3
		for i := range rounds {
			w.Shoot(0, 2000, 100+20*float64(i), worldtest.Howitzer, nil)
		}
		for _, e := range w.Evidence {
			if d := e.Detection; w.Frame.Local(d.Pose.Position)[0] > 0 {
				d.Time.Value += offset
			}
		}
		breaches := 0
		for _, a := range blasts(t, newJudge(t, 7, nil), w) {
			if a.Finding == treaty.Breach {
				breaches++
			}
		}
		if breaches != rounds {
			t.Errorf("clocks off by %d s: %d breaches for %d rounds", offset/1e9, breaches, rounds)
		}
	}
}

// Would catch a defender accused because a nation lost an intruder's track before the line, and a gunner excused by an
// enemy sentry who stays visible on the enemy's own side.
func TestGlimpseOfIntruder(t *testing.T) {
	t.Parallel()
	for seenUntil, want := range map[float64]treaty.Party{104: "", 400: "B"} {
		w := worldtest.New(5, 7, 28, 6000, 3000)
		w.Weather(15_000)
		w.Shoot(0, -400, 400, lightMortar, nil)
		plotted(w, 3, treaty.ClassPerson, ground.Vec{0, 150, 0}, ground.Vec{0, 148, 0}, 100, seenUntil)
		if got := blasts(t, newJudge(t, 7, nil), w); len(got) != 1 || got[0].Party != want {
			t.Errorf("seen until second %v: %+v", seenUntil, got)
		}
	}
}
