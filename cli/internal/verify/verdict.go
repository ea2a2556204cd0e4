package verify

import (
	"bytes"
	"fmt"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/cli/offline"
	"truceline/internal/events"
	"truceline/treaty"
)

// Verdict returns the command "verdict verify".
func Verdict() *ucli.Command {
	return &ucli.Command{
		Name: "verify", Usage: "verify a verdict from its files, offline",
		ArgsUsage: "ENTRY PROOF POLICY|FOUNDING [LINK...]", Action: verifyVerdict,
		Description: "The one file of verdict export --out replaces ENTRY and PROOF, and holds a policy too.\n" +
			"Harmless changes by mail programs and editors, such as line ends, are undone first.\n" +
			"The files may come in any order. No network and no node is needed.\n" +
			"The policy decides whom you trust: give the founding document in its place, or compare\n" +
			"the whole policy with another source. That it names the right accord proves nothing.\n" +
			"With links of truceline accord history, the founding document of a trusted accord is\n" +
			"enough for the verdicts of all its successors. With the anchor that verdict export adds\n" +
			"once a verdict's accord has ended, the founding document of the newest accord is enough.\n" +
			"A post-quantum proof is read from the one file, or from FILE.post-quantum beside the entry,\n" +
			"anchor or link that it protects. It can be checked only with the founding document.",
		Flags: []ucli.Flag{&ucli.BoolFlag{
			Name:  "own-policy",
			Usage: "accept a policy that you wrote yourself, whatever its quorum",
		}, PostQuantumFlag(), term.JSONFlag()},
	}
}

func verifyVerdict(c *ucli.Context) error {
	if err := term.ArgCount(c, 1, -1, "a verdict's one file or three files, and any links"); err != nil {
		return err
	}
	names, proofs, err := SplitProofs(c.Args().Slice())
	if err != nil {
		return err
	}
	names, links, err := document.SplitLinks(names)
	if err != nil {
		return err
	}
	names, anchor, err := splitAnchor(names)
	if err != nil {
		return err
	}
	names, files, err := readProofFiles(names)
	if err != nil {
		return err
	}
	export := verdictFiles{anchor: anchor, links: links, proofs: proofs}
	if anchor != nil {
		if done, err := verifyAnchored(c, export, names, files); done {
			return err
		}
	}
	if len(files) != 3 {
		return term.Usagef("%s: want three files beside %s: the entry, its proof and the policy; "+
			"or the one file of truceline verdict export --out, and the founding document", term.Path(c),
			term.Count(len(links), "link"))
	}
	parts := [3][]byte(files)
	var trusted *treaty.Network
	for i, file := range names {
		net, err := document.FoundingIn(file, parts[i])
		if err != nil {
			return err
		}
		if net != nil {
			parts[i], trusted = net.Policy(), net
		} else if err := document.Wrong(file, parts[i], document.Verdict, document.Proof, document.Policy); err != nil {
			return err
		}
	}
	founded := trusted != nil
	if len(links) > 0 && !founded {
		return term.Usagef("links start from an accord: give its founding document instead of the policy")
	}
	if c.Bool(postQuantum) && !founded {
		return term.Usagef("--post-quantum needs the founding document: a policy has no ML-DSA-44 keys")
	}
	given := parts
	if parts, err = offline.Sort(parts); err != nil {
		return term.BadInput(err)
	}
	if founded && bytes.Equal(parts[2], trusted.Policy()) {
		parts[2] = trusted.LogOf(parts[1]).Policy()
	}
	var history *offline.History
	if len(links) > 0 {
		if history, parts[2], err = linkedPolicy(parts[0], parts[1], trusted, links); err != nil {
			return fmt.Errorf("NOT VERIFIED: %w", err)
		}
	}
	v, err := offline.Verify(parts[0], parts[1], parts[2], c.Bool("own-policy"))
	if err != nil {
		if mismatch := offline.OtherNetwork(parts[0], parts[1], parts[2]); mismatch != nil {
			if founded {
				mismatch = fmt.Errorf("%w; or, if that accord follows yours, "+
					"add the links that lead to it (truceline accord history); if it came before yours, "+
					"export the verdict again, with its anchor", mismatch)
			}
			return term.BadInput(mismatch)
		}
		for i, b := range given {
			err = offline.Rewritten(err, names[i], b)
		}
	}
	if err == nil {
		v.Founded, export.entry = founded, parts[0]
		err = export.protect(c, v, trusted, history)
		if history != nil {
			v.History = history.Steps
		}
	}
	if c.Bool("json") {
		return printResult(c, v, err)
	}
	if err != nil {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	showVerdict(c, v, history)
	return nil
}

// showVerdict prints a verified verdict. `history` is nil if no links were given.
func showVerdict(c *ucli.Context, v *offline.Verified, history *offline.History) {
	under := fmt.Sprintf("%s, epoch %d", v.Accord, v.Epoch)
	if !v.Founded {
		under += ", by the policy's own word"
	}
	d := term.NewDisplay(c.App.Writer)
	term.Printf(c, "%s: %s%s\n", d.Paint(term.Good, "VERIFIED"),
		term.Outcome(v.Verdict), term.ExerciseMark(v.Exercise))
	if v.Exercise {
		term.Printf(c, "EXERCISE: not a real event\n")
	}
	term.Printf(c, "%s\n\n", term.Printable(events.SignedSummary(v.Verdict)))
	rows := [][]string{
		{"entry", fmt.Sprintf("%d of a ledger of %d", v.Index, v.Checkpoint)},
		{"signers", fmt.Sprintf("%d of %d nations, quorum %d", v.Signers, v.Witnesses, treaty.Quorum(v.Witnesses))},
		{"as of", v.Signed + ", when they signed; a later verdict may supersede or withdraw it"},
		ProtectionRow(v.PostQuantum),
		{"ledger", term.Printable(v.Origin)},
		{"accord", under},
		{"when", v.Verdict.Time.String()},
		{"where", v.Verdict.Position.String()},
		{"basis", term.BasisInWords(v.Verdict)},
		{"agreement", events.Agreement(v.Verdict)},
		{"id", v.ID.String()},
	}
	if !v.Verdict.Inquiry.IsZero() {
		rows = append(rows, []string{"inquiry", v.Verdict.Inquiry.String()})
	}
	if !v.Verdict.Amends.IsZero() {
		rows = append(rows, []string{"supersedes", v.Verdict.Amends.String()})
	}
	if !v.AnchoredBy.IsZero() {
		rows = append(rows, []string{"anchored by", "the later accord " + v.AnchoredBy.String()})
	}
	if history != nil {
		rows = append(rows, []string{"follows", describeHistory(history)})
	}
	term.Columns(c.App.Writer, rows)
	if v.Founded {
		term.Note(c, "Compare the accord's fingerprint with somebody you trust: anybody can found a network.\n")
	} else {
		term.Note(c, "This result is valid only if the policy is the network's. Anybody can write one, "+
			"even one that names the true accord with other keys.\n"+
			"Give the founding document instead, and compare its fingerprint with somebody you trust.\n")
	}
}

// maxProofFile bounds any of the files that prove a verdict.
const maxProofFile = max(treaty.MaxRecord, treaty.MaxProof, treaty.MaxPolicy, treaty.MaxFounding, treaty.MaxAnchorProof)

// readProofFiles reads a verdict's files, and undoes harmless changes such as converted line endings. A packed
// (single-file) verdict is split into its entry and its proof. The policy (list of keys) inside the packed verdict is
// used only if no other file is given. names[i] is the path that files[i] came from.
func readProofFiles(paths []string) (names []string, files [][]byte, err error) {
	for _, path := range paths {
		b, err := term.ReadFile(path, maxProofFile)
		if err != nil {
			return nil, nil, err
		}
		parts, err := offline.Unpack(b)
		switch {
		case err != nil:
			return nil, nil, term.BadInput(fmt.Errorf("%s: %w", path, err))
		case parts == nil:
			parts = [][]byte{offline.Restore(b)}
		case len(paths) > 1:
			parts = parts[:2]
		}
		for _, part := range parts {
			names, files = append(names, path), append(files, part)
		}
	}
	return names, files, nil
}
