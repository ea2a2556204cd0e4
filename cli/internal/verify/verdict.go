package verify

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/events"
	"truceline/publish/offline"
	"truceline/treaty"
)

// Verdict returns the command "verdict verify".
func Verdict() *ucli.Command {
	return &ucli.Command{
		Name: "verify", Usage: "verify a verdict from its files, offline",
		ArgsUsage: "ENTRY PROOF POLICY|FOUNDING [LINK...]", Action: verifyVerdict,
		Before: command.Args(1, -1, "a verdict's one file or three files, and any links"),
		Description: "The one file of verdict export --out, or a folder with one verdict, replaces ENTRY and PROOF.\n" +
			"Harmless changes by mail programs and editors, such as line ends, are undone first.\n" +
			"The files may come in any order. No network and no node is needed.\n" +
			"The founding document, or --fingerprint, decides whom you trust. If you give a policy instead,\n" +
			"compare all of it with another source. That it names the right accord proves nothing.\n" +
			"The command follows the links to later accords that are in the export, or that truceline accord\n" +
			"history has made. With the anchor that verdict export adds once a verdict's accord has ended,\n" +
			"the newest accord is enough too.\n" +
			"A post-quantum proof is read from the one file, or from FILE.post-quantum beside the entry,\n" +
			"anchor or link that it protects. It cannot be checked with a policy.",
		Flags: []ucli.Flag{&ucli.BoolFlag{
			Name:  "own-policy",
			Usage: "accept a policy that you wrote yourself, whatever its quorum",
		}, FingerprintFlag(), PostQuantumFlag(), term.JSONFlag()},
	}
}

func verifyVerdict(c *ucli.Context) error {
	v, err := checkVerdict(c)
	return conclude(c, v, err, func() { showVerdict(c, v) })
}

func checkVerdict(c *ucli.Context) (*offline.Verified, error) {
	f, err := readVerdictFiles(c.Args().Slice())
	if err != nil {
		return nil, err
	}
	if f.entry.path == "" || f.proof.path == "" && f.anchor == nil {
		return nil, exit.Usagef("%s: want three files: the entry, its proof and the founding document; "+
			"or the one file of truceline verdict export --out, and the founding document", term.Path(c))
	}
	if f.trust.path != "" && document.Of(f.trust.content) != document.Founding && c.String("fingerprint") == "" {
		return f.checkByPolicy(c)
	}
	t, err := RequireTrust(c, f.trust.path)
	if err == nil {
		err = cmp.Or(t.addLinks(f.links, f.proofs), f.addAccords(&t.Lineage))
	}
	if err != nil {
		return nil, err
	}
	named, err := t.Named()
	if err != nil {
		return nil, err
	}
	v, err := f.checkByAccord(c, t, named)
	if err != nil && len(f.links) == 0 && !errors.Is(err, offline.ErrEnded) && !errors.Is(err, offline.ErrUnprotected) {
		err = f.explain(err, f.ownPolicy(t, named), "; or, if that accord follows yours, add the links that lead to "+
			"it (truceline accord history); if it came before yours, export the verdict again, with its anchor")
	}
	return v, err
}

// ownPolicy returns the policy of the verdict's accord if the export has that accord, and otherwise the named one's.
func (f *verdictFiles) ownPolicy(t *Trust, named *treaty.Network) []byte {
	_, accord, epoch, _ := treaty.PeekVerdict(f.entry.content)
	if h, err := t.connect(named, accord, epoch); h != nil && err == nil {
		named = h.Last()
	}
	return named.LogOf(f.proof.content).Policy()
}

// checkByPolicy verifies a verdict with a list of keys alone.
func (f *verdictFiles) checkByPolicy(c *ucli.Context) (*offline.Verified, error) {
	switch {
	case len(f.links) > 0:
		return nil, exit.Usagef("links start from an accord: give its founding document instead of the policy")
	case c.Bool(postQuantum):
		return nil, exit.Usagef("--post-quantum needs the founding document: a policy has no ML-DSA-44 keys")
	}
	v, err := offline.Verify(f.entry.content, f.proof.content, f.trust.content, c.Bool("own-policy"))
	if err != nil {
		return nil, f.explain(err, f.trust.content, "")
	}
	v.PostQuantum = offline.Unprotected("not checked: only the founding document has the ML-DSA-44 keys")
	return v, f.proofs.checkAbout(nil, f.entry.content, f.anchorEntry())
}

func (f *verdictFiles) anchorEntry() []byte {
	if f.anchor == nil {
		return nil
	}
	return f.anchor.Entry
}

// checkByAccord verifies a verdict with the keys of an accord that is connected to the named one. That is the verdict's
// own accord, unless the named one is later and the export has an anchor.
func (f *verdictFiles) checkByAccord(c *ucli.Context, t *Trust, named *treaty.Network) (v *offline.Verified, err error) {
	entry, proof := f.entry.content, f.proof.content
	_, accord, epoch, err := treaty.PeekVerdict(entry)
	own, proven, anchored := t.Accord(accord), entry, f.anchor != nil && epoch < named.Accord.Epoch
	if anchored && err == nil {
		proven = f.anchor.Entry
		_, accord, epoch, err = treaty.PeekAnchored(proven)
	}
	if err != nil {
		return nil, err
	}
	history, err := t.connect(named, accord, epoch)
	if err != nil {
		return nil, err
	}
	signer := t.Accord(accord)
	if own != nil && (proof != nil || !anchored) {
		policy := own.LogOf(proof).Policy()
		if v, err = offline.Verify(entry, proof, policy, false); err != nil {
			return nil, err
		}
		if f.claimed.path != "" && !bytes.Equal(f.claimed.content, policy) {
			return nil, fmt.Errorf("the policy in %s is not that of the verdict's accord", f.claimed.path)
		}
	}
	if anchored {
		if v, err = offline.VerifyAnchored(entry, f.anchor, signer); err != nil {
			return nil, err
		}
	}
	v.Founded, v.History = true, history.List()
	if v.PostQuantum, err = offline.ProtectEntry(signer, proven, f.proofs.files...); err != nil {
		return nil, err
	}
	if v.PostQuantum, err = t.Protect(history, v.PostQuantum, entry, f.anchorEntry()); err != nil {
		return nil, err
	}
	if v.PostQuantum.Protected && c.Bool(postQuantum) {
		v.RestOnPostQuantum()
	}
	return v, Demand(c, v.PostQuantum)
}

func showVerdict(c *ucli.Context, v *offline.Verified) {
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
		{"standing", "not shown: the proof shows that this verdict was issued, not whether it still stands"},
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
	term.Columns(c.App.Writer, append(rows, HistoryRows(v.History)...))
	switch {
	case c.String("fingerprint") != "":
	case v.Founded:
		term.Note(c, "Compare the accord's fingerprint with somebody you trust: anybody can found a network.\n")
	default:
		term.Note(c, "This result is valid only if the policy is the network's. Anybody can write one, "+
			"even one that names the true accord with other keys.\n"+
			"Give the founding document instead, and compare its fingerprint with somebody you trust.\n")
	}
}
