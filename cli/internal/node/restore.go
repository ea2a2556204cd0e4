package node

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/keyagent"
	"truceline/cli/internal/keys"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/run"
	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/node/access"
	"truceline/node/backup"
)

func restoreCommand() *ucli.Command {
	return &ucli.Command{
		Name: "restore", Usage: "restore a backup into a node's folder", ArgsUsage: "FILE",
		Action: nodedir.ForOwner(nodeRestore),
		Description: "The folder must have node.yaml and the keys. Each accord whose data is missing\n" +
			"is restored; the others stay as they are. The node then starts in backup mode\n" +
			"and signs nothing until that is safe (docs/operators/recovery.md).",
		Flags: []ucli.Flag{
			term.Text("dir", "", "the node's `FOLDER`"),
			&ucli.BoolFlag{Name: "check", Usage: "write nothing: check the backup and, with --dir, that the node would start"},
			term.Text("keys", "", "with --dir: decrypt with the node key in this `FOLDER`, if the settings do not name it"),
			&ucli.StringSliceFlag{
				Name: "identity", Usage: "without the node key, decrypt with the age or SSH secret key in `FILE`; may be repeated",
			},
			term.JSONFlag(),
		},
	}
}

func nodeRestore(c *ucli.Context) error {
	if err := term.ArgCount(c, 1, 1, "one backup"); err != nil {
		return err
	}
	file := c.Args().First()
	stored, err := os.Open(file)
	if err != nil {
		return exit.BadInput(err)
	}
	defer stored.Close()
	r, err := decryptBackup(c, file, stored)
	if err != nil {
		return err
	}
	if c.Bool("check") {
		return checkRestore(c, file, r)
	}
	if err := term.RequireFlags(c, "dir"); err != nil {
		return err
	}
	return restore(c, file, r)
}

func checkRestore(c *ucli.Context, file string, r io.Reader) error {
	var accords []backup.Info
	about, size, err := backup.Check(r, func(b backup.Info) error {
		accords = append(accords, b)
		return nil
	})
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	if err := printBackup(c, file, about, size); err != nil {
		return err
	}
	result := "Keys and settings were not checked. Give --dir with a copy of the node's folder.\n"
	if dir := c.String("dir"); dir != "" {
		if err := wouldStart(dir, accords); err != nil {
			return fmt.Errorf("the node would NOT start from %s:\n%w", dir, err)
		}
		result = fmt.Sprintf("With the keys and settings in %s the node would start.\n", dir)
	}
	if !c.Bool("json") {
		term.Note(c, "%s", result)
	}
	noteArchiveLeftOut(c)
	return nil
}

func restore(c *ucli.Context, file string, r io.Reader) error {
	dir := c.String("dir")
	f, err := nodedir.Read(dir)
	if err != nil {
		return err
	}
	lock, err := durable.LockDir(dir)
	if err != nil {
		return exit.BadInput(fmt.Errorf("%w: stop the node first", err))
	}
	defer func() { _ = lock.Unlock() }()
	if _, err := access.Open(dir); err != nil { // fail now, because restoring the data cannot be repeated
		return exit.BadInput(err)
	}
	staging, err := os.MkdirTemp(dir, ".access.tmp-*")
	if err != nil {
		return err
	}
	defer os.RemoveAll(staging)
	accessCopy := filepath.Join(staging, "node")
	made := []string{}
	var restored, skipped []string
	var accords []backup.Info
	about, size, err := backup.Restore(r, func(b backup.Info) (string, error) {
		accords = append(accords, b)
		if b.Nation == f.Nation {
			files, err := nodedir.PutBack(dir, b.Files)
			if made = append(made, files...); err != nil {
				return "", err
			}
		}
		data, err := dataOf(dir, f, &b)
		if names, _ := os.ReadDir(data); len(names) > 0 {
			skipped = append(skipped, data)
			return "", err
		}
		restored = append(restored, data)
		return data, err
	}, accessCopy)
	if err == nil && len(restored) == 0 {
		err = fmt.Errorf("%s is not empty: stop the node and move that folder away", skipped[0])
	}
	if err != nil {
		for _, name := range slices.Backward(made) {
			_ = os.Remove(name) // best effort: the next attempt skips existing files
		}
		return exit.BadInput(fmt.Errorf("%s was not restored: %w", file, err))
	}
	if err := errors.Join(renewOperatorToken(c, dir), retireCredentials(c, dir, f, accessCopy),
		restoreAccess(c, dir, accessCopy, about), endReplacedLinks(dir, restored, about.Taken),
		giveTo(dir, append(made, restored...)...), printBackup(c, file, about, size)); err != nil {
		return err
	}
	for _, data := range skipped {
		term.Note(c, "%s has data, and was left as it is.\n", data)
	}
	prepareRestoredArchive(c, dir, f, len(skipped) == 0)
	if err := wouldStart(dir, accords); err != nil {
		return fmt.Errorf("the data is in %s now, but the node will NOT start:\n%w", dir, err)
	}
	if !c.Bool("json") {
		term.Note(c, "It is in %s now. The node will start in backup mode, "+
			"and sign nothing until the network has passed everything that it may have signed before.\n", dir)
	}
	return nil
}

// restoreAccess merges a backup's officers and audit log into those of the folder, which may be older or newer.
func restoreAccess(c *ucli.Context, dir, from string, about backup.Info) error {
	if about.Taken.After(nodedir.LastBackup(dir)) {
		if err := nodedir.SetLastBackup(dir, about.Taken); err != nil {
			return err
		}
	}
	return auditCommandOn(c, dir, func(a *access.Store) (map[string]string, error) {
		err := a.Merge(from)
		if len(a.Officers.List()) > 0 && !c.Bool("json") {
			term.Note(c, "The backup lacks revocations after it was taken. Check truceline node officer list.\n")
		}
		return map[string]string{"what": "a backup is restored", "taken": about.Taken.Format(time.RFC3339)}, err
	})
}

// wouldStart returns an error that lists everything that dir lacks to run the accords of a backup. accords[0] is the
// active one.
func wouldStart(dir string, accords []backup.Info) error {
	var errs []error
	ended := nodedir.EndedIn(accords[0].Files)
	for i, b := range accords {
		a, err := nodedir.InBackup(dir, b.Accord, b.Files)
		switch {
		case err != nil:
		case a.File.Nation != b.Nation:
			err = fmt.Errorf("the backup belongs to %s, but the folder belongs to %s",
				term.Printable(string(b.Nation)), a.File.Nation)
		case i == 0:
			err = errors.Join(checkListedKeys(dir, a), checkSettings(dir, *a.File))
		case !slices.Contains(ended, b.Accord.String()):
			err = checkListedKeys(dir, a)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("accord %s: %w", b.Accord.Short(), err))
		}
	}
	return errors.Join(errs...)
}

func checkListedKeys(dir string, a *nodedir.Accord) error {
	nation, place := a.File.Nation, nodedir.KeyPlace(dir, a.File.Keys)
	if !run.KeysPresent(place)() {
		return fmt.Errorf("its keys are missing from %s: put them there from your offline copy", place)
	}
	k, err := keys.LoadListed(place, nation, keys.Listed(a.Net.Accord, nation), keyagent.ForPerson)
	if err != nil {
		return err
	}
	return run.CheckKeys(a.Net, nation, k)
}

// checkSettings returns an error unless all files that node.yaml names can be loaded.
func checkSettings(dir string, f nodefile.File) (err error) {
	// Sensor sources may write state, so give them a temporary data folder.
	if f.Data, err = os.MkdirTemp("", "truceline-check-"); err != nil {
		return err
	}
	defer os.RemoveAll(f.Data)
	_, errPages := run.ObserversConfig(dir, &f)
	_, _, errSources := nodedir.Sources(dir, &f, slog.New(slog.DiscardHandler))
	_, errAlerts := run.Receivers(dir, f.Alerts)
	return errors.Join(nodedir.CheckTLS(dir, &f), errPages, errSources, errAlerts)
}

// dataOf returns the data folder, within the node's folder dir, for the accord of backup b.
func dataOf(dir string, f *nodefile.File, b *backup.Info) (string, error) {
	if b.Nation == f.Nation && b.Accord.String() == f.Accord {
		return term.Beside(dir, f.Data), nil
	}
	accords, _, _, err := nodedir.Accords(dir)
	if err != nil {
		return "", err
	}
	for _, a := range accords {
		if b.Nation == f.Nation && b.Accord == a.Net.Digest {
			return term.Beside(dir, a.File.Data), nil
		}
	}
	return "", fmt.Errorf("it belongs to %s under accord %s, but the node in %s belongs to %s under accord %.12s",
		term.Printable(string(b.Nation)), b.Accord.Short(), dir, f.Nation, f.Accord)
}
