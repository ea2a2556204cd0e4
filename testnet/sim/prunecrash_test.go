package sim

import (
	"log/slog"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/node/backup"
)

// tearingFS splits every write at the boundaries of pages, where a killed process may stop. It calls `before` ahead of
// each part, and of each other change of the disk.
type tearingFS struct {
	vfs.FS
	before errorfs.InjectorFunc
}

func newTearingFS(disk vfs.FS, before errorfs.InjectorFunc) tearingFS {
	return tearingFS{errorfs.Wrap(disk, before), before}
}

func (t tearingFS) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := t.FS.Create(name, c)
	return tearingFile{f}, err
}

func (t tearingFS) ReuseForWrite(old, name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := t.FS.ReuseForWrite(old, name, c)
	return tearingFile{errorfs.WrapFile(f, t.before)}, err
}

type tearingFile struct{ vfs.File }

func (f tearingFile) Write(p []byte) (n int, err error) {
	for more := 0; n < len(p) && err == nil; n += more {
		more, err = f.File.Write(p[n:min(len(p), n+4096)])
	}
	return n, err
}

// A whole node is killed, or loses power, at every write of a pruning. Would catch a moment at which the store is
// inconsistent, and an fsck that reports an interrupted write as damage.
func TestFsckAtEveryWriteOfPruning(t *testing.T) {
	fullset.Only(t, "a network that seals every window, and hundreds of checks")
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Accord: quickAging, Archive: true, KeepEntries: 10})
		var mu sync.Mutex
		var cuts []*vfs.MemFS
		var pruning, done bool
		rng := rand.New(rand.NewPCG(seed, 1))
		w.seats[0].nextConfig = func(cfg *node.Config) {
			mem := w.seats[0].disk.mem
			cfg.FS = newTearingFS(cfg.FS, func(op errorfs.Op) error {
				mu.Lock()
				defer mu.Unlock()
				if kindOf(op) == "" || done {
					return nil
				}
				if pruning = pruning || strings.Contains(op.Path, "/tile/"); pruning {
					for _, unsynced := range []int{0, 50, 100} { // a killed process loses nothing that it has written
						cuts = append(cuts, mem.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: unsynced, RNG: rng}))
					}
				}
				return nil
			})
		}
		w.StartAll()
		w.Ready()
		w.Play(3)
		w.Wait("archived", 10*time.Minute, func() bool { return w.seats[0].node.Status().Archive.Archived > 0 })
		flushed := w.seats[0].disk.kinds()["sync manifest"]
		w.Wait("the deletions are flushed", 10*time.Minute, func() bool {
			return w.seats[0].disk.kinds()["sync manifest"] > flushed
		})
		mu.Lock()
		done = true
		mu.Unlock()
		if len(cuts) < 30 {
			t.Fatalf("only %d cuts", len(cuts))
		}
		t.Logf("%d cuts", len(cuts))
		for i, disk := range cuts {
			report, err := backup.Fsck(backup.FsckConfig{
				Dir: "/data", FS: disk, Net: w.Net, Nation: w.seats[0].nation, Log: slog.New(slog.DiscardHandler),
			})
			if err != nil || len(report.Findings) > 0 {
				t.Errorf("cut %d of %d: %+v, %v", i, len(cuts), report, err)
			}
		}
		w.End()
	})
}
