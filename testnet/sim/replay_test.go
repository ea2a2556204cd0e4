package sim

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"truceline/attribution"
	"truceline/internal/fullset"
	"truceline/node/judging/search"
	"truceline/publish/view"
	"truceline/testnet/accuracy"
	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// playAndReplay plays a scenario to a network. It returns the simulated night and two scores: one of the first node's
// ledger, and one of the offline search that truceline evaluate measures.
func playAndReplay(w *World, s *scenario.Scenario) (night *scenario.Run, ledger, replay *scenario.Table) {
	s.Start = time.Now().Add(time.Second)
	night = must(s.Play(w.Net.Nations()))
	for _, seat := range w.seats {
		w.playing.Go(func() { w.sensors(seat, night.Feed[seat.nation]) })
	}
	if s.Duration > 10*time.Minute {
		w.playing.Go(func() { printProgress(s.Duration) })
	}
	w.playing.Wait()
	time.Sleep(search.LiveDepth)
	w.Settle(3 * time.Minute)
	judge := must(attribution.New(attribution.Config{Net: w.Net}))
	// The nodes thin the radars' tracks before sealing. Unthinned plots would exceed the nations' shares in the search.
	thinned := must(s.PlayThinned(w.Net.Nations()))
	verdicts, _ := trial.Verdicts(w.Net, judge, trial.Evidence(w.Net, thinned), new(treaty.LedgerFacts))
	return night, scenario.Score(night.Truth, w.standing(0)), scenario.Score(night.Truth, verdicts)
}

// printProgress prints a line for each virtual minute of a long scenario.
func printProgress(length time.Duration) {
	for played := time.Minute; played <= length; played += time.Minute {
		time.Sleep(time.Minute)
		cpu, peak := processUsage()
		fmt.Printf("%s of %s played in %s of processor time and %d MB\n", played, length, cpu.Round(time.Second), peak/1e6)
	}
}

// differences returns a line for each act whose verdicts differ between the two scores, and the number of acts with a
// verdict in the ledger.
func differences(ledger, replay *scenario.Table) (lines []string, judged int) {
	words := func(t *scenario.Table) map[string]string {
		all := map[string]string{}
		for _, row := range t.Rows {
			if v := row.Verdict; row.Event != nil && v != nil {
				all[row.Event.ID] = fmt.Sprintf("%s %s %s", v.Outcome, v.Party, v.CameFrom)
			}
		}
		return all
	}
	signed, replayed := words(ledger), words(replay)
	for _, row := range ledger.Rows {
		if e := row.Event; e != nil && signed[e.ID] != replayed[e.ID] {
			lines = append(lines, fmt.Sprintf("%s (%s): the ledger has %q, the replay %q", e.ID, e.Kind, signed[e.ID], replayed[e.ID]))
		}
	}
	return lines, len(signed)
}

// A scenario with a distant gun, a mortar, a drone strike, air defence and noisy recorders. Would catch published
// figures that describe a different search from the one that nodes run, and a Node.Why whose reasons differ from the
// signed ones.
func TestReplayAgreesWithTheNetwork(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		s := must(scenario.Parse([]byte(`
name: mixed
like: raid
duration: 4m
accord: {ceasefire_km: 30}
sensors: {acoustic: 112, recorders: 0.33, air_radars: 60, weapon_radars: 6, weapon_radar_owners: [0, 1, 2]}
noise: {recorder_false_per_hour: 100, gusts: 1, convoys: 0}
events:
  - {id: far, kind: artillery, side: A, at: 10s, along_km: 20, off_m: 19000, impact_along_km: 21, impact_off_m: 1500}
  - {id: rifle, kind: small-arms, side: B, at: 70s, along_km: 7, off_m: 900, air_defence: true}
  - {id: mortar, kind: mortar, side: B, at: 2m, along_km: 17, off_m: 1500, impact_along_km: 17, impact_off_m: 1500}
flights:
  - id: drone
    kind: small-drone
    side: A
    at: 20s
    speed_ms: 25
    strikes: true
    path: [{along_km: 6, off_m: 600, height_m: 90}, {along_km: 6, off_m: -900, height_m: 90}, {along_km: 6, off_m: -1200}]
`)))
		w := scenarioWorld(t, seed, 4, s)
		night, ledger, replay := playAndReplay(w, s)
		lines, judged := differences(ledger, replay)
		if len(lines) > 0 || judged < 7 || ledger.Count[scenario.ResultSpurious] != replay.Count[scenario.ResultSpurious] {
			t.Errorf("%s\nledger: %s\nreplay: %s", strings.Join(lines, "\n"), ledger.Summary(), replay.Summary())
		}

		rifle := night.Truth[slices.IndexFunc(night.Truth, func(e scenario.Event) bool { return e.ID == "rifle" })]
		lat, lon := rifle.Position.Degrees()
		n := w.seats[0].node
		why := must(n.Inspector().Why(t.Context(), rifle.Time, view.Near{Lat: lat, Lon: lon, Km: 0.3}))
		if len(why.Events) != 1 {
			t.Fatalf("why finds %+v", why.Events)
		}
		got, signed := why.Events[0], must(n.Inspector().CaseFile(why.Events[0].Incident)).Own
		if got.Finding != signed.Finding || !slices.Equal(got.Reasons, signed.Reasons) || !slices.Contains(got.Reasons, treaty.ReasonAirDefence) {
			t.Errorf("why says %s %v, and the nation has signed %s %v", got.Finding, got.Reasons, signed.Finding, signed.Reasons)
		}
		w.End()
	})
}

// scenarioWorld starts a network under the accord of a scenario.
func scenarioWorld(t *testing.T, seed uint64, nations int, s *scenario.Scenario) *World {
	s.Start = time.Now().Add(time.Hour)
	fix := treatytest.NewWith(nations, func(a *treaty.Accord) { *a = *must(s.Accord(a.Members, a.Founded)) })
	w := New(t, Options{Seed: seed, Fixture: fix, Timing: realTiming, SteadyPower: true, MemTable: 2 << 20})
	w.StartAll()
	w.Ready()
	return w
}

var referenceSeed = flag.Uint64("reference", 0, "the reference night that TestReferenceNight plays to 35 nodes; 0: none")

// Plays one whole reference night through 35 nodes, which takes 45 minutes and 15 GB. The nodes search at other
// moments than the offline replay, so a few faint events may differ.
func TestReferenceNight(t *testing.T) {
	if *referenceSeed == 0 {
		t.Skip("plays 35 nodes for 45 minutes: -reference SEED runs it")
	}
	synctest.Test(t, func(t *testing.T) {
		s := must(accuracy.ReferenceNight(*referenceSeed))
		w := scenarioWorld(t, *referenceSeed, 35, s)
		_, ledger, replay := playAndReplay(w, s)
		lines, judged := differences(ledger, replay)
		t.Logf("%d of %d verdicts differ\n%s\nledger: %s\nreplay: %s", len(lines), judged, strings.Join(lines, "\n"),
			ledger.Summary(), replay.Summary())
		if !ledger.OK() || 20*len(lines) > judged {
			t.Error("the network has a wrong verdict, or over 5 % of its verdicts differ")
		}
		w.End()
	})
}
