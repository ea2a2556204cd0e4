package worldtest

import (
	"truceline/attribution/ground"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// TwoStretches changes a test accord of eight or more nations, so that the first four watch two stretches, 300 km
// apart. One holds the origin of a World, and the other that of World.Far. Other nations watch the stretch between.
func TwoStretches(a *treaty.Accord) {
	line := a.Lines[0].Vertices
	a.Lines[0].Vertices = append(line, treaty.Position{LatE7: line[0].LatE7, LonE7: 43e7})
	ours, others := treaty.ListOf(treatytest.Names[:4]...), treaty.ListOf(treatytest.Names[4:8]...)
	a.Policy.Rules, a.Stretches = max(2, a.Policy.Rules), []treaty.Stretch{
		{ID: "a", ToMm: 120e6, Watchers: ours},
		{ID: "b", FromMm: 120e6, ToMm: 330e6, Watchers: others},
		{ID: "c", FromMm: 330e6, ToMm: 440e6, Watchers: ours},
	}
}

// Far adds the evidence of a copy of w's sensors, which stands 300 km further east. `happens` fills that copy.
func (w *World) Far(happens func(far *World)) {
	far := *w
	far.Frame, far.Evidence = ground.NewFrame(treaty.Position{LatE7: 48e7, LonE7: 42e7, HAEmm: 200_000}), nil
	happens(&far)
	for _, e := range far.Evidence {
		e.Detection.Sensor += "-far"
	}
	w.Evidence = append(w.Evidence, far.Evidence...)
}

// Barrage lets two batteries of four guns fire about one round a second in all, which is dense fire. They stand north
// of the line, at the given distances in metres. It returns each round's place and time.
func (w *World) Barrage(firstY, secondY, seconds float64, gun Source, hear func(i int) bool) (rounds [][3]float64) {
	for g := range 8 {
		x, y := float64(g/4*5_000+g%4*250-3_000), [...]float64{firstY, secondY}[g/4]
		for t := 8 * w.Rand.Float64(); t < seconds; t += 7 + 2*w.Rand.Float64() {
			w.Shoot(x, y, t, gun, hear)
			rounds = append(rounds, [3]float64{x, y, t})
		}
	}
	return rounds
}
