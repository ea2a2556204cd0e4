package node

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/backup"
	"truceline/node/member"
	"truceline/treaty"
)

func fsckCommand() *ucli.Command {
	return &ucli.Command{
		Name: "fsck", Usage: "check a stopped node's data, and repair it",
		Before: command.Require("dir"),
		Action: nodedir.ForOwner(nodeFsck),
		Description: "Lists the faults, and the repair for each. Without --repair it changes nothing. The exit " +
			"code is 0 if there is no fault or all are repaired, and 1 otherwise. If the node needs a " +
			"new store, the repair keeps the data that only this nation has. The node fetches the rest " +
			"from its peers in backup mode (docs/operators/recovery.md).",
		Flags: []ucli.Flag{
			nodedir.Flag(), &ucli.BoolFlag{Name: "repair", Usage: "repair the faults"}, term.JSONFlag(),
		},
	}
}

func nodeFsck(c *ucli.Context) error {
	dir := c.String("dir")
	others, err := inactiveParts(dir)
	if err != nil {
		return err
	}
	answer := struct {
		*member.FsckReport
		Accords map[string]*member.FsckReport `json:"accords,omitempty"` // the folder's other accords, by digest
	}{Accords: map[string]*member.FsckReport{}}
	whole := true
	for i, part := range append([]string{dir}, others...) {
		r, err := fsckPart(c, part)
		if err != nil {
			return err
		}
		if whole = whole && r.Mended(); i == 0 {
			answer.FsckReport = r
		} else {
			answer.Accords[filepath.Base(part)] = r
		}
	}
	return command.PrintCheck(c, answer, whole, func() {}) // fsckPart has printed the text
}

// inactiveParts returns the subfolders of the accords in a node's folder that have data but are not the active one.
func inactiveParts(dir string) (parts []string, err error) {
	if nodedir.Machine(dir) != dir {
		return nil, nil
	}
	accords, current, _, err := nodedir.Accords(dir)
	for i, a := range accords {
		if _, missing := os.Stat(term.Beside(dir, a.File.Data)); i != current && missing == nil {
			parts = append(parts, nodedir.PartDir(dir, a.Net.Digest))
		}
	}
	return parts, err
}

// fsckPart checks the data of one accord: the active one if dir is a node's folder, or else the one whose subfolder is
// dir.
func fsckPart(c *ucli.Context, dir string) (*member.FsckReport, error) {
	f, err := nodedir.Read(dir)
	if err != nil {
		return nil, err
	}
	data, keys := term.Beside(dir, f.Data), nodedir.KeyPlace(dir, f.Keys)
	if _, err := os.Stat(data); errors.Is(err, fs.ErrNotExist) {
		return nil, exit.BadInput(fmt.Errorf("%s does not exist: this node has never run, "+
			"so there is nothing to check", data))
	}
	if _, err := os.Stat(keys); errors.Is(err, fs.ErrNotExist) { // keys are destroyed after their accord ends
		keys = data
	}
	log := slog.New(slog.NewTextHandler(c.App.ErrWriter, &slog.HandlerOptions{Level: slog.LevelWarn}))
	lock := nodedir.Lock
	if nodedir.Machine(dir) != dir { // lock only this accord: the others may be running
		lock = nodedir.LockBeside
	}
	unlock, err := lock(log, dir, keys, data)
	if err != nil {
		return nil, exit.BadInput(err)
	}
	defer unlock()
	net, _, err := nodedir.Founding(dir, f)
	if err != nil {
		return nil, exit.BadInput(err)
	}
	d := term.NewDisplay(c.App.ErrWriter)
	r, err := backup.Fsck(backup.FsckConfig{
		Dir: data, Net: net, Nation: f.Nation, Repair: c.Bool("repair"), Log: log, EvidenceCopy: nodedir.EvidenceCopy(dir, f),
		Progress: func(store string, done, total uint64) error {
			d.Progress(term.Bar{
				Label: store, Done: int64(done), Total: int64(total), Unit: "entries",
			})
			return c.Context.Err()
		},
	})
	d.Close()
	if err == nil && !c.Bool("json") {
		printFsck(c, net, f.Nation, r)
	}
	return r, err
}

func printFsck(c *ucli.Context, net *treaty.Network, nation treaty.Nation, r *member.FsckReport) {
	term.Printf(c, "%s, accord %s%s: %s\n", nation, net.Digest.Short(), term.ExerciseMark(net.Accord.Exercise),
		term.Count(len(r.Findings)+r.More, "finding"))
	for _, x := range r.Findings {
		term.Printf(c, "\n%s: %s\n  wrong:  %s\n", x.Store, x.Key, x.Wrong)
		switch {
		case x.Repair == "":
			term.Printf(c, "  fsck cannot repair it. If the folder and the release are correct, "+
				"move the folder away, create it again with truceline node init, and start with --from-backup\n")
		case r.Repaired:
			term.Printf(c, "  repaired: %s\n", x.Repair)
		default:
			term.Printf(c, "  repair: %s\n", x.Repair)
		}
	}
	if r.More > 0 {
		term.Printf(c, "\nand %s more\n", term.Count(r.More, "finding"))
	}
	if r.Restored > 0 {
		term.Printf(c, "\nCited evidence was restored from the second copy: %s.\n", term.Count(r.Restored, "value"))
	}
	if len(r.Lost) > 0 {
		term.Printf(c, "\nNOT REPAIRED: this cited evidence is missing. The node will search its raw log\n"+
			"for it, and truceline node status will list what is permanently lost.\n")
	}
	for _, l := range r.Lost {
		term.Printf(c, "  %s\n", l)
	}
	if r.Aside != "" {
		term.Printf(c, "\nThe damaged store is kept in %s. Remove it once the node runs well.\n", r.Aside)
	}
	if r.Backup {
		term.Printf(c, "\nThe node is in backup mode: it signs nothing until the network has passed everything that "+
			"it may have signed before. It leaves the mode automatically. If this accord has ended, the node only "+
			"fetches what its ledger lacks.\n")
	}
	if !r.Repaired && len(r.Findings) > 0 {
		term.Note(c, "Nothing was changed. Give --repair to repair it; copy the folder first if you want to look into the damage.\n")
	}
}
