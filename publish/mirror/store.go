package mirror

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"

	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/internal/kv"
	"truceline/treaty"
)

// ErrCorrupt means that the copy on this computer is unusable. The next Open deletes it.
var ErrCorrupt = errors.New("the copy of the ledger on this computer is corrupt")

// cacheVariable names the folder of the copies, in place of the user's cache folder. "off" keeps them in memory.
const cacheVariable = "TRUCELINE_CACHE"

const (
	// maxCopies bounds the copies of one log on disk. Each is used by one command at a time.
	maxCopies = 4
	// A copy's folder has its lock, the database, and a marker once that is known to be corrupt.
	databaseName, corruptName = "db.1", "CORRUPT"
	// minFreeBytes is the disk space that a copy leaves free. Pebble cannot report a full disk as an error.
	minFreeBytes = 256 << 20
)

// A store is the database that holds the copy of one log, with its index.
type store struct {
	kv.DB
	dir     string // empty if the database is in memory
	lock    *durable.Lock
	failure atomic.Pointer[error]
}

// openStore opens the first copy of a log that no other command uses. The copy is in memory if no folder is usable.
func openStore(cfg *Config, name treaty.Hash) (s *store, err error) {
	s = new(store)
	if err := s.lockFolder(cfg, name); err != nil {
		fmt.Fprintf(cfg.Notes, "The copy of the ledger is held in memory (%v): set %s to a folder.\n", err,
			cacheVariable)
	}
	if s.dir == "" {
		s.DB, err = kv.OpenCache("", s.fail)
		return s, err
	}
	db, marker := filepath.Join(s.dir, databaseName), filepath.Join(s.dir, corruptName)
	if _, err := os.Stat(marker); err != nil {
		if s.DB, err = kv.OpenCache(db, s.fail); err == nil {
			return s, nil
		}
	}
	s.failure.Store(nil)
	// The marker outlasts the database, or a crash could leave half of that to be taken for a copy.
	if err = errors.Join(os.WriteFile(marker, nil, 0o600), os.RemoveAll(db)); err == nil {
		err = os.Remove(marker)
	}
	if err == nil {
		s.DB, err = kv.OpenCache(db, s.fail)
	}
	if err != nil {
		_ = s.lock.Unlock()
		return nil, exit.Usagef("the copy of the ledger in %s: %w: delete that folder, or set %s to another",
			s.dir, err, cacheVariable)
	}
	return s, nil
}

// lockFolder chooses s.dir. It chooses none for a members' ledger, which must not be left in a cache unasked.
func (s *store) lockFolder(cfg *Config, name treaty.Hash) (err error) {
	base := os.Getenv(cacheVariable)
	switch {
	case base == "off":
		return nil
	case cfg.CheckpointFile != "": // a reader with its own memory must not be bound by what others have seen
		base = cfg.CheckpointFile + ".copy"
		if _, err := os.Stat(filepath.Dir(base)); err != nil {
			return nil // the failure to save the checkpoint is reported
		}
	case cfg.Members:
		return nil
	case base == "":
		if base, err = os.UserCacheDir(); err != nil {
			return err
		}
		base = filepath.Join(base, "truceline")
	}
	kind := "node"
	if cfg.Folder {
		kind = "saved"
	}
	for i := 1; i <= maxCopies; i++ {
		dir := filepath.Join(base, name.String(), fmt.Sprint(kind, "-", i))
		if err = os.MkdirAll(dir, 0o700); err != nil {
			return err
		}
		if s.lock, err = durable.LockDir(dir); err == nil {
			s.dir = dir
		}
		if !errors.Is(err, durable.ErrLocked) {
			return err
		}
	}
	return fmt.Errorf("%d other commands use the copies in %s", maxCopies, base)
}

// fail marks the copy as corrupt. Any goroutine may call it.
func (s *store) fail(cause error) {
	err := exit.Usagef("%w (%s: %.200v): repeat the command, which then makes a new one", ErrCorrupt, s.dir, cause)
	if s.failure.CompareAndSwap(nil, &err) && s.dir != "" {
		_ = os.WriteFile(filepath.Join(s.dir, corruptName), nil, 0o600) // otherwise the next run finds the fault again
	}
}

// err returns an ErrCorrupt once fail has been called.
func (s *store) err() error {
	if err := s.failure.Load(); err != nil {
		return *err
	}
	return nil
}

// checkSpace fails if the disk is nearly full.
func (s *store) checkSpace() error {
	var disk syscall.Statfs_t
	if s.dir == "" || syscall.Statfs(s.dir, &disk) != nil || disk.Bavail*uint64(disk.Bsize) >= minFreeBytes {
		return nil
	}
	return exit.Usagef("the disk of %s is nearly full: free some space, or set %s to a folder on another disk",
		s.dir, cacheVariable)
}

func (s *store) close() {
	_ = s.Close() // whatever is lost is fetched again
	if s.lock != nil {
		_ = s.lock.Unlock()
	}
}
