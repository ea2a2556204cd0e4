package accuracy

import (
	"testing"

	"truceline/testnet/feed"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// Two batteries open fire, and the evidence is searched as it arrives. Would catch a search that drowns in dense fire,
// a share that drops its arrivals, and radar tracks that are left unfitted.
func TestOpeningBarrage(t *testing.T) {
	t.Parallel()
	const batteries = 2
	for _, c := range offensiveCases[:2] {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s, err := c.scene(7, batteries)
			if err != nil {
				t.Fatal(err)
			}
			n, err := playReference(s, false)
			if err != nil {
				t.Fatal(err)
			}
			verdicts, dropped := trial.Verdicts(n.net, n.judge, n.ev, new(treaty.Docket))
			got := countNight(feed.Score(n.truth, verdicts), s)
			guns := &got.kinds[gunKind]
			if float64(100*guns.Named) < c.aim*float64(guns.All()) || len(got.wrong) > 0 || len(dropped) > 0 {
				t.Errorf("%+v, wrong verdicts %v, %d detections dropped", *guns, got.wrong, len(dropped))
			}
		})
	}
}
