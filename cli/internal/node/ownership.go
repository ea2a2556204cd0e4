package node

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"truceline/cli/internal/keyagent"
	"truceline/internal/exit"
)

// giveTo, when run as root, changes the owner of the written files and folders to the owner of the node's folder dir.
// It does not touch files that have that owner already, because a node treats data whose ownership was changed as
// restored from a backup.
func giveTo(dir string, written ...string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	owner, err := ownerOf(dir)
	if err != nil {
		return err
	}
	for _, tree := range written {
		if err := filepath.WalkDir(tree, func(name string, _ fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			if now, err := ownerOf(name); err != nil || now.Uid == owner.Uid {
				return err
			}
			return os.Lchown(name, int(owner.Uid), int(owner.Gid))
		}); err != nil {
			return err
		}
	}
	return nil
}

// giveKeys acts only when run as root. If the keys are inside the node's folder, it makes the node's account their
// owner. If the keys are elsewhere and belong to another account, it returns an error.
func giveKeys(dir, place string) error {
	if os.Geteuid() != 0 || strings.HasPrefix(place, keyagent.Prefix) {
		return nil
	}
	if within(dir, place) {
		return giveTo(dir, place)
	}
	account, err := ownerOf(dir)
	if errors.Is(err, fs.ErrNotExist) || err == nil && account.Uid == 0 {
		return nil
	}
	owner, err2 := ownerOf(place)
	if err = errors.Join(err, err2); err == nil && owner.Uid != account.Uid {
		return exit.Usagef("the node's account cannot read the keys in %s: move the folder into %s, and name it there",
			place, dir)
	}
	return err
}

func ownerOf(file string) (*syscall.Stat_t, error) {
	info, err := os.Lstat(file)
	if err != nil {
		return nil, err
	}
	return info.Sys().(*syscall.Stat_t), nil
}
