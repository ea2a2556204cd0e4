package node

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"filippo.io/age"
	ucli "github.com/urfave/cli/v2"
	xterm "golang.org/x/term"

	"truceline/cli/internal/agefile"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/backup"
	"truceline/sensorio/textio"
)

// backupRecipients returns the node's own recipients and the named ones. It also returns the number of the latter.
func backupRecipients(c *ucli.Context, dir string, f *nodefile.File) (all []age.Recipient, named int, err error) {
	others, err := namedRecipients(c, dir, f)
	if err != nil {
		return nil, 0, err
	}
	own, err := ownRecipients(nodedir.Machine(dir), others)
	if err != nil && len(others) == 0 {
		return nil, 0, fmt.Errorf("the backup cannot be encrypted: %w. Or give --recipient, an age or SSH public key", err)
	} else if err != nil {
		term.Note(c, "Only the recipients will be able to open the backup: %v\n", err)
	}
	return append(own, others...), len(others), nil
}

// namedRecipients returns the recipients that the flags name, or else those of node.yaml.
func namedRecipients(c *ucli.Context, dir string, f *nodefile.File) ([]age.Recipient, error) {
	keys, file := c.StringSlice("recipient"), c.String("recipients-file")
	switch {
	case c.IsSet("recipient") || c.IsSet("recipients-file"):
	case f.Backup != nil && (len(f.Backup.Recipients) > 0 || f.Backup.RecipientsFile != ""):
		keys, file = f.Backup.Recipients, term.Beside(nodedir.Machine(dir), f.Backup.RecipientsFile)
	default:
		return nil, nil
	}
	recipients, err := agefile.ParseRecipients(keys)
	if err != nil {
		return nil, err
	}
	if file != "" {
		text, err := readKeyFile(file)
		if err != nil {
			return nil, err
		}
		more, err := agefile.ParseRecipients(strings.Split(string(text), "\n"))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		recipients = append(recipients, more...)
	}
	if len(recipients) == 0 { // an empty file or variable must not lock out whoever restores
		return nil, errors.New("the list of recipients is empty: add the public key of whoever restores the backup")
	}
	return recipients, agefile.CheckTogether(recipients)
}

// readKeyFile reads a file of keys. It also accepts UTF-16, which PowerShell writes.
func readKeyFile(name string) ([]byte, error) {
	b, err := term.ReadFile(name, 1<<20)
	if text, notText := textio.Decode(b, ""); notText == nil && !bytes.HasPrefix(b, []byte(agefile.Magic)) {
		b = text
	}
	return b, err
}

// backupOpener reads a backup's file with the keys that a command names.
type backupOpener struct {
	file          *os.File
	own, others   []age.Identity // derived from node keys; the government's and those of --identity
	errPassphrase error
	// authentic means that a node key has opened the file. Anybody can encrypt to the other keys.
	authentic bool
}

// addIdentities loads the keys of --keys and --identity, and those in --dir. A check of --keys ignores the latter,
// because it is to show that the copy suffices.
func (o *backupOpener) addIdentities(c *ucli.Context) error {
	if dir := c.String("dir"); dir != "" && !(c.Bool("check") && c.IsSet("keys")) {
		o.own = ownIdentities(nodedir.Machine(dir))
	}
	for _, place := range c.StringSlice("keys") {
		own, others, err := identitiesIn(place)
		if err != nil {
			return exit.BadInput(err)
		}
		o.own, o.others = append(o.own, own...), append(o.others, others...)
	}
	for _, name := range c.StringSlice("identity") {
		text, err := readKeyFile(name)
		if err != nil {
			return exit.BadInput(err)
		}
		more, err := agefile.ParseIdentities(text, func() (secret []byte, err error) {
			secret, o.errPassphrase = askPassphrase(c, name)
			return secret, o.errPassphrase
		})
		if err != nil {
			return exit.Usagef("--identity %s: %v", name, err)
		}
		o.others = append(o.others, more...)
	}
	return nil
}

// Unwrap implements age.Identity. It tries the node's own keys first, because only they show who wrote the file.
func (o *backupOpener) Unwrap(stanzas []*age.Stanza) ([]byte, error) {
	for i, identity := range slices.Concat(o.own, o.others) {
		if fileKey, err := identity.Unwrap(stanzas); !errors.Is(err, age.ErrIncorrectIdentity) {
			o.authentic = err == nil && i < len(o.own)
			return fileKey, err
		}
	}
	return nil, age.ErrIncorrectIdentity
}

// plaintext decrypts the file from its present offset.
func (o *backupOpener) plaintext() (io.Reader, error) {
	r, encrypted, err := agefile.Open(o.file, []age.Identity{o})
	switch {
	case errors.Is(err, agefile.ErrWrongIdentity):
		return nil, exit.Usagef("%s is encrypted, and its keys are missing: give --keys with the node's or the "+
			"government's keys of that time, or --identity FILE, the secret key of one of its recipients", o.file.Name())
	case o.errPassphrase != nil:
		return nil, exit.BadInput(o.errPassphrase)
	case err != nil:
		return nil, fmt.Errorf("%s cannot be decrypted: %w", o.file.Name(), err)
	case encrypted:
		return authenticated{r}, nil
	}
	return r, nil
}

// authenticated wraps a decrypting reader, and reports an authentication failure as backup.ErrIncomplete.
type authenticated struct{ io.Reader }

func (a authenticated) Read(b []byte) (int, error) {
	n, err := a.Reader.Read(b)
	if err != nil && !errors.Is(err, io.EOF) {
		err = fmt.Errorf("%w (%s)", backup.ErrIncomplete, err.Error())
	}
	return n, err
}

func askPassphrase(c *ucli.Context, file string) ([]byte, error) {
	in, ok := c.App.Reader.(*os.File)
	if !ok || !xterm.IsTerminal(int(in.Fd())) {
		return nil, fmt.Errorf("%s has a passphrase: run the command in a terminal", file)
	}
	term.Note(c, "Passphrase of %s: ", file)
	defer term.Note(c, "\n")
	return xterm.ReadPassword(int(in.Fd()))
}
