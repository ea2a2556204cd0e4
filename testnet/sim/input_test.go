package sim

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"truceline/internal/sleep"
	"truceline/node"
	"truceline/publish/view"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// acknowledge notes that node n has acknowledged a record, so that the record must become FINAL. It does nothing and
// returns false if n has lost power or has been replaced.
func (w *World) acknowledge(s *seat, n *node.Node, id treaty.Hash) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.powerLost || s.node != n {
		return false // the acknowledgement never left the machine
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.acked = append(w.acked, id)
	return true
}

// Submit submits a remark (a free-text record) at nation i, and returns its id. World.End later checks that the remark
// has become FINAL. If the node is down, Submit returns the zero hash.
func (w *World) Submit(i int, text string) treaty.Hash {
	w.t.Helper()
	s := w.seats[i]
	n := s.up()
	if n == nil {
		return treaty.Hash{}
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	r, err := n.Member().Submit(ctx, &treaty.Remark{Text: text})
	if err != nil {
		if s.up() == n {
			w.t.Errorf("submit at %s: %v", s.nation, err)
		}
		return treaty.Hash{}
	}
	if !w.acknowledge(s, n, r.ID) {
		return treaty.Hash{}
	}
	return r.ID
}

// SubmitFinal submits a remark (a free-text record) at nation i, waits until the remark is FINAL there, and returns the
// time taken. It fails the test if that takes longer than `limit`.
func (w *World) SubmitFinal(i int, text string, limit time.Duration) time.Duration {
	w.t.Helper()
	s := w.seats[i]
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	began := time.Now()
	n := s.up()
	r, err := n.Member().SubmitFinal(ctx, &treaty.Remark{Text: text})
	if err != nil {
		w.dump()
		w.t.Fatalf("%s: %v", s.nation, err)
	}
	w.acknowledge(s, n, r.ID)
	return time.Since(began)
}

// Chatter submits a remark (a free-text record) at a random running honest nation, at intervals of about d, until the
// returned function is called.
func (w *World) Chatter(d time.Duration) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	rng := w.fork()
	var done sync.WaitGroup
	done.Go(func() {
		for k := 0; sleep.For(ctx, time.Duration(rng.Int64N(int64(2*d)))); k++ {
			i := rng.IntN(len(w.seats))
			s := w.seats[i]
			n := s.up()
			if n == nil || s.tamper != nil {
				continue
			}
			ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
			if r, err := n.Member().Submit(ctx, &treaty.Remark{Text: "chatter"}); err == nil {
				w.acknowledge(s, n, r.ID)
			}
			cancel()
		}
	})
	return func() { cancel(); done.Wait() }
}

// Junk posts an invalid detection to every running node at intervals of d, until the returned function is called. Each
// such detection is synced to the raw log and becomes a dead letter, which must not disturb the node.
func (w *World) Junk(d time.Duration) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var done sync.WaitGroup
	for _, s := range w.seats {
		done.Go(func() {
			for sleep.For(ctx, d) {
				w.post(s, []byte("{\"junk\":true}\n"))
			}
		})
	}
	return func() { cancel(); done.Wait() }
}

// Play starts the scenario one second from now. Each nation's sensors post to its node's operator listener, and retry
// every second until the node has stored their reports. The nations whose indexes are in `mute` have no sensors.
func (w *World) Play(mute ...int) *scenario.Run {
	w.t.Helper()
	return w.playAs(nil, nil, mute...)
}

// playAs is like Play, with a modified scenario. `truth` modifies the real events. `lie` modifies the scenario that the
// sensors of all hostile nations report, consistently and on time. Either function may be nil. If `lie` is nil, the
// hostile nations report the real events.
func (w *World) playAs(truth, lie func(*scenario.Scenario), mute ...int) *scenario.Run {
	w.t.Helper()
	start := time.Now().Add(time.Second)
	play := func(change func(*scenario.Scenario)) *scenario.Run {
		s := *w.Scenario
		s.Start = start
		if change != nil {
			change(&s)
		}
		night, err := s.Play(w.Net.Nations())
		if err != nil {
			w.t.Fatal(err)
		}
		return night
	}
	night, told := play(truth), play(lie)
	for _, seat := range w.seats {
		items := night.Feed[seat.nation]
		if lie != nil && seat.tamper != nil {
			items = told.Feed[seat.nation]
		}
		for _, m := range mute {
			if m == seat.i {
				items = nil
			}
		}
		if w.filterReports != nil {
			items = w.filterReports(seat.i, items)
		}
		w.playing.Go(func() { w.sensors(seat, items) })
	}
	return night
}

// Ready submits a record at every running honest nation, and waits until all of them hold those records as FINAL.
func (w *World) Ready() {
	w.t.Helper()
	for i, s := range w.seats {
		if s.node != nil && s.tamper == nil {
			w.Submit(i, fmt.Sprintf("%s takes part", s.nation))
		}
	}
	w.Settle(2 * time.Minute)
}

// all returns the nations' indexes 0 to n-1.
func all(n int) (is []int) {
	for i := range n {
		is = append(is, i)
	}
	return is
}

// fork returns a new random generator, seeded from the World's, for use by another goroutine.
func (w *World) fork() *rand.Rand { return rand.New(rand.NewPCG(w.rng.Uint64(), 3)) }

// standing returns the verdicts that currently stand in nation i's ledger.
func (w *World) standing(i int) (js []scenario.Judged) {
	for _, v := range w.Verdicts(i) {
		if !v.IsSuperseded() && v.YieldsTo.IsZero() { // the same rule as in testnet.Standing
			js = append(js, scenario.JudgedOf(v.ID.Short(), v.Verdict, 0))
		}
	}
	return js
}

// publishFindings gives an accord a public log.
func publishFindings(a *treaty.Accord) {
	a.Policy.Rules, a.Policy.Publish = max(a.Policy.Rules, 2), treaty.PublishFindings
}

// withdraw has a running nation sign the withdrawal of its support for a verdict.
func (w *World) withdraw(i int, v *view.Verdict) {
	s := w.seats[i]
	w.note("%s withdraws verdict %s", s.nation, v.ID.Short())
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	n := s.up()
	r, err := n.Member().Submit(ctx, &treaty.Remark{About: v.ID, Text: "It was a quarry.", Withdraws: v.Verdict})
	if err != nil {
		w.t.Errorf("%s withdraws verdict %s: %v", s.nation, v.ID.Short(), err)
		return
	}
	w.acknowledge(s, n, r.ID)
}
