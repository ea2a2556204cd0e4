// Package run starts a node from its folder, and supervises it. The programs truceline and truceline-node share it, so
// it must not import the simulator, the adversaries or the test keys.
package run

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"syscall"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/internal/heapgoal"
	"truceline/node"
	"truceline/node/changeover"
	"truceline/treaty"
)

// An Adversary returns the hostile behaviour selected by the "adversary" setting in node.yaml, or an error if the
// program does not support that setting.
type Adversary func(f *nodefile.File, dir string, net *treaty.Network, keys node.Keys) (node.Tamper, error)

// Command returns the command that runs a node.
func Command(adversary Adversary) *ucli.Command {
	return &ucli.Command{
		Name: "run", Usage: "run the node",
		Before: command.Require("dir"),
		Action: nodedir.ForOwner(func(c *ucli.Context) error { return runNode(c, adversary) }),
		Description: "SIGINT or SIGTERM stops the node cleanly; a second signal stops it at once. While it runs, " +
			"FOLDER/running.json lists its addresses.",
		Flags: []ucli.Flag{
			nodedir.Flag(), &ucli.BoolFlag{Name: "log-json", Usage: "log in JSON"},
			&ucli.BoolFlag{
				Name: "from-backup",
				Usage: "the folder was restored from a backup: sign nothing until it is safe " +
					"(docs/operators/recovery.md)",
			},
			&ucli.BoolFlag{
				Name: "vote-anyway",
				Usage: "end backup mode at once; only when the key has signed nothing beyond this folder " +
					"(docs/operators/recovery.md)",
			},
			&ucli.IntFlag{Name: "until-exit", Usage: "also stop when the process `PID` ends; for tests"},
		},
	}
}

// runNode runs all accords of a node's folder until the command is interrupted.
func runNode(c *ucli.Context, adversary Adversary) error {
	dir := c.String("dir")
	if machine := nodedir.Machine(dir); machine != dir {
		return exit.Usagef("a node runs for all accords of its folder: give --dir %s", machine)
	}
	f, err := nodedir.Read(dir)
	if err != nil {
		return err
	}
	options := &slog.HandlerOptions{Level: f.LogLevel}
	out := withPriorities(c.App.ErrWriter)
	var h slog.Handler = slog.NewTextHandler(out, options)
	if c.Bool("log-json") {
		h = slog.NewJSONHandler(out, options)
	}
	log := slog.New(h)

	fromBackup, voteAnyway := c.Bool("from-backup"), c.Bool("vote-anyway")
	if fromBackup && voteAnyway {
		return exit.Usagef("--from-backup and --vote-anyway contradict each other: give only one")
	}
	ctx, cancel := whileNeeded(c.Context, dir, c.Int("until-exit"), log)
	defer cancel()
	defer heapgoal.Start()()
	folder := newFolder(dir, adversary, log)
	folder.restored = fromBackup
	go folder.watchdog.run(ctx, func() { sendHeartbeat(dir, log) })
	return changeover.Run(ctx, changeover.Config{
		Folder: folder, Clock: changeover.SystemClock{}, Log: log,
		FromBackup: fromBackup, VoteAnyway: voteAnyway,
	})
}

// serve runs an opened node. While the node runs, running.json in dir tells other commands how to reach it.
func (p *accordPart) serve(ctx context.Context, n *node.Node, at nodedir.Running, dir string, log *slog.Logger) error {
	b, err := json.MarshalIndent(at, "", "  ")
	file := filepath.Join(dir, nodedir.RunningFile)
	if err == nil {
		err = p.reserve().Retry(func() error { return durable.WriteFile(file, append(b, '\n'), 0o644) })
	}
	if err != nil {
		// With a cancelled context, Run only closes the node.
		done, cancel := context.WithCancel(ctx)
		cancel()
		return errors.Join(err, n.Run(done))
	}
	log.Info("the node runs", slog.String("nation", string(at.Nation)), slog.String("accord", at.Accord.Short()),
		slog.Bool("exercise", at.Exercise), slog.String("observe", at.Observe), slog.String("operator", at.Operator))
	err = n.Run(ctx)
	if rm := os.Remove(file); rm != nil && !errors.Is(rm, fs.ErrNotExist) {
		log.Warn("running.json could not be removed; it is stale and harmless", slog.Any("error", rm))
	}
	if err != nil {
		if errors.Is(err, syscall.ENOSPC) {
			return fmt.Errorf("%w: the disk is full; free some space and restart the node; "+
				"no acknowledged data is lost", err)
		}
		return err
	}
	log.Info("the node has stopped")
	return nil
}
