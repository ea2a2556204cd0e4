package accord

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/maps/sides"
	"truceline/treaty"
	"truceline/treaty/accordfile"
	"truceline/treaty/lint"
)

func amendCommand(out func(value, usage string) ucli.Flag) *ucli.Command {
	return &ucli.Command{
		Name: "amend", Usage: "draft the successor of an accord", ArgsUsage: "FOUNDING|URL [CARD...]",
		Before: command.Args(1, -1, "the accord in force, then the cards of its successor's members"),
		Action: accordAmend,
		Description: "Without cards it writes the terms in force into the template, to be edited.\n" +
			"With cards or --keep-members it drafts the successor from the template, or\n" +
			"from the terms in force if there is none, and says what changes. Each member\n" +
			"then runs truceline node change.\n\n" +
			"In place of the URL, give your node's folder to get the newest rules that all\nmembers support.",
		Flags: []ucli.Flag{
			term.Text("template", "successor-template.yaml", "the template `FILE`"), out("successor.yaml", "the draft (`FILE`)"),
			term.Text("from-time", "", "when it takes over, as 2027-03-01T00:00:00Z (`TIME`; default: in two weeks)"),
			&ucli.BoolFlag{Name: "keep-members", Usage: "members without a card stay, with their keys"},
			term.Text("without", "", "with --keep-members: the `NATIONS` that leave, as POL,NOR"), AcceptFlag(),
			term.JSONFlag(),
		},
	}
}

func beforeFlag() ucli.Flag {
	return term.Text("before", "", "list the changes from the predecessor, given as a founding document or a node (`FILE|URL`)")
}

// accordAmend drafts a successor accord in two steps. Without cards (the nations' files of public keys), it writes a
// template, as `accord init` does. With cards or --keep-members, it drafts the accord, as `accord draft` does.
func accordAmend(c *ucli.Context) error {
	before, err := accordInForce(c, c.Args().First())
	if err != nil {
		return err
	}
	if c.Args().Len() == 1 && !c.Bool("keep-members") {
		return amendTemplate(c, before)
	}
	d, err := draftSuccessor(c, before)
	if err != nil {
		return err
	}
	a, prints := d.Accord, d.prints
	if err := a.CheckFollows(before); err != nil {
		return exit.BadInput(err)
	}
	if err := d.write(c, before); err != nil {
		return err
	}
	changes := changesOf(before, a)
	result := draftView(c, a)
	result["before"] = changes
	return command.Print(c, result, func() {
		printDiff(c, changes)
		printDraft(c, a, prints)
	})
}

// draftSuccessor drafts the successor from the template, the cards and the members that stay. If there is no template,
// it keeps the terms in force.
func draftSuccessor(c *ucli.Context, before *treaty.Accord) (*drafted, error) {
	template, err := term.ReadText(c.String("template"), treaty.MaxAccordFile)
	if errors.Is(err, fs.ErrNotExist) && !c.IsSet("template") {
		template, err = unchangedTerms(c, before)
	}
	if err != nil {
		return nil, err
	}
	staying, err := stayingMembers(c, before)
	if err != nil {
		return nil, err
	}
	d, err := draft(c, template, c.Args().Tail(), staying)
	if err != nil && strings.Contains(err.Error(), "is not a member") {
		err = fmt.Errorf("%w\nIf a watcher leaves, replace it under `watchers` in the template, which accord amend "+
			"writes if it gets no cards", err)
	}
	if err != nil || !c.IsSet("from-time") {
		return d, err
	}
	if d.Accord.Founded, err = takeoverTime(c, before); err != nil {
		return nil, err
	}
	return d, exit.BadInput(d.Accord.Check())
}

// unchangedTerms returns the template of a successor that keeps the terms in force. The template has at least version 2
// of the rules, which lets members keep their keys. It has a newer version only if all members support that version.
func unchangedTerms(c *ucli.Context, before *treaty.Accord) ([]byte, error) {
	at, err := takeoverTime(c, before)
	if err != nil {
		return nil, err
	}
	next, oldest := before.Successor(at), *before
	oldest.Policy.Rules = max(before.Policy.Rules, 2)
	_, err = rulesForAll(c, next, &oldest, c.Args().First())
	return accordfile.FormatTerms(next, nil), err
}

// stayingMembers returns the members that --keep-members carries over to the successor with their current keys.
func stayingMembers(c *ucli.Context, before *treaty.Accord) ([]treaty.Member, error) {
	if !c.Bool("keep-members") {
		return nil, nil
	}
	staying := slices.Clone(before.Members)
	for _, code := range strings.FieldsFunc(c.String("without"), func(r rune) bool { return r == ',' || r == ' ' }) {
		i := slices.IndexFunc(staying, func(m treaty.Member) bool { return string(m.Nation) == code })
		if i < 0 {
			return nil, exit.Usagef("--without: %q is not a member of the accord in force", code)
		}
		staying = slices.Delete(staying, i, i+1)
	}
	return staying, nil
}

// takeoverTime returns the time at which the successor takes over: --from-time, or midnight UTC in two weeks.
func takeoverTime(c *ucli.Context, before *treaty.Accord) (treaty.Time, error) {
	now := time.Now().UTC()
	at := treaty.TimeOf(now.Truncate(24 * time.Hour).Add(14 * 24 * time.Hour))
	if s := c.String("from-time"); s != "" {
		if err := at.UnmarshalText([]byte(s)); err != nil {
			return 0, exit.Usagef("--from-time: %w", err)
		}
	}
	soonest := treaty.TimeOf(now)
	if before.Exercise { // an exercise may run on a simulated clock
		soonest = before.Founded
	}
	if at < soonest.Add(before.SuccessorLead()) {
		return 0, exit.Usagef("--from-time %s is too soon: the members must have decided %s before", at,
			treaty.SpanWords(before.SuccessorLead()))
	}
	return at, nil
}

func amendTemplate(c *ucli.Context, before *treaty.Accord) error {
	at, err := takeoverTime(c, before)
	if err != nil {
		return err
	}
	file := c.String("template")
	head := fmt.Sprintf("# Template for the successor of accord %s. Edit the present settings below.\n"+
		"# Members are not here: truceline accord amend takes them from the nations' new cards.\n", before.Digest())
	next := before.Successor(at)
	older, err := rulesForAll(c, next, before, c.Args().First())
	if err != nil {
		return err
	}
	var lines, paths []string
	for i := range next.Lines {
		b, err := json.MarshalIndent(accordfile.LineFeature(&next.Lines[i]), "", " ")
		if err != nil {
			return err
		}
		lines = append(lines, fmt.Sprintf("%s-line-%d.geojson", strings.TrimSuffix(filepath.Base(file), ".yaml"), i+1))
		paths = append(paths, filepath.Join(filepath.Dir(file), lines[i]))
		if err := term.WriteNew(c, paths[i], b, 0o644); err != nil {
			return err
		}
	}
	if err := term.WriteNew(c, file, append([]byte(head), accordfile.FormatTerms(next, lines)...), 0o644); err != nil {
		return err
	}
	result := map[string]any{
		"template": file, "lines": paths, "follows": before.Digest(), "founded": at,
		"rules": next.Policy.Rules, "older": older,
	}
	return command.Print(c, result, func() {
		term.Printf(c, "%s\n", strings.Join(append([]string{file}, paths...), "\n"))
		who, keep := "Every member makes new keys and a card", ""
		if next.Policy.KeepsKeys() {
			who, keep = "Only new members, and those that change keys, make a card", " --keep-members"
		}
		term.Note(c, "Edit them. %s. Then:\n  truceline accord amend %s --template %s%s CARD...\n", who,
			term.Printable(c.Args().First()), filepath.ToSlash(file), keep)
	})
}

// accordInForce reads an accord from a file, or fetches it from a node. `at` is the file's path, or the node's URL or
// folder.
func accordInForce(c *ucli.Context, at string) (*treaty.Accord, error) {
	if !strings.Contains(at, "://") && !isNodeFolder(at) {
		net, err := document.ReadNetwork(at)
		if err != nil {
			return nil, err
		}
		return net.Accord, nil
	}
	cl, err := client.New(at)
	if err != nil {
		return nil, err
	}
	b, err := cl.Get(c.Context, "/v1/founding", treaty.MaxFounding)
	if err != nil {
		return nil, err
	}
	net, err := treaty.VerifyFounding(b)
	if err != nil {
		return nil, exit.Unreachable(fmt.Errorf("%s: %w", at, err))
	}
	term.Note(c, "The node says that accord %s is in force: compare its fingerprint with your own founding document.\n",
		net.Digest.Short())
	return net.Accord, nil
}

// predecessorDiff lists the differences between a successor and its predecessor.
type predecessorDiff struct {
	Accord  treaty.Hash   `json:"accord"` // the predecessor's digest
	Changes []lint.Change `json:"changes"`
	// Problem is the reason why the successor cannot follow the predecessor, if there is one.
	Problem  string    `json:"problem,omitempty"`
	Takeover *takeover `json:"takeover"`
	terms    *treaty.Accord
}

// diffFromBeforeFlag compares a with the predecessor that --before names. It returns nil if the flag is not set.
func diffFromBeforeFlag(c *ucli.Context, a *treaty.Accord) (*predecessorDiff, error) {
	if c.String("before") == "" {
		return nil, nil
	}
	before, err := accordInForce(c, c.String("before"))
	if err != nil {
		return nil, err
	}
	return changesOf(before, a), nil
}

func changesOf(before, a *treaty.Accord) *predecessorDiff {
	out := &predecessorDiff{
		Accord: before.Digest(), Changes: append([]lint.Change{}, lint.Changes(before, a)...),
		Takeover: takeoverOf(before, a), terms: before,
	}
	out.Changes = append(out.Changes, postQuantumChanges(before, a)...)
	out.Changes = append(out.Changes, sides.TownsThatChange(before, a)...)
	if err := a.CheckFollows(before); err != nil {
		out.Problem = err.Error()
	}
	return out
}

// accord returns the predecessor. The receiver may be nil.
func (b *predecessorDiff) accord() *treaty.Accord {
	if b == nil {
		return nil
	}
	return b.terms
}

// problems returns the lint problems that accord a has as a successor. The receiver is nil if the user named no
// predecessor to compare with.
func (b *predecessorDiff) problems(a *treaty.Accord) (out []lint.Problem) {
	switch {
	case b == nil && a.Follows.IsZero():
		return nil
	case b == nil:
		return []lint.Problem{{
			Level: lint.Warning, Code: "before-unknown", Where: "follows",
			Text: "it follows accord " + a.Follows.Short() + ", with which it was not compared",
			Do:   "give that accord's founding document: --before FILE",
		}}
	}
	if b.Problem != "" {
		for _, s := range problemLines(errors.New(strings.TrimPrefix(b.Problem,
			treaty.ErrMalformed.Error()+": successor: "))) {
			out = append(out, lint.Problem{
				Level: lint.Error, Code: "successor", Where: "follows", Text: s,
				Do: "correct it: it cannot follow that accord as it is",
			})
		}
	}
	return out
}

// describePredecessor names the accord that a replaces.
func describePredecessor(a *treaty.Accord) string {
	if a.Follows.IsZero() {
		return "none: it is the first"
	}
	return "accord " + a.Follows.String()
}

// ShowChanges prints the differences between a draft and its predecessor.
func ShowChanges(c *ucli.Context, before, draft *treaty.Accord) {
	printDiff(c, changesOf(before, draft))
}

func printDiff(c *ucli.Context, b *predecessorDiff) {
	if b == nil {
		return
	}
	term.Printf(c, "\nWhat changes from accord %s\n", b.Accord.Short())
	for _, x := range b.Changes {
		term.Printf(c, "  %s\n", term.Printable(x.About))
		for _, w := range x.Was {
			term.Printf(c, "    was  %s\n", term.Printable(w))
		}
		for _, w := range x.Now {
			term.Printf(c, "    now  %s\n", term.Printable(w))
		}
		if x.Now == nil {
			term.Printf(c, "    now  left out\n")
		}
	}
	if b.Problem != "" {
		term.Printf(c, "  It cannot follow that accord: %s\n", term.Printable(b.Problem))
	} else {
		b.Takeover.print(c)
	}
	term.Printf(c, "\n")
}
