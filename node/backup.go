package node

import (
	"archive/tar"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/treaty"
)

// A backup is a tar file with a data folder as a power cut at one moment would have left it:
//
//	backup.json                     whose it is, and of when
//	sources/ raw/ store/            the files of these folders
//	SHA256SUMS                      the sums of all files before it, as sha256sum -c reads them
//
// The file "place" is not in it: without that, a node that starts on a restored folder goes into backup mode. Nor are
// keys. A node's folder with several accords makes such a tar file for each, one behind the other: the accord in force
// comes first, and tar -i reads them all.

// BackupInfo is backup.json.
type BackupInfo struct {
	Version int           `json:"version"`
	Nation  treaty.Nation `json:"nation"`
	Accord  treaty.Hash   `json:"accord"`
	Taken   time.Time     `json:"taken"`
	BackupFolder
}

// BackupFolder is what a backup has of the node's folder beside the data.
type BackupFolder struct {
	// Also are the accords whose backups follow in the same file.
	Also []treaty.Hash `json:"also,omitempty"`
	// Files belong to this accord, by their paths in the node's folder.
	Files map[string][]byte `json:"files,omitempty"`
}

const (
	backupVersion  = 1
	backupInfoName = "backup.json"
	backupSumsName = "SHA256SUMS"
	snapshotName   = "backup" // in the data folder, while a backup is taken
)

// snapshot is a data folder at one moment: links to its files, so that it takes room only for what the node removes
// meanwhile.
type snapshot struct {
	fs    vfs.FS
	dir   string
	files []snapshotFile
}

type snapshotFile struct {
	name string
	size int64 // a log may grow behind it
	time time.Time
}

// takeSnapshot links everything in the order in which a power cut is safe: first what says how far something is done,
// then the store, then the sensors' messages that both speak of. checkpoint puts a store that is open into a new
// folder; nil: nobody uses it.
func takeSnapshot(disk vfs.FS, data string, checkpoint func(dir string) error) (s *snapshot, err error) {
	s = &snapshot{fs: disk, dir: disk.PathJoin(data, snapshotName)}
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("take a snapshot of the data folder: %w", err), s.remove())
		}
	}()
	if err := s.remove(); err != nil { // of a node that was killed
		return nil, err
	}
	link := func(folder string, take func(name string) bool) error {
		names, err := disk.List(disk.PathJoin(data, folder))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err := disk.MkdirAll(disk.PathJoin(s.dir, folder), 0o700); err != nil {
			return err
		}
		for _, name := range names {
			if !take(name) {
				continue
			}
			err := vfs.LinkOrCopy(disk, disk.PathJoin(data, folder, name), disk.PathJoin(s.dir, folder, name))
			if errors.Is(err, fs.ErrNotExist) { // the oldest messages go when there are too many
				continue
			}
			if err = errors.Join(err, s.add(folder, name)); err != nil {
				return err
			}
		}
		return nil
	}
	all := func(string) bool { return true }
	segment := func(name string) bool { return strings.HasSuffix(name, ".seg") }
	if err := errors.Join(link("sources", all), link("raw", func(name string) bool { return !segment(name) })); err != nil {
		return nil, err
	}
	if checkpoint == nil {
		err = link("store", all)
	} else if err = checkpoint(disk.PathJoin(s.dir, "store")); err == nil {
		var names []string
		names, err = disk.List(disk.PathJoin(s.dir, "store"))
		for _, name := range names {
			err = errors.Join(err, s.add("store", name))
		}
	}
	if err == nil {
		err = link("raw", segment)
	}
	return s, err
}

// add notes a file that the snapshot has, as long as it is now.
func (s *snapshot) add(folder, name string) error {
	info, err := s.fs.Stat(s.fs.PathJoin(s.dir, folder, name))
	if err == nil && !info.IsDir() {
		s.files = append(s.files, snapshotFile{path.Join(folder, name), info.Size(), info.ModTime()})
	}
	return err
}

func (s *snapshot) remove() error { return s.fs.RemoveAll(s.dir) }

// write writes the backup.
func (s *snapshot) write(w io.Writer, about BackupInfo) error {
	about.Version = backupVersion
	first, err := json.MarshalIndent(about, "", "  ")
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
		return put(snapshotFile{name, int64(len(content)), about.Taken}, strings.NewReader(content))
	}
	if err := text(backupInfoName, string(first)+"\n"); err != nil {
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
	return errors.Join(text(backupSumsName, sums.String()), archive.Close())
}

// Backup writes a backup of a stopped node's data folder. The caller holds the folder's lock.
func Backup(w io.Writer, dir string, about BackupInfo) error {
	s, err := takeSnapshot(vfs.Default, dir, nil)
	if err != nil {
		return err
	}
	return errors.Join(s.write(w, about), s.remove())
}

// openBackups removes what a node left that was killed during a backup, and lets the node close only when no backup
// uses its store.
func (n *Node) openBackups() error {
	n.closers = append(n.closers, func() error { n.backups.Lock(); return nil })
	return n.cfg.FS.RemoveAll(n.cfg.FS.PathJoin(n.cfg.Dir, snapshotName))
}

// postBackup answers with a backup of the running node.
func (n *Node) postBackup(w http.ResponseWriter, r *http.Request) {
	n.sendBackup(w, r, &n.backups, n.cfg.Net, func() (s *snapshot, err error) {
		err = n.member.Guard(func() (err error) {
			s, err = takeSnapshot(n.cfg.FS, n.cfg.Dir, func(dir string) error {
				return n.member.DB().Checkpoint(dir, pebble.WithFlushedWAL())
			})
			return err
		})
		return s, err
	})
}

// sendBackup answers with a backup of one accord's data. One that breaks off has no end by which a reader could take it
// for whole.
func (n *Node) sendBackup(
	w http.ResponseWriter, r *http.Request, one *sync.Mutex, net *treaty.Network, take func() (*snapshot, error),
) {
	about := BackupInfo{Nation: n.cfg.Nation, Accord: net.Digest, Taken: time.Now().UTC().Truncate(time.Second)}
	if r.ContentLength != 0 {
		if err := json.NewDecoder(r.Body).Decode(&about.BackupFolder); err != nil {
			refuse(w, http.StatusBadRequest, fmt.Errorf("collect the backup's files: %w", err))
			return
		}
	}
	if !one.TryLock() {
		refuse(w, http.StatusConflict, errors.New("another backup is running: wait until it finishes"))
		return
	}
	defer one.Unlock()
	s, err := take()
	if err != nil {
		refuse(w, http.StatusInternalServerError, err)
		return
	}
	n.logSpoken(r, "a backup is being taken", slog.String("of", net.Digest.Short()))
	w.Header().Set("Content-Type", "application/x-tar")
	if err := errors.Join(s.write(&slowWriter{w, http.NewResponseController(w)}, about), s.remove()); err != nil {
		n.log.Warn("the backup broke off", slog.Any("error", err))
		panic(http.ErrAbortHandler)
	}
}

// archiveOperator is what the operator's listener does with an accord that has ended: back it up, and open its
// evidence.
func (n *Node) archiveOperator(a *Archive) http.Handler {
	m := http.NewServeMux()
	m.HandleFunc("POST /v1/backup", n.forOperator(func(w http.ResponseWriter, r *http.Request) {
		n.sendBackup(w, r, &a.backups, a.cfg.Net, func() (*snapshot, error) {
			return takeSnapshot(a.cfg.FS, a.cfg.Dir, func(dir string) error {
				return a.db.Checkpoint(dir, pebble.WithFlushedWAL())
			})
		})
	}))
	m.HandleFunc("GET /v1/evidence/{verdict}", n.forOperator(func(w http.ResponseWriter, r *http.Request) {
		n.sendExhibit(w, r, exhibitor{a.cfg.Net, a.cfg.Nation, a.db, a.ledger, a.observer, n.pseudonyms})
	}))
	return n.guarded(m)
}

// slowWriter gives the reader a minute for each piece of a long answer, and not for all of it.
type slowWriter struct {
	w http.ResponseWriter
	c *http.ResponseController
}

func (p *slowWriter) Write(b []byte) (int, error) {
	if err := p.c.SetWriteDeadline(time.Now().Add(time.Minute)); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return 0, err
	}
	return p.w.Write(b)
}
