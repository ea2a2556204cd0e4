package backup

import (
	"errors"
	"log/slog"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/fsck"
	"truceline/internal/kv"
	"truceline/node/citedevidence"
	"truceline/node/inquiry/exhibitstore"
	"truceline/node/member"
	"truceline/publish/index"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// FsckConfig identifies the stopped node to check. The caller holds the lock of its folder.
type FsckConfig struct {
	Dir    string
	FS     vfs.FS // nil means the operating system's
	Net    *treaty.Network
	Nation treaty.Nation
	// Repair enables repairs. Without it Fsck changes nothing.
	Repair   bool
	Progress fsck.Progress // may be nil
	Log      *slog.Logger
	// EvidenceCopy is the folder with the second copy of cited evidence. A repair restores from it.
	EvidenceCopy string
}

// Fsck checks all data of a stopped node. The report lists any damage; an error means that the check itself failed.
func Fsck(cfg FsckConfig) (*member.FsckReport, error) {
	if cfg.FS == nil {
		cfg.FS = vfs.Default
	}
	var filed []exhibitstore.File
	return member.Fsck(member.FsckConfig{
		Dir: cfg.Dir, FS: cfg.FS, Net: cfg.Net, Nation: cfg.Nation, Repair: cfg.Repair, Progress: cfg.Progress,
		Log:   cfg.Log,
		Index: index.Check, EvidenceCopy: citedevidence.OpenCopy(cfg.FS, cfg.EvidenceCopy, cfg.Net.Digest),
		ReadLedger: func(db kv.DB, entry func(uint64) ([]byte, error)) {
			filed, _ = exhibitstore.FiledBy(db, cfg.Net, cfg.Nation, entry) // the store's own checks report its damage
		},
		Files: func(out *fsck.Report) (func() error, error) {
			raw, err := rawlog.Check(cfg.FS, cfg.FS.PathJoin(cfg.Dir, "raw"), out, cfg.Progress)
			if err != nil {
				return nil, err
			}
			exhibits := exhibitstore.New(exhibitstore.Config{FS: cfg.FS, Dir: cfg.Dir, CopyDir: cfg.EvidenceCopy})
			repairExhibits, err := exhibits.Check(filed, out, cfg.Progress)
			return func() error { return errors.Join(raw.Apply(), repairExhibits()) }, err
		},
	})
}
