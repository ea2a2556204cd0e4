// Package accord is truceline accord: the ceremony that founds a network, from files alone, and what leads from one
// accord to the next. Other commands read accords, founding documents and links here.
//
// It holds no rule of the treaty: it reads, shows and gathers, and packages treaty and lint decide.
package accord

import (
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/verify"
	"truceline/cli/keys"
	"truceline/cli/term"
)

// Command is truceline accord.
func Command() *ucli.Command {
	keysFlags := []ucli.Flag{term.Text("nation", "", "your nation's `CODE`"), term.Text("keys", "", "the keys' `FOLDER`, or agent:SOCKET")}
	out := func(value, usage string) ucli.Flag {
		return &ucli.StringFlag{Name: "out", Aliases: []string{"o"}, Value: value, Usage: usage}
	}
	return &ucli.Command{
		Name: "accord", Usage: "the ceremony that founds a network",
		Description: "1. every nation   truceline keys new, truceline accord card         and sends its card\n" +
			"2. the drafter    truceline accord init, edit, truceline accord draft   and sends accord.yaml to all\n" +
			"3. every nation   truceline accord show, compares the fingerprint by voice, truceline accord sign\n" +
			"4. anybody        truceline accord merge, truceline accord verify       and sends founding.cbor to all",
		Subcommands: []*ucli.Command{
			{
				Name: "init", Usage: "write a template of an accord and its line, to be edited", Action: accordInit,
				Flags: []ucli.Flag{
					term.Text("dir", ".", "`FOLDER` to write to"), term.Text("name", "A made-up line", "the accord's `NAME`"),
					term.Text("origin", "line.example/1", "the ledger's `NAME` for observers, without the EXERCISE"),
					term.Text("pack", defaultPack, "the `RULES` to begin with: "+strings.Join(packNames(), ", ")),
					term.Text("watchers", "", "the `NATIONS` whose evidence counts, as POL,NOR,TUR,CAN; for exercises"),
					&ucli.BoolFlag{Name: "flights", Usage: "with clauses on drones, missiles and air defence; for exercises"},
					&ucli.BoolFlag{Name: "real", Usage: "not an exercise: only REAL detections count"}, term.JSONFlag(),
				},
			},
			{
				Name: "card", Usage: "export your nation's public card, signed", Action: accordCard,
				Flags: append([]ucli.Flag{
					term.Text("name", "", "the nation's `NAME`"), out("", "`FILE` (default CODE.card.yaml)"),
					term.Text("address", "", "where the others reach this nation's node under the accord (`HOST:PORT`)"),
					term.Text("government", "", "the government's public keys, a `FILE` of truceline keys government"),
					keys.CalledFlag(), term.JSONFlag(),
				}, keysFlags...),
			},
			{
				Name: "draft", Usage: "put template and cards together", ArgsUsage: "CARD...", Action: accordDraft,
				Flags: []ucli.Flag{term.Text("template", "accord-template.yaml", "the edited template `FILE`"), out("accord.yaml", "`FILE` to write"), term.JSONFlag()},
			},
			amendCommand(out),
			supportCommand(),
			historyCommand(out),
			handoverCommand(out),
			{
				Name: "lint", Usage: "explain an accord's or template's rules in plain words, and what is wrong with them", ArgsUsage: "ACCORD|TEMPLATE",
				Action: accordLint, Flags: append(landFlags(), beforeFlag()),
			},
			lineCommand(out),
			planCommand(),
			{
				Name: "ask", Usage: "say what the rules make of one act at one place", ArgsUsage: "ACCORD|FOUNDING",
				Action: accordAsk, Flags: askFlags(),
			},
			{
				Name: "show", Usage: "show what an accord says and its fingerprint", ArgsUsage: "ACCORD|FOUNDING",
				Action: accordShow, Flags: append([]ucli.Flag{
					&ucli.StringSliceFlag{Name: "page", Usage: "show the fingerprint as a link and QR code for the observers' page at `URL`; more of them are nodes to compare with"},
					term.Text("qr", "", "write the QR code to a `FILE`, as SVG"),
					beforeFlag(),
				}, landFlags()...),
			},
			{
				Name: "sign", Usage: "sign an accord, after its fingerprint was compared by voice", ArgsUsage: "ACCORD",
				Action: accordSign,
				Flags: append([]ucli.Flag{
					term.Text("fingerprint", "", "all 16 groups or words, as the others read them to you (`GROUPS`)"), out("", "`FILE` (default CODE.accord-sig)"), term.JSONFlag(),
				}, keysFlags...),
			},
			{
				Name: "merge", Usage: "gather signatures into the founding document", ArgsUsage: "SIGNATURE...",
				Action: accordMerge,
				Flags:  []ucli.Flag{term.Text("accord", "accord.yaml", "the accord `FILE`"), out("founding.cbor", "the document; signatures in it already are kept (`FILE`)"), term.JSONFlag()},
			},
			verify.Accord(),
			{
				Name: "policy", Usage: "print the policy file by which observers check verdicts",
				ArgsUsage: "ACCORD|FOUNDING", Action: accordPolicy,
			},
		},
	}
}
