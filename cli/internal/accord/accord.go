// Package accord implements `truceline accord`, which founds a network and drafts its successors from files. The rules
// for a valid accord are in packages treaty and lint.
package accord

import (
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/keys"
	"truceline/cli/internal/reader"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/packs"
)

// Command returns the command `truceline accord`.
func Command() *ucli.Command {
	keysFlags := []ucli.Flag{term.Text("nation", "", "your nation's `CODE`"), term.Text("keys", "", "the keys' `FOLDER`, or agent:SOCKET")}
	out := func(value, usage string) ucli.Flag {
		return &ucli.StringFlag{Name: "out", Aliases: []string{"o"}, Value: value, Usage: usage}
	}
	return &ucli.Command{
		Name: "accord", Usage: "draft, sign and change an accord",
		Description: "To found a network:\n  1. Every nation runs keys new and accord card, and sends its card.\n" +
			"  2. The drafter runs accord init, edits the template, runs accord draft,\n" +
			"     and sends accord.yaml to all.\n" +
			"  3. Every nation runs accord show, compares the fingerprint by voice,\n" +
			"     and runs accord sign.\n  4. Anybody runs accord merge and accord verify, and sends " +
			"founding.cbor.",
		Subcommands: []*ucli.Command{
			{
				Name: "init", Usage: "write a template of an accord and its line", Action: accordInit,
				Flags: []ucli.Flag{
					term.Text("dir", ".", "`FOLDER` to write to"),
					term.Text("name", exampleName, "the accord's `NAME`"),
					term.Text("origin", defaultOrigin, "the `NAME` before the digest in the ledger's checkpoints"),
					term.Text("pack", defaultPack, "the `PACK` of zones to add: "+strings.Join(packs.Names(), ", ")),
					term.Text("watchers", "", "the `NATIONS` whose evidence counts, such as POL,NOR,TUR,CAN"),
					&ucli.BoolFlag{Name: "real", Usage: "not an exercise: only REAL detections count"}, term.JSONFlag(),
				},
			},
			{
				Name: "card", Usage: "write your nation's signed public card", Action: accordCard,
				Before: command.Require("nation", "name", "keys"),
				Flags: append([]ucli.Flag{
					term.Text("name", "", "the nation's `NAME`"), out("", "`FILE` (default CODE.card.yaml)"),
					term.Text("address", "", "the address of this nation's node under the accord (`HOST:PORT`)"),
					term.Text("government", "", "the government's public keys, a `FILE` of truceline keys government"),
					keys.CalledFlag(),
					&ucli.BoolFlag{
						Name:  "post-quantum",
						Usage: "demand the ML-DSA-44 key; without this flag it is not taken from an agent",
					},
					term.JSONFlag(),
				}, keysFlags...),
			},
			{
				Name: "draft", Usage: "make an accord from a template and the nations' cards", ArgsUsage: "CARD...", Action: accordDraft,
				Before: command.Args(1, -1, "the nations' cards"),
				Flags: []ucli.Flag{
					term.Text("template", "accord-template.yaml", "the edited template `FILE`"),
					out("accord.yaml", "`FILE` to write"), AcceptFlag(), term.JSONFlag(),
				},
			},
			amendCommand(out),
			supportCommand(),
			historyCommand(out),
			handoverCommand(out),
			{
				Name: "lint", Usage: "explain an accord's rules, and check them for mistakes", ArgsUsage: "ACCORD|TEMPLATE",
				Before: command.Args(1, 1, "one accord file"),
				Action: accordLint, Flags: append(landFlags(), beforeFlag()),
			},
			lineCommand(out),
			planCommand(),
			{
				Name: "ask", Usage: "show how the rules judge one act at one place",
				ArgsUsage: "ACCORD|TEMPLATE|FOUNDING", Action: reader.Action(accordAsk), Flags: askFlags(),
			},
			{
				Name: "show", Usage: "show an accord's terms and its fingerprint", ArgsUsage: "ACCORD|FOUNDING",
				Before: command.Args(1, 1, "one accord file or founding document"),
				Action: accordShow, Flags: append([]ucli.Flag{
					&ucli.StringSliceFlag{Name: "page", Usage: "show a link and a QR code with the fingerprint, for the observers' page at `URL`; further " +
						"URLs are nodes to compare with"},
					term.Text("qr", "", "write the QR code to a `FILE`, as SVG"),
					beforeFlag(),
				}, landFlags()...),
			},
			{
				Name: "sign", Usage: "sign an accord after comparing its fingerprint by voice", ArgsUsage: "ACCORD",
				Before: command.Both(command.Require("nation", "keys"), command.Args(1, 1, "one accord file")),
				Action: accordSign,
				Flags: append([]ucli.Flag{
					term.Text("fingerprint", "", "all 16 groups or words, as the others read them to you (`GROUPS`)"), out("", "`FILE` (default CODE.accord-sig)"),
					AcceptFlag(), term.Text("before", "", "the predecessor, whose errors need no --accept (`FILE|URL`)"), term.JSONFlag(),
				}, keysFlags...),
			},
			{
				Name: "merge", Usage: "gather signatures into the founding document", ArgsUsage: "SIGNATURE...",
				Before: command.Args(1, -1, "signature files"),
				Action: accordMerge,
				Flags: []ucli.Flag{
					term.Text("accord", "accord.yaml", "the accord `FILE`"),
					out("founding.cbor", "the founding document; existing signatures are kept (`FILE`)"), term.JSONFlag(),
				},
			},
			verify.Accord(),
			{
				Name: "policy", Usage: "print the policy file, with which observers verify verdicts",
				ArgsUsage: "ACCORD|FOUNDING", Action: accordPolicy,
				Before: command.Args(1, 1, "one founding document"),
			},
		},
	}
}
