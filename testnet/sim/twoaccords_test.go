package sim

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/node/judging"
	"truceline/publish/view"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// change holds two networks of the same nations. The new accord replaces the old one at the time at.
type change struct {
	t        *testing.T
	old, new *World
	at       treaty.Time
}

// newChange starts both networks, and has a quorum support the successor, which takes over in three minutes. An
// exercise of party B is announced under the old accord. terms, if not nil, modifies the new accord. The seats in alone
// have no access to the old ledger.
func newChange(t *testing.T, seed uint64, terms func(*treaty.Accord), alone ...int) *change {
	c := undecided(t, seed, terms, alone...)
	for i, s := range c.old.seats[:c.old.Net.Q] {
		r, err := s.node.Member().Submit(t.Context(), &treaty.Support{Accord: c.new.Net.Digest, From: c.at})
		if err != nil {
			t.Fatalf("nation %d supports the successor: %v", i, err)
		}
		c.old.acknowledge(s, s.node, r.ID)
	}
	return c
}

// undecided is like newChange, but no nation supports the successor.
func undecided(t *testing.T, seed uint64, terms func(*treaty.Accord), alone ...int) *change {
	c := &change{t: t, at: treaty.TimeOf(time.Now().Add(3 * time.Minute))}
	c.old = New(t, Options{Seed: seed, Timing: realTiming, Accord: exceptExercises})
	c.new = New(t, Options{Seed: seed, Timing: realTiming, Accord: func(a *treaty.Accord) {
		members := a.Members
		*a = *c.old.Net.Accord.Successor(c.at)
		a.Members = members
		if terms != nil {
			terms(a)
		}
	}})
	join(c.old, c.new)
	join(c.new, c.old, alone...)
	c.old.StartAll()
	c.new.StartAll()
	c.old.Ready()
	c.new.Ready()
	c.old.fileNotice(treaty.ExceptExercise, treaty.TimeOf(time.Now()), 0, 2)
	return c
}

// join gives each node of w access to its nation's node in the other network at its next start, except the seats in
// alone.
func join(w, beside *World, alone ...int) {
	for i, s := range w.seats {
		if slices.Contains(alone, i) {
			continue
		}
		s.nextConfig = func(cfg *node.Config) { cfg.Siblings = noticesOf{seat: beside.seats[i]} }
	}
}

// noticesOf gives a node the notices of a seat in another network, and nothing else.
type noticesOf struct {
	node.NoSiblings
	seat *seat
}

func (o noticesOf) Notices(_ treaty.Hash, at treaty.Time) *judging.AdjacentAccord {
	if n := o.seat.up(); n != nil {
		return n.ExchangeWithAdjacent(at)
	}
	return nil
}

// gun is a shot by one side. after is its time relative to the change of accord.
type gun struct {
	side  string
	after time.Duration
}

// fire plays the guns, and waits until both networks have judged them.
func (c *change) fire(guns ...gun) { c.fireFor([]*World{c.old, c.new}, guns...) }

// fireFor is like fire, but plays only to the given networks.
func (c *change) fireFor(running []*World, guns ...gun) {
	c.t.Helper()
	play := func(s *scenario.Scenario) {
		e := s.Events[0]
		s.Events = nil
		for i, g := range guns {
			e.ID, e.Side, e.AlongKm = string(rune('a'+i)), g.side, 7+5*float64(i)
			e.At = c.at.Add(g.after).Sub(treaty.TimeOf(s.Start))
			s.Events = append(s.Events, e)
		}
		s.Duration = 5 * time.Minute
	}
	var ends treaty.Time
	for _, w := range running {
		ends = w.playAs(play, nil).Ends
	}
	for _, w := range running {
		w.playing.Wait()
	}
	time.Sleep(ends.Sub(treaty.TimeOf(time.Now())) + 3*time.Minute)
	for _, w := range running {
		w.Settle(3 * time.Minute)
	}
}

// outcomes returns the outcomes of a network's verdicts, ordered by the time of their acts.
func (c *change) outcomes(w *World) (out []treaty.Finding) {
	c.t.Helper()
	vs := w.Verdicts(0)
	slices.SortFunc(vs, func(a, b view.Verdict) int { return cmp.Compare(a.Verdict.Time, b.Verdict.Time) })
	for _, v := range vs {
		c.t.Logf("epoch %d: %s", w.Net.Accord.Epoch, v.Verdict.Summary)
		out = append(out, v.Verdict.Outcome)
	}
	return out
}

// An exercise announced under one accord continues under the next. One nation lacks the old ledger, like a new member,
// and must learn of the exercise from the others. Would catch the exercise's shots becoming breaches before, at or
// after the change because the new ledger lacks the notice, and a shot of the other party being excused with them.
func TestExerciseOutlastsAccord(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		const alone = 3
		c := newChange(t, seed, nil, alone)
		c.fire(gun{"A", -9 * time.Second}, gun{"B", -5 * time.Second}, gun{"B", 0}, gun{"B", 40 * time.Second},
			gun{"A", 80 * time.Second})
		if got := c.outcomes(c.old); !slices.Equal(got, []treaty.Finding{treaty.Breach, treaty.NoBreach, treaty.NoBreach}) {
			t.Errorf("under the old accord: %v", got)
		}
		want := []treaty.Finding{treaty.Breach, treaty.NoBreach, treaty.NoBreach, treaty.NoBreach, treaty.Breach}
		if got := c.outcomes(c.new); !slices.Equal(got, want) {
			t.Errorf("under the new accord: %v, want %v", got, want)
		}
		late := c.old.wideNotice(treaty.ExceptExercise, "A", c.at, c.at.Add(time.Hour))
		if _, err := c.old.seats[0].node.Filer().Notice(t.Context(), late, true); err == nil {
			t.Error("the old ledger accepts a notice that can no longer have an effect")
		}
		for _, v := range c.new.Verdicts(alone) {
			f, err := c.new.seats[alone].node.Inspector().CaseFile(v.Verdict.Incident)
			if err != nil {
				t.Fatal(err)
			}
			if len(f.Notices) != 1 {
				t.Errorf("the case file has notices %v", f.Notices)
			}
			if f.Own == nil || f.Own.Finding != v.Verdict.Outcome {
				t.Errorf("the new member says %v: %s", f.Own, v.Verdict.Summary)
			}
		}
		c.old.End()
		c.new.End()
	})
}

// Most nations lack the old ledger at first. Would catch a nation that accuses a party whom a notice in that ledger may
// excuse, and a breach that is not judged again once the ledger is available.
func TestNobodyAccusedWithoutOldLedger(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		c := newChange(t, seed, nil, 1, 2, 3)
		c.fire(gun{"B", 20 * time.Second}, gun{"A", 50 * time.Second})
		if got := c.outcomes(c.new); !slices.Equal(got, []treaty.Finding{treaty.Inconclusive, treaty.Inconclusive}) {
			t.Errorf("under the new accord: %v", got)
		}
		c.new.Stop(2)
		join(c.new, c.old, 0, 1, 3)
		c.new.Start(2)
		time.Sleep(2 * time.Minute)
		c.new.Settle(3 * time.Minute)
		var stand []treaty.Finding
		for _, v := range c.new.standing(0) {
			stand = append(stand, v.Outcome)
		}
		if slices.Sort(stand); !slices.Equal(stand, []treaty.Finding{treaty.Breach, treaty.Inconclusive}) {
			t.Errorf("with the old ledger: %v", stand)
		}
		c.old.End()
		c.new.End()
	})
}

// Only the old accord forbids firing. Would catch a shot that is judged a breach although it was fired during the
// change of accord, and a shot that is excused although it was fired earlier.
func TestBreachUnderBothAccords(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		c := newChange(t, seed, func(a *treaty.Accord) {
			a.Clauses = slices.Clone(a.Clauses)
			for i := range a.Clauses {
				a.Clauses[i].Act = treaty.ActFlight
			}
		})
		c.fire(gun{"A", -20 * time.Second}, gun{"A", -5 * time.Second}, gun{"A", 5 * time.Second})
		if got := c.outcomes(c.old); !slices.Equal(got, []treaty.Finding{treaty.Breach, treaty.NoBreach, treaty.NoBreach}) {
			t.Errorf("under the old accord: %v", got)
		}
		if got := c.outcomes(c.new); !slices.Equal(got, []treaty.Finding{treaty.NoBreach, treaty.NoBreach}) {
			t.Errorf("under the new accord: %v", got)
		}
		c.old.End()
		c.new.End()
	})
}
