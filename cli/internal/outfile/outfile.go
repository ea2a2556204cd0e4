// Package outfile writes a command's output to any destination that a shell could write to:
//
//	regular file, or none     written to a temporary file and renamed, so readers see the old bytes or the new
//	symbolic link             its target is written in the same way, and the link stays
//	pipe, terminal, device    written directly, and never replaced
//
// It refuses directories and block devices. Package durable writes the program's own state.
package outfile

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"truceline/internal/durable"
)

// Write writes data to path. It replaces an existing regular file, and keeps that file's mode. If path is a pipe, Write
// waits for a reader until ctx ends.
func Write(ctx context.Context, path string, data []byte, perm fs.FileMode) error {
	t, err := find(path)
	switch {
	case err != nil:
		return fmt.Errorf("write %s: %w", path, err)
	case t.through:
		return writeThrough(ctx, path, data)
	case t.info == nil:
		return durable.WriteFile(t.name, data, perm)
	}
	f, err := os.OpenFile(t.name, os.O_WRONLY, 0) // fail if the file is write-protected, which a rename would ignore
	if err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	if err := f.Close(); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return durable.WriteFile(t.name, data, t.info.Mode().Perm())
}

// Create is like Write, but fails with durable.ErrExists instead of replacing a regular file.
func Create(ctx context.Context, path string, data []byte, perm fs.FileMode) error {
	t, err := find(path)
	switch {
	case err != nil:
		return fmt.Errorf("create %s: %w", path, err)
	case t.through:
		return writeThrough(ctx, path, data)
	}
	return durable.CreateNew(t.name, data, perm)
}

// Read returns the content that Write would replace, of at most limit bytes. It returns nil if path does not exist, or
// is a pipe or device.
func Read(path string, limit int) ([]byte, error) {
	t, err := find(path)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	if t.through || t.info == nil {
		return nil, nil
	}
	return durable.ReadFile(t.name, limit)
}

// target is the destination to which a path resolves.
type target struct {
	name    string      // the path after following all symbolic links
	info    fs.FileInfo // nil if the file does not exist
	through bool        // write directly: it is a pipe, a device or an open descriptor
}

const maxLinks = 40 // the limit of Linux on nested symbolic links

func find(path string) (target, error) {
	if path == "" {
		return target{}, errors.New("it has no name")
	}
	for range maxLinks {
		dir, err := filepath.EvalSymlinks(filepath.Dir(path))
		if err != nil {
			return target{}, err
		}
		path = filepath.Join(dir, filepath.Base(path))
		info, err := os.Lstat(path)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return target{name: path}, nil
		case err != nil:
			return target{}, err
		case strings.HasPrefix(path, "/proc/"): // /dev/stdout or /dev/fd/3: a descriptor that only looks like a link
			return target{name: path, info: info, through: true}, nil
		case info.Mode()&fs.ModeSymlink != 0:
			to, err := os.Readlink(path)
			if err != nil {
				return target{}, err
			}
			if !filepath.IsAbs(to) {
				to = filepath.Join(dir, to)
			}
			path = to
		case info.IsDir():
			return target{}, errors.New("it is a folder: name a file in it")
		case info.Mode()&fs.ModeDevice != 0 && info.Mode()&fs.ModeCharDevice == 0:
			return target{}, errors.New("it is a disk: name a file")
		default:
			return target{name: path, info: info, through: !info.Mode().IsRegular()}, nil
		}
	}
	return target{}, errors.New("its symbolic links lead in a circle")
}

// writeThrough writes directly to a pipe, device or open descriptor. A pipe without a reader blocks, so the write
// runs in a goroutine. If ctx ends first, that goroutine remains until the program exits.
func writeThrough(ctx context.Context, path string, data []byte) error {
	done := make(chan error, 1)
	go func() { done <- writeExisting(path, data) }()
	select {
	case err := <-done:
		if err != nil {
			return fmt.Errorf("write %s: %w", path, err)
		}
		return nil
	case <-ctx.Done():
		return fmt.Errorf("write %s: the reader did not read all of it: %w", path, ctx.Err())
	}
}

func writeExisting(path string, data []byte) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	// If path is standard output or standard error, use that descriptor. Otherwise the program's later output would
	// overwrite these bytes.
	for _, f := range []*os.File{os.Stdout, os.Stderr} {
		if own, err := f.Stat(); err == nil && os.SameFile(own, info) {
			_, err := f.Write(data)
			return err
		}
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Close())
}
