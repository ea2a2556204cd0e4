package accord

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/client"
	"truceline/cli/document"
	"truceline/cli/internal/verify"
	"truceline/cli/offline"
	"truceline/cli/term"
	"truceline/treaty"
)

func historyCommand(out func(value, usage string) ucli.Flag) *ucli.Command {
	return &ucli.Command{
		Name: "history", Usage: "show the successors of a trusted accord, verified offline",
		ArgsUsage: "FOUNDING [LINK...]", Action: accordHistory,
		Description: "A link is a file that proves which accord follows another. --next makes a link from the " +
			"ledger of the last accord (--from). If that network is lost, it makes the link from the " +
			"governments' statements (--handover, --checkpoint).",
		Flags: []ucli.Flag{
			term.Text("next", "", "make a link to the accord of this founding document, or of a node (`FILE|URL`)"),
			term.Text("from", "", "`URL` of a node of the predecessor"),
			&ucli.StringSliceFlag{Name: "handover", Usage: "a `FILE` of truceline accord handover; may be repeated"},
			term.Text("checkpoint", "", "the cosigned checkpoint that the handovers name (`FILE`)"),
			out("", "the link (`FILE`; default: ACCORD.link)"), term.JSONFlag(),
		},
	}
}

func accordHistory(c *ucli.Context) error {
	if err := term.ArgCount(c, 1, -1, "the founding document that you trust, then links"); err != nil {
		return err
	}
	names, links, err := document.SplitLinks(c.Args().Slice())
	if err != nil {
		return err
	}
	if len(names) != 1 {
		return term.Usagef("%s: want one founding document, the one that you trust, and links; not %s", term.Path(c),
			strings.Join(names, " and "))
	}
	trusted, err := document.ReadNetwork(names[0])
	if err != nil {
		return err
	}
	h, err := offline.Walk(trusted, links)
	if err != nil {
		return err
	}
	file := ""
	if c.String("next") != "" {
		l, err := newLink(c, h.Last())
		if err != nil {
			return err
		}
		if h, err = offline.Walk(trusted, append(links, l)); err != nil {
			return fmt.Errorf("nothing was written: %w", err)
		}
		if file = c.String("out"); file == "" {
			file = h.Last().Digest.Short() + ".link"
		}
		if err := term.WriteNew(c, file, treaty.Encode(l), 0o644); err != nil {
			return err
		}
	}
	if c.Bool("json") {
		return term.PrintJSON(c, struct {
			*offline.History
			Link string `json:"link,omitempty"`
		}{h, file})
	}
	rows := [][]string{}
	for i, s := range h.Steps {
		rows = append(rows, []string{
			s.Accord.Short(), "from " + s.From.String(), term.Printable(s.Name),
			term.Join(s.Members), verify.StepStatus(i, s),
		})
	}
	term.Columns(c.App.Writer, rows)
	if file != "" {
		term.Printf(c, "%s\n", file)
	}
	term.Note(c, "Compare the first accord's fingerprint with somebody you trust: anybody can found a network.\n")
	return nil
}

// maxSignature bounds a file with a government's signature.
const maxSignature = 4 << 10

// newLink gathers what leads from an accord to the next.
func newLink(c *ucli.Context, before *treaty.Network) (l *treaty.Link, err error) {
	l = new(treaty.Link)
	if l.Founding, err = fileOrNode(c, c.String("next"), "/v1/founding", treaty.MaxFounding); err != nil {
		return nil, err
	}
	for _, name := range c.StringSlice("handover") {
		b, err := term.ReadFile(name, maxSignature)
		if err != nil {
			return nil, err
		}
		l.Handovers = append(l.Handovers, b)
	}
	if len(l.Handovers) > 0 {
		if c.String("checkpoint") == "" {
			return nil, term.Usagef("--handover needs --checkpoint: the checkpoint that the governments name")
		}
		l.Checkpoint, err = term.ReadFile(c.String("checkpoint"), treaty.MaxCheckpointNote)
		return l, err
	}
	if c.String("from") == "" {
		return nil, term.Usagef("--next needs --from, a node of accord %s, whose ledger names the successor; "+
			"or the --handover of its governments", before.Digest.Short())
	}
	cl, err := client.New(c.String("from"))
	if err != nil {
		return nil, err
	}
	// After a change the address shows the next accord, and the one before lies below it.
	at := "/accords/" + before.Digest.String() + "/v1/successor/"
	l.Entry, err = cl.Get(c.Context, at+"entry", treaty.MaxRecord)
	var answer *client.Status
	if errors.As(err, &answer) && answer.Code() == http.StatusNotFound { // a node of that accord alone
		at = "/v1/successor/"
		l.Entry, err = cl.Get(c.Context, at+"entry", treaty.MaxRecord)
	}
	if err != nil {
		return nil, err
	}
	l.Proof, err = cl.Get(c.Context, at+"proof", treaty.MaxProof)
	return l, err
}

// fileOrNode reads a file, or what a node has at a path.
func fileOrNode(c *ucli.Context, at, path string, limit int) ([]byte, error) {
	if !strings.Contains(at, "://") {
		return term.ReadFile(at, limit)
	}
	cl, err := client.New(at)
	if err != nil {
		return nil, err
	}
	return cl.Get(c.Context, path, limit)
}
