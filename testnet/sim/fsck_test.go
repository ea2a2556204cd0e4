package sim

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"truceline/internal/fullset"
	"truceline/internal/kv"
	"truceline/node/backup"
	"truceline/node/member"
)

// fsck runs backup.Fsck on fs as the disk of seat i. The node must be down.
func (w *World) fsck(i int, fs vfs.FS, repair bool) *member.FsckReport {
	w.t.Helper()
	r, err := backup.Fsck(backup.FsckConfig{
		Dir: "/data", FS: fs, Net: w.Net, Nation: w.seats[i].nation, Repair: repair,
		Log: slog.New(slog.NewTextHandler(io.Discard, nil)),
	})
	if err != nil {
		w.t.Fatal(err)
	}
	return r
}

// rows formats each finding of a report as one line.
func rows(r *member.FsckReport) (lines []string) {
	for _, f := range r.Findings {
		lines = append(lines, fmt.Sprintf("%s | %s | %s | %s", f.Store, f.Key, f.Wrong, f.Repair))
	}
	return lines
}

// edit opens the store on mem, and commits the batch that change fills.
func edit(t testing.TB, mem *vfs.MemFS, change func(db kv.DB, b kv.Batch)) {
	t.Helper()
	db, err := kv.Open(mem, "/data/store")
	if err != nil {
		t.Fatal(err)
	}
	b := db.NewBatch()
	change(db, b)
	if err := b.Commit(kv.Sync); err != nil {
		t.Fatal(err)
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
}

// nth returns the n-th key with the prefix begin, and its value. A negative n counts from the end.
func nth(t testing.TB, db kv.DB, begin string, n int) (k, v []byte) {
	t.Helper()
	end := []byte(begin)
	end[len(end)-1]++
	it, err := db.NewIter([]byte(begin), end)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = it.Close() }()
	ok := it.First()
	if n < 0 {
		ok = it.Last()
	}
	for ; ok && n > 0; n-- {
		ok = it.Next()
	}
	for ; ok && n < -1; n++ {
		ok = it.Prev()
	}
	if !ok {
		t.Fatalf("there is no such key: %q, %d", begin, n)
	}
	return bytes.Clone(it.Key()), bytes.Clone(it.Value())
}

// flip returns a damage that flips one bit in the value of the n-th key with the prefix begin.
func flip(begin string, n int) func(testing.TB, *vfs.MemFS) {
	return func(t testing.TB, mem *vfs.MemFS) {
		edit(t, mem, func(db kv.DB, b kv.Batch) {
			k, v := nth(t, db, begin, n)
			v[len(v)/2] ^= 4
			_ = b.Set(k, v, nil)
		})
	}
}

// gone returns a damage that deletes the n-th key with the prefix begin.
func gone(begin string, n int) func(testing.TB, *vfs.MemFS) {
	return func(t testing.TB, mem *vfs.MemFS) {
		edit(t, mem, func(db kv.DB, b kv.Batch) {
			k, _ := nth(t, db, begin, n)
			_ = b.Delete(k, nil)
		})
	}
}

// put returns a damage that overwrites the value of the n-th key with the prefix begin.
func put(begin string, n int, v string) func(testing.TB, *vfs.MemFS) {
	return func(t testing.TB, mem *vfs.MemFS) {
		edit(t, mem, func(db kv.DB, b kv.Batch) {
			k, _ := nth(t, db, begin, n)
			_ = b.Set(k, []byte(v), nil)
		})
	}
}

// scratch returns a damage that flips one bit, at offset size/part, of the largest file in folder with the given
// ending.
func scratch(folder, ending string, part int64) func(testing.TB, *vfs.MemFS) {
	return func(t testing.TB, mem *vfs.MemFS) {
		names, err := mem.List(folder)
		if err != nil {
			t.Fatal(err)
		}
		var name string
		var size int64
		for _, n := range names {
			info, err := mem.Stat(folder + "/" + n)
			if err != nil {
				t.Fatal(err)
			}
			if strings.HasSuffix(n, ending) && info.Size() > size {
				name, size = folder+"/"+n, info.Size()
			}
		}
		old, err := mem.Open(name)
		if err != nil {
			t.Fatalf("%s in %v: %v", ending, names, err)
		}
		at := []byte{0}
		if _, err := old.ReadAt(at, size/part); err != nil {
			t.Fatal(err)
		}
		if err := old.Close(); err != nil {
			t.Fatal(err)
		}
		f, err := mem.OpenReadWrite(name, vfs.WriteCategoryUnspecified)
		if err != nil {
			t.Fatal(err)
		}
		at[0] ^= 8
		if _, err := f.WriteAt(at, size/part); err != nil {
			t.Fatal(err)
		}
		if err := f.Sync(); err != nil {
			t.Fatal(err)
		}
	}
}

// lose returns a damage that removes the store's files whose names have the prefix begin.
func lose(begin string) func(testing.TB, *vfs.MemFS) {
	return func(t testing.TB, mem *vfs.MemFS) {
		names, err := mem.List("/data/store")
		for _, n := range names {
			if strings.HasPrefix(n, begin) {
				err = errors.Join(err, mem.Remove("/data/store/"+n))
			}
		}
		dir, err2 := mem.OpenDir("/data/store")
		if err = errors.Join(err, err2); err == nil {
			err = errors.Join(dir.Sync(), dir.Close())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// damages lists the kinds of damage to a node's folder, each to one byte, key or file. Every string in want must appear
// in the findings. backup is true if the repair must create a new store, so that the node starts in backup mode.
var damages = []struct {
	name   string
	do     func(testing.TB, *vfs.MemFS)
	want   []string
	backup bool
}{
	// Damage in the log's last blocks is indistinguishable from a power cut, and TestRestoredFromBackup covers that. So
	// this case damages an early block.
	{"the write-ahead log", func(t testing.TB, mem *vfs.MemFS) {
		edit(t, mem, func(db kv.DB, _ kv.Batch) {
			for range 200 {
				if err := errors.Join(db.Set([]byte("w"), make([]byte, 2000), kv.Sync), db.Delete([]byte("w"), kv.Sync)); err != nil {
					t.Fatal(err)
				}
			}
		})
		scratch("/data/store", ".log", 8)(t, mem)
	}, []string{"store | everything | it cannot be opened"}, true},
	{"an entry", flip("le", 3), []string{"ledger | entry 3 |"}, true},
	{"no entry", gone("le", 2), []string{"ledger | entry 2 |"}, true},
	{"hashes", flip("lh", 5), []string{"ledger | hashes of entry 5 |"}, true},
	{"the index", flip("li", 4), []string{"ledger | index"}, true},
	{"an old certificate", flip("lc", 1), []string{"ledger | certificate"}, true},
	{"the last certificate", flip("lc", -1), []string{"ledger | certificate"}, true},
	{"the final pointer", put("lf", 0, "x"), []string{"ledger | final pointer"}, true},
	{"a cosigned checkpoint", flip("lk", 1), []string{"ledger | cosigned checkpoint"}, true},
	{"the cosigned size", gone("lz", 0), []string{"ledger | cosigned size"}, true},
	{"a gap in the order", gone("rl", 1), []string{"order | entry", "missing"}, false},
	{"an entry of the order, certified", put("rl", 2, "x"), []string{"order | entry"}, false},
	{"an entry of the order, the last", put("rl", -1, "\x02"), []string{"order | entry"}, false},
	{"the term", gone("rsCurrentTerm", 0), []string{"order | CurrentTerm"}, true},
	{"the proof of the view", put("rstruceline/v", 0, "x"), []string{"order | truceline/view"}, false},
	{"a batch", flip("eb", 0), []string{"evidence | batch"}, true},
	{"a batch's window", gone("ew", 0), []string{"evidence | window of batch"}, true},
	{"the schema", put("ev", 0, "x"), []string{"evidence | schema"}, true},
	{"own numbers", gone("el", 0), []string{"evidence | own record numbers"}, true},
	{"votes", put("v/state", 0, "x"), []string{"votes | state"}, true},
	{"no votes", gone("v/state", 0), []string{"votes | state | this node's vote state is missing"}, true},
	{"a cosignature", flip("v/cosigned", 0), []string{"votes | cosigned"}, true},
	{"the observers' index", put("oc", 0, "x"), []string{"observers' index | everything"}, false},
	{"a key of nobody", func(t testing.TB, mem *vfs.MemFS) {
		edit(t, mem, func(_ kv.DB, b kv.Batch) { _ = b.Set([]byte("~1"), nil, nil) })
	}, []string{"store | \"~1\""}, false},
	{"the raw log's checkpoint", scratch("/data/raw", "checkpoint", 2), []string{"raw log | checkpoint"}, false},
	{"a table", scratch("/data/store", ".sst", 2), []string{"store | "}, true},
	{"no store", func(t testing.TB, mem *vfs.MemFS) {
		dir, err := mem.OpenDir("/data")
		if err == nil {
			err = errors.Join(mem.RemoveAll("/data/store"), dir.Sync(), dir.Close())
		}
		if err != nil {
			t.Fatal(err)
		}
	}, []string{"store | /data | it is gone"}, true},
	{"the manifest", lose("MANIFEST"), []string{"store | everything | it cannot be opened"}, true},
	{"the manifest's marker", lose("marker.manifest"), []string{"store | everything | it cannot be opened"}, true},
}

// Fsck must report each kind of damage and nothing else, and a check without repair must not change the disk. After the
// repair no finding may remain. The node must then start, fetch the missing data, sign nothing twice, and end with the
// same ledger as the others.
func TestFsck(t *testing.T) {
	fullset.Only(t, "damage of every kind, one after the other")
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		w.Play()
		w.playing.Wait()
		w.Settle(time.Minute)
		stop := w.Chatter(300 * time.Millisecond)
		defer stop()
		for _, d := range damages {
			w.Stop(3)
			mem := w.seats[3].disk.mem
			if r := w.fsck(3, mem, false); len(r.Findings) > 0 {
				t.Fatalf("before %s: %q", d.name, rows(r))
			}
			d.do(t, mem)
			before := mem.String()
			r := w.fsck(3, mem, false)
			for _, want := range d.want {
				if !strings.Contains(strings.Join(rows(r), "\n"), want) {
					t.Errorf("%s: %q must be among the findings:\n%s", d.name, want, strings.Join(rows(r), "\n"))
				}
			}
			if len(r.Findings) > len(d.want)+1 || mem.String() != before {
				t.Errorf("%s: a check changed the disk, or found %d things where one is wrong:\n%s", d.name,
					len(r.Findings), strings.Join(rows(r), "\n"))
			}
			r = w.fsck(3, mem, true)
			if !r.Repaired || !r.Mended() || d.backup != r.Backup {
				t.Errorf("%s: repaired %v, backup mode %v", d.name, r.Repaired, r.Backup)
			}
			if r := w.fsck(3, mem, false); len(r.Findings) > 0 {
				t.Errorf("%s: after the repair:\n%s", d.name, strings.Join(rows(r), "\n"))
			}
			w.Start(3)
			if d.backup {
				w.awaitReopen(3, 2*time.Minute)
			}
			w.SubmitFinal(3, "repaired: "+d.name, 2*time.Minute)
		}
		stop()
		w.End()
	})
}

// Power cuts alone, at any moment, must cause no finding of fsck.
func TestFsckAfterPowerCuts(t *testing.T) {
	fullset.Only(t, "a power cut at every write")
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		w.Play()
		stop := w.Chatter(100 * time.Millisecond)
		defer stop()
		for range 12 {
			time.Sleep(time.Duration(w.rng.Int64N(int64(3 * time.Second))))
			w.PowerCut(3)
			if r := w.fsck(3, w.seats[3].disk.mem, false); len(r.Findings) > 0 {
				t.Fatalf("after a power cut:\n%s", strings.Join(rows(r), "\n"))
			}
			w.Start(3)
		}
		stop()
		w.End()
	})
}

// The power fails at every step of a repair. A second repair must reach the same result as an uninterrupted one. The
// nation's stored votes must never be missing without backup mode: between the two repairs the node must refuse to
// start, or be in backup mode.
func TestFsckPowerCuts(t *testing.T) {
	fullset.Only(t, "a power cut at every write")
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		w.Stop(3)
		// Flush, so that the store has a table file to damage.
		edit(t, w.seats[3].disk.mem, func(db kv.DB, _ kv.Batch) { _ = db.Flush() })
		base := w.seats[3].disk.mem.CrashClone(vfs.CrashCloneCfg{})
		for _, name := range []string{
			"the write-ahead log", "the last certificate", "votes", "a table", "the manifest's marker", "no store",
		} {
			for _, d := range damages {
				if d.name != name {
					continue
				}
				stride := 1
				if name == "a table" {
					stride = 24 // this case is slow: Pebble takes 6 ms each time to search for the flipped bit
				}
				hurt := base.CrashClone(vfs.CrashCloneCfg{})
				d.do(t, hurt)
				hurt = hurt.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: w.rng})
				whole := hurt.CrashClone(vfs.CrashCloneCfg{})
				want := w.fsck(3, whole, true)
				own := w.ownData(3, whole)
				cuts := 0
				for k := 0; ; k += 1 + w.rng.IntN(stride) {
					c := &cutAt{mem: hurt.CrashClone(vfs.CrashCloneCfg{}), left: k, rng: w.rng}
					w.fsck(3, errorfs.Wrap(c.mem, errorfs.InjectorFunc(c.before)), true)
					if c.after == nil {
						break // the repair has fewer than k steps
					}
					cuts++
					if r := w.fsck(3, c.after, true); want.Backup && !r.Backup {
						t.Fatalf("%s, cut at step %d: %q, and no backup mode", name, k, rows(r))
					}
					if r := w.fsck(3, c.after, false); len(r.Findings) > 0 || want.Backup && !r.Backup {
						t.Fatalf("%s, cut at step %d: backup %v, left after the second repair:\n%s", name, k, r.Backup,
							strings.Join(rows(r), "\n"))
					}
					if left := w.ownData(3, c.after); !slices.Equal(left, own) {
						t.Fatalf("%s, cut at step %d: the nation's own data is\n%q, without the cut\n%q", name, k,
							left, own)
					}
				}
				if cuts < 3 {
					t.Errorf("%s: only %d steps: the test proves nothing", name, cuts)
				}
				t.Logf("%s: cut at %d steps", name, cuts)
			}
		}
		w.End()
	})
}

// cutAt simulates a power cut after left more write operations on a disk.
type cutAt struct {
	mem   *vfs.MemFS
	rng   *rand.Rand
	mu    sync.Mutex
	left  int
	after *vfs.MemFS
}

func (c *cutAt) before(op errorfs.Op) error {
	if kindOf(op) == "" {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.left--; c.left == -1 {
		c.after = c.mem.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: c.rng.IntN(101), RNG: c.rng})
	}
	return nil
}
