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

// This file tests the attacks on Raft in testnet/adversary/ATTACKS.md. The attackers run the real node with a
// node.Tamper, which changes Raft's frames on the wire.

// switchable is an adversary whose attack can be switched off and on, and which counts its hostile acts.
type switchable interface {
	node.Tamper
	Behave(bool)
	Lies() int64
}

// attackRaft runs a test with f adversaries among 4 and 7 nations. They are honest until the first of them is Raft
// leader; then they attack, and run is called. Afterwards each honest nation's record must become FINAL within the
// bound for that attack, a scenario must be judged correctly, and no honest nation may be convicted.
func attackRaft(t *testing.T, play func(adversary.Self) (switchable, error), run func(*World)) {
	for _, n := range []int{4, 7} {
		if n > 4 && !large() {
			continue
		}
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			forEachSeed(t, func(t *testing.T, seed uint64) {
				w := New(t, switchableOptions(n, seed, play))
				w.StartAll()
				w.Ready()
				w.forceLeader(0)
				w.Settle(time.Minute)
				w.behave(false)
				if run != nil {
					run(w)
				}
				slowest, within := time.Duration(0), censorshipBound(treaty.Faulty(n), w.opts.OneWay)
				if _, withholdsVotes := w.seats[0].tamper.(teasingForker); withholdsVotes {
					within = starvationBound(treaty.Faulty(n), w.opts.OneWay)
				}
				for _, i := range w.honest() {
					slowest = max(slowest, w.SubmitFinal(i, "in spite of them", within))
				}
				t.Logf("FINAL after at most %s, stated %s; %d leads", slowest, within, w.Leader())
				w.expectVerdicts(w.Play())
				w.behave(true)
				lies := int64(0)
				for _, a := range hostile[switchable](w) {
					lies += a.Lies()
				}
				if lies == 0 {
					t.Error("no adversary has attacked: this tests nothing")
				}
				w.End()
			})
		})
	}
}

// switchableOptions returns the options for n nations whose first f seats are adversaries, initially switched off.
func switchableOptions(n int, seed uint64, play func(adversary.Self) (switchable, error)) Options {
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

// behave makes every switchable adversary honest if well is true, and hostile otherwise.
func (w *World) behave(well bool) {
	for _, a := range hostile[switchable](w) {
		a.Behave(well)
	}
}

// loseLeader isolates the honest leader until the others detect its absence, and reconnects it. The hostile nations may
// lead next, one after the other. A record must still become FINAL within the bound for that case.
func (w *World) loseLeader() {
	w.t.Helper()
	l := w.Leader()
	if l < 0 || w.seats[l].tamper != nil {
		w.t.Fatalf("the leader is seat %d, want an honest leader", l)
	}
	w.isolateLeader(l)
	took := w.SubmitFinal(l, "under another leader",
		viewChange(w.opts.OneWay)+censorshipBound(len(w.opts.Hostile), w.opts.OneWay))
	w.t.Logf("a record is FINAL %s after the network is whole", took)
}

// forceHonestLeader makes the last nation, which is honest, the leader. The adversaries are switched off meanwhile,
// because an isolated leader plus f attackers would exceed the fault bound.
func (w *World) forceHonestLeader() {
	w.t.Helper()
	w.behave(true)
	w.forceLeader(w.opts.Nations - 1)
	w.behave(false)
}

// isolateLeader cuts leader l off for long enough that the others detect its absence, and then heals the network.
func (w *World) isolateLeader(l int) {
	w.Cut([]int{l}, slices.DeleteFunc(all(len(w.seats)), func(i int) bool { return i == l }))
	time.Sleep(3 * time.Second)
	w.Heal()
}

// Leaders that show half of the nations a different log must be replaced, and ordering must continue.
func TestForkers(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attackRaft(t, func(s adversary.Self) (switchable, error) { return adversary.NewForker(s) }, func(w *World) {
		stop := w.Chatter(200 * time.Millisecond)
		slowest, within := time.Duration(0), censorshipBound(len(w.opts.Hostile), w.opts.OneWay)
		for k := range 12 { // the logs diverge only once they hold records
			time.Sleep(300 * time.Millisecond)
			slowest = max(slowest, w.SubmitFinal(w.honest()[k%len(w.honest())], "while the order forks", within))
		}
		w.t.Logf("FINAL while the order forks after at most %s, stated %s", slowest, within)
		time.Sleep(5 * time.Second)
		stop()
	})
}

// teasingForker forks the Raft log, and makes one nation lock on a checkpoint of one branch.
type teasingForker struct {
	*adversary.Forker
	teaser *adversary.Teaser
}

func (f teasingForker) Out(to treaty.Nation, c peer.Class, msg []byte) [][]byte {
	return f.teaser.Out(to, c, msg)
}

// The entries of an honest nation's locked checkpoint must survive the repair of a fork. The lock forbids any other
// checkpoint, so losing those entries would stop finality for ever.
func TestForkUnderALock(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	for seed := range uint64(2) {
		attackRaft(t, func(s adversary.Self) (switchable, error) {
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

// Leaders that send heartbeats but no entries must be replaced soon.
func TestIdlers(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attackRaft(t, func(s adversary.Self) (switchable, error) { return adversary.NewIdler(s), nil }, nil)
}

// Leaders that lie about the commit index must neither fork nor stall the others.
func TestCommitLiars(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attackRaft(t, func(s adversary.Self) (switchable, error) {
		return adversary.NewCommitLiar(s), nil
	}, func(w *World) {
		stop := w.Chatter(200 * time.Millisecond)
		time.Sleep(5 * time.Second)
		stop()
	})
}

// Leaders that send malformed entries must not crash any node, either at once or at its next start.
func TestOrderPoison(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attackRaft(t, func(s adversary.Self) (switchable, error) { return adversary.NewPoison(s) }, func(w *World) {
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

// Leaders that send invalid snapshots must not change the state of any node.
func TestSnapshotBombs(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attackRaft(t, func(s adversary.Self) (switchable, error) {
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

// Leaders that send snapshots byte by byte must not stall any node.
func TestSlowSnapshots(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attackRaft(t, func(s adversary.Self) (switchable, error) {
		return adversary.NewSnapshotBomber(s, true), nil
	}, func(w *World) {
		time.Sleep(20 * time.Second)
	})
}

// Members that claim later terms, and claim to lead them, must neither depose a leader nor prevent a new one.
func TestTermBombs(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attackRaft(t, func(s adversary.Self) (switchable, error) {
		return adversary.NewTermBomber(s), nil
	}, func(w *World) {
		w.forceHonestLeader()
		for _, i := range append(w.honest(), w.honest()...) {
			// Allow for idle rounds: an attacker that lacks the entries skips its turns as proposer.
			w.SubmitFinal(i, "under a leader",
				10*timing.Heartbeat+idleRoundsDelay(len(w.opts.Hostile))+25*w.opts.OneWay)
			time.Sleep(4 * time.Second)
		}
		w.forceHonestLeader()
		w.loseLeader()
	})
}

// Members that acknowledge entries without storing them, and lie about their logs, must not stall the others.
func TestFalseAckers(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attackRaft(t, func(s adversary.Self) (switchable, error) {
		return adversary.NewFalseAcker(s), nil
	}, func(w *World) {
		w.forceHonestLeader()
		defer w.Chatter(200 * time.Millisecond)()
		time.Sleep(5 * time.Second)
		w.loseLeader()
	})
}

// Nodes must reject the append requests of members that are not the leader.
func TestUsurpers(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attackRaft(t, func(s adversary.Self) (switchable, error) { return adversary.NewUsurper(s), nil }, func(w *World) {
		w.forceHonestLeader()
		defer w.Chatter(200 * time.Millisecond)()
		for range 3 {
			if l := w.Leader(); l >= 0 && w.seats[l].tamper == nil {
				w.isolateLeader(l)
			}
			time.Sleep(3 * time.Second)
		}
	})
}
