package attribution

import (
	"math"
	"slices"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// Would catch an assessment that ignores sensors because they stand close together, far from the shot that they heard.
func TestDenseArrayConfirmsDistantShot(t *testing.T) {
	t.Parallel()
	w := worldtest.New(2, 7, 70, 700, 350)
	w.Sigma = 0.002
	w.Weather(15_000)
	w.Shoot(0, 2500, 100, worldtest.Howitzer, nil)
	e := Event{Time: w.Start + 100e9, Position: w.Frame.Position(ground.Vec{0, 2500, 0})}
	for _, x := range w.Evidence {
		if x.Detection.Arrival != nil {
			e.Members = append(e.Members, x.Ref)
		}
	}
	slices.SortFunc(e.Members, treaty.Ref.Compare)
	a := newJudge(t, 7, nil).Assess(of(w.Evidence), e)
	if at := w.Frame.Local(a.Position); a.Party != "A" || math.Hypot(at[0], at[1]-2500) > 500 {
		t.Errorf("%s by %q at %.0f, %v", a.Finding, a.Party, at, a.Reasons)
	}
}
