// Package ledger is the commands about a whole ledger, for those who trust no node: truceline ledger checks it and
// keeps it as files, observe shows its pages with everything verified, misbehaviour and fork show what nations proved
// against themselves.
//
// It checks nothing itself: packages archive, observer and offline do.
package ledger

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/archive"
	"truceline/cli/client"
	"truceline/cli/term"
	"truceline/treaty"
)

// Command is truceline ledger.
func Command() *ucli.Command {
	trust := []ucli.Flag{
		term.Text("policy", "", "the founding document or policy `FILE` that you trust"), term.Text("fingerprint", "", "or the accord's fingerprint (`GROUPS`)"), term.JSONFlag(),
	}
	return &ucli.Command{
		Name: "ledger", Usage: "a whole ledger: check it, and keep it as files", Subcommands: []*ucli.Command{
			{
				Name: "save", Usage: "keep a ledger as static files that any web server can serve",
				ArgsUsage: "URL|DIR", Action: ledgerRead,
				Description: "The argument is a node, or another such folder. All is checked on the way, as by truceline ledger check. Interrupted, it goes on\n" +
					"where it was; run again later, it fetches what is new.",
				Flags: append([]ucli.Flag{term.Text("out", "", "the `FOLDER` for the files")}, trust...),
			},
			{
				Name: "check", Usage: "check a whole ledger: signatures, order, and that each verdict follows",
				ArgsUsage: "URL|DIR", Action: ledgerRead,
				Description: "The argument is a node, a web server with files of truceline ledger save, or their folder.",
				Flags:       trust,
			},
			{
				Name: "witness", Usage: "have somebody outside the accord cosign a ledger's checkpoint",
				ArgsUsage: "URL", Action: ledgerWitness,
				Description: "A witness of c2sp.org/tlog-witness signs only what extends all that it has seen. So keys that are stolen years later cannot make\n" +
					"another end of an old ledger that it would sign. The argument is a node.",
				Flags: append([]ucli.Flag{
					term.Text("witness", "", "the witness's `URL`"), term.Text("key", "", "its public `KEY`, as it publishes it"), term.Text("out", "", "the `FILE` for the checkpoint with its signature"),
				}, trust...),
			},
		},
	}
}

func ledgerRead(c *ucli.Context) error {
	if err := term.ArgCount(c, 1, 1, "a node's URL or a folder"); err != nil {
		return err
	}
	saving, out, at := c.Command.Name == "save", c.String("out"), c.Args().First()
	if saving && out == "" {
		return term.Usagef("give --out FOLDER")
	}
	from := archive.Folder(at)
	if info, err := os.Stat(at); err != nil || !info.IsDir() {
		cl, err := client.New(at)
		if err != nil {
			return err
		}
		from = func(ctx context.Context, path string, limit int) ([]byte, error) {
			return cl.Patiently(ctx, "/"+path, limit)
		}
	}
	net, founding, err := accordToObserve(c, func() ([]byte, error) {
		return from(c.Context, archive.FoundingPath, treaty.MaxFounding)
	})
	if err != nil {
		return term.BadInput(err)
	}
	d := term.NewDisplay(c.App.ErrWriter)
	defer d.Close()
	s, err := archive.Read(c.Context, archive.Config{
		Net: net, Founding: founding, From: from, Into: out,
		Progress: func(done, total int64) {
			d.Progress(term.Bar{Label: "ledger", Done: done, Total: total, Unit: "entries"})
		},
	})
	if errors.Is(err, archive.ErrWrong) {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	if err != nil {
		return term.BadInput(err)
	}
	d.Close()
	if c.Bool("json") {
		return term.PrintJSON(c, s)
	}
	var verdicts []string
	for _, outcome := range slices.Sorted(maps.Keys(s.Verdicts)) {
		if n := s.Verdicts[outcome]; n > 0 {
			verdicts = append(verdicts, fmt.Sprintf("%d %s", n, outcome))
		}
	}
	rows := [][]string{
		{"ledger", net.Accord.Origin + term.ExerciseMark(net.Accord.Exercise)},
		{"entries", fmt.Sprintf("%d, %d bytes", s.Entries, s.Bytes)},
		{"signed", s.Signed},
		{"verdicts", term.Dash(strings.Join(verdicts, ", "))},
		{"consultations", fmt.Sprint(s.Consultations)},
	}
	if s.Successor != nil {
		rows = append(rows, []string{
			"successor",
			fmt.Sprintf("accord %s, from %s", s.Successor.Accord, s.Successor.From),
		})
	}
	term.Columns(c.App.Writer, rows)
	if s.NotRecounted == "" {
		term.Printf(c, "VERIFIED: every signature, and every verdict follows from what was signed.\n")
	} else {
		term.Printf(c, "VERIFIED: every signature. Not recounted: %s\n", s.NotRecounted)
	}
	if saving {
		term.Note(c, "%s can be served as it is; truceline ledger check reads it there too.\n", out)
	}
	return nil
}
