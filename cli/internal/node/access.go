package node

import (
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/node/access"
)

// maxAccessAnswer is a response size limit large enough for a whole audit log.
const maxAccessAnswer = 1 << 30

// isStopped reports whether the command addresses a node by --dir, and that node is not running.
func isStopped(c *ucli.Context) bool {
	dir := c.String("dir")
	return c.String("operator") == "" && dir != "" && nodedir.RunningIn(nodedir.Machine(dir)) == nil
}

// readAccess fetches path from the running node. If the node is stopped, it opens the officers and audit log on disk,
// and calls `read`.
func readAccess[T any](c *ucli.Context, path string, read func(*access.Store) (T, error)) (result T, err error) {
	if isStopped(c) {
		dir := nodedir.Machine(c.String("dir"))
		if _, err := nodedir.Read(dir); err != nil {
			return result, err
		}
		a, err := access.Open(dir)
		if err != nil {
			return result, exit.BadInput(err)
		}
		return read(a)
	}
	cl, err := client.Operator(c)
	if err != nil {
		return result, err
	}
	b, err := cl.Get(c.Context, path, maxAccessAnswer)
	if err == nil {
		err = cl.Decode(b, path, &result)
	}
	return result, err
}

// actOnStopped locks a stopped node's folder, and calls `act` to change its officers. The change is recorded in the
// audit log.
func actOnStopped(c *ucli.Context, act func(*access.Store) (details map[string]string, err error)) error {
	dir := nodedir.Machine(c.String("dir"))
	if _, err := nodedir.Read(dir); err != nil {
		return err
	}
	lock, err := durable.LockDir(dir)
	if errors.Is(err, durable.ErrLocked) {
		return exit.Unreachable(fmt.Errorf("the node in %s is starting or stopping: try again", dir))
	}
	if err != nil {
		return exit.BadInput(err)
	}
	defer func() { _ = lock.Unlock() }()
	return errors.Join(auditCommandOn(c, dir, act), giveTo(dir, filepath.Join(dir, durable.LockName)))
}

// auditCommandOn records a command in the audit log of a stopped node, and then calls `act`.
func auditCommandOn(c *ucli.Context, dir string, act func(*access.Store) (map[string]string, error)) error {
	a, err := access.Open(dir)
	if err != nil {
		return exit.BadInput(err)
	}
	id, err := a.Audit.Begin(access.Entry{
		Time: time.Now(), Officer: access.Operator, Credential: "folder", Request: term.Path(c),
	})
	if err != nil {
		return err
	}
	status := http.StatusOK
	details, err := act(a)
	if err != nil {
		status, details = http.StatusBadRequest, nil
	}
	return errors.Join(err, a.Audit.End(id, time.Now(), status, details),
		giveTo(dir, filepath.Join(dir, access.Folder)))
}
