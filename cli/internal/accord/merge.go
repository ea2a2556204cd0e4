package accord

import (
	"fmt"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/exit"
	"truceline/treaty"
)

func accordMerge(c *ucli.Context) error {
	a, _, err := document.ReadAccord(c.String("accord"))
	if err != nil {
		return err
	}
	f, err := treaty.NewFounding(a)
	if err != nil {
		return exit.BadInput(err)
	}
	file := c.String("out")
	old, err := outfile.Read(file, treaty.MaxFounding)
	switch {
	case err != nil:
		return exit.BadInput(err)
	case len(old) > 0:
		if f, err = treaty.DecodeFounding(old); err != nil {
			return exit.BadInput(fmt.Errorf("%s: %w", file, err))
		}
		if got := treaty.HashOf(f.Accord); got != a.Digest() {
			return exit.Usagef("%s founds another accord, %s; this is %s: choose another --out", file, got.Short(),
				a.Digest().Short())
		}
	}
	for _, name := range c.Args().Slice() {
		sig, err := term.ReadFile(name, treaty.MaxFounding)
		if err != nil {
			return err
		}
		if err := f.Merge(sig); err != nil {
			return exit.BadInput(document.Explain(err, name, sig, document.Signature))
		}
	}
	net, missing, err := f.Open()
	if err != nil {
		return exit.BadInput(err)
	}
	if err := outfile.Write(c.Context, file, f.Encode(), 0o644); err != nil {
		return exit.BadInput(err)
	}
	return command.Print(c, verify.SignersOf(net, missing), func() {
		term.Printf(c, "%s: %d of %d have signed\n", file, net.N-len(missing), net.N)
		if len(missing) > 0 {
			term.Printf(c, "missing: %s\n", term.Join(missing))
		}
	})
}
