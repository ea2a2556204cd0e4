package accuracy

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/internal/wgs84"
	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// Two batteries open fire, and the evidence is searched as it arrives. Would catch a search that drowns in dense fire,
// a share that drops its arrivals, and radar tracks that are left unfitted.
func TestOpeningBarrage(t *testing.T) {
	fullset.InCI(t)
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
			verdicts, dropped := trial.Verdicts(n.net, n.judge, n.ev, new(treaty.LedgerFacts))
			got := countNight(scenario.Score(n.truth, verdicts), s)
			guns := &got.kinds[gunKind]
			if float64(100*guns.Named) < c.aim*float64(guns.All()) || len(got.wrong) > 0 || len(dropped) > 0 {
				t.Errorf("%+v, wrong verdicts %v, %d detections dropped", *guns, got.wrong, len(dropped))
			}
		})
	}
}

// Three mortars shell one target, and there are only two microphones a km. Would catch a search that demands as much
// evidence for one more impact on the target as for a blast anywhere. The judge counts launches against impacts, so a
// few missed impacts can leave the whole battery undecided.
func TestFaintImpactsOnTargetAreFound(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const mortars, rounds, apart = 3, 4, 1700 * time.Millisecond
	for _, seed := range []uint64{2, 3, 33} {
		s := newAirScene(seed, 20, 2*time.Minute)
		s.listen()
		s.Sensors.Acoustic, s.Sensors.AirRadars, s.Sensors.DroneReceivers = 40, 0, 0
		for i := range mortars {
			e := gun("A", 9+0.7*float64(i), 10*time.Second+time.Duration(i)*apart, rounds)
			e.ID, e.Kind, e.Every = fmt.Sprint("m", i), scenario.KindMortar, mortars*apart
			e.OffM, e.ImpactOffM = 1800, 2600
			s.Events = append(s.Events, e)
		}
		n, err := nightOf(s.Scenario, 4)
		if err != nil {
			t.Fatal(err)
		}
		missed := slices.Clone(n.truth)
		for _, e := range n.judge.Prepare(n.ev).Associate() {
			i := slices.IndexFunc(missed, func(blast scenario.Event) bool {
				return blast.Time.Sub(e.Time).Abs() < apart/2 && wgs84.Apart(blast.Position, e.Position) < 300
			})
			if i >= 0 {
				missed = slices.Delete(missed, i, i+1)
			} else if !e.MayBeNoise {
				t.Errorf("seed %d: the event at %s is false", seed, e.Time)
			}
		}
		if len(missed) > 1 {
			t.Errorf("seed %d: %d of %d blasts are missed, want at most one", seed, len(missed), len(n.truth))
		}
	}
}
