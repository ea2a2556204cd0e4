//go:build linux

package testnet_test

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/testnet"
	"truceline/testnet/scenarios"
	"truceline/treaty"
)

// lab is a network of real node processes into which tests inject faults. As root, each node runs in its own network
// namespace; otherwise all use loopback.
//
//	root namespace            one of each nation          hub
//	test ──tlnsPIDcI── api ── node ── peer ───────── XAL ── bridge
//
// The test reaches each node over a separate link, so that it can query a nation that is cut off from the others.
type lab struct {
	t      *testing.T
	prefix string // name prefix of the namespaces and mounts; "" on loopback
	p      *testnet.Processes
	s      *testnet.Session
	honest []testnet.Seat
	began  time.Time
	mount  sync.Once

	mu    sync.Mutex
	acked []treaty.Hash // records that a node has acknowledged; guarded by mu
	seen  map[treaty.Nation]*reader
}

// reader tracks the FINAL entries read from one node.
type reader struct {
	c    *testnet.Client
	size uint64
	ids  map[treaty.Hash]bool
}

// reaper is a shell script that removes a test's processes, namespaces and mounts once its standard input closes. It
// runs in its own session, so that it survives a signal that kills the test.
const reaper = `
read -r _
for f in "$1"/*/node.pid; do
  if pid=$(cat "$f") && grep -q -- "$1" "/proc/$pid/cmdline"; then kill -9 "$pid"; fi
done 2>/dev/null
for ns in $(ip netns list 2>/dev/null | cut -d' ' -f1 | grep "^$0-"); do
  for pid in $(ip netns pids "$ns"); do kill -9 "$pid"; done
  while [ -n "$(ip netns pids "$ns")" ]; do sleep 0.05; done
  ip netns del "$ns"
done
grep "^$0 " /proc/mounts | cut -d' ' -f2 | while read -r at; do umount -l "$at"; done
`

// labPrefix begins the names of all namespaces. smallDisk is the nation whose data folder is a small tmpfs.
const (
	labPrefix = "tlns"
	smallDisk = treaty.Nation("XBO")
)

// needNamespaces skips the test if network namespaces are unavailable. Otherwise it removes those of dead test
// processes, and returns this test's name prefix.
func needNamespaces(t *testing.T) string {
	t.Helper()
	fullset.Only(t, "starts processes in network namespaces")
	if os.Geteuid() != 0 {
		t.Skip("network namespaces need root; TestFaults breaks processes without")
	}
	if _, err := exec.LookPath("ip"); err != nil {
		t.Skip("network namespaces need the program ip (iproute2)")
	}
	list, err := exec.CommandContext(t.Context(), "ip", "netns", "list").Output()
	if err != nil {
		t.Skipf("ip netns: %v", err)
	}
	stale := map[string]bool{}
	for f := range strings.FieldsSeq(string(list)) {
		prefix, _, _ := strings.Cut(f, "-")
		pid, err := strconv.Atoi(strings.TrimPrefix(prefix, labPrefix))
		if strings.HasPrefix(prefix, labPrefix) && err == nil && syscall.Kill(pid, 0) != nil {
			stale[prefix] = true
		}
	}
	for prefix := range stale {
		if out, err := exec.CommandContext(t.Context(), "sh", "-c", reaper, prefix).CombinedOutput(); err != nil {
			t.Logf("remove the stale namespaces %s: %v %s", prefix, err, out)
		}
	}
	return fmt.Sprintf("%s%d", labPrefix, os.Getpid())
}

// reap starts the reaper. The test's cleanup triggers it and waits for it.
func reap(t *testing.T, prefix, dir string) {
	t.Helper()
	cmd := exec.Command("sh", "-c", reaper, prefix, dir)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	held, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = held.Close()
		if err := cmd.Wait(); err != nil {
			t.Errorf("taking the namespaces down: %v", err)
		}
	})
}

func run(t *testing.T, argv ...string) {
	t.Helper()
	if out, err := exec.CommandContext(t.Context(), argv[0], argv[1:]...).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v %s", strings.Join(argv, " "), err, out)
	}
}

// newLab builds the program, founds a network, and starts it.
func newLab(t *testing.T, n int, prefix string, adversaries ...string) *lab {
	t.Helper()
	return startLab(t, testnet.UpConfig{Program: build(t, "."), Nations: n, Speed: 1, Adversaries: adversaries}, prefix)
}

// build builds the program from the source tree that contains dir, and returns its path.
func build(t *testing.T, dir string) (program string) {
	t.Helper()
	program = filepath.Join(t.TempDir(), "truceline")
	run(t, "go", "build", "-C", dir, "-o", program, "truceline/cli/truceline")
	return program
}

// startLab founds a network for the scenario "breach", and starts it.
func startLab(t *testing.T, c testnet.UpConfig, prefix string) *lab {
	t.Helper()
	l := &lab{t: t, prefix: prefix, began: time.Now(), seen: map[treaty.Nation]*reader{}}
	land, err := scenarios.Get("breach")
	if err != nil {
		t.Fatal(err)
	}
	c.Dir, c.Land, c.NodeFile = filepath.Join(t.TempDir(), "net"), land, nodeYAML
	reap(t, cmp.Or(prefix, "none"), c.Dir)
	if prefix != "" {
		if out, err := exec.CommandContext(t.Context(), "ip", "netns", "add", l.hub()).CombinedOutput(); err != nil {
			t.Skipf("no network namespace can be had here: %s", bytes.TrimSpace(out))
		}
		run(t, "ip", "-n", l.hub(), "link", "add", "bridge", "type", "bridge")
		run(t, "ip", "-n", l.hub(), "link", "set", "bridge", "up")
		i := 0
		c.Hosts = func(k treaty.Nation) (testnet.Hosts, error) { i++; return l.machine(k, i), nil }
		c.Launch = func(k treaty.Nation) []string {
			if data := filepath.Join(c.Dir, string(k), testnet.DataName); k == smallDisk {
				l.mount.Do(func() {
					must(t, os.Mkdir(data, 0o700))
					run(t, "mount", "-t", "tmpfs", "-o", "size=192m", prefix, data)
				})
			}
			return []string{"ip", "netns", "exec", l.ns(k)}
		}
	}
	if l.p, err = testnet.Up(c); err != nil {
		t.Fatal(err)
	}
	l.join()
	return l
}

// olderLab has an older program found and start a network of four nations for the scenario "breach".
func olderLab(t *testing.T, program string) *lab {
	t.Helper()
	l := &lab{t: t, began: time.Now(), seen: map[treaty.Nation]*reader{}}
	dir := filepath.Join(t.TempDir(), "net")
	reap(t, "none", dir)
	run(t, program, "testnet", "up", "--dir", dir, "--nations", "4", "--scenario", "breach", "--speed", "30")
	var err error
	l.p, err = testnet.Open(dir)
	must(t, err)
	l.p.Program = program
	l.join()
	return l
}

// join waits until the lab's network reaches finality, and registers a cleanup that stops it.
func (l *lab) join() {
	t := l.t
	t.Helper()
	t.Cleanup(func() {
		if err := l.p.Down(context.Background()); err != nil {
			t.Error(err)
		}
		for _, s := range l.p.Seats {
			if t.Failed() {
				showLog(t, s)
			}
		}
	})
	l.s = l.p.Session(testnet.Progress{})
	t.Cleanup(l.s.Close)
	for i, s := range l.p.Seats {
		if s.Hostile == (testnet.Hostile{}) {
			l.honest = append(l.honest, s)
		}
		l.seen[s.Nation] = &reader{c: l.s.Clients[i], ids: map[treaty.Hash]bool{}}
	}
	l.say("started")
	if err := l.s.Join(t.Context()); err != nil {
		t.Fatal(err)
	}
	l.say("all honest take part")
}

func (l *lab) hub() string               { return l.prefix + "-hub" }
func (l *lab) ns(k treaty.Nation) string { return l.prefix + "-" + string(k) }
func (l *lab) addr(k treaty.Nation) string {
	for _, s := range l.p.Seats {
		if s.Nation == k {
			return s.Ports.Hosts.Peer
		}
	}
	return ""
}

// machine creates the i-th nation's namespace with its two links: one to the peers, and one to the test.
func (l *lab) machine(k treaty.Nation, i int) testnet.Hosts {
	t, ns := l.t, l.ns(k)
	h := testnet.Hosts{Peer: fmt.Sprintf("10.98.7.%d", i), API: fmt.Sprintf("198.18.%d.%d", os.Getpid()%250, 4*i+2)}
	run(t, "ip", "netns", "add", ns)
	run(t, "ip", "-n", ns, "link", "set", "lo", "up")
	run(t, "ip", "link", "add", "peer", "netns", ns, "type", "veth", "peer", "name", string(k), "netns", l.hub())
	run(t, "ip", "-n", ns, "addr", "add", h.Peer+"/24", "dev", "peer")
	run(t, "ip", "-n", ns, "link", "set", "peer", "up")
	run(t, "ip", "-n", l.hub(), "link", "set", string(k), "master", "bridge", "up")
	ours := fmt.Sprintf("%sc%d", l.prefix, i)
	run(t, "ip", "link", "add", ours, "type", "veth", "peer", "name", "api", "netns", ns)
	run(t, "ip", "addr", "add", fmt.Sprintf("198.18.%d.%d/30", os.Getpid()%250, 4*i+1), "dev", ours)
	run(t, "ip", "link", "set", ours, "up")
	run(t, "ip", "-n", ns, "addr", "add", h.API+"/30", "dev", "api")
	run(t, "ip", "-n", ns, "link", "set", "api", "up")
	return h
}

// slow adds delay and loss to every link between nations. If the kernel lacks netem, it limits their rate instead.
func (l *lab) slow() {
	l.t.Helper()
	for _, s := range l.p.Seats {
		tc := []string{"tc", "-n", l.ns(s.Nation), "qdisc", "add", "dev", "peer", "root"}
		if exec.CommandContext(l.t.Context(), tc[0],
			append(tc[1:], "netem", "delay", "20ms", "5ms", "loss", "0.5%")...).Run() == nil {
			continue
		}
		run(l.t, append(tc, "tbf", "rate", "20mbit", "burst", "32k", "latency", "50ms")...)
		if s.Nation == l.p.Seats[0].Nation {
			l.t.Log("this kernel has no netem: no delay and loss; every nation's cable carries 20 Mbit/s instead, and drops what is too much")
		}
	}
}

// cut takes a nation's link to its peers down. plug brings it up again.
func (l *lab) cut(k treaty.Nation) { run(l.t, "ip", "-n", l.hub(), "link", "set", string(k), "down") }

func (l *lab) plug(k treaty.Nation) { run(l.t, "ip", "-n", l.hub(), "link", "set", string(k), "up") }

// mute drops the packets from one nation to the given others, until unmute.
func (l *lab) mute(from treaty.Nation, to ...treaty.Nation) {
	for _, k := range to {
		run(l.t, "ip", "-n", l.ns(from), "route", "add", "blackhole", l.addr(k)+"/32")
	}
}

func (l *lab) unmute(from treaty.Nation, to ...treaty.Nation) {
	for _, k := range to {
		run(l.t, "ip", "-n", l.ns(from), "route", "del", "blackhole", l.addr(k)+"/32")
	}
}

// remark submits a remark at a nation's node. On success the node has stored it durably.
func (l *lab) remark(s testnet.Seat, text string) (treaty.Hash, error) {
	ctx, cancel := context.WithTimeout(l.t.Context(), 3*time.Second)
	defer cancel()
	id, err := l.seen[s.Nation].c.Remark(ctx, text)
	if err == nil {
		l.mu.Lock()
		l.acked = append(l.acked, id)
		l.mu.Unlock()
	}
	return id, err
}

// chatter submits remarks at every honest nation until stop is called. Remarks that a node refuses are not tracked.
func (l *lab) chatter() (stop func()) {
	done := make(chan struct{})
	var wg sync.WaitGroup
	for _, s := range l.honest {
		wg.Go(func() {
			tick := time.NewTicker(400 * time.Millisecond)
			defer tick.Stop()
			for i := 0; ; i++ {
				select {
				case <-done:
					return
				case <-tick.C:
					_, _ = l.remark(s, fmt.Sprintf("%s says %d", s.Nation, i))
				}
			}
		})
	}
	return sync.OnceFunc(func() { close(done); wg.Wait() })
}

// read fetches the node's new FINAL entries, and reports whether it succeeded.
func (r *reader) read(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	v, err := r.c.Network(ctx)
	if err != nil || v.Node.CosignedSize < r.size {
		return false
	}
	es, err := r.c.Entries(ctx, r.size, v.Node.CosignedSize, v.Node.CosignedSize)
	if err != nil {
		return false
	}
	for _, e := range es {
		r.ids[treaty.HashOf(e)] = true
	}
	r.size = v.Node.CosignedSize
	return true
}

// The timeouts that PaceFor gives a small network, and the defaults of node.Config.
const (
	labHeartbeat  = 500 * time.Millisecond
	labRound      = time.Second
	labComplain   = 10 * time.Second
	labMaxBackoff = 20 * time.Second // node/peer's maximum dial backoff of 15 s, plus jitter
)

// bound returns the longest time that a record may take to become FINAL. It is D of testnet/sim/inclusion_test.go, with a
// finality round at its maximum length and a second for messages, plus the backoff before a cut-off nation is
// redialled.
func (l *lab) bound() time.Duration {
	f := time.Duration(l.p.Net.F)
	d := time.Second + f*(labComplain+labHeartbeat+time.Second)
	return d + (16+f)*labRound + labMaxBackoff
}

// expectFinality submits a remark at each of the given nations, and fails the test unless all remarks become FINAL at
// all of them within bound.
func (l *lab) expectFinality(what string, among []testnet.Seat) {
	l.t.Helper()
	began := time.Now()
	ctx, cancel := context.WithTimeout(l.t.Context(), l.bound())
	defer cancel()
	var want []treaty.Hash
	for _, s := range among {
		for {
			id, err := l.remark(s, what)
			if err == nil {
				want = append(want, id)
				break
			}
			if !wait(ctx) {
				l.t.Fatalf("%s: %s takes no record within %s: %v", what, s.Nation, l.bound(), err)
			}
		}
	}
	l.awaitFinal(ctx, what, want, among)
	l.say("%-60s FINAL at %d nations after %5.1f s (bound %s)", what, len(among), time.Since(began).Seconds(),
		l.bound())
}

// say logs a line with the time since the test began.
func (l *lab) say(format string, args ...any) {
	l.t.Helper()
	l.t.Logf("%5.1f s  "+format, append([]any{time.Since(l.began).Seconds()}, args...)...)
}

// awaitFinal waits until all wanted records are FINAL at all the given nations, and fails the test if ctx ends first.
func (l *lab) awaitFinal(ctx context.Context, what string, want []treaty.Hash, among []testnet.Seat) {
	l.t.Helper()
	for _, s := range among {
		r := l.seen[s.Nation]
		missing := func() int {
			return len(slices.DeleteFunc(slices.Clone(want), func(id treaty.Hash) bool { return r.ids[id] }))
		}
		for !r.read(ctx) || missing() > 0 {
			if !wait(ctx) {
				v, err := r.c.Network(context.WithoutCancel(ctx))
				l.t.Fatalf("%s: %d of %d records are not FINAL at %s in time: %+v %v", what, missing(), len(want),
					s.Nation, v.Node, err)
			}
		}
	}
}

// wait sleeps briefly. It returns false if ctx has ended.
func wait(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(150 * time.Millisecond):
		return true
	}
}

// others returns the honest nations except the given ones.
func (l *lab) others(but ...treaty.Nation) []testnet.Seat {
	return slices.DeleteFunc(slices.Clone(l.honest), func(s testnet.Seat) bool {
		return slices.Contains(but, s.Nation)
	})
}

// leader returns the Raft leader if it is honest, and otherwise the first honest nation.
func (l *lab) leader() testnet.Seat {
	l.t.Helper()
	for range 100 {
		for _, s := range l.honest {
			v, err := l.seen[s.Nation].c.Network(l.t.Context())
			if at := slices.IndexFunc(l.honest, func(o testnet.Seat) bool { return string(o.Nation) == v.Node.Leader }); err == nil && at >= 0 {
				return l.honest[at]
			}
		}
		if !wait(l.t.Context()) {
			break
		}
	}
	return l.honest[0]
}

// end checks that every acknowledged record is FINAL at every honest nation, that their ledgers agree, and that no
// honest nation is convicted.
func (l *lab) end() {
	t := l.t
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), l.bound())
	defer cancel()
	l.awaitFinal(ctx, "at the end", l.acked, l.honest)
	l.say("at the end, everything that was taken is FINAL")
	in := testnet.Inspection{Net: l.p.Net, Acknowledged: l.acked}
	for _, s := range l.honest {
		ch, err := testnet.HTTPChain(t.Context(), l.seen[s.Nation].c)
		if err != nil {
			t.Fatal(err)
		}
		in.Chains = append(in.Chains, ch)
	}
	for _, v := range testnet.Check(in) {
		t.Errorf("VIOLATION: %s", v)
	}
	convicted := convictedIn(in.Chains[0])
	for _, s := range l.honest {
		if convicted[s.Nation] > 0 {
			t.Errorf("VIOLATION: %s is honest and the ledger convicts it", s.Nation)
		}
	}
	l.say("%d nations, %d honest: %d records taken, all FINAL at all honest; %d entries; convicted %v",
		l.p.Net.N, len(l.honest), len(l.acked), in.Chains[0].Size, convicted)
}

// convictedIn counts the proofs of misbehaviour in a ledger, by accused nation.
func convictedIn(ch testnet.Chain) map[treaty.Nation]int {
	convicted := map[treaty.Nation]int{}
	for e, err := range ch.Entries() {
		if err != nil || treaty.IsDerived(e) {
			continue
		}
		if r, err := treaty.ParseRecord(e); err == nil && r.Misbehaviour != nil {
			convicted[r.Misbehaviour.Accused]++
		}
	}
	return convicted
}
