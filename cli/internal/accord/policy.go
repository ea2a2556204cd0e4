package accord

import (
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/treaty"
)

func accordPolicy(c *ucli.Context) error {
	b, err := term.ReadFile(c.Args().First(), max(treaty.MaxAccordFile, treaty.MaxFounding))
	if err != nil {
		return err
	}
	var net *treaty.Network
	whose := "The founding document is signed by the keys that it lists, so anybody could have made it."
	if document.IsAccordText(b) {
		if net, err = document.ReadNetwork(c.Args().First()); err != nil {
			return err
		}
		whose = "This accord's text is not signed."
	} else if net, err = treaty.VerifyFounding(b); err != nil {
		return document.Explain(err, c.Args().First(), b, document.Founding)
	}
	term.Note(c, "%s Compare its fingerprint with somebody you trust before you rely on the policy:\n%s\n", whose,
		term.Indent("  ", net.Digest.Fingerprint()))
	_, err = c.App.Writer.Write(net.Policy())
	return err
}
