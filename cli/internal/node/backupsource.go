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
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/node/backup"
	"truceline/treaty"
)

// openAll returns a stream with the backups of all accords in a node's folder, the active accord first. The
// settings, the officers and the audit log follow at the end. If dir is an accord's subfolder, the stream has only that
// accord's backup.
func openAll(c *ucli.Context, dir string, f *nodefile.File) (io.ReadCloser, error) {
	if nodedir.Machine(dir) != dir {
		digest, err := treaty.ParseHash(f.Accord)
		if err != nil {
			return nil, exit.BadInput(err)
		}
		return openBackup(c, dir, f, digest, backup.BackupFolder{})
	}
	accords, current, broken, err := nodedir.Accords(dir)
	if err != nil {
		return nil, err
	}
	for accord, err := range broken {
		term.Note(c, "Accord %.12s is not in it: %s\n", accord, term.Printable(err.Error()))
	}
	accords[0], accords[current] = accords[current], accords[0]
	all := &streamChain{}
	for i := range accords {
		a := &accords[i]
		files, err := nodedir.FilesOf(dir, a, i == 0)
		if err != nil {
			return nil, err
		}
		with := backup.BackupFolder{Files: files}
		if _, err := os.Stat(term.Beside(dir, a.File.Data)); i > 0 && errors.Is(err, fs.ErrNotExist) {
			continue // the accord was joined, but has no data yet
		}
		all.open = append(all.open, func() (io.ReadCloser, error) {
			if i == 0 {
				with.Also, with.Access = all.also, true
			}
			return openBackup(c, dir, a.File, a.Net.Digest, with)
		})
		if i > 0 {
			all.also = append(all.also, a.Net.Digest)
		}
	}
	all.open = append(all.open, func() (io.ReadCloser, error) {
		if err := recordCredentials(dir, f); err != nil {
			return nil, err
		}
		settings, leftOut, err := readSettings(dir)
		if err != nil {
			return nil, err
		}
		for _, file := range leftOut {
			term.Note(c, "%s is not in it: keep a copy yourself.\n", term.Printable(file))
		}
		r, w := io.Pipe()
		about := backup.Info{Nation: f.Nation, Taken: time.Now().UTC().Truncate(time.Second), Settings: settings}
		go func() { w.CloseWithError(backup.WriteAccess(w, dir, about)) }()
		return r, nil
	})
	return all, all.next()
}

// streamChain concatenates several streams. It opens each only after the previous one has ended.
type streamChain struct {
	io.ReadCloser
	open []func() (io.ReadCloser, error)
	also []treaty.Hash
}

func (t *streamChain) next() (err error) {
	t.ReadCloser, err = t.open[0]()
	t.open = t.open[1:]
	return err
}

func (t *streamChain) Read(b []byte) (int, error) {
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
	c *ucli.Context, dir string, f *nodefile.File, accord treaty.Hash, with backup.BackupFolder,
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
		cl.HTTP.Timeout = 0 // no timeout: a large backup can take very long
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
		return nil, exit.BadInput(fmt.Errorf("%s does not exist: this node has never run, "+
			"so there is nothing to back up", data))
	case err != nil:
		return nil, exit.BadInput(err)
	}
	r, w := io.Pipe()
	stop := context.AfterFunc(c.Context, func() { r.CloseWithError(c.Context.Err()) })
	go func() {
		about := backup.Info{
			Nation: f.Nation, Accord: accord, Taken: time.Now().UTC().Truncate(time.Second),
			BackupFolder: with,
		}
		err := backup.WriteStopped(w, data, about)
		stop()
		w.CloseWithError(errors.Join(err, lock.Unlock()))
	}()
	return r, nil
}
