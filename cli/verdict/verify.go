package verdict

import (
	"fmt"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/accord"
	"truceline/cli/document"
	"truceline/cli/offline"
	"truceline/cli/term"
	"truceline/treaty"
)

func verdictVerify(c *ucli.Context) error {
	if err := term.ArgCount(c, 1, -1, "a verdict's one file or three files, and any links"); err != nil {
		return err
	}
	names, links, err := accord.SplitLinks(c.Args().Slice())
	if err != nil {
		return err
	}
	names, files, err := readProofFiles(names)
	if err != nil {
		return err
	}
	if len(files) != 3 {
		return term.Usagef("%s: want three files beside %s: the entry, its proof and the policy; "+
			"or the one file of truceline verdict export --out, and the founding document", term.Path(c),
			term.Count(len(links), "link"))
	}
	parts := [3][]byte(files)
	var trusted *treaty.Network
	for i, file := range names {
		net, err := accord.FoundingIn(file, parts[i])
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
		return term.Usagef("links lead on from an accord: give its founding document in place of the policy")
	}
	given := parts
	if parts, err = offline.Sort(parts); err != nil {
		return term.BadInput(err)
	}
	var history *offline.History
	if len(links) > 0 {
		if history, parts[2], err = accord.PolicyOf(parts[0], trusted, links); err != nil {
			return fmt.Errorf("NOT VERIFIED: %w", err)
		}
	}
	v, err := offline.Verify(parts[0], parts[1], parts[2], c.Bool("own-policy"))
	if err != nil {
		if slip := offline.OtherNetwork(parts[0], parts[1], parts[2]); slip != nil {
			if founded {
				slip = fmt.Errorf("%w; or, if that accord follows yours, add the links that lead to it (truceline accord history)", slip)
			}
			return term.BadInput(slip)
		}
		for i, b := range given {
			err = offline.Rewritten(err, names[i], b)
		}
	}
	if err == nil {
		v.Founded = founded
		if history != nil {
			v.History = history.Steps
		}
	}
	if c.Bool("json") {
		var answer any = v
		if err != nil {
			answer = map[string]any{"valid": false, "reason": err.Error()}
		}
		if e := term.PrintJSON(c, answer); e != nil || err == nil {
			return e
		}
		return term.ErrAnswerIsNo
	}
	if err != nil {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	under := fmt.Sprintf("%s, epoch %d", v.Accord, v.Epoch)
	if !founded {
		under += ", by the policy's own word"
	}
	d := term.NewDisplay(c.App.Writer)
	term.Printf(c, "%s: %s%s\n", d.Paint(term.Good, "VERIFIED"),
		finding(v.Verdict), term.ExerciseMark(v.Exercise))
	if v.Exercise {
		term.Printf(c, "EXERCISE: not a real event\n")
	}
	term.Printf(c, "%s\n\n", term.Printable(v.Verdict.Summary))
	rows := [][]string{
		{"entry", fmt.Sprintf("%d of a ledger of %d", v.Index, v.Checkpoint)},
		{"signers", fmt.Sprintf("%d of %d nations, quorum %d", v.Signers, v.Witnesses, treaty.Quorum(v.Witnesses))},
		{"as of", v.Signed + ", when they signed; a later verdict may supersede or withdraw it"},
		{"ledger", term.Printable(v.Origin)},
		{"accord", under},
		{"when", v.Verdict.Time.String()},
		{"where", v.Verdict.Position.String()},
		{"id", v.ID.String()},
	}
	if !v.Verdict.Amends.IsZero() {
		rows = append(rows, []string{"supersedes", v.Verdict.Amends.String()})
	}
	if history != nil {
		rows = append(rows, []string{"follows", accord.HistoryWords(history)})
	}
	term.Columns(c.App.Writer, rows)
	if founded {
		term.Note(c, "Compare the accord with somebody you trust: anybody can found a network.\n")
	} else {
		term.Note(c, "That holds if the policy is the network's. Anybody can write one, also one that names the true accord beside keys of his own.\n"+
			"Give the founding document in its place, and compare the accord with somebody you trust.\n")
	}
	return nil
}

// readProofFiles reads files and undoes harmless changes to them. A packed verdict yields its entry and proof, and its
// policy only if no other file is given. The returned names are those of the returned files.
func readProofFiles(paths []string) (names []string, files [][]byte, err error) {
	for _, path := range paths {
		b, err := term.ReadFile(path, max(treaty.MaxRecord, treaty.MaxProof, treaty.MaxPolicy, treaty.MaxFounding))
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
