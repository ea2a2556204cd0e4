package member

import (
	"errors"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/finality"
	"truceline/internal/kv"
	"truceline/node/evidence"
	"truceline/node/finalize"
	"truceline/node/member/internal/database"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// fsckOf checks AUT's store on a disk, or has it repaired.
func fsckOf(t *testing.T, fix *treatytest.Fixture, fs vfs.FS, repair bool) *FsckReport {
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
func openStoreOn(t *testing.T, fs vfs.FS) *pebble.DB {
	t.Helper()
	db, err := pebble.Open("/data/"+database.Name,
		&pebble.Options{FS: fs, FormatMajorVersion: pebble.FormatNewest, Logger: database.QuietLogger{}})
	if err != nil {
		t.Fatal(err)
	}
	return db
}

func evidenceOf(t *testing.T, fix *treatytest.Fixture, db *pebble.DB) *evidence.Store {
	t.Helper()
	cfg := evidence.Config{DB: db, Net: fix.Net, Nation: "AUT", Log: slog.New(slog.DiscardHandler)}
	store, err := evidence.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return store
}

// ours is what the tests of a repair put into AUT's store: a vote, a record and a sensor's batch.
type ours struct {
	voted []byte
	batch treaty.Hash
}

func putOurs(t *testing.T, fix *treatytest.Fixture, fs vfs.FS) (o ours) {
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
	if err := errors.Join(db.Set(finalize.KeyVoted, o.voted, pebble.Sync), db.Flush(), db.Close()); err != nil {
		t.Fatal(err)
	}
	return o
}

// check says what a store has lost of it; votes: whether these should be there.
func (o ours) check(t *testing.T, fix *treatytest.Fixture, fs vfs.FS, votes bool) {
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

// Part of a store is damaged. Would catch a repair after which the nation votes on as if it had never voted, uses a
// record's number twice, or has lost what its sensors heard.
func TestRepairKeepsWhatIsOurs(t *testing.T) {
	fix := treatytest.New(4)
	for _, damaged := range []string{string(finalize.KeyVoted), "lf"} {
		t.Run(damaged, func(t *testing.T) {
			fs := vfs.NewMem()
			o := putOurs(t, fix, fs)
			db := openStoreOn(t, fs)
			if err := errors.Join(db.Set([]byte(damaged), []byte("x"), pebble.Sync), db.Close()); err != nil {
				t.Fatal(err)
			}
			if r := fsckOf(t, fix, fs, false); len(r.Findings) != 1 || r.Backup {
				t.Fatalf("backup mode %v before the repair, findings %+v", r.Backup, r.Findings)
			}
			if r := fsckOf(t, fix, fs, true); !r.Mended() || r.Aside != "/data/store.damaged-1" {
				t.Errorf("%+v", r)
			}
			if r := fsckOf(t, fix, fs, false); len(r.Findings) != 0 || !r.Backup {
				t.Errorf("after the repair: backup mode %v, findings %+v", r.Backup, r.Findings)
			}
			o.check(t, fix, fs, damaged != string(finalize.KeyVoted))
		})
	}
}

// Files are gone without which Pebble takes the folder for a new one, and removes the tables in it. Would catch a start
// that does, a check that changes anything, and a repair that does not find what is left.
func TestNoStartReplacesAStore(t *testing.T) {
	for _, gone := range []string{"marker.manifest.", "marker.format-version.", "marker.", ""} {
		t.Run("no "+gone, func(t *testing.T) {
			fs := vfs.NewMem()
			cfg := loner(t, fs)
			fix := treatytest.New(4)
			n, err := New(cfg)
			if err != nil {
				t.Fatal(err)
			}
			if err := n.close(); err != nil {
				t.Fatal(err)
			}
			o := putOurs(t, fix, fs)
			names, err := fs.List("/data/" + database.Name)
			for _, name := range names {
				if strings.HasPrefix(name, gone) {
					err = errors.Join(err, fs.Remove("/data/"+database.Name+"/"+name))
				}
			}
			if err != nil {
				t.Fatal(err)
			}
			left := files(t, fs, database.Name)
			if n, err := New(cfg); err == nil {
				_ = n.close()
				t.Error("the node starts")
			} else if !strings.Contains(err.Error(), "truceline node fsck --dir D") {
				t.Errorf("it does not say what to do: %v", err)
			}
			if r := fsckOf(t, fix, fs, false); len(r.Findings) != 1 {
				t.Errorf("findings: %+v", r.Findings)
			}
			if now := files(t, fs, database.Name); !maps.Equal(now, left) {
				t.Errorf("a start or a check has changed the store:\n%v\n%v", left, now)
			}
			if r := fsckOf(t, fix, fs, true); !r.Mended() || !r.Backup {
				t.Errorf("repair: %+v", r)
			}
			if aside := files(t, fs, "store.damaged-1"); !maps.Equal(aside, left) {
				t.Errorf("the store was not put aside whole:\n%v\n%v", left, aside)
			}
			if gone != "" {
				o.check(t, fix, fs, true)
			}
			if n, err = New(cfg); err != nil {
				t.Fatal(err)
			}
			if n.backup == nil {
				t.Error("it may sign at once")
			}
			if err := n.close(); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// Would catch a node that does not say why it cannot start on a damaged order, or a repair that does not help.
func TestStartOnADamagedOrder(t *testing.T) {
	fs := vfs.NewMem()
	cfg := loner(t, fs)
	start := func() error {
		n, err := New(cfg)
		if err != nil {
			return err
		}
		return n.close()
	}
	if err := start(); err != nil {
		t.Fatal(err)
	}
	db := openStoreOn(t, fs)
	founding := []byte("rl\x00\x00\x00\x00\x00\x00\x00\x01")
	if err := errors.Join(db.Set(founding, []byte("x"), pebble.Sync), db.Close()); err != nil {
		t.Fatal(err)
	}
	if err := start(); err == nil || !strings.Contains(err.Error(), "truceline node fsck --dir D --repair") {
		t.Errorf("a damaged entry: %v", err)
	}
	if r := fsckOf(t, treatytest.New(4), fs, true); !r.Mended() || r.Backup {
		t.Errorf("%+v", r)
	}
	if err := start(); err != nil {
		t.Errorf("after the repair: %v", err)
	}
}

// files are the sizes of the files in a folder of the data folder, without Pebble's lock.
func files(t *testing.T, fs vfs.FS, folder string) map[string]int64 {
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

// A store belongs to another nation. Would catch a repair that takes its votes away from it.
func TestRepairLeavesAForeignStore(t *testing.T) {
	fix, fs := treatytest.New(4), vfs.NewMem()
	db := openStoreOn(t, fs)
	if _, err := evidence.Open(evidence.Config{DB: db, Net: fix.Net, Nation: "BEL", Log: slog.New(slog.DiscardHandler)}); err != nil {
		t.Fatal(err)
	}
	if err := db.Set([]byte("lf"), []byte("x"), pebble.Sync); err != nil {
		t.Fatal(err)
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	if r := fsckOf(t, fix, fs, true); r.Mended() || r.Aside != "" || len(r.Findings) != 1 {
		t.Errorf("%+v", r)
	}
}
