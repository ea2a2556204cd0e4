package ledger

import (
	"errors"
	"fmt"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/reader"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/exit"
	"truceline/publish/view"
	"truceline/treaty"
)

// MisbehaviourCommand returns the command `truceline misbehaviour`.
func MisbehaviourCommand() *ucli.Command {
	return &ucli.Command{
		Name: "misbehaviour", Usage: "list and verify proofs that a nation contradicted itself",
		Subcommands: []*ucli.Command{
			{
				Name: "list", Usage: "list the FINAL proofs, newest first", Action: reader.Action(misbehaviourList),
				Flags: reader.Flags(term.JSONFlag()),
			},
			{
				Name: "show", Usage: "show one proof of misbehaviour", ArgsUsage: "ID",
				Before: command.Args(1, 1, "one record's id"),
				Action: reader.Action(misbehaviourShow),
				Flags:  reader.Flags(term.JSONFlag()),
			},
			verify.Misbehaviour(),
		},
	}
}

func misbehaviourList(c *ucli.Context, source *reader.Reader) error {
	cl, err := source.Client()
	if err != nil {
		return err
	}
	var page view.MisbehaviourList
	if err := cl.Read(c.Context, "/v1/misbehaviour?limit=20", &page); err != nil {
		return err
	}
	return command.Print(c, page, func() { printMisbehaviourList(c, source, page) })
}

func printMisbehaviourList(c *ucli.Context, source *reader.Reader, page view.MisbehaviourList) {
	defer client.NoteEarlier(c, page.EarlierAccord)
	if page.Exercise {
		term.Printf(c, "EXERCISE: none of this is real.\n")
	}
	if len(page.Misbehaviour) == 0 {
		term.Printf(c, "No nation is recorded for misbehaviour (ledger of %d entries).\n", page.Size)
		return
	}
	t := term.Table{Head: []string{"nation", "kind", "what", "id"}}
	for _, m := range page.Misbehaviour {
		t.Rows = append(t.Rows, []string{
			term.Printable(string(m.Accused)), m.Kind.String(), term.Printable(m.Text),
			m.ID.String(),
		})
	}
	t.Print(c.App.Writer)
	source.Unverified("This is what one node says: before you name anybody, " +
		"truceline misbehaviour show ID says how to check it.\n")
	if page.Next != "" {
		term.Note(c, "Older ones: %s%s\n", c.String("from"), term.Printable(page.Next))
	}
}

func misbehaviourShow(c *ucli.Context, source *reader.Reader) error {
	cl, err := source.Client()
	if err != nil {
		return err
	}
	id, err := client.ID(c, "record", "truceline misbehaviour list", func() (ids []treaty.Hash, err error) {
		var page view.MisbehaviourList
		err = cl.Read(c.Context, "/v1/misbehaviour?limit=500", &page)
		for _, m := range page.Misbehaviour {
			ids = append(ids, m.ID)
		}
		return ids, err
	})
	if err != nil {
		return err
	}
	var v view.Misbehaviour
	if err := cl.Read(c.Context, "/v1/misbehaviour/"+id.String(), &v); err != nil {
		return err
	}
	if v.ID != id {
		return exit.Unreachable(errors.New("the node answers with another record: ask another node"))
	}
	entry, err := cl.Get(c.Context, "/v1/misbehaviour/"+id.String()+"/entry", treaty.MaxRecord)
	if err != nil {
		return err
	}
	// Check that the node's description accuses the same nation as the record with this id. Verifying the accusation
	// itself would need the accord.
	r, err := treaty.PeekRecord(entry)
	if err != nil || r.ID != id || r.Misbehaviour == nil || r.Misbehaviour.Accused != v.Accused ||
		r.Misbehaviour.Kind != v.Kind ||
		!strings.HasPrefix(v.Text, string(v.Accused)+" ") {
		return exit.Unreachable(errors.New("the node's answer differs from the record with this id: ask another node"))
	}
	return command.Print(c, v, func() { printMisbehaviour(c, source, v) })
}

func printMisbehaviour(c *ucli.Context, source *reader.Reader, v view.Misbehaviour) {
	if v.Exercise {
		term.Printf(c, "EXERCISE: not real\n")
	}
	term.Printf(c, "%s\n\n", term.Printable(v.Text))
	rows := [][]string{
		{"nation", term.Printable(string(v.Accused))},
		{"kind", v.Kind.String()},
		{"reported by", term.Printable(string(v.Reporter))},
		{"when", v.Time.String()},
		{"ledger index", fmt.Sprint(v.Index)},
		{"id", v.ID.String()},
	}
	for _, s := range v.Statements {
		rows = append(rows, []string{"statement", fmt.Sprintf("%x", s)})
	}
	term.Columns(c.App.Writer, rows)
	at := c.String("from") + "/v1/misbehaviour/" + v.ID.String()
	source.Unverified("This is what the node says. To check it, save %s/entry and %s/proof, then:\n"+
		"truceline misbehaviour verify ENTRY ACCORD PROOF\n", at, at)
}
