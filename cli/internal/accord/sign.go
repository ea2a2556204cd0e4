package accord

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"
	xterm "golang.org/x/term"

	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/keyagent"
	"truceline/cli/internal/keys"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/maps/sides"
	"truceline/treaty"
)

func accordSign(c *ucli.Context) error {
	nation, err := term.Nation(c)
	if err != nil {
		return err
	}
	a, _, err := document.ReadAccord(c.Args().First())
	if err != nil {
		return err
	}
	before, err := diffFromBeforeFlag(c, a)
	if err != nil {
		return err
	}
	if before != nil && before.Problem != "" {
		return exit.Usagef("--before: %s", before.Problem)
	}
	return Sign(c, a, before.accord(), nation, c.String("keys"))
}

// Sign writes a nation's signature of an accord, once --fingerprint or the person at the terminal confirms it.
// `before` is the accord's predecessor, or nil.
func Sign(c *ucli.Context, a, before *treaty.Accord, nation treaty.Nation, keyPlace string) error {
	key, err := keys.Signer(keyPlace, nation, treaty.RoleTreaty, keys.Listed(a, nation), keyagent.ForPerson)
	if err != nil {
		return exit.BadInput(err)
	}
	if err := refuseErrors(c, asDrafted(a), before); err != nil {
		return err
	}
	noteSides(c, a)
	if err := confirmFingerprint(c, a); err != nil {
		return err
	}
	sig, err := treaty.SignAccord(a, nation, key)
	if err != nil {
		return exit.BadInput(fmt.Errorf("%w: is %s in this accord, with these keys? (truceline accord show)", err,
			nation))
	}
	file := cmp.Or(c.String("out"), string(nation)+".accord-sig")
	if err := term.WriteNew(c, file, sig, 0o644); err != nil {
		return err
	}
	return command.Print(c, map[string]any{"nation": nation, "accord": a.Digest(), "file": file}, func() {
		term.Printf(c, "%s\n", file)
	})
}

// noteSides shows the signer the nearest large town on each side of the line.
func noteSides(c *ucli.Context, a *treaty.Accord) {
	l := sides.At(a, a.Founded)
	if len(l.Lines) == 0 {
		return
	}
	towns := l.Towns()
	slices.SortStableFunc(towns, func(x, y sides.Landmark) int { return cmp.Compare(x.Km, y.Km) })
	for _, p := range a.Parties {
		if i := slices.IndexFunc(towns, func(t sides.Landmark) bool { return t.Side == p.Code }); i >= 0 {
			term.Note(c, "%s.\n", term.Printable(towns[i].Words))
		}
	}
}

// confirmFingerprint returns an error unless the signer confirms the whole fingerprint, by flag or at the terminal.
// Otherwise a nation could sign a different text from the one that the other nations received.
func confirmFingerprint(c *ucli.Context, a *treaty.Accord) error {
	d := a.Digest()
	given, whole := document.OnlyLetters(c.String("fingerprint")), []string{d.String(), document.OnlyLetters(d.Spoken())}
	in, isFile := c.App.Reader.(*os.File)
	switch {
	case slices.Contains(whole, given):
		return nil
	case given != "" && (strings.HasPrefix(whole[0], given) || strings.HasPrefix(whole[1], given)):
		return exit.Usagef("that is only the beginning of the fingerprint: do not sign before all 16 groups or words are compared")
	case given != "":
		return exit.Usagef("the fingerprint given is not this accord's: do not sign; this one is\n%s\nthe same as words\n%s", d.Fingerprint(), d.Spoken())
	case !isFile || !xterm.IsTerminal(int(in.Fd())):
		return exit.Usagef("compare the fingerprint with the other nations by voice (truceline accord show), then give it: --fingerprint \"all 16 groups or words\"")
	}
	term.Note(c, "%s\n\n%s\n\n%s\n\nHave you compared all of it with the other nations, by voice? Type yes: ",
		term.Printable(a.Name), term.Indent("  ", d.Fingerprint()), term.Indent("  ", d.Spoken()))
	line, err := bufio.NewReader(io.LimitReader(in, 64)).ReadString('\n')
	if err != nil || strings.TrimSpace(line) != "yes" {
		return exit.Usagef("not signed")
	}
	return nil
}
