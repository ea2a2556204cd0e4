// Package backup saves, restores and checks a node's data folder.
//
// A backup is a tar archive of the folder as a power cut would have left it:
//
//	backup.json              nation, accord and time
//	sources/ raw/ store/     the files of these folders
//	exhibits/                complete exhibits with their metadata
//	SHA256SUMS               checksums of all preceding files, in the format of sha256sum
//
// A backup contains no signing keys. It also omits the file "place", whose absence makes a restored node start in backup mode.
// The backup of a machine with several accords is a concatenation of such archives, the active accord first; tar -i
// reads them all. A last archive may hold access/, the machine's officers and audit log. Its backup.json has the
// machine's settings.
package backup

import (
	"errors"
	"io"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/treaty"
)

const (
	formatVersion = 1
	infoName      = "backup.json"
	sumsName      = "SHA256SUMS"
)

// Info is the content of backup.json.
type Info struct {
	Version int           `json:"version"`
	Nation  treaty.Nation `json:"nation"`
	Accord  treaty.Hash   `json:"accord"`
	Taken   time.Time     `json:"taken"`
	BackupFolder
	// Settings are the machine's settings, keyed by their paths in the node's folder. They include secrets. They are
	// stored in the last archive, and Check and Restore return them with the first archive's Info.
	Settings map[string]Setting `json:"settings,omitempty"`
}

// MaxSettings bounds the total size of Info.Settings, so that backup.json stays within maxText.
const MaxSettings = maxText / 2

// A Setting is node.yaml, or a file or folder that the settings name. A folder's content is not included.
type Setting struct {
	Content    []byte `json:"content,omitempty"`
	Executable bool   `json:"executable,omitempty"`
	Folder     bool   `json:"folder,omitempty"`
}

// BackupFolder describes the parts of a node's folder that lie outside the data folder.
type BackupFolder struct {
	// Also lists the accords whose backups follow in the same file.
	Also []treaty.Hash `json:"also,omitempty"`
	// Access means that the file ends with an archive of the officers and the audit log (see WriteAccess).
	Access bool `json:"access,omitempty"`
	// Files holds the files of this accord that lie outside the data folder, keyed by their paths in the node's folder.
	Files map[string][]byte `json:"files,omitempty"`
}

// WriteStopped writes a backup of a stopped node's data folder. The caller holds the folder's lock.
func WriteStopped(w io.Writer, dir string, info Info) error {
	s, err := takeSnapshot(vfs.Default, dir, nil)
	if err != nil {
		return err
	}
	return errors.Join(s.write(w, info), s.remove())
}

// ErrBusy means that another backup of the same folder is in progress.
var ErrBusy = errors.New("another backup is running: wait until it finishes")

// A Source takes backups of a data folder whose store is open, one at a time.
type Source struct {
	FS     vfs.FS
	Dir    string
	Nation treaty.Nation
	Accord treaty.Hash
	// Checkpoint copies the open store into a new folder.
	Checkpoint func(dir string) error

	running sync.Mutex
}

// Write writes a backup to w, or returns ErrBusy. It writes nothing unless the snapshot succeeds.
func (s *Source) Write(w io.Writer, folder BackupFolder) error {
	if !s.running.TryLock() {
		return ErrBusy
	}
	defer s.running.Unlock()
	now := time.Now().UTC().Truncate(time.Second)
	info := Info{Nation: s.Nation, Accord: s.Accord, Taken: now, BackupFolder: folder}
	snapshot, err := takeSnapshot(s.FS, s.Dir, s.Checkpoint)
	if err != nil {
		return err
	}
	return errors.Join(snapshot.write(w, info), snapshot.remove())
}

// RemoveStale removes the snapshot that a process leaves behind if it is killed during a backup.
func (s *Source) RemoveStale() error { return s.FS.RemoveAll(s.FS.PathJoin(s.Dir, snapshotDir)) }

// Close waits for a running backup and refuses further ones. It must be called at most once.
func (s *Source) Close() error {
	s.running.Lock()
	return nil
}
