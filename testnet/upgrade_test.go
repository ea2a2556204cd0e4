//go:build linux

package testnet_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/testnet"
	"truceline/testnet/scenario"
)

// Nations upgrade one at a time, and then downgrade one at a time. In each mixture of the two programs, each program
// leads once, a breach becomes FINAL, and all ledgers agree. Would catch a change that forces all nations to upgrade at
// once.
func TestUpgradeOneByOne(t *testing.T) {
	fullset.Only(t, "builds an older program and starts processes")
	before, today := buildCommit(t, fullset.OldestBeside), build(t, ".")
	l := olderLab(t, before)
	for _, to := range []struct{ program, what string }{{today, "upgraded"}, {before, "back at the older program"}} {
		l.p.Program = to.program
		for i, s := range l.honest {
			must(t, l.p.Restart(t.Context(), s))
			l.expectFinality(string(s.Nation)+" is "+to.what, l.honest)
			if changed, others := l.honest[:i+1], l.honest[i+1:]; len(others) > 0 {
				l.forceLeader(others)
				l.expectFinality("one leads who is not "+to.what, l.honest)
				l.forceLeader(changed)
				l.expectBreach()
			}
		}
	}
	l.end()
}

// forceLeader suspends one Raft leader after another, until one of the given nations leads.
func (l *lab) forceLeader(among []testnet.Seat) {
	l.t.Helper()
	ctx, cancel := context.WithTimeout(l.t.Context(), time.Duration(len(l.honest))*l.bound())
	defer cancel()
	for {
		now := l.leader()
		if slices.ContainsFunc(among, func(s testnet.Seat) bool { return s.Nation == now.Nation }) {
			l.say("%s leads", now.Nation)
			return
		}
		must(l.t, l.p.Pause(now))
		for others := l.others(now.Nation); ; {
			v, err := l.seen[others[0].Nation].c.Network(ctx)
			if err == nil && v.Node.Leader != "" && v.Node.Leader != string(now.Nation) {
				break
			}
			if !wait(ctx) {
				must(l.t, l.p.Resume(now))
				l.t.Fatalf("no leader has replaced %s: %+v %v", now.Nation, v.Node, err)
			}
		}
		must(l.t, l.p.Resume(now))
		l.expectFinality(string(now.Nation)+" leads no more", l.honest)
	}
}

// expectBreach plays the scenario's one breach, and fails the test unless every node holds the correct FINAL verdict.
func (l *lab) expectBreach() {
	l.t.Helper()
	r, err := l.s.Scenario(l.t.Context(), l.p.Land)
	if err != nil {
		l.t.Fatal(err)
	}
	l.say("%s", r.Table.Summary())
	if !r.OK() || r.Table.Count[scenario.ResultRight] != 1 {
		l.t.Errorf("the breach is not judged: %s; %v %v", r.Table.Summary(), r.Proofs.Problems, r.Violations)
	}
}

// buildCommit builds the program as it was at a commit.
func buildCommit(t *testing.T, commit string) (program string) {
	t.Helper()
	if !fullset.HasCommit(commit) {
		t.Skip("the older program needs git and the repository's history")
	}
	program, err := fullset.Build(commit, t.TempDir())
	must(t, err)
	return program
}
