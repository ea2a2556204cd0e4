// Package ledger is the commands about a whole ledger, for those who trust no node: truceline ledger checks it and
// keeps it as files, observe shows its pages with everything verified, misbehaviour and fork show what nations proved
// against themselves.
//
// It checks nothing itself: packages verify, archive, observer and offline do.
package ledger

import (
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/archive"
	"truceline/cli/client"
	"truceline/cli/internal/verify"
	"truceline/cli/term"
)

// Command is truceline ledger.
func Command() *ucli.Command {
	trust := verify.TrustFlags()
	return &ucli.Command{
		Name: "ledger", Usage: "a whole ledger: check it, and keep it as files", Subcommands: []*ucli.Command{
			{
				Name: "save", Usage: "keep a ledger as static files that any web server can serve",
				ArgsUsage: "URL|DIR", Action: ledgerSave,
				Description: "The argument is a node, or another such folder. All is checked on the way, as by truceline ledger check. Interrupted, it goes on\n" +
					"where it was; run again later, it fetches what is new.",
				Flags: append([]ucli.Flag{term.Text("out", "", "the `FOLDER` for the files")}, trust...),
			},
			verify.Ledger(connect),
			{
				Name: "witness", Usage: "have somebody outside the accord cosign a ledger's checkpoint",
				ArgsUsage: "URL", Action: ledgerWitness,
				Description: "A witness of c2sp.org/tlog-witness signs only what extends all that it has seen. So keys that are stolen years later cannot make\n" +
					"another end of an old ledger that it would sign. The argument is a node.",
				Flags: append([]ucli.Flag{
					term.Text("witness", "", "the witness's `URL`"), term.Text("key", "", "its public `KEY`, as it publishes it"), term.Text("out", "", "the `FILE` for the checkpoint with its signature"),
				}, trust...),
			},
		},
	}
}

// ForkCommand is truceline prove-fork.
func ForkCommand() *ucli.Command { return verify.Fork(connect) }

// connect returns the files that a node or a web server serves.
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
		return term.Usagef("give --out FOLDER")
	}
	if err := verify.ReadLedger(c, connect, out); err != nil || c.Bool("json") {
		return err
	}
	term.Note(c, "%s can be served as it is; truceline ledger check reads it there too.\n", out)
	return nil
}
