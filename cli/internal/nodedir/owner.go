package nodedir

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
)

// serviceAccount returns the owner of a node's folder if root works in another account's folder, and otherwise nil.
func serviceAccount(dir string) *syscall.Stat_t {
	info, err := os.Stat(Machine(dir))
	if err != nil || os.Geteuid() != 0 || info.Sys().(*syscall.Stat_t).Uid == 0 {
		return nil
	}
	return info.Sys().(*syscall.Stat_t)
}

// Flag returns the flag --dir, which names a node's folder.
func Flag() ucli.Flag { return term.Text("dir", "", "the node's `FOLDER`") }

// ForOwner wraps a command that writes to the node's folder --dir. If root runs it, the folder's owner afterwards gets
// the files that it has written, which the service could not open otherwise.
func ForOwner(action ucli.ActionFunc) ucli.ActionFunc {
	return func(c *ucli.Context) error {
		dir := c.String("dir")
		owner := serviceAccount(dir)
		if owner == nil {
			return action(c)
		}
		since := time.Now().Add(-time.Second) // file systems use a coarser clock
		err := action(c)
		for _, tree := range writtenTrees(Machine(dir)) {
			if err := giveWritten(tree, owner, since); err != nil {
				term.Note(c, "warning: the node's account cannot be given root's files in %s: %v\n", tree, err)
			}
		}
		return err
	}
}

// writtenTrees returns a node's folder, and the folders outside it to which the node writes.
func writtenTrees(dir string) []string {
	accords, _, _, err := Accords(dir)
	if err != nil {
		return nil // it is no node's folder
	}
	trees := []string{dir}
	for _, a := range accords {
		f := a.File
		for _, name := range []string{f.Data, f.SecondDisk, f.Archive, f.EvidenceCopy, f.Keys, f.Before} {
			tree, err := Relative(dir, term.Beside(dir, name))
			if name != "" && err == nil && filepath.IsAbs(tree) && !slices.Contains(trees, tree) {
				trees = append(trees, tree)
			}
		}
	}
	return trees
}

// giveWritten changes the owner of root's files that were modified since the given time. The account can edit node.yaml
// and make links, so only a folder that is its own is entered, and never left. Files shared with its group stay.
func giveWritten(tree string, owner *syscall.Stat_t, since time.Time) error {
	root, err := os.OpenRoot(tree)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer root.Close()
	return fs.WalkDir(root.FS(), ".", func(name string, _ fs.DirEntry, err error) error {
		var info fs.FileInfo
		if err == nil {
			info, err = root.Lstat(name)
		}
		if errors.Is(err, fs.ErrNotExist) { // the running node has removed it
			return nil
		}
		if err != nil {
			return err
		}
		file := info.Sys().(*syscall.Stat_t)
		shared := owner.Gid != 0 && file.Gid == owner.Gid && info.Mode()&0o040 != 0
		switch {
		case name == "." && file.Uid != owner.Uid && !shared:
			return fs.SkipAll
		case path.Base(name) == "place": // the node would take a change of this mark for a restore
			return nil
		case file.Uid != 0 || shared || info.ModTime().Before(since):
			return nil
		}
		return root.Lchown(name, int(owner.Uid), int(owner.Gid))
	})
}

// makeData creates a missing data folder. It gets its final owner at once, because the node's mark in it follows that
// owner, and a later change would look like a restore.
func makeData(dir, data string) error {
	_, missing := os.Lstat(data)
	if err := os.MkdirAll(data, 0o700); err != nil {
		return err
	}
	if owner := serviceAccount(dir); owner != nil && missing != nil {
		_ = os.Lchown(data, int(owner.Uid), int(owner.Gid)) // ForOwner reports a failure
	}
	return nil
}
