// Package ledger implements the commands on a whole ledger: `truceline ledger`, `observe`, `misbehaviour` and
// `prove-fork`. Packages verify, archive, mirror and offline do the verification.
package ledger

import (
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/exit"
	"truceline/publish/archive"
)

// Command returns the command `truceline ledger`.
func Command() *ucli.Command {
	trust := verify.TrustFlags()
	return &ucli.Command{
		Name: "ledger", Usage: "verify a whole ledger, or save it as files", Subcommands: []*ucli.Command{
			{
				Name: "save", Usage: "save a ledger as static files for any web server",
				ArgsUsage: "URL|DIR", Action: ledgerSave,
				Description: "The argument is a node or another saved ledger. The command verifies the ledger as " +
					"truceline ledger check does. It resumes after an interruption, and a later run fetches only " +
					"new entries.",
				Flags: append([]ucli.Flag{term.Text("out", "", "the `FOLDER` for the files")}, trust...),
			},
			verify.Ledger(connect),
			{
				Name: "witness", Usage: "have an outside witness cosign a ledger's checkpoint",
				ArgsUsage: "URL", Action: ledgerWitness,
				Before: command.Both(command.Require("witness", "key", "out"), command.Args(1, 1, "a node's URL")),
				Description: "A witness (c2sp.org/tlog-witness) signs only checkpoints that extend all those it has seen. " +
					"Keys that are stolen years later therefore cannot get a forged ledger signed. The argument " +
					"is a node.",
				Flags: append([]ucli.Flag{
					term.Text("witness", "", "the witness's `URL`"), term.Text("key", "", "the witness's public `KEY`"), term.Text("out", "", "the `FILE` for the checkpoint with its signature"),
				}, trust...),
			},
		},
	}
}

// ForkCommand returns the command `truceline prove-fork`.
func ForkCommand() *ucli.Command { return verify.Fork(connect) }

// connect returns a source of the files that the node or web server at address serves.
func connect(address string) (archive.Source, error) {
	cl, err := client.New(address)
	if err != nil {
		return nil, err
	}
	return cl.File, nil
}

func ledgerSave(c *ucli.Context) error {
	out := c.String("out")
	if out == "" {
		return exit.Usagef("give --out FOLDER")
	}
	if err := verify.ReadLedger(c, connect, out); err != nil {
		return err
	}
	command.Advise(c, "%s can be served as it is; truceline ledger check reads it there too.\n", out)
	return nil
}
