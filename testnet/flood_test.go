package testnet_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/testnet"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

const twoStretches = `
name: two-stretches
like: raid
duration: 4m30s # nodes seal less often once all sensors are silent
accord: {line_km: [[-60, 0], [60, 0]], exercise_zones: []}
sensors: {acoustic: 320, air_radars: 0, drone_receivers: 0, weapon_radars: 0}
noise: {gusts: 0, convoys: 0}
flights: []
sectors:
  - {id: west, to_km: 60, resilience: 1, owners: [0, 1, 2, 3]}
  - {id: east, to_km: 120, resilience: 1, owners: [0, 1, 2, 3]}
events:
  - {id: before, kind: mortar, side: A, at: 22s, along_km: 75, off_m: 1800, impact_along_km: 75, impact_off_m: 1200}
  - {id: flooded, kind: mortar, side: A, at: 52s, along_km: 15, off_m: 1800, impact_along_km: 15, impact_off_m: 1200}
  - {id: during, kind: mortar, side: A, at: 56s, along_km: 108, off_m: 1800, impact_along_km: 108, impact_off_m: 1200}
`

// flood returns a nation's reports with 2,000 invented launches, in 30 s and within its share, around a shot.
func flood(own []scenario.Timed, shot scenario.Event) []scenario.Timed {
	r := rand.New(rand.NewPCG(1, 2))
	like := own[slices.IndexFunc(own, func(x scenario.Timed) bool { return x.Detection.Arrival != nil })].Detection
	for i := range 2000 {
		d := like
		d.Sensor, d.Class = treaty.SensorID(fmt.Sprint("invented-", i%50)), treaty.ClassLaunch
		d.Pose.Position = attribution.Shifted(shot.Position, float64(i%10*1100-5000), float64(i%50/10*1300-3500), 0)
		d.Time = treaty.TimeQuantity{Value: shot.Time.Add(time.Duration(r.Float64()*30e9 - 5e9)), SigmaNs: 5e6}
		d.Arrival = &treaty.Arrival{Phase: treaty.PhaseMuzzleBlast, AmplitudeMB: 11_000, PeriodUs: 30_000}
		own = append(own, scenario.Timed{At: d.Time.Value, Detection: d})
	}
	slices.SortStableFunc(own, func(a, b scenario.Timed) int { return int(a.At - b.At) })
	return own
}

// One of four nations misdates its arrivals, so that three rounds need a second search. It also floods the western
// stretch. Would catch a node whose eastern second search waits for the western one.
func TestFloodDelaysNoOtherStretch(t *testing.T) {
	p, s := startProcesses(t, testnet.UpConfig{Nations: 4, Land: []byte(twoStretches), Speed: 2})
	net := s.Net.Net
	night, err := p.Land.Under(net.Accord).Play(net.Nations())
	if err != nil {
		t.Fatal(err)
	}
	night.Postpone((search.PeriodOf(s.Clock.Now().Add(5*time.Second)) + 1).Begins().Sub(treaty.TimeOf(p.Land.Start)))
	shot := func(id string) scenario.Event {
		return night.Truth[slices.IndexFunc(night.Truth, func(e scenario.Event) bool { return e.ID == id })]
	}
	liar := net.Nations()[3]
	for i := range night.Feed[liar] {
		if d := &night.Feed[liar][i].Detection; d.Arrival != nil {
			d.Time.Value, d.Time.SigmaNs = d.Time.Value.Add(-600*time.Millisecond), int64(150*time.Millisecond)
		}
	}
	night.Feed[liar] = flood(night.Feed[liar], shot("flooded"))

	ctx, cancel := context.WithCancel(t.Context())
	f := testnet.Follow(net, s.Clients, s.Clock.Now, nil)
	var following sync.WaitGroup
	following.Go(func() { f.Run(ctx) })
	defer following.Wait()
	defer cancel()
	if err := testnet.Play(ctx, night.Feed, s.Clients, s.Clock, nil); err != nil {
		t.Fatal(err)
	}
	// delay waits for a round's breach, and returns how long after its second search was due that became FINAL.
	delay := func(id string) time.Duration {
		e := shot(id)
		due := search.PeriodOf(e.Time).Due()
		for s.Clock.Now() < due.Add(2*time.Minute) && s.Clock.SleepUntil(ctx, s.Clock.Now().Add(time.Second)) == nil {
			for _, v := range f.Verdicts() {
				if v.Verdict.Outcome == treaty.Breach && v.Verdict.Time.Sub(e.Time).Abs() < 2*time.Second {
					t.Logf("the round %q is FINAL %v after its second search was due", id, v.Final.Sub(due))
					return v.Final.Sub(due)
				}
			}
		}
		t.Fatalf("the round %q has no breach", id)
		return 0
	}
	before, during, flooded := delay("before"), delay("during"), delay("flooded")
	if min(before, during, flooded) < 0 {
		t.Fatal("a round needs no second search, so this tests nothing")
	}
	if during >= flooded || during > before+search.Interval {
		t.Error("the flood delays the other stretch")
	}
}
