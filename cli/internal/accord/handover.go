package accord

import (
	"cmp"
	"errors"
	"fmt"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/keys"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/offline"
	"truceline/treaty"
)

func handoverCommand(out func(value, usage string) ucli.Flag) *ucli.Command {
	return &ucli.Command{
		Name: "handover", Usage: "as a government, name the successor of a lost network", ArgsUsage: "FOUNDING", Action: accordHandover,
		Before: command.Both(command.Require("before", "checkpoint", "keys"),
			command.Args(1, 1, "the successor's founding document")),
		Description: "FOUNDING is the successor's founding document. A quorum of governments must name the same " +
			"successor and the same checkpoint: the last one that any node, mirror or observer has (GET " +
			"/checkpoint). Observers see that the ledger does not confirm this successor.",
		Flags: []ucli.Flag{
			term.Text("before", "", "the founding document of the lost network (`FILE`)"), term.Text("checkpoint", "", "its last cosigned checkpoint (`FILE`)"),
			term.Text("keys", "", "the `FOLDER` of truceline keys government"), out("", "`FILE` (default CODE.handover)"), term.JSONFlag(),
		},
	}
}

func accordHandover(c *ucli.Context) error {
	before, err := document.ReadNetwork(c.String("before"))
	if err != nil {
		return err
	}
	next, err := document.ReadNetwork(c.Args().First())
	if err != nil {
		return err
	}
	if err := errors.Join(next.Accord.CheckRules(), next.Accord.CheckFollows(before.Accord)); err != nil {
		return exit.BadInput(err)
	}
	note, err := term.ReadFile(c.String("checkpoint"), treaty.MaxCheckpointNote)
	if err != nil {
		return err
	}
	last, err := offline.OpenLedger(note, before.Policy())
	if err != nil {
		return exit.BadInput(fmt.Errorf("%s: %w", c.String("checkpoint"), err))
	}
	key, err := keys.Government(c.String("keys"), before)
	if err != nil {
		return exit.BadInput(err)
	}
	h := &treaty.Handover{Accord: next.Digest, Size: uint64(last.Tree.N), Root: treaty.Hash(last.Tree.Hash)}
	raw, err := treaty.SignHandover(before, key.Nation, key.Private, h)
	if err != nil {
		return exit.BadInput(err)
	}
	file := cmp.Or(c.String("out"), string(key.Nation)+".handover")
	if err := term.WriteNew(c, file, raw, 0o644); err != nil {
		return err
	}
	return command.Print(c, map[string]any{"file": file, "nation": key.Nation, "handover": h}, func() {
		term.Printf(c, "%s: the government of %s names accord %s, after a ledger of %d entries signed %s\n", file,
			key.Nation, next.Digest.Short(), h.Size, last.Signed)
	})
}
