package durable

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// LockName is the lock file in a locked directory.
const LockName = "LOCK"

// ErrLocked means that another process has locked the directory. The lock exists because two nodes with the same key
// would contradict each other.
var ErrLocked = errors.New("directory is in use by another process")

// Lock holds a directory for this process until Unlock, or until the process ends in any way.
type Lock struct {
	f *os.File
}

// LockDir locks an existing directory, or fails at once with ErrLocked. The kernel releases a flock when the process
// dies, so a leftover lock file is harmless. The process id in the file serves only for error messages. The lock does
// not protect against a copy of the disk on another machine; see node/backup.go for that.
func LockDir(dir string) (*Lock, error) {
	path := filepath.Join(dir, LockName)
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, fmt.Errorf("lock %s: %w", dir, err)
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		holder, _ := io.ReadAll(io.LimitReader(f, 20)) // for the message only
		f.Close()
		if errors.Is(err, syscall.EWOULDBLOCK) {
			return nil, fmt.Errorf("lock %s: %w (process %s): stop that one, or give this one its own directory",
				dir, ErrLocked, strings.TrimSpace(string(holder)))
		}
		return nil, fmt.Errorf("lock %s: %w", dir, err)
	}
	// Errors in writing the process id are ignored, because only the flock matters.
	if err := f.Truncate(0); err == nil {
		_, _ = f.WriteAt(fmt.Appendf(nil, "%d\n", os.Getpid()), 0)
	}
	return &Lock{f: f}, nil
}

// Locked reports whether a process holds the directory. It briefly takes a shared lock, so a concurrent LockDir may
// fail.
func Locked(dir string) (bool, error) {
	f, err := os.Open(filepath.Join(dir, LockName))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	defer f.Close()
	err = syscall.Flock(int(f.Fd()), syscall.LOCK_SH|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return true, nil
	}
	return false, err
}

// Unlock releases the directory.
func (l *Lock) Unlock() error { return l.f.Close() }
