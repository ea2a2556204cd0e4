package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/nodedir"
	"truceline/cli/term"
	"truceline/internal/sleep"
)

const (
	heartbeatInterval = 5 * time.Second
	// hungAfter is the time without a heartbeat after which a node counts as hung. The systemd unit uses the same.
	hungAfter = 2 * time.Minute
)

// A watchdog sends heartbeats for as long as the active node makes progress. It also sends them while no node is open,
// because a migration may take long, and a restart would only begin it again.
type watchdog struct {
	progress atomic.Pointer[func() uint64]
}

// watch makes the heartbeats depend on a growing counter, until stop is called.
func (w *watchdog) watch(progress func() uint64) (stop func()) {
	w.progress.Store(&progress)
	return func() { w.progress.Store(nil) }
}

// run calls heartbeat periodically until ctx ends.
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

func healthCommand() *ucli.Command {
	return &ucli.Command{
		Name: "health", Usage: "check that the node is not hung", Action: nodeHealth,
		Description: "Exits with 1 if the node is not running, or has sent no heartbeat for two minutes. Faults that " +
			"a restart cannot cure, such as a lost quorum, do not count: truceline node status shows those.",
		Flags: []ucli.Flag{
			term.Text("dir", "", "the node's `FOLDER`"),
			&ucli.BoolFlag{Name: "abort", Usage: "end a hung node with a stack dump, for its supervisor to restart"},
			term.JSONFlag(),
		},
	}
}

func nodeHealth(c *ucli.Context) error {
	if err := term.RequireFlags(c, "dir"); err != nil {
		return term.BadInput(err)
	}
	dir, mayAbort := nodedir.Machine(c.String("dir")), c.Bool("abort")
	running := nodedir.RunningIn(dir)
	if running == nil {
		return fmt.Errorf("no node runs in %s, or it is still starting", dir)
	}
	heartbeat, err := checkHeartbeat(c.Context, filepath.Join(dir, nodedir.RunningFile))
	switch {
	case errors.Is(err, errHung) && mayAbort:
		return errors.Join(err, abort(running.PID))
	case err != nil:
		return err
	case c.Bool("json"):
		return term.PrintJSON(c, map[string]any{"pid": running.PID, "heartbeat": heartbeat})
	}
	term.Printf(c, "The node is alive; its last heartbeat was at %s.\n", heartbeat.Format(time.RFC3339))
	return nil
}

var errHung = errors.New("the node is hung")

// checkHeartbeat returns the time of the last heartbeat, or errHung. After an old heartbeat it waits for the next one,
// because the clock may have jumped or the machine been suspended.
func checkHeartbeat(ctx context.Context, file string) (time.Time, error) {
	for waited := time.Duration(0); ; waited += time.Second {
		info, err := os.Stat(file)
		if err != nil {
			return time.Time{}, err
		}
		last := info.ModTime().UTC()
		if time.Since(last).Abs() < hungAfter {
			return last, nil
		}
		if waited >= 3*heartbeatInterval {
			return last, fmt.Errorf("%w: its last heartbeat was at %s", errHung, last.Format(time.RFC3339))
		}
		if !sleep.For(ctx, time.Second) {
			return last, ctx.Err()
		}
	}
}

// abort sends SIGABRT to a node. It refuses a process of another program: outside the node's container the same number
// names an unrelated process.
func abort(pid int) error {
	target, errTarget := os.Stat(fmt.Sprintf("/proc/%d/exe", pid))
	self, errSelf := os.Stat("/proc/self/exe")
	if errTarget != nil || errSelf != nil || !os.SameFile(target, self) {
		return fmt.Errorf("process %d does not run this program, so it was not aborted: restart the node yourself", pid)
	}
	return syscall.Kill(pid, syscall.SIGABRT)
}
