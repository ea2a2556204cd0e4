package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/node/peer"
	"truceline/publish/view"
	"truceline/testnet/adversary"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// cast returns Options.Hostile for f randomly chosen seats of n.
func cast(n int, seed uint64, play func(*World, int) node.Tamper) map[int]func(*World, int) node.Tamper {
	out := map[int]func(*World, int) node.Tamper{}
	for _, i := range rand.New(rand.NewPCG(seed, 31)).Perm(n)[:(n-1)/3] {
		out[i] = play
	}
	return out
}

// attack runs a test with f adversaries among 4 nations and, in the full test set, among 7.
func attack(t *testing.T, o Options, play func(*World, int) node.Tamper, run func(*World)) {
	for _, n := range []int{4, 7} {
		if n > 4 && !large() {
			continue
		}
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			forEachSeed(t, func(t *testing.T, seed uint64) {
				o := o
				o.Nations, o.Seed, o.Hostile = n, seed, cast(n, seed, play)
				w := New(t, o)
				w.StartAll()
				w.Ready()
				run(w)
			})
		})
	}
}

// hostile returns the World's adversaries that have type A.
func hostile[A any](w *World) (as []A) {
	for _, s := range w.seats {
		if a, ok := s.tamper.(A); ok {
			as = append(as, a)
		}
	}
	return as
}

// Nations that send different votes to different nations must neither stop nor fork finality. The ledger must convict
// each of them by its own signatures, and no other nation.
func TestVoteEquivocators(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attack(t, Options{}, func(w *World, i int) node.Tamper {
		return adversary.NewEquivocator(w.self(i))
	}, func(w *World) {
		stop := w.Chatter(300 * time.Millisecond)
		time.Sleep(20 * time.Second)
		stop()
		w.expectHonestFinal("while they equivocate")
		for _, e := range hostile[*adversary.Equivocator](w) {
			if e.Said() == 0 {
				w.t.Error("an equivocator has told no lie: this tests nothing")
			}
		}
		w.Wait("every honest node's status to say who is convicted", time.Minute, func() bool {
			for _, i := range w.honest() {
				for k, m := range w.seats[i].node.Network().Members {
					if (m.Misbehaviour > 0) != (w.seats[k].tamper != nil) {
						return false
					}
				}
			}
			return true
		})
		w.End()
		for i, s := range w.seats {
			if got := w.convicted[s.nation]; s.tamper != nil && !slices.Contains(got, treaty.TwoVotes) {
				w.t.Errorf("seat %d, %s, has voted twice and is convicted of %v", i, s.nation, got)
			}
		}
	})
}

// Nations that receive everything and send nothing must not stall the others, even as Raft leader.
func TestSilent(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attack(t, Options{}, func(w *World, i int) node.Tamper { return adversary.NewSilent(w.self(i)) }, func(w *World) {
		w.expectVerdicts(w.Play())
		w.expectHonestFinal("in spite of the silence")
		w.End()
	})
}

// Nations that repeatedly lose power and their stored votes, and then vote differently, must neither fork nor stall the
// others.
func TestAmnesiacs(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attack(t, Options{}, func(w *World, i int) node.Tamper {
		return adversary.NewAmnesiac(w.self(i))
	}, func(w *World) {
		stop := w.Chatter(150 * time.Millisecond)
		for range 4 {
			for i, s := range w.seats {
				if s.tamper != nil {
					time.Sleep(time.Duration(w.rng.Int64N(int64(2 * time.Second))))
					w.PowerCut(i)
					if !w.eraseVotes(i) {
						w.t.Fatal("the votes are no longer stored under the key that eraseVotes knows")
					}
					w.Start(i)
				}
			}
			time.Sleep(3 * time.Second)
		}
		stop()
		w.expectHonestFinal("while they forget")
		for _, a := range hostile[*adversary.Amnesiac](w) {
			if a.Again() == 0 {
				w.t.Error("an amnesiac has not voted again: this tests nothing")
			}
		}
		w.End()
	})
}

// Nations that seal batches but reveal them to at most one other nation must neither prevent nor change the verdict.
func TestWithholders(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	for _, friend := range []bool{false, true} {
		attack(t, Options{}, func(w *World, i int) node.Tamper {
			var k treaty.Nation
			if friend {
				k = w.Net.Nations()[(i+1)%w.opts.Nations]
			}
			return adversary.NewWithholder(w.self(i), k)
		}, func(w *World) {
			w.expectVerdicts(w.Play())
			w.End()
		})
	}
}

// Nations without sensors that copy the digests of others' seals must not prevent the verdict, and must not count among
// its independent witnesses.
func TestCopycats(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attack(t, Options{}, func(w *World, i int) node.Tamper { return adversary.NewCopycat(w.self(i)) }, func(w *World) {
		for _, v := range w.playToHonest() {
			for i, s := range w.seats {
				if s.tamper != nil && slices.Contains(v.Verdict.Independent, s.nation) {
					w.t.Errorf("seat %d, %s, who heard nothing, is an independent witness of verdict %s", i, s.nation,
						v.ID.Short())
				}
			}
		}
		w.End()
	})
}

// Nations without sensors that report others' revealed detections as their own may count as witnesses
// (docs/governments/trust.md#who-can-lie-about-one-event). The verdict must hold without them.
func TestPlagiarists(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attack(t, Options{}, func(w *World, i int) node.Tamper {
		return adversary.NewPlagiarist(w.self(i))
	}, func(w *World) {
		for _, v := range w.playToHonest() {
			own := 0
			for _, i := range w.honest() {
				if slices.Contains(v.Verdict.Independent, w.seats[i].nation) {
					own++
				}
			}
			if need := max(2, treaty.Resilience(own)+1, int(w.Net.Accord.Policy.OneModalityNations)); own < need {
				w.t.Errorf("verdict %s rests on copies: %d nations heard it, it needs %d", v.ID.Short(), own, need)
			}
		}
		w.End()
	})
}

// playToHonest plays the scenario to the honest nations only, checks their verdicts, and returns the breaches.
func (w *World) playToHonest() (breaches []view.Verdict) {
	w.t.Helper()
	var liars []int
	for i, s := range w.seats {
		if s.tamper != nil {
			liars = append(liars, i)
		}
	}
	w.expectVerdicts(w.Play(liars...))
	for _, c := range hostile[interface{ Copied() int64 }](w) {
		if c.Copied() == 0 {
			w.t.Error("nothing was copied: this tests nothing")
		}
	}
	for _, v := range w.Verdicts(w.honest()[0]) {
		if v.Verdict.Outcome == treaty.Breach {
			breaches = append(breaches, v)
		}
	}
	return breaches
}

// Nations that flood the network with records, seals of future windows and random frames must not block other nations'
// records or a verdict.
func TestFlooders(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attack(t, Options{}, func(w *World, i int) node.Tamper {
		return adversary.NewFlooder(w.self(i), 90*time.Second)
	}, func(w *World) {
		w.expectHonestFinal("in the flood")
		w.expectVerdicts(w.Play())
		w.End()
	})
}

// Replayed frames, and records signed with the same keys under another accord, must have no effect.
func TestReplayers(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attack(t, Options{}, func(w *World, i int) node.Tamper {
		r, err := adversary.NewReplayer(w.self(i))
		if err != nil {
			t.Fatal(err)
		}
		return r
	}, func(w *World) {
		w.expectVerdicts(w.Play())
		w.expectHonestFinal("in spite of the echoes")
		w.End()
	})
}

// Some nations' clocks are hours fast or slow, and they sign and seal with those times. Ledger time and the verdict
// must follow the honest nations' clocks.
func TestClockLiars(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	for _, off := range []time.Duration{5 * time.Hour, -5 * time.Hour} {
		attack(t, Options{}, func(w *World, i int) node.Tamper {
			if w.opts.Offset == nil {
				w.opts.Offset = map[int]time.Duration{}
			}
			w.opts.Offset[i] = off
			return adversary.All(nil) // the wrong clock is its only attack
		}, func(w *World) {
			w.expectVerdicts(w.Play())
			w.End()
		})
	}
}

// The sensors of hostile nations report one consistent lie: an invented shot, or the true shot moved to the other side.
// No breach may rest on that lie.
func TestFalseOrigin(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	behaved := func(*World, int) node.Tamper { return adversary.All(nil) }
	nothing := func(s *scenario.Scenario) { s.Events = nil }
	otherSide := func(s *scenario.Scenario) { *s = *s.OtherSide() }
	attack(t, Options{}, behaved, func(w *World) {
		w.expectVerdicts(w.playAs(nothing, func(*scenario.Scenario) {}))
		w.End()
	})
	attack(t, Options{}, behaved, func(w *World) {
		w.expectVerdicts(w.playAs(nil, otherSide))
		w.End()
	})
}

// Random, truncated or bit-flipped frames of every class must not stall, crash or mislead any node.
func TestPoison(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attack(t, Options{}, func(w *World, i int) node.Tamper {
		return adversary.NewPoisoner(w.self(i))
	}, func(w *World) {
		w.expectVerdicts(w.Play())
		w.expectHonestFinal("in spite of the poison")
		for _, p := range hostile[*adversary.Poisoner](w) {
			for _, c := range peer.Classes {
				if p.Sent(c) == 0 {
					w.t.Errorf("no poison was sent as %s: this does not cover it", c)
				}
			}
		}
		w.End()
	})
}

// A node that combines several hostile behaviours must not prevent or change the verdict.
func TestComposed(t *testing.T) {
	fullset.Only(t, "one attack by itself; the campaign mixes them")
	t.Parallel()
	attack(t, Options{}, func(w *World, i int) node.Tamper {
		return adversary.All{
			adversary.NewEquivocator(w.self(i)), adversary.NewWithholder(w.self(i), ""),
			adversary.NewPoisoner(w.self(i)),
		}
	}, func(w *World) {
		w.expectVerdicts(w.Play())
		w.End()
	})
}

// expectHonestFinal submits a remark at each honest nation, and fails the test unless each is FINAL within a minute.
func (w *World) expectHonestFinal(text string) {
	w.t.Helper()
	for _, i := range w.honest() {
		w.SubmitFinal(i, text, time.Minute)
	}
}
