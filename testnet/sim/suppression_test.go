package sim

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/node/inspect"
	"truceline/node/peer"
	"truceline/node/status"
	"truceline/testnet/adversary"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

var sceneRules = flag.Uint("rules", treaty.NewestRules, "the rules of the tests with few witnesses")

// fewWitnesses describes a test in which only the last seats have sensors, and the first seats lead first.
type fewWitnesses struct {
	nations, witnesses int  // the defaults are 7 and 3
	rules              uint // the default is the flag -rules
	hostile            []func(w *World, self adversary.Self) node.Tamper
	config             func(int, *node.Config)
	guns               []time.Duration
	// disturb, if not nil, injects faults while the guns fire, and returns when they have healed.
	disturb func(w *World)
	// within is the longest time from a shot, or from the end of disturb, to the FINAL breach.
	within time.Duration
	// check may be nil. alarms holds the subjects of each kind of alarm that the last seat has raised.
	check func(w *World, alarms map[string][]string)
}

// promptly is the time from a shot to its verdict without a fault, with a margin. perLeader is the delay that each
// hostile leader may add.
const promptly, perLeader = 45 * time.Second, 34 * time.Second

func playing(cast string) func(*World, adversary.Self) node.Tamper {
	return func(w *World, self adversary.Self) node.Tamper { return w.newTamper(w.Net.Index(self.Nation), cast) }
}

// allLinksFail returns a disturbance that fails all links for a time.
func allLinksFail(d time.Duration) func(*World) {
	return func(w *World) {
		w.cutAll()
		time.Sleep(d)
		w.Heal()
	}
}

// play fails the test unless every gun gets its breach in time.
func (s fewWitnesses) play(t *testing.T) {
	if s.nations == 0 {
		s.nations, s.witnesses = 7, 3
	}
	forEachSeed(t, func(t *testing.T, seed uint64) {
		witnesses, reader := all(s.nations)[s.nations-s.witnesses:], s.nations-1
		o := Options{
			Seed: seed, Nations: s.nations, Timing: realTiming, SteadyPower: true, MemTable: 4 << 20, Config: s.config,
			Hostile: map[int]func(*World, int) node.Tamper{},
			Accord: func(a *treaty.Accord) {
				watchedBy(a, witnesses)
				a.Policy.Rules = uint32(cmp.Or(s.rules, *sceneRules))
			},
		}
		for i, hostile := range s.hostile {
			o.Hostile[i] = func(w *World, i int) node.Tamper { return hostile(w, w.self(i)) }
		}
		w := New(t, o)
		w.behave(true) // or a hostile leader may be replaced before the guns fire
		w.StartAll()
		w.Ready()
		w.behave(false)
		night := w.playWitnessed(witnesses, s.guns...)
		if s.disturb != nil {
			s.disturb(w)
		}
		whole, alarms := w.now(), map[string][]string{}
		var longest time.Duration
		found := map[string]bool{}
		for ; len(found) < len(s.guns) && w.now() < max(whole, night.Ends).Add(2*s.within); time.Sleep(time.Second) {
			for _, r := range scenario.Score(night.Truth, w.standing(reader)).Rows {
				if r.Result == scenario.ResultRight && !found[r.Event.ID] {
					found[r.Event.ID], longest = true, max(longest, w.now().Sub(max(whole, r.Event.Time)))
				}
			}
			state := w.seats[reader].node.Status()
			for _, c := range status.Conditions(&state, time.Now()) {
				if k := string(c.Kind); !slices.Contains(alarms[k], c.About) {
					alarms[k] = append(alarms[k], c.About)
				}
			}
		}
		t.Logf("%d of %d breaches, the slowest after %s", len(found), len(s.guns), longest.Round(time.Second))
		table := scenario.Score(night.Truth, w.standing(reader))
		if len(found) < len(s.guns) || longest > s.within || !table.OK() {
			w.dump()
			for _, v := range w.Verdicts(reader) {
				t.Logf("at %s: %s", v.Verdict.LedgerTime, v.Verdict.Summary)
			}
			t.Errorf("want all breaches within %s:\n%s", s.within, table)
		}
		if s.check != nil {
			s.check(w, alarms)
		}
		w.playing.Wait()
		w.Close()
	})
}

// replaced checks that the first leader was replaced, and that an alarm has named it.
func replaced(w *World, alarms map[string][]string) {
	if !slices.Contains(alarms["leader-slow"], string(w.seats[0].nation)) || w.Leader() == 0 {
		w.t.Errorf("seat %d leads; alarms: %v", w.Leader(), alarms)
	}
}

// Would catch a leader that stays in office because it obtains certificates, however old their records are.
func TestSlowLeader(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	fewWitnesses{
		hostile: slices.Repeat([]func(*World, adversary.Self) node.Tamper{playing("slow-leader")}, 2),
		guns:    []time.Duration{10 * time.Second}, within: promptly + 2*perLeader, check: replaced,
	}.play(t)
}

// Would catch a verdict that waits for a timeout although nothing has failed.
func TestFewWitnessesWithoutFault(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	fewWitnesses{guns: []time.Duration{10 * time.Second}, within: 25 * time.Second}.play(t)
}

// starver is a leader that sends neither Raft's frames nor votes to some nations.
type starver struct {
	*adversary.Censor
	victims []treaty.Nation
}

// Behave leaves the embedded Censor honest.
func (starver) Behave(bool) {}

func (s starver) Ask(to string, frame []byte) [][]byte {
	if slices.Contains(s.victims, treaty.Nation(to)) {
		return nil
	}
	return [][]byte{frame}
}

func (s starver) Out(to treaty.Nation, _ peer.Class, msg []byte) [][]byte {
	return s.Ask(string(to), msg)
}

// The leader sends nothing to f witnesses, and they are too few to replace it. Would catch witnesses that learn of
// finality too rarely to seal and reveal in time.
func TestLeaderStarvesWitnesses(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	fewWitnesses{
		hostile: []func(*World, adversary.Self) node.Tamper{func(w *World, self adversary.Self) node.Tamper {
			honest := adversary.NewCensor(self)
			honest.Behave(true)
			return starver{honest, w.Net.Nations()[5:]}
		}},
		guns: []time.Duration{50 * time.Second, 170 * time.Second}, within: promptly + perLeader,
	}.play(t)
}

// Would catch cosignatures that reach only the leader for as long as it begins new heights.
func TestCosignatureKeeper(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	fewWitnesses{
		hostile: []func(*World, adversary.Self) node.Tamper{playing("cosignature-keeper")},
		guns:    []time.Duration{10 * time.Second}, within: promptly,
		check: func(w *World, _ map[string][]string) {
			if w.Leader() != 0 {
				w.t.Error("the keeper was replaced, so the test is vacuous")
			}
		},
	}.play(t)
}

// After an outage, two successive leaders order the witnesses' backlog after that of the others, or before it. Would
// catch seals that count as late because ledger time has jumped ahead, or that are rejected because it has not.
func TestReorderingLeader(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for name, witnessesLast := range map[string]bool{"witnesses last": true, "witnesses first": false} {
		reorderer := func(w *World, self adversary.Self) node.Tamper {
			return adversary.NewReorderer(self, func(r *treaty.Record) bool {
				return w.Net.Index(r.Nation) >= 4 == witnessesLast
			})
		}
		t.Run(name, fewWitnesses{
			hostile: []func(*World, adversary.Self) node.Tamper{reorderer, reorderer},
			guns:    []time.Duration{30 * time.Second, 150 * time.Second}, disturb: allLinksFail(7 * time.Minute),
			within: promptly + 2*perLeader,
			check: func(w *World, _ map[string][]string) {
				lies := func(i int) int64 { return w.seats[i].tamper.(*adversary.Reorderer).Lies() }
				if lies(0)+lies(1) == 0 {
					w.t.Error("nothing was reordered, so the test is vacuous")
				}
			},
		}.play)
	}
}

// A slow leader lets so many tentative entries pile up that no nation objects to missing records, and then omits the
// witnesses' records. Would catch a censor that stays in office because the ledger is crowded.
func TestCrowdingCensor(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const room = 64
	var censor *adversary.Censor
	var slow *adversary.SlowLeader
	fewWitnesses{
		config: func(_ int, cfg *node.Config) { cfg.MaxTentative = 8 * room },
		hostile: []func(*World, adversary.Self) node.Tamper{func(w *World, self adversary.Self) node.Tamper {
			slow, censor = adversary.NewSlowLeader(self), adversary.NewCensor(self, w.Net.Nations()[4:]...)
			slow.Behave(true)
			censor.Behave(true)
			return adversary.All{slow, censor}
		}},
		guns: []time.Duration{10 * time.Second}, within: promptly + perLeader, check: replaced,
		disturb: func(w *World) {
			slow.Behave(false)
			for range 8 * room {
				w.Submit(0, "filler")
				time.Sleep(10 * time.Millisecond)
			}
			if v := w.seats[6].node.Network().Node; v.TentativeSize-v.FinalSize <= 4*room {
				w.t.Errorf("the ledger is not crowded, so the test is vacuous: %+v", v)
			}
			censor.Behave(false)
		},
	}.play(t)
}

// All nodes are stopped for seven minutes, and then receive their sensors' backlog. Would catch detections that are
// sealed in the current window, where they are too old to count as independent.
func TestAllNodesStandStill(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	fewWitnesses{
		guns: []time.Duration{30 * time.Second, 3 * time.Minute, 6 * time.Minute}, within: time.Minute,
		disturb: func(w *World) {
			w.Stop(all(len(w.seats))...)
			time.Sleep(7 * time.Minute)
			w.StartAll()
		},
	}.play(t)
}

// Would catch witnesses whose seals count as late after an outage, only because the other nations are the majority.
func TestOutageWithFewWitnesses(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	s := fewWitnesses{
		guns:    []time.Duration{30 * time.Second, 90 * time.Second, 150 * time.Second},
		disturb: allLinksFail(4 * time.Minute), within: time.Minute,
	}
	t.Run("7 nations", s.play)
	t.Run("rules 3", func(t *testing.T) {
		fullset.InCI(t)
		s := s
		s.rules = 3
		s.play(t)
	})
	t.Run("35 nations", func(t *testing.T) {
		fullset.Only(t, "35 nodes")
		s.nations, s.witnesses = 35, 4
		s.play(t)
	})
}

// All nodes restart at the end of an outage, and one witness takes 2 s longer. Under rules 3 only the leader's wait
// keeps its seals timely. Would catch a leader that skips the wait because it has not seen the backlog grow.
func TestRestartedLeaderAwaitsWitness(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	fewWitnesses{
		rules: 3, guns: []time.Duration{30 * time.Second}, within: time.Minute,
		disturb: func(w *World) {
			last := len(w.seats) - 1
			w.cutAll()
			time.Sleep(150 * time.Second)
			w.Stop(all(len(w.seats))...)
			w.Heal()
			w.Start(all(last)...)
			time.Sleep(2 * time.Second)
			w.Start(last)
		},
	}.play(t)
}

// Only the witnesses run through an outage, and they reconnect 2 s after the others restart. Would catch a leader that
// holds no old record, and so orders the others' fresh seals before the witnesses' backlog has reached it.
func TestRestartedLeaderAwaitsBacklog(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	fewWitnesses{
		nations: 10, witnesses: 3, rules: 3, guns: []time.Duration{30 * time.Second}, within: time.Minute,
		disturb: func(w *World) {
			others := all(7)
			w.Cut(others)
			w.Stop(others...)
			time.Sleep(100 * time.Second)
			w.Start(others...)
			time.Sleep(2 * time.Second)
			w.Heal()
		},
	}.play(t)
}

// One of the three witnesses is stopped or cut off for five minutes while the others continue. Would catch its evidence
// counting as independent although it could have been copied, and a node that cannot explain the verdict.
func TestWitnessLateAlone(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const late = 6
	for _, stopped := range []bool{false, true} {
		forEachSeed(t, func(t *testing.T, seed uint64) {
			witnesses := []int{4, 5, late}
			w := New(t, Options{
				Seed: seed, Nations: 7, Timing: realTiming, Accord: func(a *treaty.Accord) { watchedBy(a, witnesses) },
			})
			w.StartAll()
			w.Ready()
			night := w.playWitnessed(witnesses, 30*time.Second)
			if w.Cut([]int{late}); stopped {
				w.Stop(late)
			}
			time.Sleep(5 * time.Minute)
			w.Heal()
			w.StartAll()
			time.Sleep(2 * time.Minute)
			if table := scenario.Score(night.Truth, w.standing(0)); table.Count[scenario.ResultUndecided] != 1 {
				t.Errorf("stopped %t: want INCONCLUSIVE:\n%s", stopped, table)
			}
			for _, h := range w.why(0, &night.Truth[0]).Heard {
				isLate := h.Nation == w.seats[late].nation
				afterClose := h.AfterClose > 0
				if (h.Late == h.Detections) != isLate || afterClose && !isLate || isLate && !stopped && !afterClose {
					t.Errorf("stopped %t: %+v", stopped, h)
				}
			}
			w.End()
		})
	}
}

// why returns a node's explanation of an event, from /v1/why.
func (w *World) why(i int, e *scenario.Event) (why inspect.Why) {
	h := w.seats[i].node.Operator()
	query := url.Values{
		"at":   {e.Time.String()},
		"near": {fmt.Sprintf("%f,%f,1", float64(e.Position.LatE7)/1e7, float64(e.Position.LonE7)/1e7)},
	}
	req := httptest.NewRequest(http.MethodGet, "http://localhost/v1/why?"+query.Encode(), nil)
	answer := httptest.NewRecorder()
	req.RemoteAddr = "127.0.0.1:1"
	h.ServeHTTP(answer, req)
	if err := json.Unmarshal(answer.Body.Bytes(), &why); err != nil || len(why.Heard) != 3 {
		w.t.Fatalf("why: %v: %s", err, answer.Body)
	}
	return why
}

// watchedBy gives an accord the newest rules, and makes the nations with the given indexes the watchers of its whole
// line.
func watchedBy(a *treaty.Accord, seats []int) {
	var watchers []treaty.Nation
	for _, i := range seats {
		watchers = append(watchers, a.Members[i].Nation)
	}
	a.Policy.Rules = treaty.NewestRules
	a.Stretches = []treaty.Stretch{{ID: "all", ToMm: 1e9, Watchers: treaty.ListOf(watchers...), Microphones: 200}}
}

// playWitnessed fires the scenario's gun at each of the given times. Only the nations whose indexes are in `witnesses`
// have sensors.
func (w *World) playWitnessed(witnesses []int, guns ...time.Duration) *scenario.Run {
	w.t.Helper()
	mute := slices.DeleteFunc(all(len(w.seats)), func(i int) bool { return slices.Contains(witnesses, i) })
	return w.playAs(func(s *scenario.Scenario) {
		gun := s.Events[0]
		s.Events, s.Duration = nil, slices.Max(guns)+time.Minute
		for k, at := range guns {
			gun.ID, gun.At = "gun-"+string(rune('a'+k)), at
			s.Events = append(s.Events, gun)
		}
		s.Sensors.Acoustic = 48 * len(w.seats) / len(witnesses)
	}, nil, mute...)
}
