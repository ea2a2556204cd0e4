package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/internal/fullset"
	"truceline/node/judging/search"
	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// One nation misdates what it hears, so that only second searches prove some rounds. Would catch published figures on
// liars that nodes do not reach, and nodes that count a round twice where the replay counts it once.
func TestReplayAgreesWithTheNetworkUnderALie(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		s := must(scenario.Parse([]byte(`
name: lie
like: raid
duration: 2m
sensors: {acoustic: 80, air_radars: 0, drone_receivers: 0, weapon_radars: 0}
noise: {gusts: 0, convoys: 0}
flights: []
events:
  - {id: first, kind: mortar, side: A, at: 10s, along_km: 8, off_m: 1800, impact_along_km: 8, impact_off_m: 1200}
  - {id: second, kind: mortar, side: A, at: 25s, along_km: 8, off_m: 1800, impact_along_km: 8.2, impact_off_m: 1200}
  - {id: gun, kind: artillery, side: B, at: 50s, along_km: 21, off_m: 4000, impact_along_km: 20, impact_off_m: 1500}
`)))
		w := scenarioWorld(t, seed, 4, s)
		s.Start = time.Now().Add(time.Second)
		night, liar := must(s.Play(w.Net.Nations())), w.seats[3].nation
		for i := range night.Feed[liar] {
			if d := &night.Feed[liar][i].Detection; d.Arrival != nil {
				d.Time.Value, d.Time.SigmaNs = d.Time.Value.Add(-600*time.Millisecond), int64(150*time.Millisecond)
			}
		}
		for _, seat := range w.seats {
			w.playing.Go(func() { w.sensors(seat, night.Feed[seat.nation]) })
		}
		w.playing.Wait()
		time.Sleep(search.LiveDepth)
		w.Settle(3 * time.Minute)

		judge := must(attribution.New(attribution.Config{Net: w.Net}))
		replayed, _ := trial.Verdicts(w.Net, judge, trial.Evidence(w.Net, night), new(treaty.LedgerFacts))
		isOther := func(v scenario.Judged) bool { return v.Outcome != treaty.Breach }
		replayed, signed := slices.DeleteFunc(replayed, isOther), slices.DeleteFunc(w.standing(0), isOther)
		lines, _ := differences(scenario.Score(night.Truth, signed), scenario.Score(night.Truth, replayed))
		if len(lines) > 0 || len(signed) != len(replayed) || len(signed) != 3 {
			t.Errorf("%d breaches in the ledger and %d in the replay, want 3\n%s", len(signed), len(replayed),
				strings.Join(lines, "\n"))
		}
		if !slices.ContainsFunc(replayed, func(v scenario.Judged) bool { return !slices.Contains(v.Contributors, liar) }) {
			t.Error("no breach needs a second search")
		}
		w.End()
	})
}
