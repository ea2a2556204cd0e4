package sound

import (
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// Would catch a measured calm that narrows the wind's prior no more than a station without an anemometer does.
func TestCalm(t *testing.T) {
	j := testFinder(4)
	for _, c := range []struct {
		name string
		from *treaty.Angle
		want float64
	}{{"no wind reported", nil, j.p.StillWindSigma}, {"a measured calm", treaty.AnyDirection(), j.p.CalmWindSigma}} {
		w := worldtest.New(1, 4, 8, 2000, 1000)
		w.Weather(5000)
		for _, e := range w.Evidence {
			e.Detection.Status.WindFrom = c.from
		}
		b := j.Prepare(event.Sort(w.Evidence)).bundle(nil)
		if a := b.airOf(b.Everybody()); a.windSigmaMps != c.want || a.windMps != [2]float64{} {
			t.Errorf("%s: a wind of %v to %g m/s, want none to %g", c.name, a.windMps, a.windSigmaMps, c.want)
		}
	}
}

// Would catch a prior that assumes a calm when only a few of many nations measure the wind, and report a strong one.
func TestWindOfFew(t *testing.T) {
	const n = 16
	j := testFinder(n)
	w := worldtest.New(1, n, 2*n, 10_000, 4_000)
	w.Weather(15_000)
	for i, e := range w.Evidence {
		if e.Detection.Status.WindFrom = nil; i < treaty.Resilience(n) {
			e.Detection.Status.WindFrom, e.Detection.Status.WindMmS = &treaty.Angle{Urad: 1, SigmaUrad: 1000}, 10_000
		}
	}
	b := j.Prepare(event.Sort(w.Evidence)).bundle(nil)
	if a := b.airOf(b.Everybody()); a.windSigmaMps != j.p.WindSigma {
		t.Errorf("a wind of %v to %g m/s, want %g: nobody knows", a.windMps, a.windSigmaMps, j.p.WindSigma)
	}
}
