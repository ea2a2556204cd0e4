package rawlog

import (
	"errors"
	"fmt"
	"io"
	"log/slog"

	"github.com/cockroachdb/errors/oserror"
	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/fsck"
	"truceline/internal/vfsfile"
)

// StoreName is the name under which fsck reports problems of the raw log.
const StoreName = "raw log"

// Aside is the file name suffix under which a repair keeps the original of a damaged segment, for manual inspection.
const Aside = ".damaged"

// A Mend is a plan to repair the damage that Check found. Apply carries it out.
type Mend struct {
	fs         vfs.FS
	dir        string
	cuts       []cut
	checkpoint bool
}

// cut describes a damaged segment file that must be truncated. `good` is the length of its intact prefix.
type cut struct {
	name string
	good int64
}

// Check reads every frame, adds the problems that it finds to the report, and returns a plan for their repair. It
// changes nothing. A partly written frame at the end of the last segment is normal after a power cut. It is reported
// only if the log's checkpoint file shows that those bytes had been synced.
func Check(fs vfs.FS, dir string, out *fsck.Report, progress fsck.Progress) (*Mend, error) {
	m := &Mend{fs: fs, dir: dir}
	if _, err := fs.Stat(dir); oserror.IsNotExist(err) {
		return m, nil
	}
	check, err := readCheckpoint(fs, fs.PathJoin(dir, "checkpoint"))
	if err != nil && !errors.Is(err, ErrDamaged) {
		return nil, err
	}
	if err != nil {
		m.checkpoint = true
		out.Add(fsck.Finding{
			Store: StoreName, Key: "checkpoint", Wrong: err.Error(),
			Repair: "remove it; everything kept is decoded again",
		})
	}
	for _, prefix := range []string{"raw", "dead"} {
		sealed := check.Sealed
		if prefix == "dead" {
			sealed = 0
		}
		if err := m.segments(prefix, sealed, out, progress); err != nil {
			return nil, fmt.Errorf("check raw log: %w", err)
		}
	}
	return m, nil
}

func (m *Mend) segments(prefix string, sealed Position, out *fsck.Report, progress fsck.Progress) error {
	l, err := listSegments(m.fs, m.dir, prefix, 0, slog.New(slog.DiscardHandler))
	if err != nil {
		if errors.Is(err, ErrDamaged) {
			out.Add(fsck.Finding{Store: StoreName, Key: prefix, Wrong: err.Error()})
			return nil
		}
		return err
	}
	for i, seg := range l.files {
		if progress != nil {
			if err := progress(StoreName+" "+prefix, uint64(i), uint64(len(l.files))); err != nil {
				return err
			}
		}
		f, err := m.fs.Open(l.name(seg.base))
		if err != nil {
			return err
		}
		good, err := wholeFrames(f, seg, 0)
		if err = errors.Join(err, f.Close()); err != nil {
			return err
		}
		if good == seg.size || i == len(l.files)-1 && seg.base+Position(max(good, segmentHead)) >= sealed {
			continue
		}
		m.cuts = append(m.cuts, cut{l.name(seg.base), good})
		out.Add(fsck.Finding{
			Store: StoreName, Key: m.fs.PathBase(l.name(seg.base)),
			Wrong: fmt.Sprintf("%d bytes from offset %d are corrupt, although they were acknowledged", seg.size-good,
				good),
			Repair: fmt.Sprintf("truncate it there and keep the original as *%s; nobody else has these messages: if sensors keep them, send them again", Aside),
		})
	}
	return nil
}

func readSegment(fs vfs.FS, name string, size int64) ([]byte, error) {
	f, err := fs.Open(name)
	if err != nil {
		return nil, err
	}
	b, err := io.ReadAll(io.NewSectionReader(f, 0, size))
	return b, errors.Join(err, f.Close())
}

// Apply carries out the repair. It first preserves each damaged segment as a synced hard link whose name ends in
// [Aside]. It then replaces the segment with a file that holds only its intact frames.
func (m *Mend) Apply() error {
	for _, c := range m.cuts {
		if err := m.fs.Link(c.name, c.name+Aside); err != nil && !oserror.IsExist(err) {
			return fmt.Errorf("repair raw log: %w", err)
		}
		l := segments{fs: m.fs, dir: m.dir}
		if err := l.syncDir(); err != nil {
			return err
		}
		if c.good <= segmentHead {
			if err := m.fs.Remove(c.name); err != nil {
				return fmt.Errorf("repair raw log: %w", err)
			}
			continue
		}
		b, err := readSegment(m.fs, c.name, c.good)
		if err == nil {
			err = vfsfile.Replace(m.fs, m.dir, c.name, b)
		}
		if err != nil {
			return fmt.Errorf("repair raw log: %w", err)
		}
	}
	if m.checkpoint {
		if err := m.fs.Remove(m.fs.PathJoin(m.dir, "checkpoint")); err != nil {
			return fmt.Errorf("repair raw log: %w", err)
		}
	}
	if len(m.cuts) == 0 && !m.checkpoint {
		return nil
	}
	l := segments{fs: m.fs, dir: m.dir}
	return l.syncDir()
}
