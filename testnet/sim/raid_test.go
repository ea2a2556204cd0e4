package sim

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/publish/view"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// A drone and a missile of party A strike, and B fires a rifle and a mortar. One nation's radars report the flights as
// coming from the other side. All nodes restart while they wait for the mortar round's impact. Then three nations
// withdraw the missile's passage. Would catch a strike that is judged before its passage or survives its withdrawal, a
// mortar that is judged before its impact is heard, and exports without the flight or the basis.
func TestRaid(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Timing: realTiming, Nations: 4, Scenario: "raid"})
		w.StartAll()
		w.Ready()
		s := *w.Scenario
		into := func(km, from float64) []scenario.FlightPoint {
			return []scenario.FlightPoint{
				{AlongKm: km, OffM: from, HeightM: 90}, {AlongKm: km, OffM: -900, HeightM: 90}, {AlongKm: km, OffM: -1200},
			}
		}
		s.Start, s.Duration, s.Faults, s.Noise = time.Now().Add(time.Second), 4*time.Minute, nil, scenario.Noise{}
		s.Sensors.Acoustic, s.Sensors.StatusEvery = 100, 5*time.Minute
		s.Flights = []scenario.FlightSpec{
			{ID: "drone", Kind: scenario.FlyerSmallDrone, SpeedMS: 25, Side: "A", At: 10 * time.Second, Strikes: true, Path: into(6, 600)},
			{ID: "missile", Kind: scenario.FlyerMissile, SpeedMS: 240, Side: "A", At: 20 * time.Second, Strikes: true, Path: into(11, 7000)},
		}
		s.Events = []scenario.EventSpec{
			{ID: "rifle", Kind: scenario.KindSmallArms, Side: "B", At: 70 * time.Second, AlongKm: 7, OffM: 900, AirDefence: true},
			{ID: "mortar", Kind: scenario.KindMortar, Side: "B", At: 2 * time.Minute, AlongKm: 20, OffM: 1500, ImpactAlongKm: 20, ImpactOffM: 1500},
		}
		story := s
		story.Flights = s.OtherSide().Flights
		night, lie := must(s.Play(w.Net.Nations())), must(story.Play(w.Net.Nations()))
		night.Feed["DNK"] = lie.Feed["DNK"]
		for _, seat := range w.seats {
			w.playing.Go(func() { w.sensors(seat, night.Feed[seat.nation]) })
		}
		time.Sleep(time.Until(s.Start.Add(190 * time.Second)))
		w.Stop(0, 1, 2, 3)
		w.StartAll()
		w.playing.Wait()
		time.Sleep(3 * time.Minute)
		w.Settle(3 * time.Minute)

		found := map[string]view.Verdict{}
		for _, v := range w.Verdicts(0) {
			x := v.Verdict
			what := fmt.Sprintf("%s on %s", x.Class, x.Ground)
			if x.Flight != nil {
				what = fmt.Sprintf("%s of a %s from %s", x.Flight.Act, x.Flight.Kind, x.Flight.CameFrom)
			}
			if x.Outcome == treaty.Breach {
				what += fmt.Sprintf(": %s, %s", x.Party, x.Basis)
			}
			if x.Flight != nil || x.Class == treaty.ClassSmallArms || x.Outcome == treaty.Breach {
				found[what] = v
			}
		}
		want := []string{
			"MORTAR on B: B, measured", "SMALL_ARMS on B", "passage of a missile from A: A, measured", "passage of a small_drone from A",
			"strike of a missile from A: A, measured", "strike of a small_drone from A: A, presumed",
		}
		if got := slices.Sorted(maps.Keys(found)); !slices.Equal(got, want) {
			t.Fatalf("verdicts: %q, want %q", got, want)
		}
		missile, crossing, strike, presumed := found[want[2]], found[want[3]], found[want[4]], found[want[5]]
		for path, parts := range map[string][]string{
			"/v1/verdicts.geojson":                                      {`"LineString"`, `"basis":"presumed"`, `"passage":"` + crossing.ID.String()},
			"/verdict/" + presumed.ID.String():                          {"Presumed breach by Northern side", crossing.ID.Short(), `class="arrow"`},
			"/verdict/" + found[want[1]].ID.String():                    {"ground held by Southern side"},
			"/v1/verdicts.csv":                                          {"Presumed breach by Northern side"},
			"/report/" + s.Start.Format(time.DateOnly) + "?format=json": {`"passage_breaches": 1`, `"strike_breaches": 1`},
		} {
			_, page := w.get(0, path)
			for _, part := range parts {
				if !strings.Contains(string(page), part) {
					t.Errorf("%s lacks %s:\n%.2000s", path, part, page)
				}
			}
		}

		for i := range w.Net.Q {
			w.withdraw(i, &missile)
		}
		withdrawn := func(id treaty.Hash) bool {
			return slices.ContainsFunc(w.Verdicts(3), func(v view.Verdict) bool { return v.ID == id && v.Withdrawn })
		}
		w.Wait("the withdrawal of the strike", 2*time.Minute, func() bool { return withdrawn(strike.ID) })
		if withdrawn(presumed.ID) {
			t.Error("the drone's strike falls with the missile's passage")
		}
		w.Settle(3 * time.Minute)
		w.End()
	})
}
