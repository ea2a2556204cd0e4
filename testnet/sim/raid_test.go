package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node/observe"
	"truceline/testnet/feed"
	"truceline/treaty"
)

// A drone of A strikes, another is lost beyond the line, and after a restart of all nodes one of B comes over. The
// radars of one nation report the other side. Catches a strike that does not wait for its passage, nodes that forget an
// open passage, and exports without the flight.
func TestRaid(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	each(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Nations: 4, Scenario: "raid", Accord: func(a *treaty.Accord) {
			a.Founded = a.Founded.Add(-time.Hour)
			a.Lines[0].From = a.Founded
			a.Flights[0].OpenForNs = int64(4 * time.Minute)
		}})
		w.StartAll()
		w.Ready()
		s := *w.Scenario
		over := func(km float64) []feed.FlightPoint {
			return []feed.FlightPoint{{AlongKm: km, OffM: 600, HeightM: 90}, {AlongKm: km, OffM: -600, HeightM: 90}}
		}
		s.Start, s.Duration, s.Events, s.Faults, s.Noise = time.Now().Add(time.Second), 10*time.Minute, nil, nil, feed.Noise{}
		s.Sensors.AirRadars, s.Sensors.StatusEvery = 160, 5*time.Minute
		s.Flights = []feed.FlightSpec{
			{ID: "strikes", Side: "A", At: 310 * time.Second, Strikes: true, Path: append(over(12), feed.FlightPoint{AlongKm: 12, OffM: -900})},
			{ID: "lost", Side: "A", At: 330 * time.Second, Path: over(15)},
			{ID: "answer", Side: "B", At: 520 * time.Second, Path: over(16)},
		}
		for i := range s.Flights {
			s.Flights[i].Kind, s.Flights[i].SpeedMS = feed.FlyerSmallDrone, 25
		}
		night, lie := must(s.Play(w.Net.Nations())), must(s.OtherSide().Play(w.Net.Nations()))
		night.Feed["DNK"] = lie.Feed["DNK"]
		for _, seat := range w.seats {
			w.playing.Go(func() { w.sensors(seat, night.Feed[seat.nation]) })
		}
		time.Sleep(time.Until(s.Start.Add(500 * time.Second)))
		w.Stop(0, 1, 2, 3)
		w.StartAll()
		w.playing.Wait()
		time.Sleep(2 * time.Minute)
		w.Settle(3 * time.Minute)

		verdicts := w.Verdicts(0)
		var got []string
		for _, v := range verdicts {
			if x := v.Verdict; x.Flight != nil {
				got = append(got, fmt.Sprintf("%s %s %s %s", x.Flight.Act, x.Flight.CameFrom, x.Outcome, x.Party))
				if x.Flight.CameFrom == "B" && !slices.Contains(x.Reasons, treaty.ReasonMayBeReturning) {
					t.Errorf("the answer: %s %v", x.Summary, x.Reasons)
				}
			}
		}
		slices.Sort(got)
		want := []string{"passage A BREACH A", "passage A BREACH A", "passage B INCONCLUSIVE ", "strike A BREACH A"}
		if !slices.Equal(got, want) {
			t.Fatalf("verdicts on flights: %q, want %q", got, want)
		}
		strike := verdicts[slices.IndexFunc(verdicts, func(v observe.VerdictView) bool { return v.Verdict.Clause == "7" })]
		passage := strike.Verdict.Flight.Passage
		for path, parts := range map[string][]string{
			"/v1/verdicts.geojson":                                      {`"LineString"`, `"came_from":"B"`, `"passage":"` + passage.String()},
			"/verdict/" + strike.ID.String():                            {"ground held by: Northern side", passage.Short(), "url(#arrow)"},
			"/report/" + s.Start.Format(time.DateOnly) + "?format=json": {`"passages": 2`, `"strike_breaches": 1`},
		} {
			_, page := w.get(0, path)
			for _, part := range parts {
				if !strings.Contains(string(page), part) {
					t.Errorf("%s lacks %s:\n%.2000s", path, part, page)
				}
			}
		}
		w.End()
	})
}
