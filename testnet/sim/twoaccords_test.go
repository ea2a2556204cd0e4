package sim

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/node/observe/view"
	"truceline/testnet/feed"
	"truceline/treaty"
)

// change is two networks of the same nations, of which one accord follows the other at a time.
type change struct {
	t        *testing.T
	old, new *World
	at       treaty.Time
}

// newChange starts both networks and has the successor decided. It takes over in three minutes. An exercise of B is
// announced under the old accord. terms changes the new one; nil: nothing. Some nations' new nodes know of no old one.
func newChange(t *testing.T, seed uint64, terms func(*treaty.Accord), alone ...int) *change {
	c := undecided(t, seed, terms, alone...)
	for i, s := range c.old.seats[:c.old.Net.Q] {
		r, err := s.node.Submit(t.Context(), &treaty.Support{Accord: c.new.Net.Digest, From: c.at})
		if err != nil {
			t.Fatalf("nation %d supports the successor: %v", i, err)
		}
		c.old.acknowledge(s, s.node, r.ID)
	}
	return c
}

// undecided is newChange while nobody supports the successor.
func undecided(t *testing.T, seed uint64, terms func(*treaty.Accord), alone ...int) *change {
	c := &change{t: t, at: treaty.TimeOf(time.Now().Add(3 * time.Minute))}
	c.old = New(t, Options{Seed: seed, Timing: realTiming, Accord: announced})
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
	c.old.file(treaty.ExceptExercise, treaty.TimeOf(time.Now()), 0, 2)
	return c
}

// join lets the nodes of one network, but for some, know those of the other beside them.
func join(w, beside *World, alone ...int) {
	for i, s := range w.seats {
		if slices.Contains(alone, i) {
			continue
		}
		s.change = func(cfg *node.Config) {
			cfg.Beside = func(_ treaty.Hash, at treaty.Time) *node.Beside {
				if n := beside.seats[i].up(); n != nil {
					return n.TellBeside(at)
				}
				return nil
			}
		}
	}
}

// gun is one that fires so long after the change.
type gun struct {
	side  string
	after time.Duration
}

// fire has guns fire, and waits until both networks have judged it.
func (c *change) fire(guns ...gun) { c.fireFor([]*World{c.old, c.new}, guns...) }

// fireFor is fire where only some networks run.
func (c *change) fireFor(running []*World, guns ...gun) {
	c.t.Helper()
	play := func(s *feed.Scenario) {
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

// outcomes are those of the verdicts in a network's ledger, by when the acts were.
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

// An exercise that is announced under one accord goes on under the next. Catches guns of it that become breaches
// because the new ledger has no notice of them, right before the change, at it and after it; and a gun of the other
// party that is excused with them. One nation has no old ledger, as a new member: it must learn of the exercise from
// the others.
func TestExerciseOutlastsAccord(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	each(t, func(t *testing.T, seed uint64) {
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
		if _, err := c.old.seats[0].node.FileNotice(t.Context(), late); err == nil {
			t.Error("the old ledger takes a notice that nobody weighs")
		}
		for _, v := range c.new.Verdicts(alone) {
			f, err := c.new.seats[alone].node.CaseFile(v.Verdict.Incident)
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

// Most nations have no old ledger yet. Catches one of them that accuses somebody whom it may excuse, and a breach that
// nobody comes back to once they have it.
func TestNobodyAccusedWithoutOldLedger(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	each(t, func(t *testing.T, seed uint64) {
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

// Only the old accord forbids to fire. Catches a gun that is accused although it fired while the accord that allows it
// took over, and one that is let off although it fired earlier.
func TestBreachUnderBothAccords(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	each(t, func(t *testing.T, seed uint64) {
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
