package client

import (
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/treaty"
)

// TextFlags returns the flags --text and --text-file, which GivenText reads.
func TextFlags() []ucli.Flag {
	return []ucli.Flag{term.Text("text", "", "the `TEXT` of the statement"), term.Text("text-file", "", "read the text from a UTF-8 `FILE`")}
}

// GivenText returns the statement given by --text or --text-file. It normalizes the text, because several nations, on
// different operating systems, must file identical bytes.
func GivenText(c *ucli.Context) (string, error) {
	said, file := c.String("text"), c.String("text-file")
	if (said == "") == (file == "") {
		return "", exit.Usagef("%s: give the text, with either --text or --text-file", term.Path(c))
	}
	if file != "" {
		b, err := term.ReadText(file, 4*treaty.MaxText)
		if err != nil {
			return "", err
		}
		said = string(b)
	}
	if said = OneText(said); said == "" {
		return "", exit.Usagef("%s: the text is empty", term.Path(c))
	}
	return said, nil
}

// OneText returns s in the form that is signed, whatever its line endings. Signed text has no control characters
// other than line feeds, so tabs become spaces, and page breaks become line feeds.
func OneText(s string) string {
	plain := strings.NewReplacer("\r\n", "\n", "\r", "\n", "\t", " ", "\f", "\n", "\v", "\n")
	return strings.TrimSpace(plain.Replace(strings.TrimSuffix(s, "\x1a"))) // DOS ends a file with Ctrl-Z
}

// SpeakWords posts `body` to the node, which signs it in the nation's name and submits it to the ledger. On success it
// prints the message `done` and the record's id.
func SpeakWords(c *ucli.Context, path string, body treaty.Body, done string) error {
	if err := body.Check(); err != nil {
		return exit.Usagef("%v", err)
	}
	answer, err := Post[map[string]string](c, path, body)
	if err != nil {
		return err
	}
	return command.Print(c, answer, func() {
		term.Printf(c, "%s\nrecord %s\n", term.Printable(done), term.Printable(answer["record"]))
	})
}
