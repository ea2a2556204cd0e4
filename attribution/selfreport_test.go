package attribution

import (
	"slices"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// TestPresent catches a drone's report of its own position that counts as evidence of fire, although no sensor measured
// it. An explosion reported at the same position does count.
func TestPresent(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	w := worldtest.New(1, 6, 18, 16_000, 6_000)
	w.Weather(15_000)
	w.Shoot(1000, 3000, 100, worldtest.Howitzer, nil)
	for _, c := range []treaty.EventClass{
		treaty.ClassUAV, treaty.ClassPerson, treaty.ClassVehicle,
		treaty.ClassExplosion,
	} {
		d := w.Base(0, 100)
		d.Sensor, d.Modality, d.Class = treaty.SensorID(c.String()), treaty.ModalityPassiveRF, c
		d.Location = &treaty.Location{
			Position:   w.Frame.Position(ground.Vec{1000, 3000, 0}),
			Covariance: treaty.Covariance{EE: 1e8, NN: 1e8},
		}
		w.Add(w.Nation(5), d)
	}
	es := j.Associate(of(w.Evidence))
	if len(es) != 1 {
		t.Fatalf("%d events", len(es))
	}
	for _, e := range w.Evidence {
		if d := e.Detection; d.Location != nil && slices.Contains(es[0].Corroborating, e.Ref) != (d.Class == treaty.ClassExplosion) {
			t.Errorf("%s: corroborates %v", d.Sensor, d.Class != treaty.ClassExplosion)
		}
	}
}
