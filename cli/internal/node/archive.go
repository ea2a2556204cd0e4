package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/archiver"
)

func archiveCommand() *ucli.Command {
	return &ucli.Command{
		Name: "archive", Usage: "maintain the archive of old seals", Subcommands: []*ucli.Command{{
			Name: "init", Usage: "accept a new disk as the archive", Action: nodedir.ForOwner(archiveInit),
			Before: command.Require("dir"),
			Description: "Writes a marker into the folder that archive in node.yaml names. Mount the disk first. " +
				"The node keeps the files that are there, and fetches the others from its peers. It may be running.",
			Flags: []ucli.Flag{nodedir.Flag(), term.JSONFlag()},
		}},
	}
}

func archiveInit(c *ucli.Context) error {
	dir := c.String("dir")
	f, err := nodedir.Read(dir)
	if err != nil {
		return err
	}
	nodedir.PrepareSecondDisk(dir, f)
	root := nodedir.ArchiveRoot(dir, f)
	if root == "" {
		return exit.Usagef("this node has no archive: set second_disk in node.yaml first")
	}
	if info, err := os.Stat(root); err != nil || !info.IsDir() {
		return exit.Usagef("there is no folder %s: create it, or mount its disk", root)
	}
	if err := startArchive(dir, root); err != nil {
		return err
	}
	return command.Print(c, map[string]string{"archive": root}, func() {
		term.Printf(c, "%s\n", root)
		term.Note(c, "This folder is now the archive. The node fetches the missing files; truceline node status shows "+
			"its progress.\n")
	})
}

func startArchive(dir, root string) error {
	marker, err := archiver.Mark(root)
	if err != nil {
		return fmt.Errorf("%s cannot be marked as the archive: %w", root, err)
	}
	return giveTo(nodedir.Machine(dir), marker)
}

// noteArchiveLeftOut warns that a backup omits the archive. It is silent if node.yaml is known to configure no archive.
func noteArchiveLeftOut(c *ucli.Context) {
	if dir := c.String("dir"); dir != "" {
		if f, err := nodedir.Read(dir); err == nil && nodedir.ArchiveRoot(dir, f) == "" {
			return
		}
	}
	term.Note(c, "A backup leaves out the archive of old seals. A restored node fetches the missing files from "+
		"nations that still hold them. Copy the archive separately (docs/operators/storage.md).\n")
}

// prepareRestoredArchive runs after a restore. It initializes a new archive if the old archive was inside the node's
// folder, and was lost together with that folder. In other cases it only advises the operator, because an empty archive
// folder may just be an unmounted disk.
func prepareRestoredArchive(c *ucli.Context, dir string, f *nodefile.File, allDataWasLost bool) {
	root := nodedir.ArchiveRoot(dir, f)
	if root == "" || archiver.Exists(root) {
		return
	}
	if allDataWasLost && isSubfolder(root, nodedir.Machine(dir)) && startArchive(dir, root) == nil {
		term.Note(c, "The archive %s is empty. The node will fetch its files from the other nations.\n", root)
		return
	}
	term.Note(c, "The backup leaves out the archive, and %s does not hold it. Mount its disk. If it is lost, "+
		"the node fetches the files after: truceline node archive init --dir %s\n", root, dir)
}

// isSubfolder reports whether path is a folder below parent, and not a link to one.
func isSubfolder(path, parent string) bool {
	info, errStat := os.Lstat(path)
	path, errPath := filepath.Abs(path)
	parent, errParent := filepath.Abs(parent)
	below, errRel := filepath.Rel(parent, path)
	return errors.Join(errStat, errPath, errParent, errRel) == nil && info.IsDir() && filepath.IsLocal(below)
}
