package accord

import (
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/document"
	"truceline/cli/keys"
	"truceline/cli/term"
	"truceline/node"
	"truceline/treaty"
)

func accordCard(c *ucli.Context) error {
	if err := term.RequireFlags(c, "nation", "name", "keys"); err != nil {
		return term.BadInput(err)
	}
	nation, err := term.Nation(c)
	if err != nil {
		return err
	}
	keys, err := keys.LoadCalled(c, c.String("keys"), nation)
	if err != nil {
		return err
	}
	government, err := GovernmentKeys(c, nation)
	if err != nil {
		return err
	}
	return WriteCard(c, nation, c.String("name"), keys, government)
}

// GovernmentKeys returns the public keys in the file that --government names, or nil.
func GovernmentKeys(c *ucli.Context, nation treaty.Nation) ([]treaty.Key, error) {
	name := c.String("government")
	if name == "" {
		return nil, nil
	}
	b, err := term.ReadFile(name, treaty.MaxAccordFile)
	if err != nil {
		return nil, err
	}
	whose, keys, err := treaty.ParseGovernmentKeys(b)
	if err != nil {
		return nil, term.BadInput(document.Explain(err, name, b, document.Government))
	}
	if whose != nation {
		return nil, term.Usagef("%s has the keys of the government of %s, and this is the card of %s", name, whose, nation)
	}
	return keys, nil
}

// WriteCard signs a nation's card, with --address if it is given, and writes it to --out.
func WriteCard(c *ucli.Context, nation treaty.Nation, name string, keys node.Keys, government []treaty.Key) error {
	card, err := treaty.MakeGovernmentCard(nation, name, keys.Treaty, keys.Cosign, keys.Identity(),
		government)
	if err != nil {
		return term.BadInput(err)
	}
	if address := c.String("address"); address != "" {
		if err := card.Locate(address, keys.Treaty); err != nil {
			return term.Usagef("--address: %v", err)
		}
	}
	file := c.String("out")
	if file == "" {
		file = string(nation) + ".card.yaml"
	}
	if err := term.WriteNew(c, file, card.Encode(), 0o644); err != nil {
		return err
	}
	if c.Bool("json") {
		return term.PrintJSON(c, map[string]any{
			"nation": nation, "file": file,
			"fingerprint": oneLine(card.Fingerprint()),
		})
	}
	term.Printf(c, "%s\n%s\n", file, term.Indent("  ", card.Fingerprint()))
	term.Note(c, "Send the card to the drafter and read these groups to each other.\n")
	return nil
}

func oneLine(groups string) string { return strings.ReplaceAll(groups, "\n", " ") }
