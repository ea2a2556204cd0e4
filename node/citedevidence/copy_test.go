package citedevidence

import (
	"bytes"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/kv"
	"truceline/internal/vfsfile"
	"truceline/treaty"
)

// withCopy gives the keeper a second copy on a disk, from its next step on.
func (w *world) withCopy(disk vfs.FS) *Copy {
	must(0, disk.MkdirAll("copy", 0o700))
	w.keeper.cfg.Copy = OpenCopy(disk, "copy", w.f.Net.Digest)
	return w.keeper.cfg.Copy
}

// citeNew seals two detections and has both cited.
func (w *world) citeNew() {
	seal := w.detect(2, false)
	w.cite("AUT", treaty.Ref{Seal: seal}, treaty.Ref{Seal: seal, Index: 1})
	w.finish()
}

// The store goes back to a backup that lacks a cited batch. The loss is named, and the copy repairs it.
func TestCopyRepairsARestoredBackup(t *testing.T) {
	w, second := newWorld(t), vfs.NewMem()
	w.citeNew()
	w.catchUp() // before there is a copy
	w.withCopy(second)
	w.citeNew()
	backup := w.disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: rand.New(rand.NewPCG(1, 2))})
	w.catchUp()

	w.close()
	clear(w.batches)
	w.open(backup)
	w.catchUp()
	w.expect(1, 0, ErrNotKept)
	if len(w.keeper.Lost()) != 1 || w.keeper.Usage().Gone != 1 {
		t.Errorf("without the copy the losses are %v, usage %+v", w.keeper.Lost(), w.keeper.Usage())
	}
	w.withCopy(second)
	w.catchUp()
	w.expect(1, 0, nil)
	w.expect(1, 1, nil)
	if u := w.keeper.Usage(); u.Gone != 0 || u.Batches != 2 || len(w.keeper.Lost()) != 0 {
		t.Errorf("with the copy: %+v", u)
	}
}

// The store and the copy are damaged in different places. Would catch a repair that reports no loss, and a corrupt
// frame that hides the following ones.
func TestRecover(t *testing.T) {
	w, second := newWorld(t), vfs.NewMem()
	c := w.withCopy(second)
	w.citeNew()
	w.citeNew()
	w.catchUp()
	first, last := w.seals[0].Seal, w.seals[1].Seal
	message := messageKey(last.Window, treaty.HashOf(w.message(last.Window, 1)))
	from, _ := rangeOf(message)
	file := must(second.OpenReadWrite(c.fileOf(from), vfs.WriteCategoryUnspecified))
	must(file.WriteAt([]byte{0xff}, int64(frameHeader-2)))
	must(0, file.Close())
	lose := func() {
		must(0, w.db.Delete(message, kv.Sync))
		must(0, w.db.Delete(batchKey(first.Window, first.Digest), kv.Sync))
	}

	lose()
	if _, lost, err := Recover(w.db, nil, 2*time.Second); err != nil || len(lost) != 2 {
		t.Errorf("without the copy: %v, %v", lost, err)
	}
	if restored, lost, err := Recover(w.db, c, 2*time.Second); err != nil || len(lost) != 0 || restored == 0 {
		t.Errorf("with the copy: %d restored, %v, %v", restored, lost, err)
	}
	frames := 0
	must(0, c.read(from, func(_, _ []byte) error { frames++; return nil }))
	w.expect(1, 1, nil)
	if frames != 4 {
		t.Errorf("the copy has %d messages of 4", frames)
	}
}

func TestFailingCopyDoesNotStopTheKeeper(t *testing.T) {
	w, second := newWorld(t), vfs.NewMem()
	w.keeper.cfg.Copy = OpenCopy(second, "unmounted", w.f.Net.Digest)
	w.citeNew()
	w.catchUp()
	w.expect(0, 0, nil)
	if w.keeper.CopyStatus().Problem == "" {
		t.Error("a missing folder is not reported")
	}
}

func FuzzCopy(f *testing.F) {
	k, valid := key(kindCheckpoint, kv.Uint64(1)), frames{}
	from, _ := rangeOf(k)
	valid.add(k, []byte("note"))
	f.Add(valid[string(from)][:20])
	f.Fuzz(func(t *testing.T, garbage []byte) {
		c, found := OpenCopy(vfs.NewMem(), "copy", treaty.Hash{}), false
		must(0, c.fs.MkdirAll(c.dir, 0o700))
		must(0, c.write(frames{string(from): append(bytes.Clone(garbage), valid[string(from)]...)}))
		must(0, c.read(from, func(got, _ []byte) error { found = found || bytes.Equal(got, k); return nil }))
		if !found {
			t.Error("the frame behind the garbage is not read")
		}
	})
}

// Would catch a copy whose files are synced, but not the name of their new folder.
func TestCopySurvivesAPowerCut(t *testing.T) {
	w, second := newWorld(t), vfs.NewCrashableMem()
	c := w.withCopy(second)
	must(0, vfsfile.SyncDir(c.fs, "")) // the operator has made the root long ago
	w.citeNew()
	w.catchUp()
	if files, err := second.CrashClone(vfs.CrashCloneCfg{}).List(c.dir); len(files) == 0 {
		t.Errorf("the copy is empty after a power cut: %v", err)
	}
}

// Would catch a batch that counts once for each citation, and losses that a power cut makes the keeper forget.
func TestLossesCountOnceAndLast(t *testing.T) {
	w := newWorld(t)
	refs := []treaty.Ref{{Seal: w.detect(1, false)}, {Seal: w.detect(1, false)}}
	clear(w.batches)
	w.cite("AUT", refs...)
	w.cite("CZE", refs...)
	w.finish()
	w.catchUp()
	disk := w.disk.CrashClone(vfs.CrashCloneCfg{})
	w.close()
	w.open(disk)
	w.catchUp()
	if lost, u := w.keeper.Lost(), w.keeper.Usage(); len(lost) != 2 || u.Gone != 2 {
		t.Errorf("losses %v, usage %+v", lost, u)
	}
}
