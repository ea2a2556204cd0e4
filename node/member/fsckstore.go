package member

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/cockroachdb/errors/oserror"
	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/raftlog"
	"truceline/internal/fsck"
	"truceline/node/evidence"
	"truceline/node/kept"
)

// Names in a node's data folder. A repair that takes a new store makes it beside the old one:
//
//	store ──what only this nation has──► store.new ──synced, closed──► store.repaired
//	store → store.damaged-1, store.repaired → store
//
// Between the last two renames there is no store, and a node must not found one: it would not know what it has voted.
const (
	storeName   = "store"
	newName     = "store.new"
	mendedName  = "store.repaired"
	damagedName = "store.damaged-"
	cutName     = "store.cut" // for the time of a repair: the store, less what is damaged of its write-ahead logs
)

// firstMarker is the marker of a store's first manifest. Pebble syncs the folder only once it has written both: a power
// cut can leave either alone.
const firstMarker = "marker.manifest.000001.MANIFEST-000001"

// founded reports whether a data folder has a store. Where Pebble does not find a manifest it begins a new store, and
// removes the tables that are there. So it is an error if there was one, but not if the very first start was cut short.
func founded(fs vfs.FS, dir string) (bool, error) {
	store := fs.PathJoin(dir, storeName)
	names, err := fs.List(store)
	if err != nil && !oserror.IsNotExist(err) {
		return false, err
	}
	marked := slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, "marker.manifest.") })
	for _, name := range names {
		if name == "LOCK" || name == "MANIFEST-000001" || name == firstMarker {
			continue
		}
		if !marked {
			return false, fmt.Errorf("the store is damaged: the file marker.manifest.* is missing from %s", store)
		}
		return true, nil
	}
	for _, name := range []string{mendedName, markerName} {
		if _, err := fs.Stat(fs.PathJoin(dir, name)); err == nil {
			return false, fmt.Errorf("the store is missing from %s, although %s exists", dir, name)
		}
	}
	return false, nil
}

func (f *checker) path(name string) string { return f.cfg.FS.PathJoin(f.cfg.Dir, name) }

func (f *checker) exists(name string) (bool, error) {
	_, err := f.cfg.FS.Stat(f.path(name))
	if oserror.IsNotExist(err) {
		return false, nil
	}
	return err == nil, err
}

// store checks the store, and repairs it.
func (f *checker) store() error {
	there, err := f.exists(storeName)
	mended, err2 := f.exists(mendedName)
	if err = errors.Join(err, err2); err != nil {
		return err
	}
	switch {
	case there:
		err = f.check()
	case mended:
		f.out.Add(fsck.Finding{
			Store: storeName, Key: f.cfg.Dir, Wrong: "a repair was interrupted", Repair: "finish it",
			Backup: true,
		})
	default:
		if _, err := founded(f.cfg.FS, f.cfg.Dir); err != nil {
			f.out.Damaged(storeName, f.cfg.Dir, "it is gone")
		}
	}
	found := f.out.Findings
	switch {
	case err != nil || !f.cfg.Repair || len(found) == 0 || hopeless(found[0]):
		return err
	case mended && !there:
		f.backup = true
		return f.rename(mendedName, storeName)
	case f.out.More > 0 || slices.ContainsFunc(found, func(x fsck.Finding) bool { return x.Remove == nil }):
		return f.replace()
	}
	db, err := f.open(storeName, true)
	if err != nil {
		return err
	}
	b := db.NewBatch()
	for _, x := range found {
		for _, keys := range x.Remove {
			err = errors.Join(err, b.DeleteRange(keys[0], keys[1], nil))
		}
	}
	return errors.Join(err, b.Commit(pebble.Sync), f.recoverEvidence(db), db.Close())
}

// check reads all of the store, and what each package keeps in it.
func (f *checker) check() error {
	lock, err := pebble.LockDirectory(f.path(storeName), f.cfg.FS)
	if err != nil {
		return fmt.Errorf("another process uses this store: stop it first: %w", err)
	}
	if err := lock.Close(); err != nil {
		return err
	}
	there, err := founded(f.cfg.FS, f.cfg.Dir)
	if err == nil && !there {
		return nil
	}
	var db *pebble.DB
	if err == nil {
		db, err = f.open(storeName, false)
	}
	if err != nil {
		f.out.Damaged(storeName, "everything", "it cannot be opened: "+firstLine(err))
		return nil
	}
	bad, err := f.scan(db, nil, nil, func(_, _ []byte) error { return nil })
	for _, s := range bad {
		f.out.Damaged(storeName, s.String(), s.why)
	}
	if err == nil && len(bad) == 0 {
		err = f.checkStore(db)
	}
	if slices.ContainsFunc(f.out.Findings, hopeless) { // a store of another nation or release: it stays as it is
		f.out.Findings = slices.DeleteFunc(f.out.Findings, func(x fsck.Finding) bool { return !hopeless(x) })
	}
	return errors.Join(err, db.Close())
}

// replace begins a new store, in backup mode, with what only this nation has, and lets it and the old one change
// places.
func (f *checker) replace() error {
	for _, name := range []string{newName, mendedName, cutName} { // of a repair that was interrupted
		if err := f.cfg.FS.RemoveAll(f.path(name)); err != nil {
			return err
		}
	}
	db, err := f.open(newName, true)
	if err != nil {
		return err
	}
	first := f.out.Findings[0]
	_, err = markBackup(db, fmt.Sprintf("fsck: %s, %s: %s", first.Store, first.Key, first.Wrong))
	if err == nil {
		err = f.keep(db)
	}
	if err == nil {
		err = f.recoverEvidence(db)
	}
	if err = errors.Join(err, db.LogData(nil, pebble.Sync), db.Close(), f.cfg.FS.RemoveAll(f.path(cutName))); err != nil {
		return err
	}
	old, err := f.exists(storeName)
	if err = errors.Join(err, f.rename(newName, mendedName)); err != nil {
		return err
	}
	if old {
		n, err := f.damaged()
		if err != nil {
			return err
		}
		aside := damagedName + strconv.Itoa(n+1)
		if err := f.rename(storeName, aside); err != nil {
			return err
		}
		f.aside = f.path(aside)
	}
	f.backup = true
	return f.rename(mendedName, storeName)
}

// damaged is the highest number of a store that was put aside.
func (f *checker) damaged() (highest int, err error) {
	names, err := f.cfg.FS.List(f.cfg.Dir)
	for _, n := range names {
		if num, ok := strings.CutPrefix(f.cfg.FS.PathBase(n), damagedName); ok {
			if k, err := strconv.Atoi(num); err == nil {
				highest = max(highest, k)
			}
		}
	}
	return highest, err
}

// copyBytes bounds a batch of the copy.
const copyBytes = 4 << 20

// keep copies what only this nation has: what it voted, its own part of the evidence, and what incidents cite of that.
// What cannot be read or is not as it was written stays behind: backup mode makes up for it.
func (f *checker) keep(db *pebble.DB) error {
	old, err := f.openOld()
	if err != nil || old == nil {
		return err
	}
	b := db.NewBatch()
	set := func(k, v []byte) error {
		if err := b.Set(k, v, nil); err != nil || b.Len() < copyBytes {
			return err
		}
		defer b.Reset()
		return b.Commit(pebble.NoSync)
	}
	read := func(from, to []byte, do func(k, v []byte) error) (all bool, err error) {
		bad, err := f.scan(old, from, to, do)
		return len(bad) == 0, err
	}
	copySound := func(from, to []byte, wrong func(k, v []byte) error) error {
		_, err := read(from, to, func(k, v []byte) error {
			if bytes.Equal(k, keyBackup) || wrong(k, v) != nil {
				return nil
			}
			return set(k, v)
		})
		return err
	}
	from, to := raftlog.StableRange()
	return errors.Join(
		copySound([]byte{kept.Prefix}, []byte{kept.Prefix + 1}, kept.Sound),
		copySound([]byte("v"), []byte("w"), f.vote), copySound(from, to, raftlog.CheckStable),
		evidence.Keep(f.evidence(old), read, set), b.Commit(pebble.NoSync), b.Close(), old.Close(),
	)
}

func (f *checker) rename(from, to string) error {
	if err := f.cfg.FS.Rename(f.path(from), f.path(to)); err != nil {
		return err
	}
	dir, err := f.cfg.FS.OpenDir(f.cfg.Dir)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
