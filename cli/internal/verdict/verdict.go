// Package verdict implements `truceline verdict` and `report`. Output that says VERIFIED follows from the policy that
// the user trusts. All other output is the node's unverified answer.
package verdict

import (
	"slices"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/reader"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/treaty"
)

// Command returns the command `truceline verdict`.
func Command() *ucli.Command {
	return &ucli.Command{
		Name: "verdict", Usage: "list, export and verify verdicts", Subcommands: []*ucli.Command{
			{
				Name: "list", Usage: "list FINAL verdicts, newest first", ArgsUsage: "[ENTRY...]",
				Action: reader.Action(verdictList),
				Description: "With --events the command joins verdicts into events, such as a barrage with its " +
					"impacts or a drone's crossing with its strike. With --since it also counts the events " +
					"of that period.\n\n" +
					"With --barrages the command prints one line for each barrage: fire of one kind from one " +
					"place, without a pause of five minutes. It also marks barrages that may be the impacts of " +
					"another. This grouping is a reading aid, not a finding. Given ENTRY files, the command " +
					"reads them and asks no node; verify them first with truceline verdict verify.",
				Flags: append(reader.Flags(
					&ucli.BoolFlag{Name: "barrages", Usage: "group the verdicts into barrages"},
					&ucli.BoolFlag{Name: "events", Usage: "join the verdicts into events"},
					&ucli.BoolFlag{Name: "wide", Usage: "show whole ids and the likelihood, as without a terminal"},
					&ucli.IntFlag{
						Name: "limit", Value: 50, Usage: "list at most `N` verdicts or events; 2000 with --barrages",
					},
					term.JSONFlag(),
				), client.FilterFlags()...),
			},
			waitCommand(),
			{
				Name: "show", Usage: "show one verdict", ArgsUsage: "ID", Action: reader.Action(verdictShow),
				Flags: reader.Flags(term.JSONFlag()),
			},
			{
				Name: "export", Usage: "save a verdict with its proof and the policy", ArgsUsage: "ID",
				Action: reader.Action(verdictExport),
				Flags: reader.Flags(
					term.Text("dir", ".", "`FOLDER` to write to"),
					term.Text("out", "", "write one text `FILE` that holds all three, for e-mail"), term.JSONFlag(),
				),
			},
			dossierCommand(),
			matchCommand(),
			{
				Name: "withdraw", Usage: "withdraw this nation's support for a finding", ArgsUsage: "ID",
				Action: verdictWithdraw,
				Description: "The verdict is withdrawn once a quorum of nations has done so. Every list, page and " +
					"consultation then shows that. A withdrawal is final: no node judges the act again. " +
					"When the passage of a missile is withdrawn, the nodes withdraw its strike too.\n" +
					"\nAn accord can withdraw its verdicts until 31 days after its successor takes over. After " +
					"that, a later accord can. An act within 10 seconds of a change of accord has a " +
					"verdict under each accord: withdraw both.",
				Flags: slices.Concat(client.TextFlags(), client.EventFlags(), client.OperatorFlags(
					client.FromFlag(),
					term.Text("verdict", "", "an earlier accord's verdict as a `FILE`, if this node lacks that ledger"),
				)),
			},
			verify.Verdict(),
		},
	}
}

// namedVerdict returns the id of the verdict that the command's argument names, and the client that answers about it.
func namedVerdict(c *ucli.Context, r *reader.Reader) (*client.Client, treaty.Hash, error) {
	id, err := client.VerdictIDAt(c, r.Client)
	if err != nil {
		return nil, id, err
	}
	cl, err := r.Client()
	return cl, id, err
}
