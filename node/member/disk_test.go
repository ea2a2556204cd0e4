package member

import (
	"errors"
	"log/slog"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"truceline/internal/kv"
	"truceline/node/finalize"
	"truceline/node/member/internal/database"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// isolatedConfig returns the configuration of one nation of four, without peers.
func isolatedConfig(t *testing.T, disk vfs.FS) Config {
	t.Helper()
	fix := treatytest.New(4)
	k := fix.Net.Nations()[0]
	ks := fix.Keys[k]
	return Config{
		Settings: Settings{
			Dir: "/data", FS: disk, Net: fix.Net, Nation: k,
			Keys:   Keys{Treaty: ks.Treaty, Cosign: ks.Cosign, Node: ks.Node},
			Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Log: slog.New(slog.DiscardHandler),
		},
	}
}

// fullAfter wraps disk so that it returns ENOSPC after the given number of writes.
func fullAfter(writes int, disk vfs.FS) vfs.FS {
	var left atomic.Int64
	left.Store(int64(writes))
	return errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		switch op.Kind {
		case errorfs.OpCreate, errorfs.OpMkdirAll, errorfs.OpFileWrite, errorfs.OpFilePreallocate, errorfs.OpRename,
			errorfs.OpLink:
			if left.Add(-1) < 0 {
				return syscall.ENOSPC
			}
		}
		return nil
	}))
}

// The disk fills up at each write of a start in turn. Would catch a node that panics, hangs, wrongly reports
// corruption, or does not start normally once space is free.
func TestStartOnAFullDisk(t *testing.T) {
	// Only the process dies, so unsynced data survives.
	kept := vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: rand.New(rand.NewPCG(1, 1))}
	empty := vfs.NewCrashableMem()
	used := empty.CrashClone(kept)
	n, err := New(isolatedConfig(t, used))
	if err != nil {
		t.Fatal(err)
	}
	if err := n.closers.closeAll(); err != nil {
		t.Fatal(err)
	}
	for name, disk := range map[string]*vfs.MemFS{"first": empty, "second": used} {
		for room, err := 0, errors.New("not tried"); err != nil; room++ {
			mem := disk.CrashClone(kept)
			n, err = New(isolatedConfig(t, fullAfter(room, mem)))
			if err == nil {
				_ = n.closers.closeAll()
				if room < 10 {
					t.Errorf("%s start: only %d writes, so the test is vacuous", name, room)
				}
				break
			}
			if !strings.Contains(err.Error(), "no space left") || strings.Contains(err.Error(), "another process") {
				t.Errorf("%s start, full at write %d: %v", name, room, err)
			}
			again, fails := New(isolatedConfig(t, mem.CrashClone(kept)))
			if fails != nil {
				t.Fatalf("%s start, full at write %d, after freeing space: %v", name, room, fails)
			}
			if again.backup != nil {
				t.Errorf("%s start, full at write %d: reopened in backup mode: %s", name, room, again.backup.Reason)
			}
			if err := again.closers.closeAll(); err != nil {
				t.Error(err)
			}
		}
	}
}

// The power fails before each write of a first start. Would catch a node that mistakes the remains for a corrupt or
// copied store.
func TestPowerCutInTheFirstStart(t *testing.T) {
	disk, rng := vfs.NewCrashableMem(), rand.New(rand.NewPCG(1, 1))
	var mu sync.Mutex
	var cuts []*vfs.MemFS
	n, err := New(isolatedConfig(t, errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		switch op.Kind {
		case errorfs.OpCreate, errorfs.OpMkdirAll, errorfs.OpFileWrite, errorfs.OpFileSync,
			errorfs.OpRename, errorfs.OpLink, errorfs.OpRemove:
			mu.Lock()
			defer mu.Unlock()
			cuts = append(cuts, disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: rng.IntN(101), RNG: rng}))
		}
		return nil
	}))))
	if err != nil {
		t.Fatal(err)
	}
	if err := n.closers.closeAll(); err != nil {
		t.Fatal(err)
	}
	if len(cuts) < 10 {
		t.Errorf("only %d power cuts, so the test is vacuous", len(cuts))
	}
	for i, cut := range cuts {
		left := cut.String()
		n, err := New(isolatedConfig(t, cut))
		if err != nil {
			t.Fatalf("cut %d: %v\n%s", i, err, left)
		}
		if n.backup != nil {
			t.Errorf("cut %d: backup mode, %s\n%s", i, n.backup.Reason, left)
		}
		if err := n.closers.closeAll(); err != nil {
			t.Fatal(err)
		}
	}
}

// The disk fills up at each write of a repair in turn. Would catch a repair that hangs, panics, or lets the node vote
// although its earlier votes are lost.
func TestRepairOnAFullDisk(t *testing.T) {
	kept := vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: rand.New(rand.NewPCG(1, 1))}
	disk := vfs.NewCrashableMem()
	cfg := isolatedConfig(t, disk)
	db, err := kv.Open(disk, "/data/"+database.Name)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(db.Set(finalize.KeyVoted, []byte("x"), kv.Sync), db.Close()); err != nil {
		t.Fatal(err)
	}
	repair := func(fs vfs.FS) error {
		done := make(chan error, 1)
		go func() {
			_, err := Fsck(FsckConfig{
				Dir: "/data", FS: fs, Net: cfg.Net, Nation: cfg.Nation, Repair: true,
				Log: cfg.Log,
			})
			done <- err
		}()
		select {
		case err := <-done:
			return err
		case <-time.After(20 * time.Second):
			return errors.New("the repair hangs")
		}
	}
	for room, err := 0, errors.New("not tried"); err != nil; room++ {
		mem := disk.CrashClone(kept)
		if err = repair(fullAfter(room, mem)); err != nil && !strings.Contains(err.Error(), "no space left") {
			t.Fatalf("full at write %d: %v", room, err)
		}
		after := mem.CrashClone(kept)
		if err := repair(after); err != nil {
			t.Fatalf("full at write %d, after freeing space: %v", room, err)
		}
		r, err := Fsck(FsckConfig{Dir: "/data", FS: after, Net: cfg.Net, Nation: cfg.Nation, Log: cfg.Log})
		if err != nil || len(r.Findings) > 0 || !r.Backup {
			t.Errorf("full at write %d, after freeing space: %+v, %v", room, r, err)
		}
	}
}

// The disk fails while the node runs. Would catch a hang, a panic in Pebble, failing flushes that go unreported, and an
// error that floods the log.
func TestFailingDiskEndsTheNode(t *testing.T) {
	create := func(ext string) func(errorfs.Op) bool {
		return func(op errorfs.Op) bool { return op.Kind == errorfs.OpCreate && strings.HasSuffix(op.Path, ext) }
	}
	for _, c := range []struct {
		name  string
		err   error
		fails func(errorfs.Op) bool
		first error // an earlier fatal error
	}{
		{"creating a WAL fails", syscall.EIO, create(".log"), nil},
		{"no space for a table", syscall.ENOSPC, create(".sst"), nil},
		{"creating a table fails", syscall.EIO, create(".sst"), nil},
		{"no space for the manifest", syscall.ENOSPC, func(op errorfs.Op) bool {
			return op.Kind == errorfs.OpFileWrite && strings.Contains(op.Path, "MANIFEST")
		}, nil},
		{"the raw log fails first", syscall.ENOSPC, create(".log"), errors.New("the raw log is full")},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			var bad atomic.Bool
			var logged lineCounter
			cfg := isolatedConfig(t, errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
				if bad.Load() && c.fails(op) {
					return c.err
				}
				return nil
			})))
			cfg.MemTableBytes, cfg.Log = 64<<10, slog.New(slog.NewTextHandler(&logged, nil))
			cfg.FlushPatience = time.Second
			n, err := New(cfg)
			if err != nil {
				t.Fatal(err)
			}
			ended := make(chan error, 1)
			go func() { ended <- n.Run(t.Context(), nil) }()
			bad.Store(true)
			go func() {
				for i := 0; ; i++ {
					if i == 10 && c.first != nil {
						n.fatal.raise(c.first)
					}
					if err := n.db.Set([]byte("test"), make([]byte, 8<<10), kv.Sync); err != nil {
						return
					}
					time.Sleep(time.Millisecond)
				}
			}()
			select {
			case err := <-ended:
				if !strings.Contains(err.Error(), c.err.Error()) ||
					!strings.Contains(err.Error(), "start the node again") {
					t.Errorf("the node stopped with the wrong error: %v", err)
				}
			case <-time.After(20 * time.Second):
				t.Errorf("the node hangs")
			}
			if k := logged.n.Load(); k > 50 {
				t.Errorf("the node logged %d lines, want at most 50", k)
			}
		})
	}
}

// lineCounter counts the lines of a log.
type lineCounter struct{ n atomic.Int64 }

func (l *lineCounter) Write(p []byte) (int, error) {
	l.n.Add(1)
	return len(p), nil
}

// A read fails while the node runs, and the reader takes that for a missing entry. Would catch a node that continues,
// and one that still stores what follows from the mistake.
func TestFailedReadEndsTheNode(t *testing.T) {
	id := treaty.HashOf([]byte("an entry"))
	for name, index := range map[string][]byte{"the disk fails": make([]byte, 8), "the value is malformed": {1}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var bad atomic.Bool
			n, err := New(isolatedConfig(t, errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
				if bad.Load() && op.Kind == errorfs.OpFileReadAt {
					return syscall.EIO
				}
				return nil
			}))))
			if err != nil {
				t.Fatal(err)
			}
			if err := errors.Join(n.db.Set(append([]byte("li"), id[:]...), index, nil), n.db.Flush()); err != nil {
				t.Fatal(err)
			}
			bad.Store(len(index) == 8)
			n.ledger.Find(id)
			var stored atomic.Bool
			err = n.Guard(func() error {
				stored.Store(n.db.Set([]byte("test"), nil, kv.Sync) == nil)
				return nil
			})
			if !StoreFailed(err) || stored.Load() {
				t.Errorf("a write after the failed read: %v, stored %v", err, stored.Load())
			}
			if err := n.Run(t.Context(), nil); !StoreFailed(err) {
				t.Errorf("the node stops with %v", err)
			}
		})
	}
}
