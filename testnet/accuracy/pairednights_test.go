package accuracy

import (
	"testing"
	"time"

	"truceline/testnet/scenario"
	"truceline/testnet/trial"
)

// Would catch a percentage of a few batteries' many rounds, or of acts that only their two plays make a hundred.
func TestFewActsAreACount(t *testing.T) {
	night := func(acts, named, missed int) (c nightCount) {
		c.acts[gunKind], c.kinds[gunKind] = acts, Outcomes{Named: named, Missed: missed}
		return c
	}
	for want, nights := range map[string]nightCounts{
		"300 of 400":      {night(5, 180, 20), night(5, 120, 80)},
		"150 of 198":      {night(99, 90, 9), night(99, 60, 39)},
		"75 % (0 to 100)": {night(100, 90, 10), night(100, 60, 40)},
	} {
		got := nights.attributed("", gunKind)
		if got.String() != want || got.WithLiars.K != nights[1].kinds[gunKind].Named {
			t.Errorf("%s, and %s with liars; want %s", got, got.WithLiars, want)
		}
	}
}

// Would catch liars that get other scenes than the honest nations, and a salvo that counts as several acts.
func TestNightsArePaired(t *testing.T) {
	t.Parallel()
	seeds := make(chan uint64, 2)
	nights, err := playNights(t.Context(), &run{Config: Config{Seed: 3}}, 1, func(seed uint64) (*scenario.Scenario, error) {
		seeds <- seed
		return peaceScene(seed, func(s *airScene) {
			s.onlyMicrophones()
			s.addBattery(battery{weapon: trial.Mortars, side: "A", at: 10 * time.Second, km: 20, weapons: 1, rounds: 2})
			s.endAfterEvents()
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	if a, b := <-seeds, <-seeds; a != b {
		t.Errorf("the seeds are %d and %d", a, b)
	}
	if got := nights.attributed("", mortarKind).Count; got.N != 4 || got.Acts != 1 {
		t.Errorf("%+v, want four plays of rounds of one act", got)
	}
}
