package node

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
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
		Before: command.Args(1, 1, "one backup"),
		Action: nodedir.ForOwner(nodeRestore),
		Description: "A folder without node.yaml gets the backup's settings, if a node key opens it.\n" +
			"Each accord whose data is missing is restored; the others stay as they are.\n" +
			"The node then starts in backup mode and signs nothing until that is safe (docs/operators/recovery.md).",
		Flags: []ucli.Flag{
			nodedir.Flag(),
			&ucli.BoolFlag{
				Name: "check", Usage: "only check the backup and, with --dir or --keys, that the node would start",
			},
			&ucli.StringSliceFlag{
				Name: "keys", Usage: "the `FOLDER` with the node's or the government's keys, or agent:SOCKET; " +
					"the node's keys are copied if they are missing; may be repeated",
			},
			&ucli.StringSliceFlag{
				Name: "identity", Usage: "without the node key, decrypt with the age or SSH secret key in `FILE`; may be repeated",
			},
			&ucli.BoolFlag{Name: "unverified", Usage: "restore a backup that no node key opens, which anybody can forge"},
			term.JSONFlag(),
		},
	}
}

func nodeRestore(c *ucli.Context) error {
	file := c.Args().First()
	stored, err := os.Open(file)
	if err != nil {
		return exit.BadInput(err)
	}
	defer stored.Close()
	o := &backupOpener{file: stored}
	if err := o.addIdentities(c); err != nil {
		return err
	}
	r, err := o.plaintext()
	if err != nil {
		return err
	}
	if c.Bool("check") {
		return checkRestore(c, o, r)
	}
	if err := term.RequireFlags(c, "dir"); err != nil {
		return err
	}
	// A forger could add an administrator, an observer's link, or detections that the node would seal.
	if !o.authentic && !c.Bool("unverified") {
		return exit.Usagef("%s was not restored: %v: give --keys with the node's keys of that time, "+
			"or --unverified if no stranger could have replaced the file", file, errUnverified)
	}
	if dir := c.String("dir"); lacksSettings(dir) { // the settings come last, and say where the data belongs
		about, _, err := backup.Check(r, nil)
		if err == nil {
			_, err = stored.Seek(0, io.SeekStart)
		}
		if err == nil {
			err = o.restoreSettings(dir, about)
		}
		if err != nil {
			return exit.BadInput(fmt.Errorf("%s was not restored: %w", file, err))
		}
		if r, err = o.plaintext(); err != nil {
			return err
		}
	}
	return restore(c, file, r)
}

// unverifiedDir is the subfolder of a node's folder for settings that the operator has yet to read.
const unverifiedDir = "unverified-settings"

var errUnverified = errors.New("no node key opens the backup, so anybody may have written it")

// restoreSettings puts only an authentic backup's settings in force, and sets others aside. They name programs that the
// node runs, so whoever can replace a backup's file must not be able to choose them.
func (o *backupOpener) restoreSettings(dir string, about backup.Info) error {
	if o.authentic || about.Settings == nil {
		return writeSettings(dir, about.Settings)
	}
	aside := filepath.Join(dir, unverifiedDir)
	if err := os.RemoveAll(aside); err != nil { // those of another backup
		return err
	}
	if err := writeSettings(aside, about.Settings); err != nil {
		return err
	}
	return fmt.Errorf("%w. Its settings are in %s: read them and the programs that they name, "+
		"move them to %s, and repeat this command", errUnverified, aside, dir)
}

func checkRestore(c *ucli.Context, o *backupOpener, r io.Reader) error {
	var accords []backup.Info
	about, size, err := backup.Check(r, func(b backup.Info) error {
		accords = append(accords, b)
		return nil
	})
	if err != nil {
		return fmt.Errorf("%s: %w", o.file.Name(), err)
	}
	if err := printBackup(c, o.file.Name(), about, size); err != nil {
		return err
	}
	dir, offline := c.String("dir"), c.StringSlice("keys")
	settings, hasCopy := "the settings in "+dir, slices.ContainsFunc(offline, hasNodeKey)
	if dir == "" && about.Settings != nil && hasCopy || dir != "" && lacksSettings(dir) {
		if !o.authentic && about.Settings != nil {
			return exit.Usagef("%v: give --keys with the node's keys of that time", errUnverified)
		}
		if dir, err = os.MkdirTemp("", "truceline-check-"); err != nil {
			return err
		}
		defer os.RemoveAll(dir)
		if err := writeSettings(dir, about.Settings); err != nil {
			return exit.BadInput(err)
		}
		settings = "the backup's settings"
	}
	result := "Keys and settings were not checked. Give --keys with the node's keys, or --dir with its folder.\n"
	if dir != "" {
		if err = wouldStart(dir, accords, offline); err != nil {
			err = fmt.Errorf("the node would NOT start with %s:\n%w", settings, err)
		}
		if err := errors.Join(err, checkCopy(dir, accords[0], offline)); err != nil {
			return err
		}
		if err := confirmOfflineCopy(c, dir); err != nil {
			return err
		}
		result = fmt.Sprintf("With these keys and %s the node would start.\n", settings)
		if !hasCopy {
			result = fmt.Sprintf("With %s the node would start. No offline copy of its keys was tested.\n", settings)
		}
	}
	command.Advise(c, "%s", result)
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
	if err := errors.Join(restoreKeys(c, dir), renewOperatorToken(c, dir), retireCredentials(c, dir, f, accessCopy),
		restoreAccess(c, dir, accessCopy, about), endReplacedLinks(dir, restored, about.Taken),
		giveTo(dir, append(made, restored...)...), printBackup(c, file, about, size)); err != nil {
		return err
	}
	for _, data := range skipped {
		term.Note(c, "%s has data, and was left as it is.\n", data)
	}
	prepareRestoredArchive(c, dir, f, len(skipped) == 0)
	if err := wouldStart(dir, accords, nil); err != nil {
		return fmt.Errorf("the data is in %s now, but the node will NOT start:\n%w", dir, err)
	}
	command.Advise(c, "It is in %s now. The node will start in backup mode, "+
		"and sign nothing until the network has passed everything that it may have signed before.\n", dir)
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
		if len(a.Officers.List()) > 0 {
			command.Advise(c, "The backup lacks revocations after it was taken. Check truceline node officer list.\n")
		}
		return map[string]string{"what": "a backup is restored", "taken": about.Taken.Format(time.RFC3339)}, err
	})
}

// wouldStart returns an error that lists everything that dir lacks to run the accords of a backup. accords[0] is the
// active one. `offline` are the places from which a restore would copy missing keys.
func wouldStart(dir string, accords []backup.Info, offline []string) error {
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
			err = errors.Join(checkListedKeys(dir, a, offline), checkSettings(dir, *a.File))
		case !slices.Contains(ended, b.Accord.String()):
			err = checkListedKeys(dir, a, offline)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("accord %s: %w", b.Accord.Short(), err))
		}
	}
	return errors.Join(errs...)
}

func checkListedKeys(dir string, a *nodedir.Accord, offline []string) error {
	place := cmp.Or(keysToRestore(dir, a, offline), nodedir.KeyPlace(dir, a.File.Keys))
	if !run.KeysPresent(place)() {
		return fmt.Errorf("its keys are missing from %s: put them there from your offline copy", place)
	}
	return checkKeysIn(place, a)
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
