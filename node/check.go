package node

import (
	"log/slog"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/fsck"
	"truceline/node/kept"
	"truceline/node/member"
	"truceline/node/observe"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// FsckConfig says which stopped node is checked. The caller holds the lock of its folder.
type FsckConfig struct {
	Dir    string
	FS     vfs.FS // nil is the machine's
	Net    *treaty.Network
	Nation treaty.Nation
	// Repair repairs what can be repaired; without it nothing is changed.
	Repair   bool
	Progress fsck.Progress // nil: nobody is told
	Log      *slog.Logger
	// EvidenceCopy is that of Config. A repair restores cited evidence from it.
	EvidenceCopy string
}

// FsckReport is what a check found, and what a repair did.
type FsckReport = member.FsckReport

// Fsck checks everything a stopped node keeps, and repairs it if asked to. Errors are those that stopped the check
// itself.
func Fsck(cfg FsckConfig) (*FsckReport, error) {
	if cfg.FS == nil {
		cfg.FS = vfs.Default
	}
	return member.Fsck(member.FsckConfig{
		Dir: cfg.Dir, FS: cfg.FS, Net: cfg.Net, Nation: cfg.Nation, Repair: cfg.Repair, Progress: cfg.Progress,
		Log:   cfg.Log,
		Index: observe.Check, EvidenceCopy: kept.OpenCopy(cfg.FS, cfg.EvidenceCopy, cfg.Net.Digest),
		Files: func(out *fsck.Report) (func() error, error) {
			raw, err := rawlog.Check(cfg.FS, cfg.FS.PathJoin(cfg.Dir, "raw"), out, cfg.Progress)
			if err != nil {
				return nil, err
			}
			return raw.Apply, nil
		},
	})
}
