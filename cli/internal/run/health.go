package run

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/term"
	"truceline/internal/sleep"
)

// HealthCommand returns the command that checks the watchdog's heartbeat.
func HealthCommand() *ucli.Command {
	return &ucli.Command{
		Name: "health", Usage: "check that the node is not hung", Action: nodeHealth,
		Before: command.Require("dir"),
		Description: "Exits with 1 if the node is not running, or has sent no heartbeat for two minutes. Faults that " +
			"a restart cannot cure, such as a lost quorum, do not count: truceline node status shows those.",
		Flags: []ucli.Flag{
			nodedir.Flag(),
			&ucli.BoolFlag{Name: "abort", Usage: "end a hung node with a stack dump, for its supervisor to restart"},
			term.JSONFlag(),
		},
	}
}

func nodeHealth(c *ucli.Context) error {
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
	}
	return command.Print(c, map[string]any{"pid": running.PID, "heartbeat": heartbeat}, func() {
		term.Printf(c, "The node is alive; its last heartbeat was at %s.\n", heartbeat.Format(time.RFC3339))
	})
}

var errHung = errors.New("the node is hung")

// checkHeartbeat returns the time of the last heartbeat, or errHung. If the last heartbeat is old, it first waits for
// another, because the clock may have jumped or the machine may have been suspended.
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

// abort sends SIGABRT to process pid, but only if that process runs this program or a Truceline program from the same
// folder. The check is needed because a node in a container records a PID that may belong to an unrelated process on
// the host.
func abort(pid int) error {
	target, errTarget := os.Stat(fmt.Sprintf("/proc/%d/exe", pid))
	self, errSelf := os.Executable()
	isTarget := func(program string) bool {
		info, err := os.Stat(program)
		return err == nil && os.SameFile(target, info)
	}
	dir := filepath.Dir(self)
	programs := []string{"/proc/self/exe", filepath.Join(dir, "truceline"), filepath.Join(dir, "truceline-node")}
	if errTarget != nil || errSelf != nil || !slices.ContainsFunc(programs, isTarget) {
		return fmt.Errorf("process %d does not run this program, so it was not aborted: restart the node yourself", pid)
	}
	return syscall.Kill(pid, syscall.SIGABRT)
}
