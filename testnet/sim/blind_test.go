package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node/alert"
	"truceline/testnet/scenario"
	"truceline/treaty/treatytest"
)

// All sensors of 15 km are destroyed, and later repaired. Would catch an alarm that a node's own outage raises, that is
// late, that a power cut or a change of accord forgets, or that never ends, and a report that hides the loss.
func TestBlindSector(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		run := NewDecade(seed, []int{4})
		run.peaceful = true
		d := run.foundDecade(t)
		old, start := d.inForce, d.now()
		until := func(minute time.Duration) { d.sleepUntil(start.Add(minute * time.Minute)) }
		ids := map[string]bool{}
		expect := func(when string, a *accord, want int) {
			t.Helper()
			for i := range a.seats {
				all := slices.DeleteFunc(a.conditions(i), func(c alert.Condition) bool {
					return c.Kind != alert.SectorBlind
				})
				if len(all) != want {
					t.Fatalf("%s, nation %d has the alarms %+v", when, i, all)
				}
				for _, c := range all {
					ids[c.About] = true
				}
				_, report := a.get(i, "/report/"+d.now().Date()+"?format=markdown")
				if strings.Contains(string(report), "lost coverage") != (len(ids) > 0) {
					t.Fatalf("%s, nation %d reports:\n%s", when, i, report)
				}
			}
		}
		d.sendStatuses(old, 16*time.Minute, scenario.Destruction{At: 8 * time.Minute, AlongKm: [2]float64{5, 20}})
		first := d.computers[old.Net.Nations()[0]]
		until(2)
		first.switchOff()
		until(6)
		first.switchOn()
		until(8)
		expect("after an outage", old, 0)
		until(12)
		expect("after the loss", old, 1)

		first.cut()
		first.start()
		d.awaitComputers()
		expect("after a power cut", old, 1)
		next := d.open(treatytest.NextOf(old.fix, start.Add(14*time.Minute), old.Net.Nations(), nil))
		for i := range old.Net.Q {
			d.support(old, i+1, next.fix.Founding())
		}
		until(16)
		expect("under the successor", next, 1)
		expect("under the predecessor", old, 0)
		if len(ids) != 1 {
			t.Errorf("the alarm has several subjects: %v", ids)
		}

		d.sendStatuses(next, 2*time.Minute)
		until(18)
		expect("after the repair", next, 0)
		d.end(old)
		d.end(next)
	})
}

// sendStatuses has all sensors report to the active nodes twice a minute, and detect nothing.
func (d *decade) sendStatuses(a *accord, length time.Duration, destroyed ...scenario.Destruction) {
	s := *d.land
	s.Governments, s.Consultations, s.Events, s.Noise = nil, nil, nil, scenario.Noise{}
	s.Start, s.Duration, s.Sensors.StatusEvery, s.Destroyed = time.Now(), length, 30*time.Second, destroyed
	night, err := s.Play(a.Net.Nations())
	if err != nil {
		d.t.Fatal(err)
	}
	for k, items := range night.Feed {
		for i := range items {
			items[i].Detection.NativeID = "" // each night numbers from 1, and a node drops repeated numbers
		}
		a.playing.Go(func() { a.report(k, items, d.computers[k].post) })
	}
}
