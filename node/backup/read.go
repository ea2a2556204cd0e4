package backup

import (
	"archive/tar"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"truceline/node/access"
	"truceline/node/inquiry/exhibitstore"
)

// Size counts the data files in a backup.
type Size struct {
	Files int   `json:"files"`
	Bytes int64 `json:"bytes"`
}

func (s *Size) add(more Size) { s.Files, s.Bytes = s.Files+more.Files, s.Bytes+more.Bytes }

// ErrIncomplete means that a file is truncated, corrupt, or not a backup.
var ErrIncomplete = errors.New("this backup is incomplete: take another, or use an older one")

// dataFolders are the folders that a backup may contain.
var dataFolders = []string{"sources", "raw", "store", exhibitstore.Folder, access.Folder}

// maxText limits the size of backup.json and SHA256SUMS. It allows for 100,000 files.
const maxText = 16 << 20

// Check reads a whole backup. It returns ErrIncomplete unless every checksum matches, and ErrStoreCorrupt if the store
// in the backup is corrupt. If `accept` is not nil, Check calls it with each accord's Info, and an error from `accept`
// rejects the backup.
func Check(r io.Reader, accept func(Info) error) (Info, Size, error) {
	return eachBackup(r, func(b Info) error {
		if accept == nil {
			return nil
		}
		return accept(b)
	}, func() {}, func(accept func(Info) error) (Info, Size, error) {
		var damage error // reported last, because a corrupt backup file also looks like a corrupt store
		info, size, err := readBackup(r, accept, func(h *tar.Header, r io.Reader) error {
			err := checkStoreFile(h.Name, h.Size, r)
			if errors.Is(err, ErrStoreCorrupt) {
				damage, err = err, nil
			}
			return err
		})
		return info, size, cmp.Or(err, damage)
	})
}

// eachBackup calls `read` for each accord's backup, and checks each backup against the list of accords in the first
// backup. If the archive of the officers and the audit log follows, eachBackup calls beforeAccess and then reads that
// archive too.
func eachBackup(
	r io.Reader, accept func(Info) error, beforeAccess func(),
	read func(accept func(Info) error) (Info, Size, error),
) (first Info, all Size, err error) {
	if first, all, err = read(accept); err != nil {
		return first, all, err
	}
	for _, next := range first.Also {
		_, size, err := read(func(b Info) error {
			if b.Accord != next || b.Nation != first.Nation {
				return fmt.Errorf("%w (accord %s is missing)", ErrIncomplete, next.Short())
			}
			return accept(b)
		})
		if err != nil {
			return first, all, err
		}
		all.add(size)
	}
	if first.Access {
		beforeAccess()
		if _, _, err := read(func(b Info) error {
			if !b.Accord.IsZero() || b.Nation != first.Nation {
				return incomplete("the officers and the audit log are missing")
			}
			first.Settings = b.Settings
			return nil
		}); err != nil {
			return first, all, err
		}
	}
	_, err = io.Copy(io.Discard, r) // consume the padding, because the caller may be copying r
	return first, all, err
}

func incomplete(format string, args ...any) error {
	return fmt.Errorf("%w (%s)", ErrIncomplete, fmt.Sprintf(format, args...))
}

// readBackup reads one accord's archive. It calls `visit` for each data file, and verifies the checksums at the end.
func readBackup(
	r io.Reader, accept func(Info) error, visit func(*tar.Header, io.Reader) error,
) (info Info, size Size, err error) {
	archive := &reader{tar: tar.NewReader(r)}
	info, err = archive.readInfo()
	if err != nil {
		return info, size, err
	}
	if err := accept(info); err != nil {
		return info, size, err
	}
	for {
		h, err := archive.next()
		if err != nil {
			return info, size, err
		}
		if h.Name == sumsName {
			return info, size, archive.verifySums(h)
		}
		if err := archive.readData(h, visit); err != nil {
			return info, size, err
		}
		size.add(Size{Files: 1, Bytes: h.Size})
	}
}

// A reader reads the files of one archive and accumulates their checksums.
type reader struct {
	tar  *tar.Reader
	sums strings.Builder
}

// next returns the next file's header. It rejects sparse files, in which a few bytes can expand to fill a disk.
func (r *reader) next() (*tar.Header, error) {
	h, err := r.tar.Next()
	if err != nil {
		return nil, incomplete("it is truncated: %v", err)
	}
	if h.Typeflag != tar.TypeReg || h.PAXRecords["GNU.sparse.major"] != "" || h.PAXRecords["GNU.sparse.map"] != "" {
		return nil, incomplete("%q is not a regular file", h.Name)
	}
	return h, nil
}

func (r *reader) readText(h *tar.Header) ([]byte, error) {
	if h.Size > maxText {
		return nil, incomplete("%s has %d bytes", h.Name, h.Size)
	}
	b, err := io.ReadAll(r.tar)
	if err != nil {
		return nil, incomplete("%s: %v", h.Name, err)
	}
	return b, nil
}

func (r *reader) readInfo() (info Info, err error) {
	h, err := r.next()
	if err != nil {
		return info, err
	}
	if h.Name != infoName {
		return info, incomplete("it begins with %q", h.Name)
	}
	b, err := r.readText(h)
	if err != nil {
		return info, err
	}
	if err := json.Unmarshal(b, &info); err != nil {
		return info, incomplete("%s: %v", h.Name, err)
	}
	if info.Version != formatVersion {
		return info, fmt.Errorf("this backup has version %d, and this program reads version %d: "+
			"use the release that took it", info.Version, formatVersion)
	}
	fmt.Fprintf(&r.sums, "%x  %s\n", sha256.Sum256(b), h.Name)
	return info, nil
}

func (r *reader) readData(h *tar.Header, visit func(*tar.Header, io.Reader) error) error {
	folder, base := filepath.Split(h.Name)
	if !slices.Contains(dataFolders, strings.TrimSuffix(folder, "/")) || strings.Trim(base, ".") == "" {
		return incomplete("unexpected file %q", h.Name)
	}
	sum := sha256.New()
	err := visit(h, io.TeeReader(r.tar, sum))
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return incomplete("%s is truncated", h.Name)
	}
	fmt.Fprintf(&r.sums, "%x  %s\n", sum.Sum(nil), h.Name)
	return err
}

func (r *reader) verifySums(h *tar.Header) error {
	b, err := r.readText(h)
	if err != nil {
		return err
	}
	if string(b) != r.sums.String() {
		return incomplete("its bytes are corrupt")
	}
	if _, err := r.tar.Next(); !errors.Is(err, io.EOF) {
		return incomplete("unexpected data after %s", sumsName)
	}
	return nil
}
