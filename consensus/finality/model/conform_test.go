package model

import (
	"slices"
	"testing"

	"truceline/internal/fullset"
	"truceline/treaty"
)

// Along random paths of the model, the real machine must take every step whose justification it receives, and sign
// nothing that the model forbids. Would catch a model of a different protocol, and a machine that is too strict.
func TestMachineFollowsTheModel(t *testing.T) {
	fullset.InCI(t)
	var sum tally
	for seed := range walks() {
		if err := play(seed, false, &sum); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	for k, n := range sum {
		t.Logf("%v: the machines took %d steps of %d", Kind(k), n.took, n.asked)
		if n.took != n.asked || n.asked < int(walks()) {
			t.Errorf("%v: %d steps asked for, %d taken", Kind(k), n.asked, n.took)
		}
	}
}

// The machines also suffer Byzantine messages, repeats, restarts and random timers. The model must allow all their
// statements, and no state may have a conflict. Would catch a machine with a weaker rule than the searched model.
func TestMachineStaysWithinTheModel(t *testing.T) {
	fullset.InCI(t)
	var sum tally
	for seed := range 2 * walks() {
		if err := play(seed, true, &sum); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	for k, n := range sum {
		t.Logf("%v: the machines took %d steps of %d", Kind(k), n.took, n.asked)
		if n.took < int(walks())/2 {
			t.Errorf("%v: only %d steps taken: the noise drowns the walk", Kind(k), n.took)
		}
	}
}

func walks() uint64 {
	if testing.Short() {
		return 60
	}
	return 400
}

// known is a schedule that causes a conflict if a commit carries the cosignature. Nations 0, 1 and 2 are h1, h2 and h3.
var known = []Step{
	{Prepare, 0, 0, 0, V1, NoLock}, // round 0 prepares v by h1 h2 m, only h1 commits
	{Prepare, 1, 0, 0, V1, NoLock},
	{Commit, 0, 0, 0, V1, NoLock},
	{RoundChange, 1, 0, 1, 0, NoLock}, // round 1 prepares v' by h2 h3 m, only h2 commits
	{RoundChange, 2, 0, 1, 0, NoLock},
	{Prepare, 1, 0, 1, V2, NoLock},
	{Prepare, 2, 0, 1, V2, NoLock},
	{Commit, 1, 0, 1, V2, NoLock},
	{RoundChange, 0, 0, 2, 0, 0}, // round 2 prepares v by h1 h3 m, on a lock of round 0; only h3 commits
	{RoundChange, 2, 0, 2, 0, NoLock},
	{Prepare, 0, 0, 2, V1, NoLock},
	{Prepare, 2, 0, 2, V1, NoLock},
	{Commit, 2, 0, 2, V1, NoLock},
	{RoundChange, 1, 0, 3, 0, 1}, // round 3 prepares v' by h1 h2 m, on a lock of round 1; h1 commits
	{RoundChange, 0, 0, 3, 0, 0},
	{Prepare, 0, 0, 3, V2, NoLock},
	{Prepare, 1, 0, 3, V2, NoLock},
	{Commit, 0, 0, 3, V2, NoLock},
}

// The known schedule must be a run of the model, and a shortest one to a conflict. The conflict must arise at its last
// step, and only if commits carry the cosignature. Would catch a model that no longer contains this attack.
func TestKnownSchedule(t *testing.T) {
	for _, rules := range []Rules{{}, {CosignInCommit: true}} {
		m, err := New(Bound{Nations: 4, Heights: 1, Rounds: 4, Rules: rules, Order: Free})
		if err != nil {
			t.Fatal(err)
		}
		s := State{}
		for k, step := range known {
			if !m.Allows(&s, step) {
				t.Fatalf("%+v: step %d, %+v, is not allowed", rules, k+1, step)
			}
			s = m.Take(s, step)
			if c := m.Conflict(&s); (c != "") != (rules.CosignInCommit && k == len(known)-1) {
				t.Errorf("%+v: conflict %q after step %d of %d", rules, c, k+1, len(known))
			}
		}
	}
	m, err := New(Bound{Nations: 4, Heights: 1, Rounds: 4, Rules: Rules{CosignInCommit: true}})
	if err != nil {
		t.Fatal(err)
	}
	if res := m.Search(); len(res.Run) != len(known) {
		t.Errorf("the shortest run has %d steps, the known one %d: %s", len(res.Run), len(known), m.Trace(res.Run))
	}
}

// On the known schedule, and on the shortest one that the search finds, real machines give each value three commits,
// counting the Byzantine nation's. No combination of these commits may verify as a certificate of any round, and no
// honest nation may cosign. Would catch commits that do not bind their round, and a premature cosignature.
func TestKnownScheduleWithMachines(t *testing.T) {
	m, err := New(Bound{Nations: 4, Heights: 1, Rounds: 4, Rules: Rules{CosignInCommit: true}})
	if err != nil {
		t.Fatal(err)
	}
	for name, run := range map[string][]Step{"known": known, "found": m.Search().Run} {
		for liar := range 4 {
			g, err := newStage(liar)
			if err != nil {
				t.Fatal(err)
			}
			if err := g.lead(run); err != nil {
				t.Fatalf("%s, liar %d: %v", name, liar, err)
			}
			tried := 0
			for _, v := range values {
				var sigs []treaty.VoteSig
				for at, vote := range g.votes {
					if at.kind == Commit && Value(at.arg) == v {
						sigs = append(sigs, vote.Sig)
					}
				}
				if len(sigs) != 2 {
					t.Fatalf("%s: %s has %d honest commits, want 2", name, v, len(sigs))
				}
				for r := range 4 {
					msg, err := g.liarVote(Commit, 0, r, v)
					if err != nil {
						t.Fatal(err)
					}
					for claims := range uint64(4) {
						c := &treaty.Certificate{
							Height: 1, Round: claims, Step: treaty.StepCommit,
							Checkpoint: g.checkpoint(0, v),
						}
						c.Sigs = append(slices.Clone(sigs), msg.Vote.Sig)
						bySigner(c)
						if tried++; g.fix.Net.VerifyCertificate(c) == nil {
							t.Errorf("%s: commits of mixed rounds are a certificate of %s in round %d", name, v, claims)
						}
					}
				}
			}
			if err := g.share(); err != nil {
				t.Errorf("%s: %v", name, err)
			}
			if len(g.cosigs) != 0 || tried != 32 {
				t.Errorf("%s: %d honest cosignatures, want none; %d certificates tried", name, len(g.cosigs), tried)
			}
		}
	}
}
