package accord

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"
	"gopkg.in/yaml.v3"

	"truceline/cli/internal/document"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/term"
	"truceline/treaty"
)

// accordDraft drafts an accord from the template and the nations' cards, which hold their public keys.
func accordDraft(c *ucli.Context) error {
	if err := term.ArgCount(c, 1, -1, "the nations' cards"); err != nil {
		return err
	}
	template, err := term.ReadText(c.String("template"), treaty.MaxAccordFile)
	if err != nil {
		return err
	}
	d, err := draft(c, template, c.Args().Slice(), nil, false)
	if err != nil {
		return err
	}
	if err := d.write(c); err != nil {
		return err
	}
	if c.Bool("json") {
		return term.PrintJSON(c, draftView(c, d.accord))
	}
	printDraft(c, d.accord, d.prints)
	return nil
}

// drafted is a drafted accord, with the fingerprints and node addresses from its members' cards (files of public keys).
type drafted struct {
	accord    *treaty.Accord
	prints    [][]string // the cards' fingerprints
	addresses map[treaty.Nation]string
}

// draft builds an accord from the template b and the nations' card files, which hold their public keys. It appends the
// cards to the unmodified template, so that errors give the template's line numbers. Each member in `staying` is added
// too, unless its nation has a card. The accord gets no consultations if `consults` is false and no card has government
// keys.
func draft(c *ucli.Context, b []byte, cards []string, staying []treaty.Member, consults bool) (d *drafted, err error) {
	file := c.String("template")
	b = preferOwnInquiries(b)
	d = &drafted{addresses: map[treaty.Nation]string{}}
	var doc map[string]yaml.Node
	if err := yaml.Unmarshal(b, &doc); err != nil {
		return nil, term.Usagef("%s: %s", file, strings.TrimPrefix(err.Error(), "yaml: "))
	}
	if _, has := doc["members"]; has {
		return nil, term.Usagef("%s has members: remove them, because the members are taken from the cards", file)
	}
	var text bytes.Buffer
	fmt.Fprintf(&text, "%s\nmembers:\n", bytes.TrimRight(b, "\n"))
	var errs []error
	for _, name := range cards {
		card, member, err := readCard(name)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		text.Write(member)
		staying = slices.DeleteFunc(staying, func(m treaty.Member) bool { return m.Nation == card.Member.Nation })
		consults = consults || slices.ContainsFunc(card.Member.Keys, func(k treaty.Key) bool { return k.Role == treaty.RoleGovernment })
		if card.Address != "" {
			d.addresses[card.Member.Nation] = card.Address
		}
		d.prints = append(d.prints, []string{
			string(card.Member.Nation), term.Printable(card.Member.Name),
			oneLine(card.Fingerprint()),
		})
	}
	if len(errs) > 0 {
		return nil, term.BadInput(errors.Join(errs...))
	}
	for _, m := range staying {
		item, err := memberItem((&treaty.Card{Member: m}).Encode())
		if err != nil {
			return nil, err
		}
		text.Write(item)
	}
	whole := text.Bytes()
	if _, has := doc["answers"]; has && !consults {
		whole = withoutConsultations(whole)
		term.Note(c, "No card has a government's keys, so nobody could answer: this accord has no consultations. To have them, let every\n"+
			"government run truceline keys government, and make the cards again with --government.\n")
	}
	if d.accord, err = treaty.ParseAccordYAML(whole, document.Includes(file)); err != nil {
		return nil, term.BadInput(fmt.Errorf("%s with %d cards: %w", file, len(cards), err))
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

func (d *drafted) write(c *ucli.Context) error {
	if err := writePeers(c, d.addresses); err != nil {
		return err
	}
	a := d.accord
	head := fmt.Sprintf("# Accord %s. Drafted by truceline; what is signed is its canonical form, not this text.\n# Compare: truceline accord show.\n", a.Digest())
	return term.WriteNew(c, c.String("out"), append([]byte(head), treaty.FormatAccordYAML(a)...), 0o644)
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

// withoutConsultations blanks the sections of an accord file that configure consultations. It keeps the section
// "stretches" if any stretch names watchers. Line numbers are preserved, because error messages cite them.
func withoutConsultations(b []byte) []byte {
	var doc yaml.Node
	if yaml.Unmarshal(b, &doc) != nil || len(doc.Content) != 1 || doc.Content[0].Kind != yaml.MappingNode {
		return b // the accord's parser reports the error later
	}
	unused := []string{"triggers", "answers", "quiet"}
	type stretch struct{ Watchers []string }
	var terms struct{ Stretches []stretch }
	_ = doc.Decode(&terms) // the accord's parser reports the error later
	watched := slices.ContainsFunc(terms.Stretches, func(s stretch) bool { return len(s.Watchers) > 0 })
	if !watched {
		unused = append(unused, "stretches")
	}
	lines, keys := bytes.SplitAfter(b, []byte("\n")), doc.Content[0].Content
	for i := 0; i < len(keys); i += 2 {
		if !slices.Contains(unused, keys[i].Value) {
			continue
		}
		end := len(lines)
		if i+2 < len(keys) {
			end = keys[i+2].Line - 1
		}
		for k := keys[i].Line - 1; k < end; k++ {
			lines[k] = []byte("\n")
		}
	}
	return bytes.Join(lines, nil)
}

// readCard verifies a card file. It returns the card, and its YAML as an item of the accord's list of members.
func readCard(name string) (*treaty.Card, []byte, error) {
	b, err := term.ReadText(name, treaty.MaxAccordFile)
	if err != nil {
		return nil, nil, err
	}
	card, err := treaty.ParseCard(b)
	if err != nil {
		return nil, nil, document.Explain(err, name, b, document.Card)
	}
	item, err := memberItem(b)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}
	return card, item, nil
}

func memberItem(card []byte) ([]byte, error) {
	var m struct {
		Nation    string    `yaml:"nation"`
		Name      string    `yaml:"name"`
		Keys      yaml.Node `yaml:"keys"`
		Signature yaml.Node `yaml:"signature"`
	}
	if err := yaml.Unmarshal(card, &m); err != nil {
		return nil, err
	}
	return yaml.Marshal([]any{map[string]any{"nation": m.Nation, "name": m.Name, "keys": &m.Keys}})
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
