package node

import (
	"archive/tar"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"truceline/internal/durable"
)

// BackupSize is what a backup holds.
type BackupSize struct {
	Files int   `json:"files"`
	Bytes int64 `json:"bytes"`
}

// ErrNotWhole is a backup that is cut off, damaged, or no backup.
var ErrNotWhole = errors.New("this backup is incomplete: take another, or use an older one")

// maxBackupText bounds backup.json and SHA256SUMS: 100,000 files.
const maxBackupText = 16 << 20

func (s *BackupSize) add(more BackupSize) { s.Files, s.Bytes = s.Files+more.Files, s.Bytes+more.Bytes }

// CheckBackup reads a backup to its end, and fails with ErrNotWhole unless every byte is as it was written, and with
// ErrStoreDamaged if the store in it is corrupt. accept may refuse it once it is known whose it is; nil: anybody's will do.
func CheckBackup(r io.Reader, accept func(BackupInfo) error) (BackupInfo, BackupSize, error) {
	return eachBackup(r, func(b BackupInfo) error {
		if accept == nil {
			return nil
		}
		return accept(b)
	}, func(accept func(BackupInfo) error) (BackupInfo, BackupSize, error) {
		var damage error // reported last: the file itself may be damaged, and not the store that it was made from
		about, size, err := readBackup(r, accept, func(h *tar.Header, r io.Reader) error {
			err := checkStoreFile(h.Name, h.Size, r)
			if errors.Is(err, ErrStoreDamaged) {
				damage, err = err, nil
			}
			return err
		})
		return about, size, cmp.Or(err, damage)
	})
}

// eachBackup has read read every accord's backup in a file, and holds them against the first, which names the others.
func eachBackup(
	r io.Reader, accept func(BackupInfo) error,
	read func(accept func(BackupInfo) error) (BackupInfo, BackupSize, error),
) (first BackupInfo, all BackupSize, err error) {
	if first, all, err = read(accept); err != nil {
		return first, all, err
	}
	for _, next := range first.Also {
		_, size, err := read(func(b BackupInfo) error {
			if b.Accord != next || b.Nation != first.Nation {
				return fmt.Errorf("%w (accord %s is missing)", ErrNotWhole, next.Short())
			}
			return accept(b)
		})
		if err != nil {
			return first, all, err
		}
		all.add(size)
	}
	_, err = io.Copy(io.Discard, r) // what fills up the last block, for a reader who keeps it all
	return first, all, err
}

// RestoreBackup puts a backup of one accord into a data folder, which must be empty or missing. It appears there at
// once when all of it is on the disk and found whole.
func RestoreBackup(r io.Reader, data string, accept func(BackupInfo) error) (BackupInfo, BackupSize, error) {
	return RestoreBackups(r, func(b BackupInfo) (string, error) {
		if accept == nil {
			return data, nil
		}
		return data, accept(b)
	})
}

// RestoreBackups puts the backups of all accords in a file into the data folders that place names, or none of them.
// It skips an accord for which place returns "".
func RestoreBackups(
	r io.Reader, place func(BackupInfo) (data string, err error),
) (about BackupInfo, size BackupSize, err error) {
	var done []string
	data := ""
	about, size, err = eachBackup(r, func(b BackupInfo) (err error) {
		data, err = place(b)
		return err
	}, func(accept func(BackupInfo) error) (BackupInfo, BackupSize, error) {
		about, size, err := restoreNext(r, &data, accept)
		if err == nil && data != "" {
			done = append(done, data)
		}
		return about, size, err
	})
	if err != nil {
		for _, d := range done {
			err = errors.Join(err, os.RemoveAll(d))
		}
	}
	return about, size, err
}

// restoreNext restores one accord's backup into the folder that data is once accept has returned.
func restoreNext(
	r io.Reader, data *string, accept func(BackupInfo) error,
) (about BackupInfo, size BackupSize, err error) {
	part := ""
	defer func() {
		if part != "" {
			err = errors.Join(err, os.RemoveAll(part))
		}
	}()
	about, size, err = readBackup(r, func(b BackupInfo) error {
		if err := accept(b); err != nil || *data == "" {
			return err
		}
		switch names, err := os.ReadDir(*data); {
		case err != nil && !errors.Is(err, fs.ErrNotExist):
			return err
		case len(names) > 0:
			return fmt.Errorf("%s is not empty: stop the node and move that folder away", *data)
		}
		part, err = os.MkdirTemp(filepath.Dir(*data), "."+filepath.Base(*data)+".tmp-*")
		return err
	}, func(h *tar.Header, r io.Reader) error {
		if part == "" {
			_, err := io.Copy(io.Discard, r)
			return err
		}
		return restoreFile(part, h, r)
	})
	if err != nil || part == "" {
		return about, size, err
	}
	for _, folder := range []string{"sources", "raw", "store", "."} {
		if err := durable.SyncDir(filepath.Join(part, folder)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return about, size, err
		}
	}
	if err := os.Rename(part, *data); err != nil {
		return about, size, err
	}
	return about, size, durable.SyncDir(filepath.Dir(*data))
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

// readBackup hands over every file of the data folder, and holds all against the sums at the end.
func readBackup(
	r io.Reader, accept func(BackupInfo) error, take func(*tar.Header, io.Reader) error,
) (about BackupInfo, size BackupSize, err error) {
	bad := func(format string, args ...any) error {
		return fmt.Errorf("%w (%s)", ErrNotWhole, fmt.Sprintf(format, args...))
	}
	archive := tar.NewReader(r)
	var sums strings.Builder
	for first := true; ; first = false {
		h, err := archive.Next()
		if err != nil {
			return about, size, bad("it breaks off: %v", err)
		}
		text := func() ([]byte, error) {
			if h.Size > maxBackupText {
				return nil, bad("%s has %d bytes", h.Name, h.Size)
			}
			b, err := io.ReadAll(archive)
			if err != nil {
				return nil, bad("%s: %v", h.Name, err)
			}
			return b, nil
		}
		folder, base := filepath.Split(h.Name)
		switch {
		case h.Typeflag != tar.TypeReg || h.PAXRecords["GNU.sparse.major"] != "" || h.PAXRecords["GNU.sparse.map"] != "": // a few bytes may stand for a full disk
			return about, size, bad("%q is not a file", h.Name)
		case first && h.Name == backupInfoName:
			b, err := text()
			if err != nil {
				return about, size, err
			}
			if err := json.Unmarshal(b, &about); err != nil {
				return about, size, bad("%s: %v", h.Name, err)
			}
			if about.Version != backupVersion {
				return about, size, fmt.Errorf("this backup is of version %d, and this program reads version %d: use the release that took it", about.Version, backupVersion)
			}
			if err := accept(about); err != nil {
				return about, size, err
			}
			fmt.Fprintf(&sums, "%x  %s\n", sha256.Sum256(b), h.Name)
		case first:
			return about, size, bad("it begins with %q", h.Name)
		case h.Name == backupSumsName:
			b, err := text()
			if err != nil {
				return about, size, err
			}
			if string(b) != sums.String() {
				return about, size, bad("its bytes are corrupt")
			}
			if _, err := archive.Next(); !errors.Is(err, io.EOF) {
				return about, size, bad("something follows its end")
			}
			return about, size, nil
		case folder != "sources/" && folder != "raw/" && folder != "store/" || strings.Trim(base, ".") == "":
			return about, size, bad("%q does not belong into it", h.Name)
		default:
			sum := sha256.New()
			if err := take(h, io.TeeReader(archive, sum)); err != nil {
				if errors.Is(err, io.ErrUnexpectedEOF) {
					err = bad("%s breaks off", h.Name)
				}
				return about, size, err
			}
			fmt.Fprintf(&sums, "%x  %s\n", sum.Sum(nil), h.Name)
			size.Files++
			size.Bytes += h.Size
		}
	}
}
