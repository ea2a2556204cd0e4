package accord

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/treaty"
	"truceline/treaty/accordfile"
)

// accordDraft drafts an accord from the template and the nations' cards, which hold their public keys.
func accordDraft(c *ucli.Context) error {
	template, err := term.ReadText(c.String("template"), treaty.MaxAccordFile)
	if err != nil {
		return err
	}
	d, err := draft(c, template, c.Args().Slice(), nil)
	if err != nil {
		return err
	}
	if err := d.write(c, nil); err != nil {
		return err
	}
	return command.Print(c, draftView(c, d.Accord), func() { printDraft(c, d.Accord, d.prints) })
}

// drafted is a drafted accord, with the fingerprints and node addresses from its members' cards (files of public keys).
type drafted struct {
	accordfile.Template
	prints    [][]string // the cards' fingerprints
	addresses map[treaty.Nation]string
}

// draft builds an accord from the template b and the nations' card files, which hold their public keys. Each member in
// `staying` is added too, unless its nation has a card.
func draft(c *ucli.Context, b []byte, cards []string, staying []treaty.Member) (d *drafted, err error) {
	file := c.String("template")
	d = &drafted{addresses: map[treaty.Nation]string{}}
	members := []treaty.Member{}
	var errs []error
	for _, name := range cards {
		card, err := readCard(name)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		members = append(members, card.Member)
		staying = slices.DeleteFunc(staying, func(m treaty.Member) bool { return m.Nation == card.Member.Nation })
		if card.Address != "" {
			d.addresses[card.Member.Nation] = card.Address
		}
		d.prints = append(d.prints, []string{
			string(card.Member.Nation), term.Printable(card.Member.Name),
			oneLine(card.Fingerprint()),
		})
	}
	if len(errs) > 0 {
		return nil, exit.BadInput(errors.Join(errs...))
	}
	if d.Template, err = accordfile.ParseTemplate(b, document.Includes(file), append(members, staying...)); err != nil {
		return nil, exit.BadInput(fmt.Errorf("%s with %d cards: %w", file, len(cards), err))
	}
	if d.LostConsultations && d.Exercise {
		term.Note(c, "No card has a government's keys, so nobody could answer: this accord has no consultations. To have them, let every\n"+
			"government run truceline keys government, and make the cards again with --government.\n")
	}
	return d, nil
}

// writePeers writes the nodes' addresses to a file beside the draft. They are not part of the accord, because a node's
// address can change.
func writePeers(c *ucli.Context, addresses map[treaty.Nation]string) error {
	if len(addresses) == 0 {
		return nil
	}
	file := strings.TrimSuffix(c.String("out"), ".yaml") + ".peers.yaml"
	if err := term.WriteNew(c, file, nodefile.FormatPeers(addresses), 0o644); err != nil {
		return err
	}
	term.Note(c, "%s has the addresses of %s: send it along with the founding document, for --peers of node init and join.\n",
		file, term.Count(len(addresses), "node"))
	return nil
}

// write checks the draft, and writes it with its addresses. `before` is its predecessor, or nil.
func (d *drafted) write(c *ucli.Context, before *treaty.Accord) error {
	if err := refuseErrors(c, d.Template, before); err != nil {
		return err
	}
	if err := writePeers(c, d.addresses); err != nil {
		return err
	}
	a := d.Accord
	head := fmt.Sprintf("# Accord %s. Drafted by truceline; what is signed is its canonical form, not this text.\n# Compare: truceline accord show.\n", a.Digest())
	return term.WriteNew(c, c.String("out"), append([]byte(head), accordfile.Format(a)...), 0o644)
}

func draftView(c *ucli.Context, a *treaty.Accord) map[string]any {
	return map[string]any{
		"accord": a.Digest(), "file": c.String("out"), "nations": len(a.Members),
		"quorum": treaty.Quorum(len(a.Members)),
	}
}

func printDraft(c *ucli.Context, a *treaty.Accord, prints [][]string) {
	term.Printf(c, "%s: %d nations, quorum %d\n%s\n", c.String("out"), len(a.Members), treaty.Quorum(len(a.Members)),
		term.Indent("  ", a.Digest().Fingerprint()))
	if len(prints) > 0 {
		term.Note(c, "The cards, for comparing with their senders by voice:\n")
		term.Columns(c.App.ErrWriter, prints)
	}
}

// readCard reads and verifies a card file.
func readCard(name string) (*treaty.Card, error) {
	b, err := term.ReadText(name, treaty.MaxAccordFile)
	if err != nil {
		return nil, err
	}
	card, err := accordfile.ParseCard(b)
	if err != nil {
		return nil, document.Explain(err, name, b, document.Card)
	}
	return card, nil
}

// problemLines splits an error that lists several problems into one string per problem.
func problemLines(err error) []string {
	var out []string
	for l := range strings.SplitSeq(err.Error(), "\n") {
		for p := range strings.SplitSeq(l, "; ") {
			if p = strings.TrimSpace(p); p != "" {
				out = append(out, p)
			}
		}
	}
	return out
}
