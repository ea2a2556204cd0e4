package attribution

import (
	"math"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// Would catch the victim of a drone strike being accused of firing, because microphones hear the blast as a heavy
// weapon. Would also catch a blast that is called a drone strike although the drone flies on.
func TestDroneStrike(t *testing.T) {
	t.Parallel()
	for _, ends := range []bool{true, false} {
		j := newJudge(t, 7, moving)
		w := worldtest.New(3, 7, 28, 6_000, 4_000)
		w.Weather(15_000)
		hit := [2]float64{300, 1500}
		w.Shoot(hit[0], hit[1], 100, worldtest.Howitzer, nil)
		for i := range w.Evidence {
			if w.Evidence[i].Detection.Arrival != nil {
				w.Evidence[i].Detection.Class = treaty.ClassLaunch
			}
		}
		w.Sees(all7, treaty.ClassUAV, "", [2]float64{300, -1500}, hit, 40, 100)
		if !ends {
			w.Sees(all7, treaty.ClassUAV, "", hit, [2]float64{300, -1500}, 100, 160)
		}
		found := false
		for _, e := range j.Associate(of(w.Evidence)) {
			if e.Act != 0 {
				continue
			}
			found = true
			a := j.Assess(of(w.Evidence), e)
			check(t, a)
			if struck := a.Class == treaty.ClassDroneStrike && a.Finding == treaty.Inconclusive; struck != ends {
				t.Errorf("the drone ends there: %v; %s, %s by %q %v", ends, a.Class, a.Finding, a.Party, a.Reasons)
			}
		}
		if !found {
			t.Error("no bang found")
		}
	}
}

// Would catch a missile that is taken for a rocket, and a rocket for a missile because one nation's radar says so.
func TestMissile(t *testing.T) {
	t.Parallel()
	for radars, want := range map[int]treaty.EventClass{5: treaty.ClassMissile, 1: treaty.ClassRocketArtillery} {
		j := newJudge(t, 7, nil)
		w := worldtest.New(4, 7, 28, 12_000, 5_000)
		w.Weather(20_000)
		launcher := ground.Vec{0, 3000, 0}
		rocket := worldtest.Source{Class: treaty.ClassRocketArtillery, Level: 178, Period: 0.085, Reach: 20_000}
		w.Shoot(launcher[0], launcher[1], 100, rocket, nil)
		for i := range w.Evidence {
			if w.Evidence[i].Detection.Arrival != nil {
				w.Evidence[i].Detection.Class = treaty.ClassRocketArtillery
			}
		}
		for i := range radars {
			w.Witness(i, ground.Vec{float64(i) * 500, -4000, 0}, 104, 0.01, treaty.ModalityWeaponRadar,
				func(d *treaty.Detection) {
					d.Class = treaty.ClassProjectile
					d.Trajectory = &treaty.Trajectory{Launch: &treaty.Location{
						Position:   w.Frame.Position(launcher),
						Covariance: treaty.Covariance{EE: 1e10, NN: 1e10},
					}}
					for k := range 20 {
						dt := 4 + 0.5*float64(k)
						way := 1800 * dt
						d.Trajectory.Points = append(d.Trajectory.Points, treaty.TrackPoint{
							Time: w.Start + treaty.Time((100+dt)*1e9), SigmaMm: 15_000,
							Position: w.Frame.Position(ground.Vec{0, launcher[1] - way*math.Cos(1.1), way * math.Sin(1.1)}),
						})
					}
				})
		}
		es := j.Associate(of(w.Evidence))
		if len(es) != 1 {
			t.Fatalf("%d events", len(es))
		}
		a := j.Assess(of(w.Evidence), es[0])
		check(t, a)
		if a.Class != want {
			t.Errorf("%d radars: %s, want %s; %s by %s %v", radars, a.Class, want, a.Finding, a.Party, a.Reasons)
		}
	}
}
