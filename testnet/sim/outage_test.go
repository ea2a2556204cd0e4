package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node/alert"
	"truceline/node/status"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// A nation on a 1 Mbit/s link is cut off for four minutes, and keeps signing records. A gun fires one minute after the
// link returns, and the finding needs that nation's evidence. Would catch a node that fills its link with copies of its
// backlog, so that its seals of the shot are late.
func TestShotAfterOutageOfSlowLink(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		const slow, outage = 1, 4 * time.Minute
		w := New(t, Options{Seed: seed, Timing: realTiming, Nations: 7, Bandwidth: map[int]int{slow: 1_000_000}})
		w.StartAll()
		w.Ready()
		w.Cut([]int{slow})
		night := w.playAs(func(s *scenario.Scenario) {
			s.Events = slices.Clone(s.Events)
			s.Duration, s.Events[0].At = outage+2*time.Minute, outage+time.Minute
			s.Sensors.Acoustic *= 2
		}, nil, 3, 4, 5, 6)
		for range outage / (2 * time.Second) {
			w.Submit(slow, "a record for each window")
			time.Sleep(2 * time.Second)
		}
		w.Heal()
		healed := time.Now()
		w.Settle(10 * time.Minute)
		t.Logf("the backlog is FINAL %s after the link returned", time.Since(healed))
		w.expectVerdicts(night)
		w.End()
	})
}

// The quorum needs a nation on a 1 Mbit/s link, and 600 kB of records wait to be ordered. Would catch a leader that
// sends them in one frame, which cannot arrive before its deadline and is resent for ever.
func TestBacklogCrossesSlowLink(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		const slow, dead = 2, 3
		w := New(t, Options{Seed: seed, Nations: 4, Bandwidth: map[int]int{slow: 1_000_000}})
		w.StartAll()
		w.Ready()
		w.PowerCut(dead)
		w.Cut([]int{slow})
		random := rand.New(rand.NewPCG(seed, 0))
		noise := func(n int) string { // frames are compressed
			text := make([]byte, n)
			for i := range text {
				text[i] = '!' + byte(random.IntN('~'-'!'))
			}
			return string(text)
		}
		for i := range 600 {
			w.Submit(i%2, noise(1000))
		}
		w.Heal()
		w.SubmitFinal(0, "behind the backlog", time.Minute)
		w.StartAll()
		w.Settle(time.Minute)
		w.End()
	})
}

// All links fail for five minutes while a mortar round awaits its final assessment. A large network searches only every
// 20 s, and false detections leave no quiet window, so the search after the outage leaps past the round. Would catch a
// node that then never proposes it.
func TestOutageBeforeLastLook(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Timing: realTiming, Nations: 4, Scenario: "raid", LargeNetwork: true})
		w.StartAll()
		w.Ready()
		night := w.playAs(func(s *scenario.Scenario) {
			s.Duration, s.Faults, s.Flights, s.Noise = 7*time.Minute, nil, nil, scenario.Noise{FalsePerHour: 10}
			s.Sensors.Acoustic, s.Sensors.StatusEvery = 100, 5*time.Minute
			// The round lands in the next minute, so the impact's incident causes no new search of the shot's minute.
			s.Events = []scenario.EventSpec{{
				ID: "mortar", Kind: scenario.KindMortar, Side: "B", At: 55 * time.Second,
				AlongKm: 20, OffM: 1500, ImpactAlongKm: 20, ImpactOffM: 1500,
			}}
		}, nil)
		// By then the shot's minute counts as searched, and its final assessment is 35 s away.
		time.Sleep(150 * time.Second)
		if slices.ContainsFunc(w.standing(0), func(v scenario.Judged) bool { return v.Outcome == treaty.Breach }) {
			t.Fatal("the round was judged before the outage, so the test is vacuous")
		}
		allLinksFail(5 * time.Minute)(w)
		w.expectVerdicts(night)
		w.End()
	})
}

// A partition shifts, so that a nation regains one peer and loses the other. Would catch a node that ends its no-quorum
// alarm because the dead connection has not timed out yet.
func TestShiftingPartitionKeepsAlarm(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Nations: 4})
		w.StartAll()
		w.Ready()
		n := w.seats[0].node
		alarmed := func() bool {
			return slices.ContainsFunc(status.Conditions(new(n.Status()), time.Now()), func(c alert.Condition) bool {
				return c.Kind == alert.NoQuorum
			})
		}
		w.Cut([]int{0, 1})
		w.Wait("the no-quorum alarm", time.Minute, alarmed)
		w.Cut([]int{0, 2})
		w.Wait("a quorum of connections", time.Minute, func() bool { return n.Network().Node.Margin == 0 })
		for i := range 60 {
			if time.Sleep(time.Second); !alarmed() {
				t.Errorf("no alarm %d s after the peer returned", i+1)
				break
			}
		}
		w.Cut([]int{0, 1, 2})
		w.Wait("a real quorum", time.Minute, func() bool { return n.Network().Node.Margin == 0 })
		w.Wait("the end of the alarm", time.Second, func() bool { return !alarmed() })
		w.End()
	})
}

// All links fail for twice the horizon, and a gun fires meanwhile. Would catch a breach that the outage erases under
// rules 6, and silence about it under older rules.
func TestOutageOutlastsHorizon(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for _, rules := range []uint32{5, 6} {
		t.Run(fmt.Sprint("rules", rules), func(t *testing.T) {
			t.Parallel()
			forEachSeed(t, func(t *testing.T, seed uint64) {
				w := New(t, Options{Seed: seed, Timing: realTiming, SteadyPower: true, Accord: func(a *treaty.Accord) {
					shortMemory(a)
					a.Policy.Rules = rules
				}})
				w.StartAll()
				w.Ready()
				time.Sleep(3 * time.Minute)
				w.cutAll()
				night := w.playAs(nil, nil)
				time.Sleep(2 * w.Net.Accord.Policy.Horizon())
				w.Heal()
				time.Sleep(3 * time.Minute)
				w.Stop(0)
				w.StartAll()
				w.Ready()
				all := status.Conditions(new(w.seats[0].node.Status()), time.Now())
				if slices.ContainsFunc(all, func(c alert.Condition) bool { return c.Kind == alert.Unjudged }) != (rules < 6) {
					t.Errorf("alarms after a restart: %v", all)
				}
				if rules >= 6 {
					w.expectVerdicts(night)
				}
				w.End()
			})
		})
	}
}
