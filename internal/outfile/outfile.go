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

// Write puts data under path, and replaces an ordinary file that is there; it keeps that file's mode. Until somebody
// reads a pipe it waits, for as long as ctx lasts.
func Write(ctx context.Context, path string, data []byte, perm fs.FileMode) error {
	t, err := find(path)
	switch {
	case err != nil:
		return fmt.Errorf("write %s: %w", path, err)
	case t.through:
		return through(ctx, path, data)
	case t.info == nil:
		return durable.WriteFile(t.name, data, perm)
	}
	f, err := os.OpenFile(t.name, os.O_WRONLY, 0) // a file that its owner has protected is not replaced either
	if err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	if err := f.Close(); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return durable.WriteFile(t.name, data, t.info.Mode().Perm())
}

// Create is Write for a document that must not change under its readers: where an ordinary file is, it fails with
// durable.ErrExists.
func Create(ctx context.Context, path string, data []byte, perm fs.FileMode) error {
	t, err := find(path)
	switch {
	case err != nil:
		return fmt.Errorf("create %s: %w", path, err)
	case t.through:
		return through(ctx, path, data)
	}
	return durable.CreateNew(t.name, data, perm)
}

// Read is what Write would replace, of at most limit bytes; nil where nothing is or what is there is written through.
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

// target is what a name stands for.
type target struct {
	name    string      // behind all links
	info    fs.FileInfo // nil: nothing has the name
	through bool        // it is not an ordinary file, or is open already and known by its number only
}

const maxLinks = 40 // as Linux has it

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
		case strings.HasPrefix(path, "/proc/"): // /dev/stdout, /dev/fd/3: a link in its looks only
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
	return target{}, errors.New("its links lead in a circle")
}

// through writes to what is there. A pipe that nobody reads holds its writer up, so that is left to a goroutine: it
// ends with the program if ctx ends first.
func through(ctx context.Context, path string, data []byte) error {
	done := make(chan error, 1)
	go func() { done <- pour(path, data) }()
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

func pour(path string, data []byte) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	// What the program prints goes on behind these bytes, and not over them, only if both go through one descriptor.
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
