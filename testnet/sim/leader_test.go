package sim

import (
	"slices"
	"testing"
	"time"

	"truceline/consensus/view"
	"truceline/internal/fullset"
	"truceline/node"
	"truceline/node/member"
	"truceline/testnet/adversary"
	"truceline/treaty"
)

// forceLeader makes seat by the Raft leader, by cutting off each other leader in turn.
func (w *World) forceLeader(by int) {
	w.t.Helper()
	for range 60 {
		l := w.Leader()
		if l == by {
			return
		}
		if l >= 0 {
			w.Cut([]int{l}, slices.DeleteFunc(all(len(w.seats)), func(i int) bool { return i == l }))
			w.Wait("another leader", time.Minute, func() bool { k := w.Leader(); return k >= 0 && k != l })
			w.Heal()
		}
		time.Sleep(2 * time.Second)
	}
	w.t.Fatalf("seat %d never leads", by)
}

// The first f leaders omit one nation's records, or order only their own. The victim's record must become FINAL within
// censorshipBound, and no honest leader may be deposed.
func TestCensors(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for _, n := range []int{4, 7} {
		for _, zombie := range []bool{false, true} {
			forEachSeed(t, func(t *testing.T, seed uint64) {
				victim := n - 1
				liars := map[int]*adversary.Censor{}
				o := Options{Seed: seed, Nations: n, Hostile: map[int]func(*World, int) node.Tamper{}}
				for i := range treaty.Faulty(n) {
					o.Hostile[i] = func(w *World, i int) node.Tamper {
						d := adversary.NewCensor(w.self(i), w.Net.Nations()[victim])
						if zombie {
							d = adversary.NewCensor(w.self(i))
						}
						d.Behave(true)
						liars[i] = d
						return d
					}
				}
				w := New(t, o)
				w.StartAll()
				w.Ready()
				w.forceLeader(0)
				w.Settle(time.Minute)
				for _, d := range liars {
					d.Behave(false)
				}
				limit := censorshipBound(len(liars), w.opts.OneWay)
				took := w.SubmitFinal(victim, "left out", limit)
				before := w.seats[victim].node.Status().Lead.Deposed
				t.Logf("n = %d, zombie %v: FINAL after %s, stated %s; %s led before, %d leads", n, zombie, took, limit,
					before, w.Leader())
				if at := slices.Index(w.Net.Nations(), before); at < 0 || at >= len(liars) {
					t.Errorf("the deposed leader %q is not one of the censors", before)
				}
				if took < complainAfter {
					t.Errorf("the record was not left out: this tests nothing")
				}
				for _, d := range liars {
					d.Behave(true)
				}
				w.End()
			})
		}
	}
}

// The leader and its next successors, f nations in all, lose power at once. Each must be skipped within the stated
// bound.
func TestDeadLeaders(t *testing.T) {
	t.Parallel()
	for _, n := range []int{4, 7} {
		forEachSeed(t, func(t *testing.T, seed uint64) {
			w := New(t, Options{Seed: seed, Nations: n})
			w.StartAll()
			w.Ready()
			w.forceLeader(0)
			w.Settle(time.Minute)
			f := treaty.Faulty(n)
			for i := range f {
				w.PowerCut(i)
			}
			took, limit := w.SubmitFinal(n-1, "under the next", time.Minute),
				deadLeadersBound(f, w.opts.OneWay)+idleRoundsDelay(f)+25*w.opts.OneWay
			if t.Logf("n = %d: FINAL after %s, stated %s", n, took, limit); took > limit {
				t.Error("finality resumed later than the stated bound")
			}
			w.StartAll()
			w.End()
		})
	}
}

// An honest leader must lead for its whole tenure, and then be followed by the next nation in the roster. No view may
// end for another reason.
func TestTenure(t *testing.T) {
	fullset.Only(t, "minutes of virtual time")
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		stop := w.Chatter(5 * time.Second)
		first := w.Leader()
		term := w.seats[0].node.Status().Term
		time.Sleep(9 * time.Minute)
		if l, now := w.Leader(), w.seats[0].node.Status().Term; l != first || now != term {
			t.Errorf("leader %d of term %d became %d of term %d without need", first, term, l, now)
		}
		time.Sleep(2 * time.Minute)
		stop()
		for _, s := range w.seats {
			st := s.node.Status().Lead
			if st.Deposed != w.seats[first].nation || st.About != string(view.TenureOver) {
				t.Errorf("%s: the view of %q ended for %q; want that of %q for its tenure", s.nation, st.Deposed,
					st.About, w.seats[first].nation)
			}
		}
		if l := w.Leader(); l != (first+1)%4 {
			t.Errorf("%d leads; the next of the roster is %d", l, (first+1)%4)
		}
		w.End()
	})
}

// Would catch a health check that fails whenever the leadership rotates, or that misses a lasting lack of a leader.
func TestRotationIsNoFault(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		for _, s := range w.seats {
			s.nextConfig = func(c *node.Config) { c.Tenure = 3 * time.Second }
		}
		w.StartAll()
		w.Ready()
		time.Sleep(time.Second)
		n, leaderless := w.seats[0].node, 0
		for range 1500 { // each nation leads once
			time.Sleep(10 * time.Millisecond)
			v := n.Network().Node
			if v.Problem != "" {
				t.Fatalf("a healthy node reports %q", v.Problem)
			}
			if v.Leader == "" {
				leaderless++
			}
		}
		if leaderless == 0 {
			t.Error("no poll fell between two leaders")
		}
		w.Cut([]int{0}, []int{1, 2, 3})
		isAlarm := func(p member.Problem) bool { return p.Kind == member.NoLeader }
		w.Wait("the alarm", 15*time.Second, func() bool { return slices.ContainsFunc(n.Status().Problems, isAlarm) })
		w.Heal()
		w.End()
	})
}

// While f nations constantly demand a new leader, records must keep becoming FINAL, and the honest leader must stay.
func TestAccusers(t *testing.T) {
	fullset.Only(t, "minutes of virtual time")
	t.Parallel()
	for _, n := range []int{4, 7} {
		forEachSeed(t, func(t *testing.T, seed uint64) {
			o := Options{Seed: seed, Nations: n, Hostile: map[int]func(*World, int) node.Tamper{}}
			for i := range treaty.Faulty(n) {
				o.Hostile[i] = func(w *World, i int) node.Tamper { return adversary.NewAccuser(w.self(i)) }
			}
			w := New(t, o)
			w.StartAll()
			w.Ready()
			// An accuser also demands its own replacement, so it does not lead for long.
			w.Wait("an honest leader", time.Minute, func() bool { return w.Leader() >= treaty.Faulty(n) })
			term := w.seats[n-1].node.Status().Term
			for range 10 {
				w.SubmitFinal(n-1, "in spite of them", 5*time.Second)
				time.Sleep(6 * time.Second)
			}
			st := w.seats[n-1].node.Status()
			if st.Term != term {
				t.Errorf("term %d became %d, %q was deposed", term, st.Term, st.Lead.Deposed)
			}
			if len(st.Lead.Complaining) == 0 {
				t.Error("no nation demands a new leader: this tests nothing")
			}
			w.End()
		})
	}
}

// deadLeadersBound returns the longest time that it takes to skip f consecutive leaders that are disconnected.
func deadLeadersBound(f int, oneWay time.Duration) time.Duration {
	return time.Duration(f) * (timing.Heartbeat/2 + viewChange(oneWay))
}

// idleRoundsDelay returns the time by which f consecutive proposers delay finality if they propose nothing. The timeout
// of a finality round doubles after each such proposer, up to 16 times its initial value.
func idleRoundsDelay(f int) (d time.Duration) {
	for r := range f {
		d += round << min(r, 4)
	}
	return d
}
