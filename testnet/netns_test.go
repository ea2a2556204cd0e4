//go:build linux

package testnet_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/testnet"
)

// Each nation gets its own network namespace, disk and process. The test injects every fault of FAULTS.md in turn,
// under load. After each fault, finality must resume within the stated bound. At the end every acknowledged record must
// be FINAL everywhere, in one ledger that convicts no nation. Would catch failures that the simulator cannot show,
// because they need real kernels, sockets, disks or clocks.
func TestNamespaces(t *testing.T) {
	l := newLab(t, 5, needNamespaces(t))
	l.slow()
	l.expectFinality("slow cables", l.honest)
	stop := l.chatter()
	defer stop()

	victim := l.p.Seats[3]
	l.cut(victim.Nation)
	l.expectFinality("one nation cut off: the others", l.others(victim.Nation))
	l.plug(victim.Nation)
	l.expectFinality("one nation back", l.honest)

	leader := l.leader()
	l.cut(leader.Nation)
	l.expectFinality("the leader of the order cut off: the others", l.others(leader.Nation))
	l.plug(leader.Nation)
	l.expectFinality("the old leader back", l.honest)

	two := []testnet.Seat{l.p.Seats[0], l.p.Seats[1]}
	for _, s := range two {
		l.cut(s.Nation)
	}
	l.expectNoFinality("two of five cut off: nobody has a quorum", l.others(two[0].Nation, two[1].Nation))
	for _, s := range two {
		l.plug(s.Nation)
	}
	l.expectFinality("all together again", l.honest)

	leader = l.leader()
	deaf := l.others(leader.Nation)[0]
	l.mute(leader.Nation, deaf.Nation)
	l.expectFinality("the leader cannot reach one nation: the others", l.others(deaf.Nation))
	l.unmute(leader.Nation, deaf.Nation)
	l.expectFinality("both ways again", l.honest)

	for _, s := range l.others(victim.Nation) {
		l.mute(victim.Nation, s.Nation)
	}
	l.expectFinality("one nation hears all and reaches nobody: the others", l.others(victim.Nation))
	for _, s := range l.others(victim.Nation) {
		l.unmute(victim.Nation, s.Nation)
	}
	l.expectFinality("it is heard again", l.honest)

	l.pauseLeader()
	l.killLeader()
	l.wrongClock()
	l.fullDisk()
	stop()
	l.end()
}

// Like TestNamespaces, but one nation also attacks. Seven nations tolerate f = 2: one is hostile, and one suffers
// faults.
func TestNamespacesHostile(t *testing.T) {
	l := newLab(t, 7, needNamespaces(t), "1=censor:XBO+equivocator")
	l.slow()
	stop := l.chatter()
	defer stop()
	leader := l.leader()
	l.cut(leader.Nation)
	l.expectFinality("the leader of the order cut off: the others", l.others(leader.Nation))
	l.plug(leader.Nation)
	l.expectFinality("the old leader back", l.honest)
	l.pauseLeader()
	l.killLeader()
	stop()
	l.end()
}

// Without root, this test injects those faults of TestNamespaces that need no network namespace.
func TestFaults(t *testing.T) {
	fullset.Only(t, "starts processes")
	if os.Geteuid() == 0 {
		t.Skip("TestNamespaces does the same and more, as root")
	}
	l := newLab(t, 5, "")
	stop := l.chatter()
	defer stop()
	l.pauseLeader()
	l.killLeader()
	l.wrongClock()
	stop()
	l.end()
}

// pauseLeader suspends the leader for ten election timeouts, and resumes it. It must then accept the new leader.
func (l *lab) pauseLeader() {
	l.t.Helper()
	s := l.leader()
	must(l.t, l.p.Pause(s))
	began := time.Now()
	l.expectFinality("the leader held still: the others", l.others(s.Nation))
	for time.Since(began) < 10*labHeartbeat {
		wait(l.t.Context())
	}
	must(l.t, l.p.Resume(s))
	l.expectFinality("it goes on", l.honest)
}

// killLeader kills the leader under load, and restarts it.
func (l *lab) killLeader() {
	l.t.Helper()
	s := l.leader()
	must(l.t, l.p.Kill(l.t.Context(), s))
	l.expectFinality("the leader killed: the others", l.others(s.Nation))
	must(l.t, l.p.Restart(l.t.Context(), s))
	l.expectFinality("it starts again", l.honest)
}

// wrongClock sets one nation's clock 7 s ahead for the rest of the test.
func (l *lab) wrongClock() {
	l.t.Helper()
	s := l.honest[len(l.honest)-1]
	must(l.t, l.p.Stop(l.t.Context(), s))
	file := filepath.Join(s.Dir, testnet.NodeName)
	b, err := os.ReadFile(file)
	must(l.t, err)
	now := time.Now().UTC()
	b = fmt.Appendf(b, "\nclock: {at: %s, base: %s, speed: 1}\n", now.Format(time.RFC3339Nano),
		now.Add(7*time.Second).Format(time.RFC3339Nano))
	must(l.t, os.WriteFile(file, b, 0o600))
	must(l.t, l.p.Restart(l.t.Context(), s))
	l.expectFinality("a nation whose clock is 7 s ahead", l.honest)
}

// fullDisk fills one nation's small disk. The node must go on while its reserve lasts, and then stop and log the reason.
// Once there is free space, it must restart with all records that it had acknowledged.
func (l *lab) fullDisk() {
	t := l.t
	t.Helper()
	s, err := l.p.Seat(string(smallDisk))
	must(t, err)
	ballast := filepath.Join(s.Dir, testnet.DataName, "ballast")
	fill(t, ballast)
	l.expectFinality("a nation's disk full: it uses its reserve", l.honest)
	began := time.Now()
	for i := 0; l.p.Running(s); i++ {
		fill(t, ballast) // takes the space that the reserve has given up
		if time.Since(began) > time.Minute {
			t.Fatalf("%s still runs on a disk that is full for a minute", s.Nation)
		}
		_, _ = l.remark(s, fmt.Sprintf("%d %s", i, strings.Repeat("x", 1000)))
	}
	l.say("%-60s stopped after %5.1f s", "its reserve spent", time.Since(began).Seconds())
	b, err := os.ReadFile(filepath.Join(s.Dir, "node.log"))
	must(t, err)
	if lines := strings.Split(strings.TrimSpace(string(b)), "\n"); !strings.Contains(lines[len(lines)-1], "no space left") || !strings.Contains(lines[len(lines)-1], "free space") {
		t.Errorf("unexpected last log line of a node whose disk is full: %s", lines[len(lines)-1])
	}
	l.expectFinality("a nation's disk full: the others", l.others(s.Nation))
	must(t, os.Remove(ballast))
	must(t, l.p.Restart(t.Context(), s))
	l.expectFinality("room made, it starts again", l.honest)
}

// fill appends to a file until the disk is full.
func fill(t *testing.T, path string) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	must(t, err)
	defer func() { _ = f.Close() }()
	b := make([]byte, 64<<10)
	for len(b) > 0 {
		if _, err := f.Write(b); errors.Is(err, syscall.ENOSPC) {
			b = b[:len(b)/2]
		} else {
			must(t, err)
		}
	}
}

// expectNoFinality fails the test if entries become FINAL within four rounds, although the given nations lack a quorum.
func (l *lab) expectNoFinality(what string, among []testnet.Seat) {
	t := l.t
	t.Helper()
	ctx := t.Context()
	began := time.Now()
	for time.Since(began) < labRound { // let messages in flight arrive
		wait(ctx)
	}
	before, err := l.seen[among[0].Nation].c.Network(ctx)
	must(t, err)
	for time.Since(began) < 5*labRound {
		wait(ctx)
	}
	after, err := l.seen[among[0].Nation].c.Network(ctx)
	must(t, err)
	if after.Node.CosignedSize > before.Node.CosignedSize {
		t.Errorf("%s, and %s calls %d more entries FINAL", what, among[0].Nation,
			after.Node.CosignedSize-before.Node.CosignedSize)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
