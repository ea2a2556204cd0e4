// Package verdict is truceline verdict and report: what is FINAL, from any node; and its proof, checked from files with
// no node at all.
//
// It believes no node: what is shown as VERIFIED follows from the policy that the reader trusts. The rest says that a
// node says so.
package verdict

import (
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/client"
	"truceline/cli/internal/verify"
	"truceline/cli/term"
)

// Command is truceline verdict.
func Command() *ucli.Command {
	from := term.Text("from", "http://127.0.0.1:8701", "`URL` of any node's public API")
	return &ucli.Command{
		Name: "verdict", Usage: "what is FINAL, and how to check it", Subcommands: []*ucli.Command{
			{
				Name: "list", Usage: "list FINAL verdicts, newest first", ArgsUsage: "[ENTRY...]", Action: verdictList,
				Description: "With --barrages, one line for each barrage: fire of one kind from one place without a pause of five minutes, and\n" +
					"which barrages may be where the rounds of another landed. It names whom the verdicts name. It is a reading aid,\n" +
					"no finding. Given verdicts' files, checked with truceline verdict verify, it reads those and asks no node.",
				Flags: append([]ucli.Flag{
					from, &ucli.BoolFlag{Name: "barrages", Usage: "group them for reading"},
					&ucli.IntFlag{Name: "limit", Value: 50, Usage: "at most so many (`N`); 2000 for barrages"},
					term.Text("policy", "", "read the whole ledger and check it against this policy or founding document (`FILE`): nothing can be left out"),
					term.Text("checkpoint", "", "`FILE` that remembers the largest ledger seen with --policy (default ACCORD.checkpoint in this folder)"), term.JSONFlag(),
				}, client.FilterFlags()...),
			},
			waitCommand(from),
			{
				Name: "show", Usage: "show one verdict", ArgsUsage: "ID", Action: verdictShow,
				Flags: []ucli.Flag{from, term.JSONFlag()},
			},
			{
				Name: "export", Usage: "save a verdict, its proof and the policy, checked", ArgsUsage: "ID",
				Action: verdictExport,
				Flags: []ucli.Flag{
					from, term.Text("dir", ".", "`FOLDER` to write to"),
					term.Text("out", "", "write one text `FILE` that holds all three, for e-mail"), term.JSONFlag(),
				},
			},
			dossierCommand(from),
			matchCommand(from),
			{
				Name: "withdraw", Usage: "say that this nation no longer stands by a finding, and why", ArgsUsage: "ID",
				Action: verdictWithdraw,
				Description: "Once a quorum of nations has said so, the verdict is withdrawn: every list, page and\n" +
					"consultation shows it. That is final: no node judges the act again, whatever evidence follows.\n" +
					"A verdict can be withdrawn while its accord is in force, and for 31 days after a successor has\n" +
					"taken over; then the accord's nodes stop. An act within 10 seconds of the change has a verdict\n" +
					"under each accord: withdraw both. Under rules 2 a later accord can withdraw the verdicts of\n" +
					"one that has stopped.",
				Flags: append(client.TextFlags(), from,
					term.Text("verdict", "", "an earlier accord's verdict as a `FILE`, if this node lacks that ledger"),
					term.Text("dir", "", "the node's `FOLDER`, to find its operator address and token"), term.Text("operator", "", "the node's operator `ADDRESS`"), term.JSONFlag()),
			},
			verify.Verdict(),
		},
	}
}
