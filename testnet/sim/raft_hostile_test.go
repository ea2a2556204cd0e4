package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/node/peer"
	"truceline/testnet/adversary"
	"truceline/treaty"
)

// The attacks on Raft (testnet/adversary/ATTACKS.md) by nodes that run the real code with one behaviour changed below
// node.Tamper: behind Raft's own framing, on the real wire.

// mannered is an adversary that can be made to behave, and counts.
type mannered interface {
	node.Tamper
	Behave(bool)
	Lies() int64
}

// meddle runs f adversaries of 4 and of 7 nations that behave until one of them leads the order; run begins when they
// do not any more. Afterwards records of all honest nations must be FINAL in the time that f censors can take, a night
// must be judged right, and nobody honest may be convicted.
func meddle(t *testing.T, play func(adversary.Self) (mannered, error), run func(*World)) {
	for _, n := range []int{4, 7} {
		if n > 4 && !large() {
			continue
		}
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			each(t, func(t *testing.T, seed uint64) {
				w := New(t, wellMannered(n, seed, play))
				w.StartAll()
				w.Ready()
				w.led(0)
				w.Settle(time.Minute)
				w.behave(false)
				if run != nil {
					run(w)
				}
				slowest := time.Duration(0)
				for _, i := range w.honest() {
					slowest = max(slowest, w.SubmitFinal(i, "in spite of them",
						censored(treaty.Faulty(n), w.opts.OneWay)))
				}
				t.Logf("FINAL after at most %s, stated %s; %d leads", slowest,
					censored(treaty.Faulty(n), w.opts.OneWay), w.Leader())
				w.judge(w.Play())
				w.behave(true)
				lies := int64(0)
				for _, a := range hostile[mannered](w) {
					lies += a.Lies()
				}
				if lies == 0 {
					t.Error("nobody lied: this tests nothing")
				}
				w.End()
			})
		})
	}
}

// wellMannered are n nations of which f are adversaries that behave at first.
func wellMannered(n int, seed uint64, play func(adversary.Self) (mannered, error)) Options {
	o := Options{Nations: n, Seed: seed, Hostile: map[int]func(*World, int) node.Tamper{}}
	for i := range treaty.Faulty(n) {
		o.Hostile[i] = func(w *World, i int) node.Tamper {
			a, err := play(w.self(i))
			if err != nil {
				w.t.Fatal(err)
			}
			a.Behave(true)
			return a
		}
	}
	return o
}

// behave switches every adversary off or on.
func (w *World) behave(well bool) {
	for _, a := range hostile[mannered](w) {
		a.Behave(well)
	}
}

// leaderless cuts an honest leader off until the others miss it, and lets it come back. The hostile may lead next, one
// after the other, and a record must be FINAL as soon as that allows.
func (w *World) leaderless() {
	w.t.Helper()
	l := w.Leader()
	if l < 0 || w.seats[l].tamper != nil {
		w.t.Fatalf("%d leads, who is not honest: there is nothing to lose", l)
	}
	w.missed(l)
	took := w.SubmitFinal(l, "under another leader",
		viewChange(w.opts.OneWay)+censored(len(w.opts.Hostile), w.opts.OneWay))
	w.t.Logf("a record is FINAL %s after the network is whole", took)
}

// ledHonestly makes the last nation lead, which is honest. The others behave meanwhile: who else leads is cut off until
// they miss it, and with f liars beside that too many would be away.
func (w *World) ledHonestly() {
	w.t.Helper()
	w.behave(true)
	w.led(w.opts.Nations - 1)
	w.behave(false)
}

// missed cuts a leader off until the others miss it.
func (w *World) missed(l int) {
	w.Cut([]int{l}, slices.DeleteFunc(all(len(w.seats)), func(i int) bool { return i == l }))
	time.Sleep(3 * time.Second)
	w.Heal()
}

// Leaders that show half of the nations another order must be followed by others, and the order must go on.
func TestForkers(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	meddle(t, func(s adversary.Self) (mannered, error) { return adversary.NewForker(s) }, func(w *World) {
		stop := w.Chatter(200 * time.Millisecond)
		slowest, within := time.Duration(0), censored(len(w.opts.Hostile), w.opts.OneWay)
		for k := range 12 { // the order forks once there is something in it
			time.Sleep(300 * time.Millisecond)
			slowest = max(slowest, w.SubmitFinal(w.honest()[k%len(w.honest())], "while the order forks", within))
		}
		w.t.Logf("FINAL while the order forks after at most %s, stated %s", slowest, within)
		time.Sleep(5 * time.Second)
		stop()
	})
}

// teasingForker forks the order, and has one nation lock itself on one side of the fork.
type teasingForker struct {
	*adversary.Forker
	teaser *adversary.Teaser
}

func (f teasingForker) Out(to treaty.Nation, c peer.Class, msg []byte) [][]byte {
	return f.teaser.Out(to, c, msg)
}

// What an honest nation is locked on must not be lost when the order is repaired after a fork: nothing else may become
// final, so nothing would ever again.
func TestForkUnderALock(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	for seed := range uint64(2) {
		meddle(t, func(s adversary.Self) (mannered, error) {
			s.Seed = seed
			f, err := adversary.NewForker(s)
			return teasingForker{f, adversary.NewTeaser(s)}, err
		}, func(w *World) {
			stop := w.Chatter(200 * time.Millisecond)
			time.Sleep(10 * time.Second)
			stop()
		})
	}
}

// Leaders that send heartbeats and no entries must be gone soon.
func TestIdlers(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	meddle(t, func(s adversary.Self) (mannered, error) { return adversary.NewIdler(s), nil }, nil)
}

// Leaders that lie about what is ordered must neither split the others nor stop them.
func TestCommitLiars(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	meddle(t, func(s adversary.Self) (mannered, error) { return adversary.NewCommitLiar(s), nil }, func(w *World) {
		stop := w.Chatter(200 * time.Millisecond)
		time.Sleep(5 * time.Second)
		stop()
	})
}

// Leaders that order what is not an entry must crash nobody, now or at a later start.
func TestOrderPoison(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	meddle(t, func(s adversary.Self) (mannered, error) { return adversary.NewPoison(s) }, func(w *World) {
		stop := w.Chatter(200 * time.Millisecond)
		time.Sleep(8 * time.Second)
		stop()
		for k, n := range hostile[*adversary.Poison](w)[0].Sent() {
			if n == 0 {
				w.t.Errorf("no poison of kind %d was sent: this does not cover it", k)
			}
		}
		for _, i := range w.honest() {
			w.PowerCut(i)
			w.Start(i)
		}
	})
}

// Leaders that send snapshots that are none, one after the other, must change nothing at anybody.
func TestSnapshotBombs(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	meddle(t, func(s adversary.Self) (mannered, error) {
		return adversary.NewSnapshotBomber(s, false), nil
	}, func(w *World) {
		stop := w.Chatter(200 * time.Millisecond)
		time.Sleep(8 * time.Second)
		stop()
		for k, n := range hostile[*adversary.SnapshotBomber](w)[0].Sent() {
			if n == 0 {
				w.t.Errorf("no snapshot of kind %d was sent: this does not cover it", k)
			}
		}
	})
}

// Leaders that send snapshots byte by byte must hold nobody up.
func TestSlowSnapshots(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	meddle(t, func(s adversary.Self) (mannered, error) {
		return adversary.NewSnapshotBomber(s, true), nil
	}, func(w *World) {
		time.Sleep(20 * time.Second)
	})
}

// Members that claim later terms, and to lead in them, must neither depose a leader nor prevent one.
func TestTermBombs(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	meddle(t, func(s adversary.Self) (mannered, error) { return adversary.NewTermBomber(s), nil }, func(w *World) {
		w.ledHonestly()
		for _, i := range append(w.honest(), w.honest()...) {
			// Who took no entries lets its turns to propose pass.
			w.SubmitFinal(i, "under a leader", 10*timing.Heartbeat+wasted(len(w.opts.Hostile))+25*w.opts.OneWay)
			time.Sleep(4 * time.Second)
		}
		w.ledHonestly()
		w.leaderless()
	})
}

// Members that acknowledge what they did not take, and say what they like of their logs, must hold nobody up.
func TestFalseAckers(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	meddle(t, func(s adversary.Self) (mannered, error) { return adversary.NewFalseAcker(s), nil }, func(w *World) {
		w.ledHonestly()
		defer w.Chatter(200 * time.Millisecond)()
		time.Sleep(5 * time.Second)
		w.leaderless()
	})
}

// Members that give orders without leading must not be obeyed.
func TestUsurpers(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	meddle(t, func(s adversary.Self) (mannered, error) { return adversary.NewUsurper(s), nil }, func(w *World) {
		w.ledHonestly()
		defer w.Chatter(200 * time.Millisecond)()
		for range 3 {
			if l := w.Leader(); l >= 0 && w.seats[l].tamper == nil {
				w.missed(l)
			}
			time.Sleep(3 * time.Second)
		}
	})
}
