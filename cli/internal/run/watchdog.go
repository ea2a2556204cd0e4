package run

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"

	"truceline/cli/internal/nodedir"
	"truceline/internal/sleep"
)

const (
	heartbeatInterval = 5 * time.Second
	// hungAfter is the time without a heartbeat after which a node counts as hung. The systemd unit has the same
	// timeout.
	hungAfter = 2 * time.Minute
)

// A watchdog sends heartbeats for as long as the active node makes progress. It also sends them while no node is open,
// because opening may involve a long migration of the data, which a restart would only begin again.
type watchdog struct {
	progress atomic.Pointer[func() uint64]
}

// watch makes the watchdog send heartbeats only while the counter that `progress` returns keeps growing. Calling `stop`
// removes that condition.
func (w *watchdog) watch(progress func() uint64) (stop func()) {
	w.progress.Store(&progress)
	return func() { w.progress.Store(nil) }
}

// run calls `heartbeat` periodically until ctx ends.
func (w *watchdog) run(ctx context.Context, heartbeat func()) {
	var last uint64
	for sleep.For(ctx, heartbeatInterval) {
		if progress := w.progress.Load(); progress != nil {
			count := (*progress)()
			if count == last {
				continue
			}
			last = count
		}
		heartbeat()
	}
}

// sendHeartbeat notifies systemd, if it supervises the process, and touches running.json for truceline node health.
func sendHeartbeat(dir string, log *slog.Logger) {
	_, errNotify := daemon.SdNotify(false, daemon.SdNotifyWatchdog)
	errTouch := os.Chtimes(filepath.Join(dir, nodedir.RunningFile), time.Time{}, time.Now())
	if errors.Is(errTouch, fs.ErrNotExist) { // the node is being opened
		errTouch = nil
	}
	if err := errors.Join(errNotify, errTouch); err != nil {
		log.Warn("the watchdog's heartbeat failed", slog.Any("error", err))
	}
}
