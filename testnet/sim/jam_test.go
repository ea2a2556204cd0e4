package sim

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/publish/view"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// An attacker jams f nations around a shot and its incident's deadline, and the finding needs their sensors. The others
// may conclude at most INCONCLUSIVE. When the jam ends, the late evidence must reopen the incident, and a BREACH by the
// right party must stand at every nation. A deadline may delay evidence, but never excludes it.
func TestJammedAtTheDeadline(t *testing.T) {
	fullset.Only(t, "long nights of virtual time")
	t.Parallel()
	for _, c := range []struct {
		name  string
		after time.Duration // how long the jam lasts after the first verdict
	}{
		{"until the others have judged", 0},
		{"past the deadline", 2 * time.Minute},
		{"until the running look is long past it", 8 * time.Minute},
	} {
		t.Run(c.name, func(t *testing.T) {
			forEachSeed(t, func(t *testing.T, seed uint64) {
				// A finding must hold without any two nations. So the other five need enough sensors to place the gun
				// together, and too few to do so without two of their own.
				const n, jammed, sensorsEach = 7, 2, 3
				w := New(t, Options{Seed: seed, Nations: n, Timing: realTiming})
				w.StartAll()
				w.Ready()
				w.Cut([]int{n - 2, n - 1})
				w.filterReports = func(i int, items []scenario.Timed) []scenario.Timed {
					if i >= n-jammed {
						return items
					}
					sensors := map[treaty.SensorID]bool{}
					return slices.DeleteFunc(slices.Clone(items), func(x scenario.Timed) bool {
						s := x.Detection.Sensor
						sensors[s] = sensors[s] || len(sensors) < sensorsEach
						return !sensors[s]
					})
				}
				night := w.Play()
				w.Wait("INCONCLUSIVE", 2*time.Minute, func() bool { return len(w.Verdicts(0)) > 0 })
				time.Sleep(c.after)
				for _, v := range w.Verdicts(0) {
					if v.Verdict.Outcome != treaty.Inconclusive {
						t.Errorf("during the jam: %s", v.Verdict.Outcome)
					}
				}
				w.Heal()
				time.Sleep(30 * time.Second)
				w.expectVerdicts(night)
				amended := slices.ContainsFunc(w.Verdicts(0), func(v view.Verdict) bool {
					return v.Verdict.Outcome == treaty.Breach && !v.Verdict.Amends.IsZero()
				})
				if !amended {
					t.Error("the breach amends nothing: this tests nothing")
				}
				w.End()
			})
		})
	}
}

// A gun fires during an outage of all links, and the power fails everywhere just as the old seals become FINAL. Would
// catch evidence that was never revealed, and that no node requests after the restart.
func TestOutageThenPowerCut(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Nations: 4})
		w.StartAll()
		w.Ready()
		w.Cut([]int{0}, []int{1}, []int{2}, []int{3})
		night := w.Play()
		time.Sleep(10 * time.Minute)
		// Follow the fastest nation: a slow one may have the seals only after the others have judged.
		final := func() uint64 {
			size := uint64(0)
			for _, s := range w.seats {
				size = max(size, s.node.Network().Node.CosignedSize)
			}
			return size
		}
		before := final()
		w.Heal()
		for final() < before+40 {
			time.Sleep(time.Millisecond)
		}
		time.Sleep(50 * time.Millisecond)
		if len(w.Verdicts(0)) > 0 {
			t.Error("a verdict before the power fails: this tests nothing")
		}
		for i := range w.seats {
			w.PowerCut(i)
		}
		w.StartAll()
		w.Ready()
		time.Sleep(time.Minute)
		w.expectVerdicts(night)
		w.End()
	})
}

// Only jammed nations hear a shot. Their late evidence proves nothing, but observers must see an INCONCLUSIVE verdict
// with that reason. Would catch an event that no node examines because its evidence is late.
func TestHeardByTheJammedAlone(t *testing.T) {
	fullset.Only(t, "long nights of virtual time")
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		const n, jammed = 7, 2
		w := New(t, Options{Seed: seed, Nations: n})
		w.StartAll()
		w.Ready()
		w.Cut([]int{n - 2, n - 1})
		w.filterReports = func(i int, items []scenario.Timed) []scenario.Timed {
			if i >= n-jammed {
				return items
			}
			return nil
		}
		w.Play()
		time.Sleep(8 * time.Minute)
		w.Heal()
		time.Sleep(time.Minute)
		w.Settle(3 * time.Minute)
		vs := w.Verdicts(0)
		if len(vs) != 1 || vs[0].Verdict.Outcome != treaty.Inconclusive ||
			!slices.Contains(vs[0].Verdict.Reasons, treaty.ReasonNotIndependent) {
			t.Errorf("want one verdict, INCONCLUSIVE because nothing is independent; got %d", len(vs))
			for _, v := range vs {
				t.Errorf("%s %v", v.Verdict.Outcome, v.Verdict.Reasons)
			}
		}
		w.End()
	})
}

// The few sensors that report a shot at once classify it as a vehicle. Many more sensors were cut off, and report two
// minutes later in two waves, of which the first is too small for a finding. Would catch a verdict that is never
// amended although every nation has better evidence.
func TestFindingIsAmended(t *testing.T) {
	fullset.Only(t, "long nights of virtual time")
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		w.filterReports = func(_ int, items []scenario.Timed) []scenario.Timed {
			const prompt, firstWave = 5, 3 // numbers of sensors per nation
			items, rank := slices.Clone(items), map[treaty.SensorID]int{}
			for i := range items {
				x := &items[i]
				if x.Detection.Status != nil {
					continue
				}
				s := x.Detection.Sensor
				if _, known := rank[s]; !known {
					rank[s] = len(rank)
				}
				switch {
				case rank[s] < prompt:
					x.Detection.Class, x.Detection.Confidence = treaty.ClassVehicle, 900_000
				case rank[s] < prompt+firstWave:
					x.At, x.Detection.Confidence = x.At.Add(2*time.Minute), 990_000
				default:
					x.At, x.Detection.Confidence = x.At.Add(150*time.Second), 990_000
				}
			}
			slices.SortStableFunc(items, func(a, b scenario.Timed) int { return cmp.Compare(a.At, b.At) })
			return items
		}
		night := w.playAs(func(s *scenario.Scenario) { s.Sensors.Acoustic *= 7 }, nil)
		w.Wait("a verdict", 3*time.Minute, func() bool { return len(w.Verdicts(0)) > 0 })
		if v := w.Verdicts(0)[0].Verdict; v.Outcome != treaty.Inconclusive {
			t.Errorf("the first verdict is %s: this tests nothing", v.Outcome)
		}
		time.Sleep(time.Minute)
		w.expectVerdicts(night)
		w.End()
	})
}
