package archiver

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/vfsfile"
	"truceline/treaty"
)

// markerName is the marker file, which distinguishes an archive's root from an empty mount point. The file is hidden,
// so that the shell pattern ROOT/* matches only the folders of accords.
const markerName = ".truceline-archive"

const markerVersion = 1

type marker struct {
	Version int `json:"version"`
	// Started is when the operator chose this folder as the archive. It is zero if a node wrote the marker on its own.
	// A node refuses a marker whose Started is earlier than that of the last marker it has seen. Such a stale marker
	// can appear in the mount point when the archive's disk is unmounted.
	Started time.Time `json:"started,omitzero"`
	// Adopted means that the folder had files before it had a marker.
	Adopted bool `json:"adopted,omitempty"`
}

// Mark declares an existing folder to be the archive by writing a marker file, and returns that file's path. The new
// marker supersedes any earlier one. A node, even a running one, then fetches the files that the folder lacks.
func Mark(root string) (string, error) { return mark(vfs.Default, root, time.Now()) }

func mark(disk vfs.FS, root string, now time.Time) (string, error) {
	m := marker{Version: markerVersion, Started: now.UTC()}
	return disk.PathJoin(root, markerName), writeJSON(disk, root, markerName, m)
}

// Exists reports whether a folder has an archive's marker or files.
func Exists(root string) bool { return exists(vfs.Default, root) }

func exists(disk vfs.FS, root string) bool {
	_, err := disk.Stat(disk.PathJoin(root, markerName))
	return err == nil || hasAccords(disk, root)
}

func hasAccords(disk vfs.FS, root string) bool {
	names, _ := disk.List(root) // an unreadable folder is no archive
	return slices.ContainsFunc(names, func(name string) bool {
		_, err := treaty.ParseHash(name)
		return err == nil
	})
}

// readMarker returns the archive's marker. It returns an error if the marker is missing, or older than the last marker
// that this node has seen.
func (a *Archiver) readMarker() (m marker, err error) {
	root := a.archive.Root()
	err = readJSON(a.cfg.FS, root, markerName, &m)
	seen := a.savedState()
	switch {
	case errors.Is(err, fs.ErrNotExist):
		err = noMarkerError{root}
	case err == nil && m.Version != markerVersion:
		err = fmt.Errorf("the archive %s has version %d, which this program does not know", root, m.Version)
	case err == nil && seen.Root == a.root && m.Started.Before(seen.Marker.Started):
		err = fmt.Errorf("%s is not the archive that was started at %s", root, seen.Marker.Started.Format(time.RFC3339))
	}
	return m, err
}

type noMarkerError struct{ root string }

func (e noMarkerError) Error() string {
	return fmt.Sprintf("%s has no marker, so the archive's disk may not be mounted", e.root)
}

// marking keeps the archivers of several accords from writing one marker at once.
var marking sync.Mutex

// identify returns an error unless the configured folder is the archive. It writes the marker file into a folder that
// is used for the first time.
func (a *Archiver) identify() error {
	if _, err := a.cfg.FS.Stat(a.archive.Root()); err != nil {
		return err
	}
	m, err := a.readMarker()
	if errors.As(err, new(noMarkerError)) {
		m, err = a.adopt(err)
	}
	seen := a.savedState()
	if err != nil || seen.Root == a.root && seen.Marker.Started.Equal(m.Started) {
		return err
	}
	// Earlier releases, which had no markers, let operators move the oldest files away without setting SkipOld. If an
	// archive from such a release lacks its first file, treat the old files as removed on purpose.
	cold := m.Adopted && a.prunedAtStart > 0 && !a.archive.Has(0)
	a.forgetFiles()
	return a.saveState(state{Root: a.root, Marker: m, Cold: cold})
}

// adopt writes a marker into a folder that has none. If an accord on this machine expects a marker or files that the
// folder lacks, the disk is probably not mounted, and adopt returns the error `refusal` instead.
func (a *Archiver) adopt(refusal error) (marker, error) {
	root := a.archive.Root()
	m := marker{Version: markerVersion, Adopted: hasAccords(a.cfg.FS, root)}
	all := append(a.cfg.Siblings(), a)
	marking.Lock()
	defer marking.Unlock()
	expected := slices.ContainsFunc(all, func(o *Archiver) bool {
		// Ignore an accord that is not open, that uses another archive folder, or whose archive is mounted.
		if o == nil || o.root != a.root || o.archive.Mounted() == nil {
			return false
		}
		return o.savedState().Root == a.root || o.prunedAtStart > 0 && !m.Adopted
	})
	if theirs, err := a.readMarker(); !errors.As(err, new(noMarkerError)) {
		return theirs, err
	}
	if expected && !a.hasNewestFile() {
		return m, refusal
	}
	for _, o := range all { // a copy of the archive gets the original's marker, which all accords accept
		if o == nil {
			continue
		}
		if seen := o.savedState(); seen.Root == a.root && !seen.Marker.Started.Before(m.Started) {
			m = seen.Marker
		}
	}
	return m, writeJSON(a.cfg.FS, root, markerName, m)
}

// hasNewestFile reports whether the folder holds the accord's newest archive file, intact. Such a folder is a copy of
// the archive, as `cp ROOT/*` makes it, and not a mount point.
func (a *Archiver) hasNewestFile() bool {
	files := a.files()
	return files > 0 && a.cfg.Ledger.CheckFile(files-1) == nil
}

// absolute returns a name for a folder that does not depend on the working directory.
func absolute(dir string) string {
	if abs, err := filepath.Abs(dir); err == nil {
		return abs
	}
	return dir
}

// stateName is the file in the data folder that stores the archiver's state.
const stateName = "archive.json"

// state is the archiver's memory across restarts. If it is lost, the check of the files begins again.
type state struct {
	// Root is the folder in which the archive's marker file was last seen, and Marker is that file's content.
	Root   string `json:"root"`
	Marker marker `json:"marker"`
	// Cold means that the oldest files were moved to cold storage. As with Config.SkipOld, the node then does not fetch
	// those files.
	Cold bool `json:"cold,omitempty"`
	// Next is the next file to verify, and Corrupt holds the files that failed and are not replaced yet.
	Next    uint64 `json:"next"`
	Corrupt ranges `json:"corrupt,omitempty"`
}

func (a *Archiver) savedState() state { return *a.saved.Load() }

func (a *Archiver) saveState(s state) error {
	err := writeJSON(a.cfg.FS, a.cfg.Dir, stateName, s)
	if err == nil {
		a.saved.Store(&s)
	}
	return err
}

func readJSON(disk vfs.FS, dir, name string, v any) error {
	f, err := disk.Open(disk.PathJoin(dir, name))
	if err != nil {
		return err
	}
	defer f.Close() // read only
	if err := json.NewDecoder(io.LimitReader(f, 1<<20)).Decode(v); err != nil {
		return fmt.Errorf("%s is corrupt: %w", disk.PathJoin(dir, name), err)
	}
	return nil
}

func writeJSON(disk vfs.FS, dir, name string, v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return vfsfile.Replace(disk, dir, disk.PathJoin(dir, name), append(b, '\n'))
}
