package sim

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node/observe/view"
	"truceline/testnet/feed"
	"truceline/treaty"
)

// Somebody jams f nations around a shot and its incident's deadline, and the finding needs their sensors. What the
// others conclude must be no more than INCONCLUSIVE; when the jam ends, the evidence that comes late must reopen the
// incident, and a BREACH by the right party must stand at every nation. A deadline may put evidence off and never shuts
// it out.
func TestJammedAtTheDeadline(t *testing.T) {
	fullset.Only(t, "long nights of virtual time")
	t.Parallel()
	for _, c := range []struct {
		name  string
		after time.Duration // the first verdict
	}{
		{"until the others have judged", 0},
		{"past the deadline", 2 * time.Minute},
		{"until the running look is long past it", 8 * time.Minute},
	} {
		t.Run(c.name, func(t *testing.T) {
			each(t, func(t *testing.T, seed uint64) {
				// A finding must hold without any two nations. So the other five need enough sensors to place the gun
				// together, and too few to do so without two of their own.
				const n, jammed, sensorsEach = 7, 2, 3
				w := New(t, Options{Seed: seed, Nations: n, Timing: realTiming})
				w.StartAll()
				w.Ready()
				w.Cut([]int{n - 2, n - 1})
				w.deafen = func(i int, items []feed.Timed) []feed.Timed {
					if i >= n-jammed {
						return items
					}
					sensors := map[treaty.SensorID]bool{}
					return slices.DeleteFunc(slices.Clone(items), func(x feed.Timed) bool {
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
				w.judge(night)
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

// A gun fires during an outage of all links, and the power fails everywhere when the old seals have just become final.
// Would catch evidence that nobody has been shown, and nobody asks for any more.
func TestOutageThenPowerCut(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	each(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Nations: 4})
		w.StartAll()
		w.Ready()
		w.Cut([]int{0}, []int{1}, []int{2}, []int{3})
		night := w.Play()
		time.Sleep(10 * time.Minute)
		// The first nation that has them says when: a slow one may have them only after the others have judged.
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
		w.judge(night)
		w.End()
	})
}

// Only jammed nations hear a shot. Catches one that is looked at by nobody because it comes late: f nations prove
// nothing, but observers must read that there was something, and why it is no more than that.
func TestHeardByTheJammedAlone(t *testing.T) {
	fullset.Only(t, "long nights of virtual time")
	t.Parallel()
	each(t, func(t *testing.T, seed uint64) {
		const n, jammed = 7, 2
		w := New(t, Options{Seed: seed, Nations: n})
		w.StartAll()
		w.Ready()
		w.Cut([]int{n - 2, n - 1})
		w.deafen = func(i int, items []feed.Timed) []feed.Timed {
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

// The few sensors of each nation that report a shot at once take it for a lorry, so nobody is asked; many more were cut
// off, and report two minutes later in two waves, of which the first is too small. Would catch a finding that stands
// for good although every nation knows better by now.
func TestFindingIsAmended(t *testing.T) {
	fullset.Only(t, "long nights of virtual time")
	t.Parallel()
	each(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		w.deafen = func(_ int, items []feed.Timed) []feed.Timed {
			const prompt, firstWave = 5, 3 // sensors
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
			slices.SortStableFunc(items, func(a, b feed.Timed) int { return cmp.Compare(a.At, b.At) })
			return items
		}
		night := w.playAs(func(s *feed.Scenario) { s.Sensors.Acoustic *= 7 }, nil)
		w.Wait("a verdict", 3*time.Minute, func() bool { return len(w.Verdicts(0)) > 0 })
		if v := w.Verdicts(0)[0].Verdict; v.Outcome != treaty.Inconclusive {
			t.Errorf("the first verdict is %s: this tests nothing", v.Outcome)
		}
		time.Sleep(time.Minute)
		w.judge(night)
		w.End()
	})
}
