// Package reader connects a command to the ledger that --from names. If the user names an accord with --policy or
// --fingerprint, every answer comes from a verified copy of that ledger (package mirror). Otherwise it is the node's
// word.
package reader

import (
	"cmp"
	"fmt"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/term"
	"truceline/publish/mirror"
	"truceline/treaty"
)

// Flags returns the flags that a Reader needs, followed by `more`.
func Flags(more ...ucli.Flag) []ucli.Flag {
	return append([]ucli.Flag{
		client.FromFlag(),
		term.Text("policy", "", "verify the whole ledger against this founding document or policy (`FILE`)"),
		term.Text("fingerprint", "", "like --policy, but with the accord's fingerprint (`GROUPS`)"),
		term.Text("checkpoint", "",
			"`FILE` that remembers the largest ledger seen (default ACCORD.checkpoint in this folder)"),
	}, more...)
}

// A Reader connects on first use, so that a command can check its arguments before the long work.
type Reader struct {
	c      *ucli.Context
	node   *client.Client
	cfg    mirror.Config
	mirror *mirror.Mirror
	client *client.Client

	from, until treaty.Time // see Require
	hasMovedOn  *bool       // see NodesNote
}

// Action returns a command's action that has a Reader.
func Action(run func(*ucli.Context, *Reader) error) ucli.ActionFunc {
	return func(c *ucli.Context) error {
		r := &Reader{c: c}
		err := run(c, r)
		if r.mirror != nil {
			err = cmp.Or(r.mirror.Corrupt(), err)
			r.mirror.Close()
		}
		return err
	}
}

// Verifies reports whether the user has named an accord.
func (r *Reader) Verifies() bool { return r.c.IsSet("policy") || r.c.IsSet("fingerprint") }

// Unverified prints a note unless the answers are verified.
func (r *Reader) Unverified(format string, args ...any) {
	if !r.Verifies() {
		term.Note(r.c, format, args...)
	}
}

// Require makes Client fail if the verified ledger is too old for a count of the period [from, until).
func (r *Reader) Require(from, until treaty.Time) { r.from, r.until = from, until }

// Client returns the client that answers the command's requests. Its first call copies the ledger, and says what it
// has verified.
func (r *Reader) Client() (_ *client.Client, err error) {
	if r.client != nil {
		return r.client, nil
	}
	if !r.Verifies() {
		r.client, err = client.New(r.c.String("from"))
		return r.client, err
	}
	cfg, err := r.Config()
	if err == nil {
		r.mirror, err = mirror.Copy(r.c.Context, cfg)
	}
	if err == nil && r.until != 0 {
		err = r.mirror.Covers(r.from, r.until)
	}
	if err != nil {
		return nil, err
	}
	r.report()
	r.client = r.node.Through(r.mirror)
	return r.client, nil
}

// Mirror returns the verified copy. It is nil until Client has verified one.
func (r *Reader) Mirror() *mirror.Mirror { return r.mirror }

func (r *Reader) report() {
	s, notes := r.mirror.Summary(), r.c.App.ErrWriter
	term.Note(r.c, "VERIFIED: all %d verdicts of a ledger of %d entries, as of %s, when the nations signed it.\n",
		s.Verdicts, s.Views.Index.Indexed(), s.Signed.Std().Format(time.RFC3339))
	if shown := s.Views.Index.Net().Digest; shown != r.cfg.Named.Net.Digest {
		term.Paragraph(notes, "", fmt.Sprintf("This is the ledger of accord %s. "+
			"Signed records link it to your accord, and the link is verified.", shown.Short()))
	}
	if next := s.Successor; next != nil {
		term.Paragraph(notes, "", fmt.Sprintf("Accord %s takes over at %s. Its ledger has the later verdicts, "+
			"and can withdraw those of this one.", next.Accord.Short(), next.From))
	}
	display := term.NewDisplay(notes)
	for _, warning := range r.mirror.Warnings() {
		for _, line := range term.Folded("WARNING: "+warning.Error(), 79) {
			term.Note(r.c, "%s\n", display.Paint(term.Bad, line))
		}
	}
}
