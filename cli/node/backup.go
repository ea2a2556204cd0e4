package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/client"
	"truceline/cli/nodedir"
	"truceline/cli/nodefile"
	"truceline/cli/term"
	"truceline/internal/durable"
	"truceline/node"
	"truceline/treaty"
)

func backupCommand() *ucli.Command {
	return &ucli.Command{
		Name: "backup", Usage: "copy the data folder while the node runs", ArgsUsage: "FILE|FOLDER", Action: nodeBackup,
		Description: "Writes the data of all accords into one file. The file gets its name only after it has been " +
			"read back. If the argument is a folder, the file is named after the nation and the time. " +
			"The backup does not contain keys, node.yaml, or files that node.yaml names.",
		Flags: []ucli.Flag{
			term.Text("dir", "", "the node's `FOLDER`"),
			&ucli.UintFlag{
				Name: "keep", DefaultText: "all",
				Usage: "after a successful backup into a folder, delete all but this nation's newest `N` there",
			},
			term.JSONFlag(),
		},
	}
}

func nodeBackup(c *ucli.Context) error {
	if err := errors.Join(term.RequireFlags(c, "dir"), term.ArgCount(c, 1, 1, "one file or folder")); err != nil {
		return term.BadInput(err)
	}
	dir := c.String("dir")
	f, err := nodedir.Read(dir)
	if err != nil {
		return err
	}
	if c.Uint("keep") > 0 && nodedir.Machine(dir) != dir {
		return term.Usagef("--keep would replace complete backups by one accord's: give --dir %s", nodedir.Machine(dir))
	}
	file := c.Args().First()
	if info, err := os.Stat(file); err == nil && info.IsDir() {
		file = filepath.Join(file, fmt.Sprintf("%s-%s.tar", f.Nation, time.Now().UTC().Format(backupTimeLayout)))
	} else if c.Uint("keep") > 0 {
		return term.Usagef("--keep needs an existing folder, and %s is not one", file)
	}
	if _, err := os.Stat(file); err != nil && looksLikeFolder(file) {
		return term.Usagef("there is no folder %s: create it, or give a file name that ends in .tar", file)
	}
	if _, err := os.Lstat(file); err == nil {
		return term.Usagef("%s exists, and a backup never overwrites a file: choose another name", file)
	}
	from, err := openAll(c, dir, f)
	if err != nil {
		return err
	}
	about, size, err := keepBackup(from, file)
	if err = errors.Join(err, from.Close()); err != nil {
		if c.Context.Err() != nil {
			return c.Context.Err()
		}
		return fmt.Errorf("%s was not written: %w", file, err)
	}
	if err := pruneBackups(file, f.Nation, c.Uint("keep")); err != nil {
		return fmt.Errorf("%s is complete, but older backups were not deleted: %w", file, err)
	}
	if err := sayBackup(c, file, about, size); err != nil || c.Bool("json") {
		return err
	}
	term.Note(c, "The keys, node.yaml and the files that it names are not in it. To test your copy of them:\n"+
		"truceline node restore --check %s --dir COPY\n", file)
	return nil
}

// looksLikeFolder tells /backups from names of files, which have an extension or a date.
func looksLikeFolder(name string) bool {
	return strings.HasSuffix(name, "/") || !strings.ContainsAny(filepath.Base(name), ".0123456789")
}

// openAll is the backups of all accords in a node's folder, one behind the other and the one in force first; of a part
// of the folder, that accord's.
func openAll(c *ucli.Context, dir string, f *nodefile.File) (io.ReadCloser, error) {
	if nodedir.Machine(dir) != dir {
		digest, err := treaty.ParseHash(f.Accord)
		if err != nil {
			return nil, term.BadInput(err)
		}
		return openBackup(c, dir, f, digest, node.BackupFolder{})
	}
	accords, current, broken, err := nodedir.Accords(dir)
	if err != nil {
		return nil, err
	}
	for accord, err := range broken {
		term.Note(c, "Accord %.12s is not in it: %s\n", accord, term.Printable(err.Error()))
	}
	accords[0], accords[current] = accords[current], accords[0]
	all := &inTurn{}
	for i := range accords {
		a := &accords[i]
		files, err := nodedir.FilesOf(dir, a, i == 0)
		if err != nil {
			return nil, err
		}
		with := node.BackupFolder{Files: files}
		if _, err := os.Stat(term.Beside(dir, a.File.Data)); i > 0 && errors.Is(err, fs.ErrNotExist) {
			continue // joined, and never run
		}
		all.open = append(all.open, func() (io.ReadCloser, error) {
			if i == 0 {
				with.Also = all.also
			}
			return openBackup(c, dir, a.File, a.Net.Digest, with)
		})
		if i > 0 {
			all.also = append(all.also, a.Net.Digest)
		}
	}
	return all, all.next()
}

// inTurn reads several streams one behind the other, and opens each when the one before has ended.
type inTurn struct {
	io.ReadCloser
	open []func() (io.ReadCloser, error)
	also []treaty.Hash
}

func (t *inTurn) next() (err error) {
	t.ReadCloser, err = t.open[0]()
	t.open = t.open[1:]
	return err
}

func (t *inTurn) Read(b []byte) (int, error) {
	n, err := t.ReadCloser.Read(b)
	if !errors.Is(err, io.EOF) || len(t.open) == 0 {
		return n, err
	}
	if err := t.Close(); err != nil {
		return n, err
	}
	if err = t.next(); err != nil {
		t.ReadCloser = io.NopCloser(nil)
	}
	return n, err
}

// openBackup asks the running node for a backup of one accord, or reads the folder of a stopped one.
func openBackup(
	c *ucli.Context, dir string, f *nodefile.File, accord treaty.Hash, with node.BackupFolder,
) (io.ReadCloser, error) {
	data := term.Beside(dir, f.Data)
	lock, err := durable.LockDir(data)
	switch {
	case errors.Is(err, durable.ErrLocked):
		cl, err := client.Operator(c)
		if err == nil {
			err = cl.Authenticate()
		}
		var body []byte
		if err == nil {
			body, err = json.Marshal(with)
		}
		if err != nil {
			return nil, err
		}
		at := "/v1/backup"
		if nodedir.Machine(dir) == dir {
			at = "/accords/" + accord.String() + at
		}
		cl.HTTP.Timeout = 0 // it takes as long as the disks need
		resp, err := cl.Send(c.Context, http.MethodPost, at, "application/json", body)
		if err == nil && resp.StatusCode != http.StatusOK {
			_, err = cl.Answer(resp, at, client.MaxAnswer)
			err = errors.Join(err, resp.Body.Close())
		}
		if err != nil {
			return nil, err
		}
		return resp.Body, nil
	case errors.Is(err, fs.ErrNotExist):
		return nil, term.BadInput(fmt.Errorf("%s does not exist: this node has never run, "+
			"so there is nothing to back up", data))
	case err != nil:
		return nil, term.BadInput(err)
	}
	r, w := io.Pipe()
	stop := context.AfterFunc(c.Context, func() { r.CloseWithError(c.Context.Err()) })
	go func() {
		about := node.BackupInfo{
			Nation: f.Nation, Accord: accord, Taken: time.Now().UTC().Truncate(time.Second),
			BackupFolder: with,
		}
		err := node.Backup(w, data, about)
		stop()
		w.CloseWithError(errors.Join(err, lock.Unlock()))
	}()
	return r, nil
}

// keepBackup checks a backup while it writes it, and gives the file its name at the end.
func keepBackup(r io.Reader, file string) (about node.BackupInfo, size node.BackupSize, err error) {
	part, err := os.CreateTemp(filepath.Dir(file), "."+filepath.Base(file)+".tmp-*") // mode 0600
	if err != nil {
		return about, size, err
	}
	about, size, err = node.CheckBackup(io.TeeReader(r, &steady{f: part}), nil)
	if err = errors.Join(err, part.Sync(), part.Close()); err == nil {
		err = os.Rename(part.Name(), file)
	}
	if err != nil {
		return about, size, errors.Join(err, os.Remove(part.Name()))
	}
	return about, size, durable.SyncDir(filepath.Dir(file))
}

// steady puts a long file on the disk piece by piece: a node whose store is on the same disk waits for each sync.
type steady struct {
	f       *os.File
	pending int
}

func (s *steady) Write(b []byte) (int, error) {
	n, err := s.f.Write(b)
	if s.pending += n; err == nil && s.pending >= 8<<20 {
		s.pending, err = 0, s.f.Sync()
	}
	return n, err
}

func sayBackup(c *ucli.Context, file string, about node.BackupInfo, size node.BackupSize) error {
	if c.Bool("json") {
		about.Files = nil
		return term.PrintJSON(c, struct {
			File string `json:"file"`
			node.BackupInfo
			node.BackupSize
		}{file, about, size})
	}
	term.Printf(c, "%s: whole; %s, accord %s, as of %s, %.1f MB in %s\n", file, term.Printable(string(about.Nation)),
		about.Accord.Short(),
		about.Taken.UTC().Format(time.RFC3339), float64(size.Bytes)/1e6, term.Count(size.Files, "file"))
	return nil
}

// backupTimeLayout formats the time in a backup's name, so that names sort by age.
const backupTimeLayout = "20060102T150405Z"

// pruneBackups deletes the nation's oldest automatically named backups in the folder of latest, until keep are left. It
// never deletes latest, and does nothing if keep is 0.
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
		_, errName := time.Parse(backupTimeLayout+".tar", suffix)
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
