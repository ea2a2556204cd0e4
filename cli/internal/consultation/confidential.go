package consultation

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"strings"

	"filippo.io/age"
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/keys"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/treaty"
)

// maxEncrypted is the maximum size of an encrypted file of confidential measures, which a government discloses only to
// chosen governments. It allows for the content, and a header of 1.6 kB for each government.
const maxEncrypted = treaty.MaxConfidential + 128<<10

// confidentialOf returns the measures that a government discloses only to some other governments, from the file
// --confidential. It also returns the age encryption recipients for the governments in --to. It returns nil if those
// flags are not set.
func confidentialOf(c *ucli.Context, net *treaty.Network) (*treaty.Confidential, []age.Recipient, error) {
	file, to := c.String("confidential"), strings.FieldsFunc(c.String("to"), func(r rune) bool {
		return r == ',' || r == ' '
	})
	if (file == "") != (len(to) == 0) {
		return nil, nil, exit.Usagef("%s: --confidential names the file with the measures, and --to the governments that may read it: give both", term.Path(c))
	}
	if file == "" && c.IsSet("recipients") {
		return nil, nil, exit.Usagef("--recipients needs --confidential and --to")
	}
	if file == "" {
		return nil, nil, nil
	}
	text, err := term.ReadText(file, treaty.MaxConfidential-treaty.MaxAnswer-64)
	if err != nil {
		return nil, nil, err
	}
	out := &treaty.Confidential{Text: client.OneText(string(text))}
	if out.Text == "" {
		return nil, nil, exit.Usagef("%s: the text is empty", file)
	}
	_, _ = rand.Read(out.Salt[:]) // crypto/rand never fails
	told, err := hybridRecipients(cmp.Or(c.String("recipients"), c.String("keys")), net, to)
	return out, told, exit.BadInput(err)
}

func memberOf(net *treaty.Network, nation treaty.Nation) (treaty.Member, error) {
	i := net.Index(nation)
	if i < 0 {
		return treaty.Member{}, fmt.Errorf("%s is not a member of this accord: its members are %s", nation,
			term.Join(net.Nations()))
	}
	return net.Accord.Members[i], nil
}

// encrypt encodes the confidential measures and encrypts them to the given recipients.
func encrypt(told *treaty.Confidential, to []age.Recipient) ([]byte, error) {
	var out bytes.Buffer
	w, err := age.Encrypt(&out, to...)
	if err != nil {
		return nil, err
	}
	_, err = w.Write(treaty.Encode(told))
	err = errors.Join(err, w.Close()) // Close flushes the last chunk
	return out.Bytes(), err
}

// consultationRead shows the measures that another government has disclosed in confidence with its answer to a
// consultation.
func consultationRead(c *ucli.Context) error {
	net, err := document.ReadNetwork(c.String("founding"))
	if err != nil {
		return err
	}
	file := c.Args().First()
	raw, err := term.ReadFile(file, maxEncrypted)
	if err != nil {
		return err
	}
	own, err := keys.Government(c.String("keys"), net)
	if err != nil {
		return exit.BadInput(err)
	}
	identity, err := identityFor(raw, c.String("keys"), own)
	if err != nil {
		return exit.BadInput(fmt.Errorf("%s: %w", file, err))
	}
	r, err := age.Decrypt(bytes.NewReader(raw), identity)
	if none := (*age.NoIdentityMatchError)(nil); errors.As(err, &none) {
		return exit.BadInput(fmt.Errorf("%s was not written for %s, or for another of its keys: ask its government for a file that you can open", file, own.Nation))
	}
	if err != nil {
		return exit.BadInput(fmt.Errorf("%s holds no confidential measures, or is damaged: %w", file, err))
	}
	plain, err := io.ReadAll(io.LimitReader(r, treaty.MaxConfidential+1))
	if err != nil {
		return exit.BadInput(fmt.Errorf("%s is damaged: copy it again: %w", file, err))
	}
	told, a, who, err := net.OpenConfidential(plain)
	if err != nil {
		return exit.BadInput(fmt.Errorf("%s: %w", file, err))
	}
	return command.Print(c, map[string]any{"nation": who, "answer": a, "measures": told.Text}, func() {
		term.Printf(c, "%s, in answer %d to consultation %s, signed and unchanged:\n\n%s\n", who, a.Number, a.Consultation,
			term.PrintableLines(told.Text))
	})
}
