package node

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"filippo.io/age"
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/node/access"
	"truceline/node/backup"
	"truceline/treaty"
)

func backupCommand() *ucli.Command {
	return &ucli.Command{
		Name: "backup", Usage: "save the data and the settings while the node runs", ArgsUsage: "[FILE|FOLDER]",
		Before: command.Both(command.Require("dir"), command.Args(0, 1, "one file or folder")),
		Action: nodedir.ForOwner(nodeBackup),
		Description: "Writes the data of all accords, the settings, the officers and the audit log into one file, " +
			"without the signing keys. The file gets its name only after it has been checked. It is encrypted with " +
			"age before it reaches the disk. The node key and the government's keys open it, and so does any " +
			"recipient that is named here or under backup in node.yaml. " +
			"In a folder, by default second_disk, the file is named after the nation and the time.",
		Flags: []ucli.Flag{
			nodedir.Flag(),
			&ucli.UintFlag{
				Name: "keep", DefaultText: "all",
				Usage: "after a successful backup into a folder, delete all but this nation's newest `N` there",
			},
			&ucli.StringSliceFlag{
				Name:  "recipient",
				Usage: "also encrypt to this age or SSH public `KEY`, not to those of node.yaml; may be repeated",
			},
			term.Text("recipients-file", "", "likewise, for the public keys in a `FILE`"),
			term.JSONFlag(),
		},
	}
}

func nodeBackup(c *ucli.Context) error {
	dir := c.String("dir")
	f, err := nodedir.Read(dir)
	if err != nil {
		return err
	}
	if c.Uint("keep") > 0 && nodedir.Machine(dir) != dir {
		return exit.Usagef("--keep would replace complete backups by one accord's: give --dir %s", nodedir.Machine(dir))
	}
	recipients, named, err := backupRecipients(c, dir, f)
	if err != nil {
		return exit.BadInput(err)
	}
	file := c.Args().First()
	if file == "" {
		if f.SecondDisk == "" {
			return exit.Usagef("give one file or folder, or set second_disk in node.yaml")
		}
		file = nodedir.SecondDisk(dir, f) + "/"
	}
	if info, err := os.Stat(file); err == nil && info.IsDir() {
		now := time.Now().UTC().Format(backupTimeLayout)
		file = filepath.Join(file, fmt.Sprintf("%s-%s.tar%s", f.Nation, now, encryptedSuffix))
	} else if c.Uint("keep") > 0 {
		return exit.Usagef("--keep needs an existing folder, and %s is not one", file)
	}
	if _, err := os.Stat(file); err != nil && looksLikeFolder(file) {
		return exit.Usagef("there is no folder %s: create it, or give a file name that ends in .tar", file)
	}
	if _, err := os.Lstat(file); err == nil {
		return exit.Usagef("%s exists, and a backup never overwrites a file: choose another name", file)
	}
	var about backup.Info
	var size backup.Size
	take := func(*access.Store) (details map[string]string, err error) {
		about, size, err = takeBackup(c, f, file, recipients)
		return map[string]string{"what": "a backup is taken", "file": file}, err
	}
	if isStopped(c) {
		err = auditCommandOn(c, nodedir.Machine(dir), take)
	} else {
		_, err = take(nil) // the running node writes the request to the audit log itself
	}
	if err != nil {
		return err
	}
	if nodedir.Machine(dir) == dir {
		if err := nodedir.SetLastBackup(dir, about.Taken); err != nil {
			term.Note(c, "The backup is complete, but the node cannot be told so: %v\n", err)
		}
	}
	if err := pruneBackups(file, f.Nation, c.Uint("keep")); err != nil {
		return fmt.Errorf("%s is complete, but older backups were not deleted: %w", file, err)
	}
	if err := printBackup(c, file, about, size); err != nil {
		return err
	}
	if named > 0 {
		command.Advise(c, "It is also encrypted to %s.\n", term.Count(named, "recipient"))
	}
	command.Advise(c, "The signing keys are not in it. Test it with their offline copy:\n"+
		"truceline node restore --check %s --keys COPY\n", file)
	return nil
}

func takeBackup(
	c *ucli.Context, f *nodefile.File, file string, recipients []age.Recipient,
) (about backup.Info, size backup.Size, err error) {
	from, err := openAll(c, c.String("dir"), f)
	if err != nil {
		return about, size, err
	}
	about, size, err = writeBackup(from, file, recipients)
	if err = errors.Join(err, from.Close()); err != nil {
		err = cmp.Or(c.Context.Err(), fmt.Errorf("%s was not written: %w", file, err))
	}
	return about, size, err
}

// looksLikeFolder reports whether name, such as /backups, seems meant as a folder: it ends in a slash, or has neither
// an extension nor a date.
func looksLikeFolder(name string) bool {
	return strings.HasSuffix(name, "/") || !strings.ContainsAny(filepath.Base(name), ".0123456789")
}

// writeBackup copies the backup r to a temporary file while verifying it, and renames the temporary file to `file` if
// the backup is complete.
func writeBackup(
	r io.Reader, file string, recipients []age.Recipient,
) (about backup.Info, size backup.Size, err error) {
	part, err := os.CreateTemp(filepath.Dir(file), "."+filepath.Base(file)+".tmp-*") // mode 0600
	if err != nil {
		return about, size, err
	}
	about, size, err = copyChecked(&syncingWriter{f: part}, r, recipients)
	if err = errors.Join(err, part.Sync(), part.Close()); err == nil {
		err = os.Rename(part.Name(), file)
	}
	if err != nil {
		return about, size, errors.Join(err, os.Remove(part.Name()))
	}
	return about, size, durable.SyncDir(filepath.Dir(file))
}

// copyChecked copies the backup r to w while verifying it. It encrypts the copy.
func copyChecked(
	w io.Writer, r io.Reader, recipients []age.Recipient,
) (about backup.Info, size backup.Size, err error) {
	encrypted, err := age.Encrypt(w, recipients...)
	if err != nil {
		return about, size, err
	}
	if about, size, err = backup.Check(io.TeeReader(r, encrypted), nil); err != nil {
		return about, size, err
	}
	return about, size, encrypted.Close()
}

// syncingWriter syncs a file after every 8 MiB. One large sync at the end would stall a node whose store is on the same
// disk.
type syncingWriter struct {
	f       *os.File
	pending int
}

func (s *syncingWriter) Write(b []byte) (int, error) {
	n, err := s.f.Write(b)
	if s.pending += n; err == nil && s.pending >= 8<<20 {
		s.pending, err = 0, s.f.Sync()
	}
	return n, err
}

func printBackup(c *ucli.Context, file string, about backup.Info, size backup.Size) error {
	about.Files, about.Settings = nil, nil
	result := struct {
		File string `json:"file"`
		backup.Info
		backup.Size
	}{file, about, size}
	return command.Print(c, result, func() {
		term.Printf(c, "%s: whole; %s, accord %s, as of %s, %.1f MB in %s\n", file, term.Printable(string(about.Nation)),
			about.Accord.Short(),
			about.Taken.UTC().Format(time.RFC3339), float64(size.Bytes)/1e6, term.Count(size.Files, "file"))
	})
}

// backupTimeLayout formats the time in a backup's name, so that names sort by age.
const backupTimeLayout = "20060102T150405Z"

// encryptedSuffix follows .tar in the name of an encrypted backup.
const encryptedSuffix = ".age"

// pruneBackups deletes the nation's oldest backups until only `keep` backups remain. It works in the folder of
// `latest`, the newest backup, and considers only backups with automatically generated names. It never deletes
// `latest`, and does nothing if `keep` is 0.
func pruneBackups(latest string, nation treaty.Nation, keep uint) error {
	if keep == 0 {
		return nil
	}
	dir := filepath.Dir(latest)
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	count := uint(1)
	for _, e := range slices.Backward(entries) {
		suffix, ours := strings.CutPrefix(e.Name(), string(nation)+"-")
		_, errName := time.Parse(backupTimeLayout+".tar", strings.TrimSuffix(suffix, encryptedSuffix))
		if !ours || errName != nil || e.Name() == filepath.Base(latest) {
			continue
		}
		count++
		if count > keep {
			err = errors.Join(err, os.Remove(filepath.Join(dir, e.Name())))
		}
	}
	return err
}
