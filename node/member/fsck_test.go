package member

import (
	"errors"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/finality"
	"truceline/internal/kv"
	"truceline/node/evidence"
	"truceline/node/finalize"
	"truceline/node/member/internal/database"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// runFsck checks AUT's store, and optionally repairs it.
func runFsck(t *testing.T, fix *treatytest.Fixture, fs vfs.FS, repair bool) *FsckReport {
	t.Helper()
	r, err := Fsck(FsckConfig{
		Dir: "/data", FS: fs, Net: fix.Net, Nation: "AUT", Repair: repair,
		Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// openStoreOn opens the store on a disk.
func openStoreOn(t *testing.T, fs vfs.FS) kv.DB {
	t.Helper()
	db, err := kv.Open(fs, "/data/"+database.Name)
	if err != nil {
		t.Fatal(err)
	}
	return db
}

func evidenceOf(t *testing.T, fix *treatytest.Fixture, db kv.DB) *evidence.Store {
	t.Helper()
	cfg := evidence.Config{DB: db, Net: fix.Net, Nation: "AUT", Log: slog.New(slog.DiscardHandler)}
	store, err := evidence.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return store
}

// ownData identifies the data that only AUT has: its vote state and a sensor's batch. putOwnData also adds a record.
type ownData struct {
	voted []byte
	batch treaty.Hash
}

func putOwnData(t *testing.T, fix *treatytest.Fixture, fs vfs.FS) (o ownData) {
	t.Helper()
	db := openStoreOn(t, fs)
	store := evidenceOf(t, fix, db)
	var err error
	if o.batch, err = store.PutOwn(&treaty.Batch{
		Accord: fix.Net.Digest, Nation: "AUT", Window: 5, Salt: treaty.Hash{1}, Detections: []treaty.Detection{{
			Sensor: "mic", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeSimulated, TimeSource: treaty.TimeGNSS,
			Time:  treaty.TimeQuantity{Value: treaty.Window(5).End(2 * time.Second).Add(-time.Second), SigmaNs: 1000},
			Pose:  treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 38e7}, SigmaMm: 1000},
			Class: treaty.ClassShot, Confidence: 500_000, Trust: treaty.TrustManual,
			Arrival: &treaty.Arrival{Phase: treaty.PhaseUnknown},
		}},
	}); err != nil {
		t.Fatal(err)
	}
	if _, err := store.NextRecord(func(seq uint64) (*treaty.Record, error) {
		return fix.Signers["AUT"].SignRecord(seq, treatytest.Founded, &treaty.Remark{Text: "one"})
	}); err != nil {
		t.Fatal(err)
	}
	o.voted = (&finality.State{Height: 7}).Encode()
	if err := errors.Join(db.Set(finalize.KeyVoted, o.voted, kv.Sync), db.Flush(), db.Close()); err != nil {
		t.Fatal(err)
	}
	return o
}

// check fails the test if the store has lost any of o. votes selects whether the vote state must be present or gone.
func (o ownData) check(t *testing.T, fix *treatytest.Fixture, fs vfs.FS, votes bool) {
	t.Helper()
	db := openStoreOn(t, fs)
	store := evidenceOf(t, fix, db)
	have, err := store.Has(o.batch)
	if last, _ := store.Last(); last != 1 || !have || err != nil {
		t.Errorf("records up to %d, own batch %v, %v", last, have, err)
	}
	if v, err := kv.Get(db, finalize.KeyVoted); err != nil || slices.Equal(v, o.voted) != votes {
		t.Errorf("votes %x, %v", v, err)
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
}

// Part of a store is corrupt. Would catch a repair after which the nation forgets that it has voted, reuses a sequence
// number, or has lost its own detections.
func TestRepairKeepsOwnData(t *testing.T) {
	fix := treatytest.New(4)
	for _, damaged := range []string{string(finalize.KeyVoted), "lf"} {
		t.Run(damaged, func(t *testing.T) {
			fs := vfs.NewMem()
			o := putOwnData(t, fix, fs)
			db := openStoreOn(t, fs)
			if err := errors.Join(db.Set([]byte(damaged), []byte("x"), kv.Sync), db.Close()); err != nil {
				t.Fatal(err)
			}
			if r := runFsck(t, fix, fs, false); len(r.Findings) != 1 || r.Backup {
				t.Fatalf("backup mode %v before the repair, findings %+v", r.Backup, r.Findings)
			}
			if r := runFsck(t, fix, fs, true); !r.Mended() || r.Aside != "/data/store.damaged-1" {
				t.Errorf("%+v", r)
			}
			if r := runFsck(t, fix, fs, false); len(r.Findings) != 0 || !r.Backup {
				t.Errorf("after the repair: backup mode %v, findings %+v", r.Backup, r.Findings)
			}
			o.check(t, fix, fs, damaged != string(finalize.KeyVoted))
		})
	}
}

// Without its marker files, Pebble treats a store as new and deletes its tables. Would catch a start that allows this,
// a check that writes, and a repair that does not salvage the remaining data.
func TestStartPreservesStoreWithoutMarkers(t *testing.T) {
	for _, gone := range []string{"marker.manifest.", "marker.format-version.", "marker.", ""} {
		t.Run("no "+gone, func(t *testing.T) {
			fs := vfs.NewMem()
			cfg := isolatedConfig(t, fs)
			fix := treatytest.New(4)
			n, err := New(cfg)
			if err != nil {
				t.Fatal(err)
			}
			if err := n.closers.closeAll(); err != nil {
				t.Fatal(err)
			}
			o := putOwnData(t, fix, fs)
			names, err := fs.List("/data/" + database.Name)
			for _, name := range names {
				if strings.HasPrefix(name, gone) {
					err = errors.Join(err, fs.Remove("/data/"+database.Name+"/"+name))
				}
			}
			if err != nil {
				t.Fatal(err)
			}
			left := fileSizes(t, fs, database.Name)
			if n, err := New(cfg); err == nil {
				_ = n.closers.closeAll()
				t.Error("the node started on a damaged store")
			} else if !strings.Contains(err.Error(), "truceline node fsck --dir D") {
				t.Errorf("the error gives no remedy: %v", err)
			}
			if r := runFsck(t, fix, fs, false); len(r.Findings) != 1 {
				t.Errorf("findings: %+v", r.Findings)
			}
			if now := fileSizes(t, fs, database.Name); !maps.Equal(now, left) {
				t.Errorf("a start or a check has changed the store:\n%v\n%v", left, now)
			}
			if r := runFsck(t, fix, fs, true); !r.Mended() || !r.Backup {
				t.Errorf("repair: %+v", r)
			}
			if aside := fileSizes(t, fs, "store.damaged-1"); !maps.Equal(aside, left) {
				t.Errorf("the damaged store was not moved intact:\n%v\n%v", left, aside)
			}
			if gone != "" {
				o.check(t, fix, fs, true)
			}
			if n, err = New(cfg); err != nil {
				t.Fatal(err)
			}
			if n.backup == nil {
				t.Error("the repaired node is not in backup mode")
			}
			if err := n.closers.closeAll(); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// Would catch a corrupt Raft log that stops the node without a remedy, or that fsck cannot repair.
func TestStartWithCorruptRaftLog(t *testing.T) {
	fs := vfs.NewMem()
	cfg := isolatedConfig(t, fs)
	start := func() error {
		n, err := New(cfg)
		if err != nil {
			return err
		}
		return n.closers.closeAll()
	}
	if err := start(); err != nil {
		t.Fatal(err)
	}
	db := openStoreOn(t, fs)
	founding := []byte("rl\x00\x00\x00\x00\x00\x00\x00\x01")
	if err := errors.Join(db.Set(founding, []byte("x"), kv.Sync), db.Close()); err != nil {
		t.Fatal(err)
	}
	if err := start(); err == nil || !strings.Contains(err.Error(), "truceline node fsck --dir D --repair") {
		t.Errorf("a damaged entry: %v", err)
	}
	if r := runFsck(t, treatytest.New(4), fs, true); !r.Mended() || r.Backup {
		t.Errorf("%+v", r)
	}
	if err := start(); err != nil {
		t.Errorf("after the repair: %v", err)
	}
}

// fileSizes returns the size of each file in a subfolder of the data folder, except Pebble's lock.
func fileSizes(t *testing.T, fs vfs.FS, folder string) map[string]int64 {
	t.Helper()
	names, err := fs.List("/data/" + folder)
	sizes := map[string]int64{}
	for _, name := range names {
		info, err := fs.Stat("/data/" + folder + "/" + name)
		if err != nil {
			t.Fatal(err)
		}
		if name != "LOCK" {
			sizes[name] = info.Size()
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return sizes
}

// Would catch a repair that discards the votes in another nation's store.
func TestRepairLeavesAForeignStore(t *testing.T) {
	fix, fs := treatytest.New(4), vfs.NewMem()
	db := openStoreOn(t, fs)
	cfg := evidence.Config{DB: db, Net: fix.Net, Nation: "BEL", Log: slog.New(slog.DiscardHandler)}
	if _, err := evidence.Open(cfg); err != nil {
		t.Fatal(err)
	}
	if err := db.Set([]byte("lf"), []byte("x"), kv.Sync); err != nil {
		t.Fatal(err)
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	if r := runFsck(t, fix, fs, true); r.Mended() || r.Aside != "" || len(r.Findings) != 1 {
		t.Errorf("%+v", r)
	}
}
