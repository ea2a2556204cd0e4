package sim

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/internal/sleep"
	"truceline/testnet/adversary"
	"truceline/testnet/scenario"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// leastWitnesses is the smallest number of nations that can prove a shot.
const leastWitnesses = 3

// drawWitnesses chooses the few honest nations that watch the line. In half of the runs it first changes which nations
// are hostile. The hostile nations are then the first in the rotation of Raft leaders, and each gets a behaviour that
// delays finality as leader.
func (r *Run) drawWitnesses(rng *rand.Rand) {
	if hostile := len(r.cast); rng.IntN(2) == 0 {
		clear(r.cast)
		clear(r.clock)
		for i := range hostile {
			r.cast[i] = adversary.Laggards[rng.IntN(len(adversary.Laggards))]
			if rng.IntN(2) == 0 {
				r.cast[i] += "+" + drawCast(rng, treatytest.Names[:r.Nations])
			}
		}
	}
	honest := slices.DeleteFunc(rng.Perm(r.Nations), func(i int) bool { return r.cast[i] != "" })
	r.witnesses = honest[:max(leastWitnesses, min(4, (r.Nations-1)/2))]
	slices.Sort(r.witnesses)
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

// cutAll cuts every link, so that each nation is isolated.
func (w *World) cutAll() {
	var alone [][]int
	for i := range w.seats {
		alone = append(alone, []int{i})
	}
	w.Cut(alone...)
}

// checkSuppression fires a gun that only the few nations in r.witnesses hear, and injects faults. In two runs of three,
// all links fail for up to five minutes. The breach must be found if those nations were connected whenever finality
// advanced.
func (r *Run) checkSuppression(w *World) *scenario.Run {
	upTo := func(d time.Duration) time.Duration { return time.Duration(r.rng.Int64N(int64(d))) }
	connected := w.watchWitnesses(r.witnesses)
	night := w.playWitnessed(r.witnesses, 20*time.Second+upTo(40*time.Second))
	time.Sleep(upTo(70 * time.Second))
	outage := r.rng.IntN(3) > 0
	if outage {
		w.cutAll()
		r.figures.Faults++
	}
	for range r.rng.IntN(3) {
		time.Sleep(upTo(10 * time.Second))
		r.fault(w)
		r.figures.Faults++
	}
	if outage {
		time.Sleep(upTo(5 * time.Minute))
	}
	w.Heal()
	w.StartAll()
	w.playing.Wait()
	// Allow for four steps, each of which must become FINAL before the next: a seal, the end of the wait for other
	// nations' seals, an incident, and the attestations.
	limit := time.Now().Add(4 * w.includedWithin())
	missing := func(i int) bool { return scenario.Score(night.Truth, w.standing(i)).Count[scenario.ResultRight] == 0 }
	for slices.ContainsFunc(w.honest(), missing) && connected(false) && time.Now().Before(limit) {
		time.Sleep(2 * time.Second)
	}
	if !connected(true) {
		return night
	}
	r.figures.Witnessed++
	if at := slices.IndexFunc(w.honest(), missing); at >= 0 {
		i := w.honest()[at]
		w.dump()
		w.t.Errorf("VIOLATION: %s lacks a breach whose witnesses were connected whenever finality advanced:\n%s",
			w.seats[i].nation, scenario.Score(night.Truth, w.standing(i)))
	}
	return night
}

// watchWitnesses starts monitoring finality and the links. The returned function reports whether all the given nations
// have been connected whenever finality advanced. Pass it true in the last call, to end the monitoring.
func (w *World) watchWitnesses(witnesses []int) (connected func(stop bool) bool) {
	ctx, cancel := context.WithCancel(w.t.Context())
	violated, done := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		var size uint64
		for wasAway := false; sleep.For(ctx, 500*time.Millisecond); {
			away, before := slices.ContainsFunc(witnesses, func(i int) bool { return !w.reachesQuorum(i) }), size
			for _, i := range w.honest() {
				if n := w.seats[i].up(); n != nil && away {
					size = max(size, n.Network().Node.FinalSize)
				}
			}
			if wasAway && away && size > before {
				w.note("finality advances without a witness")
				close(violated)
				return
			}
			wasAway = away
		}
	}()
	return func(stop bool) bool {
		if stop {
			cancel()
			<-done
		}
		select {
		case <-violated:
			return false
		default:
			return true
		}
	}
}

// reachesQuorum reports whether nation i has power, and working links in both directions to enough nations to form a
// quorum with them.
func (w *World) reachesQuorum(i int) bool {
	reached := 0
	for j, s := range w.seats {
		if s.up() == nil {
			continue
		}
		w.wire.set(func() {
			if x := w.wire; x.group[i] == x.group[j] && !x.blocked[[2]int{i, j}] && !x.blocked[[2]int{j, i}] {
				reached++
			}
		})
	}
	return w.seats[i].up() != nil && reached >= w.Net.Q
}
