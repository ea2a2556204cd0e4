package fsck

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/cockroachdb/errors/oserror"
	"github.com/cockroachdb/pebble/v2"

	"truceline/consensus/raftlog"
	"truceline/internal/fsck"
	"truceline/internal/kv"
	"truceline/internal/vfsfile"
	"truceline/node/citedevidence"
	"truceline/node/evidence"
	"truceline/node/member/internal/database"
)

// A repair builds the replacement store beside the damaged one:
//
//	store ──data only this nation has──► store.new ──synced, closed──► store.repaired
//	store → store.damaged-1, store.repaired → store
//
// Between the last two renames there is no store. database.Open then refuses to create one, which would lack the votes.
const (
	newName     = "store.new"
	damagedName = "store.damaged-"
	cutName     = "store.cut" // a temporary copy without the corrupt end of the write-ahead logs
)

func (f *checker) path(name string) string { return f.cfg.FS.PathJoin(f.cfg.Dir, name) }

func (f *checker) exists(name string) (bool, error) {
	_, err := f.cfg.FS.Stat(f.path(name))
	if oserror.IsNotExist(err) {
		return false, nil
	}
	return err == nil, err
}

// checkAndRepair checks the store, and applies the least invasive repair.
func (f *checker) checkAndRepair() error {
	exists, err := f.exists(database.Name)
	repaired, err2 := f.exists(database.RepairedName)
	if err = errors.Join(err, err2); err != nil {
		return err
	}
	switch {
	case exists:
		err = f.check()
	case repaired:
		f.out.Add(fsck.Finding{
			Store: database.Name, Key: f.cfg.Dir, Wrong: "a repair was interrupted", Repair: "finish it",
			Backup: true,
		})
	default:
		if _, err := database.Exists(f.cfg.FS, f.cfg.Dir); err != nil {
			f.out.Damaged(database.Name, f.cfg.Dir, "it is gone")
		}
	}
	found := f.out.Findings
	switch {
	case err != nil || !f.cfg.Repair || len(found) == 0 || unrepairable(found[0]):
		return err
	case repaired && !exists:
		f.backup = true
		return f.rename(database.RepairedName, database.Name)
	case f.out.More > 0 || slices.ContainsFunc(found, func(x fsck.Finding) bool { return x.Remove == nil }):
		return f.replace()
	}
	db, err := f.open(database.Name, true)
	if err != nil {
		return err
	}
	b := db.NewBatch()
	for _, x := range found {
		for _, keys := range x.Remove {
			err = errors.Join(err, b.DeleteRange(keys[0], keys[1], nil))
		}
	}
	return errors.Join(err, b.Commit(kv.Sync), f.recoverEvidence(db), db.Close())
}

// check reads every key, and then runs the packages' own checks.
func (f *checker) check() error {
	lock, err := pebble.LockDirectory(f.path(database.Name), f.cfg.FS)
	if err != nil {
		return fmt.Errorf("another process uses this store: stop it first: %w", err)
	}
	if err := lock.Close(); err != nil {
		return err
	}
	exists, err := database.Exists(f.cfg.FS, f.cfg.Dir)
	if err == nil && !exists {
		return nil
	}
	var db kv.DB
	if err == nil {
		db, err = f.open(database.Name, false)
	}
	if err != nil {
		f.out.Damaged(database.Name, "everything", "it cannot be opened: "+firstLine(err))
		return nil
	}
	bad, err := f.scan(db, nil, nil, func(_, _ []byte) error { return nil })
	for _, s := range bad {
		f.out.Damaged(database.Name, s.String(), s.cause)
	}
	if err == nil && len(bad) == 0 {
		err = f.checkStore(db)
	}
	// An unrepairable fault means that the store belongs to another nation or release. Drop the other faults, so that
	// the store is never modified.
	if slices.ContainsFunc(f.out.Findings, unrepairable) {
		f.out.Findings = slices.DeleteFunc(f.out.Findings, func(x fsck.Finding) bool { return !unrepairable(x) })
	}
	return errors.Join(err, db.Close())
}

// replace swaps the store for a new one in backup mode that holds the salvaged data.
func (f *checker) replace() error {
	for _, name := range []string{newName, database.RepairedName, cutName} { // left by an interrupted repair
		if err := f.cfg.FS.RemoveAll(f.path(name)); err != nil {
			return err
		}
	}
	db, err := f.open(newName, true)
	if err != nil {
		return err
	}
	first := f.out.Findings[0]
	_, err = database.MarkBackup(db, fmt.Sprintf("fsck: %s, %s: %s", first.Store, first.Key, first.Wrong))
	if err == nil {
		err = f.salvage(db)
	}
	if err == nil {
		err = f.recoverEvidence(db)
	}
	err = errors.Join(err, db.LogData(nil, kv.Sync), db.Close(), f.cfg.FS.RemoveAll(f.path(cutName)))
	if err != nil {
		return err
	}
	old, err := f.exists(database.Name)
	if err = errors.Join(err, f.rename(newName, database.RepairedName)); err != nil {
		return err
	}
	if old {
		n, err := f.lastDamagedNumber()
		if err != nil {
			return err
		}
		aside := damagedName + strconv.Itoa(n+1)
		if err := f.rename(database.Name, aside); err != nil {
			return err
		}
		f.aside = f.path(aside)
	}
	f.backup = true
	return f.rename(database.RepairedName, database.Name)
}

// lastDamagedNumber returns the highest N among the folders store.damaged-N.
func (f *checker) lastDamagedNumber() (highest int, err error) {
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

// copyBytes bounds the size of one write batch while data is copied to the new store.
const copyBytes = 4 << 20

// salvage copies the data that only this nation has: its votes and its own evidence, cited or not. Unreadable and
// invalid values are skipped, which is safe in backup mode.
func (f *checker) salvage(db kv.DB) error {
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
		return b.Commit(kv.NoSync)
	}
	read := func(from, to []byte, do func(k, v []byte) error) (all bool, err error) {
		bad, err := f.scan(old, from, to, do)
		return len(bad) == 0, err
	}
	copyValid := func(from, to []byte, wrong func(k, v []byte) error) error {
		_, err := read(from, to, func(k, v []byte) error {
			if bytes.Equal(k, database.KeyBackup) || wrong(k, v) != nil {
				return nil
			}
			return set(k, v)
		})
		return err
	}
	from, to := raftlog.StableRange()
	return errors.Join(
		copyValid([]byte{citedevidence.Prefix}, []byte{citedevidence.Prefix + 1}, citedevidence.Sound),
		copyValid([]byte("v"), []byte("w"), f.validateOwnKey), copyValid(from, to, raftlog.CheckStable),
		evidence.Keep(f.evidenceConfig(old), read, set), b.Commit(kv.NoSync), b.Close(), old.Close(),
	)
}

func (f *checker) rename(from, to string) error {
	if err := f.cfg.FS.Rename(f.path(from), f.path(to)); err != nil {
		return err
	}
	return vfsfile.SyncDir(f.cfg.FS, f.cfg.Dir)
}
