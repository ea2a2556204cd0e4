// Package durable writes small files so that they survive a power cut, either whole or not at all.
//
// When WriteFile or CreateNew returns nil, the bytes and the name are synced. After an error the previous file is
// unchanged. CreateNew never overwrites. ReadKey refuses a secret that other accounts can read, and Lock admits one
// process to a directory.
package durable

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// ErrExists means that CreateNew found an existing file, which it never overwrites.
var ErrExists = errors.New("already exists: key generation never overwrites")

// ErrExposed means that other accounts can read or write a secret file. Its owner must decide whether it is still
// secret.
var ErrExposed = errors.New("secret file is open to other accounts")

// ErrTooLarge means that a file exceeds the caller's size limit.
var ErrTooLarge = errors.New("file too large")

// WriteFile atomically replaces the file at path, so that a reader sees either the old bytes or the new. It writes and
// syncs a temporary file in the same directory, renames it to path, and syncs the directory.
func WriteFile(path string, data []byte, perm fs.FileMode) error {
	dir := filepath.Dir(path)
	tmp, err := stage(dir, path, data, perm)
	if err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	if err := os.Rename(tmp, path); err != nil {
		return fmt.Errorf("write %s: %w", path, errors.Join(err, os.Remove(tmp)))
	}
	if err := SyncDir(dir); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

// CreateNew creates a file that must not exist yet. It hard-links a finished temporary file to path, which fails if
// path exists. Unlike O_EXCL, this never exposes a partly written file. Of two concurrent callers, one gets ErrExists.
func CreateNew(path string, data []byte, perm fs.FileMode) error {
	dir := filepath.Dir(path)
	if _, err := os.Lstat(path); err == nil {
		return fmt.Errorf("create %s: %w", path, ErrExists)
	}
	tmp, err := stage(dir, path, data, perm)
	if err != nil {
		return fmt.Errorf("create %s: %w", path, err)
	}
	err = os.Link(tmp, path)
	if rm := os.Remove(tmp); err == nil {
		err = rm
	}
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("create %s: %w", path, ErrExists)
	}
	if err == nil {
		err = SyncDir(dir)
	}
	if err != nil {
		return fmt.Errorf("create %s: %w", path, err)
	}
	return nil
}

// stage writes data to a new temporary file in dir, syncs it, and returns its name. The name begins with a dot and the
// final name, so that a leftover after a crash is recognizable. Such a file can be deleted.
func stage(dir, path string, data []byte, perm fs.FileMode) (name string, err error) {
	f, err := os.CreateTemp(dir, "."+filepath.Base(path)+".tmp-*")
	if err != nil {
		return "", err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.Remove(f.Name()))
		}
	}()
	// CreateTemp uses mode 0600. Set the final mode before writing. Chmod ignores the umask, so the mode is exact.
	if err = f.Chmod(perm); err == nil {
		_, err = f.Write(data)
	}
	if err == nil {
		err = f.Sync()
	}
	if closeErr := f.Close(); err == nil {
		err = closeErr
	}
	return f.Name(), err
}

// SyncDir syncs a directory, which makes the creation, renaming and removal of its files durable.
func SyncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	err = d.Sync()
	if closeErr := d.Close(); err == nil {
		err = closeErr
	}
	if err != nil {
		return fmt.Errorf("sync directory %s: %w", dir, err)
	}
	return nil
}

// ReadFile reads a file of at most limit bytes.
func ReadFile(path string, limit int) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return readAll(f, path, limit)
}

// ReadKey reads a secret of at most limit bytes. It refuses a file that is not regular, or that its group or others can
// access. It checks and reads the same open file, so the file cannot be swapped in between.
func ReadKey(path string, limit int) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read key: %w", err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, fmt.Errorf("read key: %w", err)
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("read key %s: %w: it is not a plain file", path, ErrExposed)
	}
	if perm := info.Mode().Perm(); perm&0o077 != 0 {
		return nil, fmt.Errorf("read key %s: %w: mode %04o; if nobody else has read it, run: chmod 600 %s",
			path, ErrExposed, perm, path)
	}
	return readAll(f, path, limit)
}

func readAll(f *os.File, path string, limit int) ([]byte, error) {
	b, err := io.ReadAll(io.LimitReader(f, int64(limit)+1))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	if len(b) > limit {
		return nil, fmt.Errorf("read %s: %w: more than %d bytes", path, ErrTooLarge, limit)
	}
	return b, nil
}
