package attribution

import (
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// begins makes the given clauses take effect t seconds after the world's start.
func begins(a *treaty.Accord, w *worldtest.World, t float64, ids ...treaty.ClauseID) {
	for i := range a.Clauses {
		for _, id := range ids {
			if a.Clauses[i].ID == id || id == "" {
				a.Clauses[i].From = w.Start + treaty.Time(t*1e9)
			}
		}
	}
}

// Would catch an accusation for the last shot before a ceasefire, when clocks missed a leap second, and a missing
// accusation for a shot well after it.
func TestLastShot(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		at   float64
		want treaty.Finding
	}{{99.9, treaty.Inconclusive}, {99.9 + 1, treaty.Inconclusive}, {104, treaty.Breach}} {
		w := worldtest.New(1, 6, 18, 10_000, 4_000)
		j := newJudge(t, 6, func(a *treaty.Accord) { begins(a, w, 100, "") })
		w.Weather(15_000)
		w.Shoot(500, 2000, c.at, worldtest.Howitzer, nil)
		if a := only(t, j, w); a.Finding != c.want {
			t.Errorf("heard at %.1f s, forbidden from 100 s on: %s by %q %v, want %s", c.at, a.Finding, a.Party,
				a.Reasons, c.want)
		}
	}
}

// Would catch an accusation for the last shot of an announced exercise.
func TestLastShotOfExercise(t *testing.T) {
	t.Parallel()
	w := worldtest.New(1, 6, 18, 10_000, 4_000)
	j := judgeOfExactly(t, 6, func(a *treaty.Accord) {
		for i := range a.Clauses {
			a.Clauses[i].Exceptions = []treaty.Exception{{Kind: treaty.ExceptExercise, AheadNs: 60e9}}
		}
	})
	w.Weather(15_000)
	w.Shoot(500, 2000, 101, worldtest.Howitzer, nil)
	for until, want := range map[treaty.Time]treaty.Finding{
		90: treaty.Breach, 100: treaty.Inconclusive,
		200: treaty.NoBreach,
	} {
		d := &treaty.LedgerFacts{Through: w.Start + 3600e9}
		for n := range 3 {
			d.Filings = append(d.Filings, treaty.Filing{Nation: w.Nation(n), At: w.Start - 600e9, Notice: treaty.Notice{
				Kind: treaty.ExceptExercise, From: w.Start - 60e9, Until: w.Start + until*1e9,
			}})
		}
		if a := j.AssessWith(of(w.Evidence), j.Associate(of(w.Evidence))[0], d); a.Finding != want {
			t.Errorf("announced until %d s, fired at 101 s: %s by %q %v, want %s", until, a.Finding, a.Party, a.Reasons,
				want)
		}
	}
}

// Would catch an accusation from craters and firing marks that are found an hour into the ceasefire and dated only to
// six hours. However many nations report them, the fire may have preceded the ceasefire.
func TestOldCraters(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 7, nil)
	w := worldtest.New(1, 7, 7, 12_000, 4000)
	gun, field := ground.Vec{800, 9000, 0}, ground.Vec{800, -3000, 0}
	for i := range 5 {
		w.Witness(i, field, 0, 6*3600, treaty.ModalityHuman, func(d *treaty.Detection) {
			d.Class, d.Human = treaty.ClassImpact,
				&treaty.HumanReport{
					Means: "PATROL", Observation: "FOUND", CountMin: 1, CountMax: 9,
					Azimuth: new(worldtest.Angle(field, gun, 0, 0.087)),
				}
		})
		w.Witness(i, gun, 0, 6*3600, treaty.ModalitySatellite, func(d *treaty.Detection) {
			d.Class, d.Location = treaty.ClassLaunch, w.Location(gun, 50)
		})
	}
	says(t, only(t, j, w), treaty.Inconclusive, "", "", treaty.ReasonNearThreshold)
}

// Would catch a vehicle that is accused of crossing because a clause takes effect while it drives home, and one that is
// excused because a clause took effect a minute before it crossed.
func TestOverWhenItBegins(t *testing.T) {
	t.Parallel()
	for begin, want := range map[float64]int{50: 0, 12: 1} {
		_, w := watching(t, 7)
		j := newJudge(t, 7, func(a *treaty.Accord) { moving(a); begins(a, w, begin, "2") })
		w.Sees(all7, treaty.ClassVehicle, "A", [2]float64{0, -500 + 1000*float64(want)},
			[2]float64{0, 300 - 800*float64(want)}, 10, 90)
		breaches := 0
		for _, e := range j.Associate(of(w.Evidence)) {
			if a := j.Assess(of(w.Evidence), e); a.Finding == treaty.Breach {
				breaches++
			}
		}
		if breaches != want {
			t.Errorf("forbidden from %g s on: %d breaches, want %d", begin, breaches, want)
		}
	}
}

// Would catch an accusation at the uncertain edge of a band. The line is known to 300 m, and a gun or a tank stands
// only 100 m inside a band that is measured from it.
func TestEdgeOfABand(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		depth float64
		want  treaty.Finding
	}{{1500, treaty.Breach}, {2900, treaty.Inconclusive}} {
		vague := func(a *treaty.Accord) {
			moving(a)
			a.Lines[0].SigmaMm = 300_000
			for i := range a.Clauses {
				if a.Clauses[i].Act == treaty.ActFire {
					a.Clauses[i].WithinMm = 3_000_000
				}
			}
		}
		w := worldtest.New(1, 6, 18, 12_000, 4_000)
		w.Weather(15_000)
		w.Shoot(500, c.depth, 100, worldtest.Howitzer, nil)
		j := newJudge(t, 6, vague)
		if a := only(t, j, w); a.Finding != c.want {
			t.Errorf("a gun at %g m: %s %v, want %s", c.depth, a.Finding, a.Reasons, c.want)
		}

		_, w = watching(t, 7)
		w.Sees(all7, treaty.ClassTank, "", [2]float64{0, c.depth}, [2]float64{0, c.depth}, 20, 80)
		j = newJudge(t, 7, vague)
		if es := j.Associate(of(w.Evidence)); (len(es) > 0) != (c.want == treaty.Breach) {
			t.Errorf("a tank at %g m: %d events", c.depth, len(es))
		}
	}
}
