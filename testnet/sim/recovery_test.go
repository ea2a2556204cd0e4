package sim

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/node/member"
	"truceline/sensorio"
	"truceline/testnet/adversary"
	"truceline/treaty"
)

// backup stops a nation, copies its disk, and starts it again.
func (w *World) backup(i int) *vfs.MemFS {
	w.t.Helper()
	w.Stop(i)
	copied := w.seats[i].disk.mem.CrashClone(vfs.CrashCloneCfg{})
	w.Start(i)
	return copied
}

// restore cuts the power of seat i, and replaces its disk with a copy of the given one. The node stays down.
func (w *World) restore(i int, disk *vfs.MemFS) {
	w.t.Helper()
	w.PowerCut(i)
	w.note("%s gets an old disk", w.seats[i].nation)
	w.seats[i].disk = w.disk(w.seats[i], disk.CrashClone(vfs.CrashCloneCfg{}))
}

// awaitReopen waits until a node stops with member.ErrAgain, as it does to enter or leave backup mode, and restarts it.
func (w *World) awaitReopen(i int, limit time.Duration) {
	w.t.Helper()
	s := w.seats[i]
	select {
	case err := <-s.done:
		if !errors.Is(err, member.ErrAgain) {
			w.dump()
			w.t.Fatalf("%s: %v", s.nation, err)
		}
	case <-time.After(limit):
		w.dump()
		w.t.Fatalf("%s does not end by itself within %s", s.nation, limit)
	}
	s.mu.Lock()
	s.node = nil
	s.mu.Unlock()
	w.Start(i)
}

func (w *World) problem(i int) string { return w.seats[i].node.Network().Node.Problem }

// A nation is restored from an old disk while the others have continued. It must detect that, sign nothing until it has
// passed everything that it may have signed, and then rejoin. Would catch a node that reuses record numbers, for which
// End would find it convicted.
func TestRestoredFromBackup(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		old := w.backup(3)
		w.Settle(time.Minute)
		for k := range 20 {
			w.Submit(3, fmt.Sprintf("after the backup %d", k))
		}
		w.Settle(time.Minute)
		stop := w.Chatter(300 * time.Millisecond)
		defer stop()
		for range 2 {
			time.Sleep(time.Duration(w.rng.Int64N(int64(8 * time.Second))))
			w.restore(3, old)
			w.Start(3)
			w.awaitReopen(3, time.Minute) // the node detects its old disk, and enters backup mode
			if p := w.problem(3); !strings.Contains(p, "backup mode") {
				t.Errorf("its status says %q", p)
			}
			w.awaitReopen(3, 2*time.Minute) // the node has passed all that it may have signed
			w.SubmitFinal(3, "I may sign again", time.Minute)
		}
		stop()
		w.End()
	})
}

// The flag --from-backup must start backup mode even if the node sees no sign of an old disk. The mode must survive a
// power cut.
func TestFromBackupFlag(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		stop := w.Chatter(300 * time.Millisecond)
		w.PowerCut(2)
		w.seats[2].nextConfig = func(c *node.Config) { c.FromBackup = true }
		w.Start(2)
		w.PowerCut(2)
		w.Start(2)
		if p := w.problem(2); !strings.Contains(p, "backup mode") {
			t.Errorf("its status says %q", p)
		}
		w.awaitReopen(2, 2*time.Minute)
		w.SubmitFinal(2, "I may sign again", time.Minute)
		stop()
		w.End()
	})
}

// A nation in backup mode waits for new certificates, but an idle network creates none. The others must submit records
// for it, or it would wait a minute for each of their heartbeat seals.
func TestRestoredInSilence(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		w.Settle(time.Minute)
		w.PowerCut(2)
		w.seats[2].nextConfig = func(c *node.Config) { c.FromBackup = true }
		w.Start(2)
		began := time.Now()
		w.awaitReopen(2, 20*time.Second)
		t.Logf("it signs again after %s", time.Since(began))
		w.SubmitFinal(2, "I may sign again", time.Minute)
		w.End()
	})
}

// After all nations lose power at once, the network must resume from their disks without an operator.
func TestColdStart(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		stop := w.Chatter(200 * time.Millisecond)
		time.Sleep(5 * time.Second)
		for i := range w.seats {
			w.PowerCut(i)
		}
		w.StartAll()
		w.SubmitFinal(1, "we are back", time.Minute)
		stop()
		w.End()
	})
}

// If all nations are restored at once, no node can learn how far the network had advanced. The network must stand still
// and report why, until the operators agree to resume voting.
func TestAllRestored(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		for i := range w.seats {
			w.Stop(i)
			w.seats[i].nextConfig = func(c *node.Config) { c.FromBackup = true }
		}
		w.StartAll()
		size := w.seats[0].node.Network().Node.FinalSize
		time.Sleep(2 * time.Minute)
		for i, s := range w.seats {
			if v := s.node.Network().Node; v.FinalSize != size || !strings.Contains(v.Problem, "backup mode") {
				t.Errorf("%s has %d entries (%d before) and says %q", s.nation, v.FinalSize, size, v.Problem)
			}
			w.Stop(i)
			s.nextConfig = func(c *node.Config) { c.VoteAnyway = true }
		}
		w.StartAll()
		w.SubmitFinal(1, "the operators have agreed", time.Minute)
		w.End()
	})
}

// twin starts a second node for seat i on the given disk. done receives the node's result when it stops.
func (w *World) twin(i int, disk *vfs.MemFS, tamper node.Tamper) (n *node.Node, done chan error, stop func()) {
	w.t.Helper()
	s := w.seats[i]
	peers := map[treaty.Nation][]string{}
	for _, o := range w.seats {
		if o != s {
			peers[o.nation] = []string{address(o.i)}
		}
	}
	ks := w.keys[s.nation]
	clock, err := sensorio.NewClock(time.Now(), treaty.TimeOf(time.Now()), 1)
	if err != nil {
		w.t.Fatal(err)
	}
	n, err = node.New(node.Config{
		Settings: member.Settings{
			Dir: "/data", FS: disk, Net: w.Net, Nation: s.nation,
			Keys:   node.Keys{Treaty: ks.Treaty, Cosign: ks.Cosign, Node: ks.Node},
			Listen: []string{address(len(w.seats))}, Peers: peers, HostOptions: w.wire.plug(), Timing: timing,
			CacheBytes: 1 << 20, MemTableBytes: 64 << 10, Log: slog.New(slog.NewTextHandler(io.Discard, nil)),
		},
		Clock:  clock,
		Tamper: tamper,
	})
	if err != nil {
		w.t.Fatal(err)
	}
	done = make(chan error, 1)
	ctx, cancel := context.WithCancel(context.Background())
	go func() { done <- n.Run(ctx) }()
	return n, done, cancel
}

// A nation runs two copies of its disk at once, and ignores the warning about a second instance. It therefore votes
// twice and reuses record numbers. The ledger must convict that nation and no other, and no FINAL entry may change.
func TestDiskCloners(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		unheeding := func(w *World, i int) node.Tamper { return adversary.NewUnheeding(w.self(i)) }
		w := New(t, Options{
			Seed: seed, addresses: onlyQUIC, Hostile: map[int]func(*World, int) node.Tamper{3: unheeding},
		})
		w.StartAll()
		w.Ready()
		stop := w.Chatter(300 * time.Millisecond)
		defer stop()
		n, done, cancel := w.twin(3, w.backup(3), unheeding(w, 3))
		for k := range 10 {
			time.Sleep(time.Duration(w.rng.Int64N(int64(8 * time.Second))))
			for _, of := range []*node.Node{n, w.seats[3].node} { // a node that has seen the other's record refuses
				_, _ = of.Member().Submit(t.Context(), &treaty.Remark{Text: fmt.Sprint(k, rand.Text())})
			}
			w.SubmitFinal(k%3, fmt.Sprintf("the others go on %d", k), time.Minute)
		}
		cancel()
		if err := <-done; err != nil {
			t.Logf("the copy ended: %v", err)
		}
		stop()
		w.End()
		if len(w.convicted) != 1 {
			t.Errorf("convicted: %v, want the nation that ran twice", w.convicted)
		}
	})
}

// A copy of a running nation's disk is started on another machine. The copy must sign nothing, and stop with an error
// that states the reason. The network must continue.
func TestCopiedDisk(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, addresses: onlyQUIC})
		w.StartAll()
		w.Ready()
		stop := w.Chatter(300 * time.Millisecond)
		copied := w.backup(2)
		w.SubmitFinal(2, "the first one goes on", time.Minute)
		time.Sleep(10 * time.Second)
		_, done, cancel := w.twin(2, copied, nil)
		defer cancel()
		select {
		case err := <-done:
			if !errors.Is(err, member.ErrElsewhere) && !errors.Is(err, member.ErrAgain) {
				t.Errorf("the copy stopped with %v", err)
			}
			t.Logf("the copy stopped: %v", err)
		case <-time.After(2 * time.Minute):
			t.Error("the copy runs on")
			cancel()
			<-done
		}
		stop()
		w.End()
	})
}
