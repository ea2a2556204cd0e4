package accord

import (
	"cmp"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/keyagent"
	"truceline/cli/internal/keys"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/internal/postquantum"
	"truceline/node"
	"truceline/treaty"
	"truceline/treaty/accordfile"
)

func accordCard(c *ucli.Context) error {
	nation, err := term.Nation(c)
	if err != nil {
		return err
	}
	keys, err := keys.LoadCalled(c, c.String("keys"), nation)
	if err != nil {
		return err
	}
	switch wanted := c.Bool("post-quantum"); {
	case wanted && keys.PostQuantum == nil:
		return exit.Usagef("%s has no ML-DSA-44 key: run truceline keys post-quantum, and for an agent keys load",
			c.String("keys"))
	case !wanted && strings.HasPrefix(c.String("keys"), keyagent.Prefix):
		// Unlike the Ed25519 keys, the ML-DSA-44 key can be copied by anybody who can use the key agent (ssh-agent). So
		// the card (the file of public keys) lists that key only if the nation asks for it with --post-quantum.
		keys.PostQuantum = nil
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
	b, err := term.ReadText(name, treaty.MaxAccordFile)
	if err != nil {
		return nil, err
	}
	whose, keys, err := accordfile.ParseGovernmentKeys(b)
	if err != nil {
		return nil, exit.BadInput(document.Explain(err, name, b, document.Government))
	}
	if whose != nation {
		return nil, exit.Usagef("%s has the keys of the government of %s, and this is the card of %s", name, whose, nation)
	}
	return keys, nil
}

// WriteCard signs a nation's card (its public keys, and --address if given), and writes the card to the file --out.
func WriteCard(c *ucli.Context, nation treaty.Nation, name string, keys node.Keys, government []treaty.Key) error {
	card, err := treaty.MakeGovernmentCard(nation, name, keys.Treaty, keys.Cosign, keys.Identity(),
		government)
	if err != nil {
		return exit.BadInput(err)
	}
	if keys.PostQuantum != nil {
		card.Member.Keys = postquantum.WithKey(card.Member.Keys, keys.PostQuantum)
	}
	if address := c.String("address"); address != "" || keys.PostQuantum != nil {
		if err := card.Locate(address, keys.Treaty); err != nil { // Locate also signs the card again
			return exit.Usagef("--address: %v", err)
		}
	}
	file := cmp.Or(c.String("out"), string(nation)+".card.yaml")
	if err := term.WriteNew(c, file, accordfile.FormatCard(card), 0o644); err != nil {
		return err
	}
	result := map[string]any{
		"nation": nation, "file": file,
		"fingerprint": oneLine(card.Fingerprint()),
	}
	return command.Print(c, result, func() {
		term.Printf(c, "%s\n%s\n", file, term.Indent("  ", card.Fingerprint()))
		term.Note(c, "Send the card to the drafter and read these groups to each other.\n")
		if keys.PostQuantum == nil {
			term.Note(c, "The card has no ML-DSA-44 key. To add one, run truceline keys post-quantum,\n"+
				"and make the card again; from an agent, with accord card --post-quantum.\n")
		}
	})
}

func oneLine(groups string) string { return strings.ReplaceAll(groups, "\n", " ") }
