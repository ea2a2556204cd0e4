package backup

import (
	"archive/tar"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node/inquiry/exhibitstore"
)

// snapshotDir is the subfolder of the data folder that holds the snapshot while a backup runs.
const snapshotDir = "backup"

// A snapshot is a consistent copy of a data folder. It consists of hard links, so it uses space only for files that
// the node deletes in the meantime.
type snapshot struct {
	fs    vfs.FS
	dir   string
	files []snapshotFile
}

type snapshotFile struct {
	name string
	size int64 // at the time of the snapshot; a hard-linked log file may still grow
	time time.Time
}

// takeSnapshot creates a snapshot of a data folder. `checkpoint` copies the open store into a new folder; it is nil if
// the store is closed.
func takeSnapshot(disk vfs.FS, data string, checkpoint func(dir string) error) (*snapshot, error) {
	s := &snapshot{fs: disk, dir: disk.PathJoin(data, snapshotDir)}
	if err := s.fill(data, checkpoint); err != nil {
		return nil, errors.Join(fmt.Errorf("take a snapshot of the data folder: %w", err), s.remove())
	}
	return s, nil
}

// fill adds the files to the snapshot in three steps: first the files that track how far sensor input has been read,
// then the store, and last the raw sensor messages and the exhibits. The files of each step refer only to data of later
// steps, so no file refers to data that the snapshot lacks.
func (s *snapshot) fill(data string, checkpoint func(dir string) error) error {
	if err := s.remove(); err != nil { // a killed process may have left a snapshot
		return err
	}
	isSegment := func(name string) bool { return strings.HasSuffix(name, ".seg") }
	isMarker := func(name string) bool { return !isSegment(name) }
	if err := errors.Join(s.link(data, "sources", anyFile), s.link(data, "raw", isMarker)); err != nil {
		return err
	}
	if err := s.addStore(data, checkpoint); err != nil {
		return err
	}
	return errors.Join(s.link(data, "raw", isSegment), s.link(data, exhibitstore.Folder, exhibitstore.InBackup))
}

func anyFile(string) bool { return true }

func (s *snapshot) addStore(data string, checkpoint func(dir string) error) error {
	if checkpoint == nil {
		return s.link(data, "store", anyFile)
	}
	dir := s.fs.PathJoin(s.dir, "store")
	if err := checkpoint(dir); err != nil {
		return err
	}
	names, err := s.fs.List(dir)
	for _, name := range names {
		err = errors.Join(err, s.add("store", name))
	}
	return err
}

// link hard-links the matching files of one subfolder of the data folder into the snapshot.
func (s *snapshot) link(data, folder string, match func(name string) bool) error {
	from, to := s.fs.PathJoin(data, folder), s.fs.PathJoin(s.dir, folder)
	names, err := s.fs.List(from)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := s.fs.MkdirAll(to, 0o700); err != nil {
		return err
	}
	for _, name := range names {
		if !match(name) {
			continue
		}
		err := vfs.LinkOrCopy(s.fs, s.fs.PathJoin(from, name), s.fs.PathJoin(to, name))
		if errors.Is(err, fs.ErrNotExist) { // the raw log has just pruned this segment
			continue
		}
		if err := errors.Join(err, s.add(folder, name)); err != nil {
			return err
		}
	}
	return nil
}

// add records a file of the snapshot with its current size.
func (s *snapshot) add(folder, name string) error {
	info, err := s.fs.Stat(s.fs.PathJoin(s.dir, folder, name))
	if err == nil && !info.IsDir() {
		s.files = append(s.files, snapshotFile{path.Join(folder, name), info.Size(), info.ModTime()})
	}
	return err
}

func (s *snapshot) remove() error { return s.fs.RemoveAll(s.dir) }

// write encodes the snapshot as a tar archive.
func (s *snapshot) write(w io.Writer, info Info) error {
	info.Version = formatVersion
	first, err := json.MarshalIndent(info, "", "  ")
	if err != nil {
		return err
	}
	archive := tar.NewWriter(w)
	var sums strings.Builder
	put := func(f snapshotFile, r io.Reader) error {
		err := archive.WriteHeader(&tar.Header{
			Name: f.name, Size: f.size, Mode: 0o600, ModTime: f.time,
			Format: tar.FormatPAX,
		})
		if err != nil {
			return err
		}
		sum := sha256.New()
		if _, err := io.CopyN(io.MultiWriter(archive, sum), r, f.size); err != nil {
			return fmt.Errorf("%s: %w", f.name, err)
		}
		fmt.Fprintf(&sums, "%x  %s\n", sum.Sum(nil), f.name)
		return nil
	}
	text := func(name, content string) error {
		return put(snapshotFile{name, int64(len(content)), info.Taken}, strings.NewReader(content))
	}
	if err := text(infoName, string(first)+"\n"); err != nil {
		return err
	}
	for _, f := range s.files {
		r, err := s.fs.Open(s.fs.PathJoin(s.dir, f.name))
		if err != nil {
			return err
		}
		if err := errors.Join(put(f, r), r.Close()); err != nil {
			return err
		}
	}
	return errors.Join(text(sumsName, sums.String()), archive.Close())
}
