package sound

import (
	"math"
	"slices"
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// slowNear is the reference implementation of soundsNear: it tests every sound with the kept nations' weather.
func slowNear(q *Review, keep []bool) []gated {
	out := []gated{}
	e, a := q.event, q.airOf(keep)
	f := ground.NewFrame(e.Position)
	for i := range q.sounds {
		d := q.ev[q.sounds[i].ev].Detection
		if (d.Arrival.Phase == treaty.PhaseImpactBlast) != e.Impact ||
			slices.Contains(e.OfOthers, q.ev[q.sounds[i].ev].Ref) {
			continue
		}
		if slices.ContainsFunc(e.Mixture, func(m event.Component) bool {
			v := f.FromECEF(ground.ECEF(d.Pose.Position)).Sub(f.Local(m.Position))
			travel := num.Norm3(v[0], v[1], v[2]) / a.speedMps
			tol := math.Sqrt(num.Sq(a.speedSigma) + num.Sq(a.windSigmaMps/a.speedMps))
			open := codaS + float64(6*float64(d.Time.SigmaNs)/1e9) + num.Mul(float64(3*tol)+0.01, travel)
			return math.Abs(float64(d.Time.Value-m.Time)/1e9-travel) < open
		}) {
			out = append(out, gated{sound: i})
		}
	}
	return out
}

// Would catch a prefilter whose bounds on the speed of sound drop a sound that belongs in the gate. The scenes have
// plausible, missing and impossible temperatures, and every subset of nations is tried.
func TestNear(t *testing.T) {
	j := testFinder(6)
	lists, most := 0, 0
	for seed := range uint64(6) {
		w := worldtest.New(seed+70, 5, 20, 16_000, 5_000)
		for i := range 2 * int(seed%3) {
			d := w.Base(i, 1)
			d.Status = &treaty.SensorStatus{
				System: "OK", RangeM: 15_000, HaveTemp: true,
				TempMC: []int64{12_000, -90_000, 70_000, 15_000}[i],
			}
			if i == 3 {
				d.Status.WindFrom, d.Status.WindMmS = &treaty.Angle{Urad: 1, SigmaUrad: 1}, 30_000
			}
			w.Add(w.Nation(i), d)
		}
		w.Shoot(1000, 3000, 100, worldtest.Howitzer, nil)
		es := j.Events(j.Prepare(event.Sort(w.Evidence)))
		w.Clutter(2000, 400)
		for i, e := range w.Evidence[len(w.Evidence)-1000:] { // move some sensors, and blur some timestamps
			if d := e.Detection; i%9 == 0 && d.Sensor < "s4" {
				d.Pose.Position = w.Frame.Position(ground.Vec{float64(i * 10), -4000, 0})
			} else if i%50 == 1 {
				d.Time.SigmaNs = 2e9
			}
		}
		for i := range es[:min(3, len(es))] {
			q := j.Prepare(event.Sort(w.Evidence)).Review(&es[i])
			for set := range 1 << len(q.nations) {
				keep := make([]bool, len(q.nations))
				for n := range keep {
					keep[n] = set>>n&1 == 1
				}
				got, want := q.soundsNear(keep), slowNear(q, keep)
				if !slices.Equal(got, want) {
					t.Fatalf("scene %d, nations %b: %d sounds, want %d", seed, set, len(got), len(want))
				}
				lists++
				most = max(most, len(want))
			}
		}
	}
	if lists < 150 || most < 20 {
		t.Errorf("%d lists, the longest of %d sounds: this compares nothing", lists, most)
	}
}
