package sim

import (
	"context"
	"errors"
	"io/fs"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"truceline/internal/sleep"
	"truceline/node"
	"truceline/node/status"
	"truceline/sensorio"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// exposeToDefects gives a node the equipment that plot.Defects damage.
func (h *rehearsal) exposeToDefects(cfg *node.Config) {
	const day = 24 * time.Hour
	k := cfg.Nation
	has := func(kind plot.FaultKind) bool { return len(h.faultsAt(k, kind)) > 0 }
	// dueAt returns when a routine is due: at the beginning of its defect, or else after the rehearsal.
	dueAt := func(kind plot.FaultKind, otherwiseIn time.Duration) time.Time {
		if faults := h.faultsAt(k, kind); len(faults) > 0 {
			return faults[0].From.Std()
		}
		return h.plot.Start.Std().Add(otherwiseIn)
	}
	cfg.KeysPresent = func() bool { return !has(plot.DeletedKeys) }
	cfg.Backups = func() status.Backup {
		return status.Backup{Last: dueAt(plot.MissedBackup, day/2).Add(-day - 3*time.Hour), Interval: day}
	}
	cfg.Certificates = func() []status.Certificate {
		return []status.Certificate{
			{Use: "operator_tls.cert", Subject: "node", NotAfter: dueAt(plot.ExpiredCertificate, 90*day), Vital: true},
		}
	}
	cfg.Sources = append(cfg.Sources, sensorio.SourceConfig{
		ID: "radio", Source: idleSource(func() bool { return !has(plot.DisconnectedSource) }),
		Decoder: sensorio.NDJSON{}, Trust: treaty.TrustChannel,
	})
	cfg.Silence["radio"] = 0
	cfg.FS = errorfs.Wrap(cfg.FS, errorfs.InjectorFunc(func(op errorfs.Op) error {
		switch {
		case strings.HasPrefix(op.Path, secondDisk) && has(plot.FailedCopy):
			h.checker.FailedToCopy(k)
			return errors.New("input/output error")
		case isInArchive(op.Path) && has(plot.UnmountedArchive):
			return fs.ErrNotExist
		}
		return nil
	}))
}

// isInArchive reports whether a path is below archiveDir, and not in one of the node's other folders there.
func isInArchive(path string) bool {
	top, _, _ := strings.Cut(strings.TrimPrefix(path, archiveDir), "/")
	return top != "" && top != "data" && top != "earlier" && archiveDir+top != secondDisk
}

// idleSource is a source without messages. The function reports whether it is reachable.
type idleSource func() bool

var errUnreachable = errors.New("no route to host")

func (idleSource) Close() error { return nil }

func (reachable idleSource) Connect(context.Context) error {
	if !reachable() {
		return errUnreachable
	}
	return nil
}

func (reachable idleSource) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	for sleep.For(ctx, 5*time.Second) {
		if !reachable() {
			return sensorio.Raw{}, nil, errUnreachable
		}
	}
	return sensorio.Raw{}, nil, ctx.Err()
}
