package backup

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"truceline/internal/durable"
)

// Restore extracts each accord's backup into the data folder that `place` returns for it, which must be empty or
// missing. If `place` returns "", the accord is skipped. A folder appears atomically, after all its files are synced and
// verified. On an error, Restore removes all folders that it has restored.
//
// Unless accessTo is "", the officers and the audit log go into that folder, which must be empty or missing too. It
// gets the layout of a node's folder.
func Restore(
	r io.Reader, place func(Info) (data string, err error), accessTo string,
) (info Info, size Size, err error) {
	var done []string
	data := ""
	info, size, err = eachBackup(r, func(b Info) (err error) {
		data, err = place(b)
		return err
	}, func() { data = accessTo }, func(accept func(Info) error) (Info, Size, error) {
		info, size, err := restoreNext(r, &data, accept)
		if err == nil && data != "" {
			done = append(done, data)
		}
		return info, size, err
	})
	if err != nil {
		for _, d := range done {
			err = errors.Join(err, os.RemoveAll(d))
		}
	}
	return info, size, err
}

// restoreNext extracts the next accord's backup into the folder *data. The caller's `accept` sets *data before any file
// is extracted.
func restoreNext(
	r io.Reader, data *string, accept func(Info) error,
) (info Info, size Size, err error) {
	staging := ""
	defer func() {
		if staging != "" {
			err = errors.Join(err, os.RemoveAll(staging))
		}
	}()
	info, size, err = readBackup(r, func(b Info) error {
		if err := accept(b); err != nil || *data == "" {
			return err
		}
		switch names, err := os.ReadDir(*data); {
		case err != nil && !errors.Is(err, fs.ErrNotExist):
			return err
		case len(names) > 0:
			return fmt.Errorf("%s is not empty: stop the node and move that folder away", *data)
		}
		staging, err = os.MkdirTemp(filepath.Dir(*data), "."+filepath.Base(*data)+".tmp-*")
		return err
	}, func(h *tar.Header, r io.Reader) error {
		if staging == "" {
			_, err := io.Copy(io.Discard, r)
			return err
		}
		return restoreFile(staging, h, r)
	})
	if err != nil || staging == "" {
		return info, size, err
	}
	for _, folder := range slices.Concat(dataFolders, []string{"."}) {
		if err := durable.SyncDir(filepath.Join(staging, folder)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return info, size, err
		}
	}
	_ = os.Remove(*data) // os.Rename refuses even an empty folder, and reports one that remains
	if err := os.Rename(staging, *data); err != nil {
		return info, size, err
	}
	return info, size, durable.SyncDir(filepath.Dir(*data))
}

func restoreFile(dir string, h *tar.Header, r io.Reader) error {
	name := filepath.Join(dir, h.Name)
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, r)
	return errors.Join(err, f.Sync(), f.Close(), os.Chtimes(name, time.Time{}, h.ModTime))
}
