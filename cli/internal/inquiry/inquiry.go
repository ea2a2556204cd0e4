// Package inquiry implements `truceline inquiry`, the commands for a nation's officers. All except verify talk to the
// nation's own node.
package inquiry

import (
	"slices"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/exit"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
)

// Command returns the command `truceline inquiry`.
func Command() *ucli.Command {
	return &ucli.Command{
		Name: "inquiry", Usage: "decide a question on satellite scenes, wreckage and craters",
		Description: "One nation runs open, and f others run join. Every nation can add exhibits, get the others' " +
			"files, and determine. The same determination by a quorum becomes a verdict. " +
			"The accord must have `inquiries`.",
		Subcommands: []*ucli.Command{
			openCommand(), joinCommand(), listCommand(), showCommand(), addCommand(), retractCommand(),
			getCommand(), determineCommand(), exportCommand(), verify.Inquiry(),
		},
	}
}

const (
	inquiriesPath = "/v1/inquiries"
	filesPath     = "/v1/exhibit-files"
	// maxCase bounds the JSON of one inquiry, which includes the content of its files.
	maxCase = 256 << 20
	// nodeTimeout allows the node to hash many large files before it answers.
	nodeTimeout = 15 * time.Minute
)

// A session is a command's connection to one inquiry.
type session struct {
	c    *ucli.Context
	node *client.Client
	api.Case
}

// oneInquiry declares the only argument of most commands.
var oneInquiry = command.Args(1, 1, "one inquiry's id")

// connect fetches the inquiry that the command's first argument names.
func connect(c *ucli.Context) (*session, error) {
	node, err := client.Operator(c)
	if err != nil {
		return nil, err
	}
	node.HTTP.Timeout = nodeTimeout
	s := &session{c: c, node: node}
	s.ID, err = client.ID(c, "inquiry", "truceline inquiry list", func() (ids []treaty.Hash, err error) {
		all, err := readList(c, node)
		for _, q := range all {
			ids = append(ids, q.ID)
		}
		return ids, err
	})
	if err != nil {
		return nil, err
	}
	return s, s.read("", &s.Case)
}

func (s *session) path(below string) string { return inquiriesPath + "/" + s.ID.String() + below }

func (s *session) read(below string, into any) error {
	return readJSON(s.c, s.node, s.path(below), into)
}

func readJSON(c *ucli.Context, node *client.Client, path string, into any) error {
	b, err := node.Get(c.Context, path, maxCase)
	if err != nil {
		return err
	}
	return node.Decode(b, path, into)
}

// file posts a statement, and prints the receipt and the inquiry's new state.
func (s *session) file(path string, statement any, done string) error {
	var receipt api.Receipt
	if err := s.node.Post(s.c.Context, path, statement, &receipt); err != nil {
		return err
	}
	for _, note := range receipt.Notes {
		term.Paragraph(s.c.App.ErrWriter, "", note)
	}
	return command.Print(s.c, receipt, func() { s.printReceipt(receipt, done) })
}

func (s *session) printReceipt(receipt api.Receipt, done string) {
	term.Printf(s.c, "%s\ninquiry %s\n", done, receipt.Inquiry)
	if !receipt.Exhibit.IsZero() {
		term.Printf(s.c, "exhibit %s\n", receipt.Exhibit)
	}
	if !receipt.Final {
		term.Note(s.c, "The record is stored, but not FINAL yet. The node keeps sending it.\n")
		return
	}
	s.ID = receipt.Inquiry
	var after api.Case
	if receipt.Exhibit.IsZero() && s.read("", &after) == nil { // ignore a read error: the statement is filed
		printProgress(s.c.App.Writer, &after)
	}
}

// minPrefix is the length of the shortest accepted id prefix.
const minPrefix = 8

func hasPrefix(id treaty.Hash, prefix string) bool {
	return len(prefix) >= minPrefix && strings.HasPrefix(id.String(), prefix)
}

// exhibits returns the exhibits that the given names select. A name is an exhibit's id, its file name, or the word
// "all".
func (s *session) exhibits(names []string) (found []api.Exhibit, err error) {
	if slices.Contains(names, "all") {
		return s.Exhibits, nil
	}
	for _, name := range names {
		// An id takes precedence, because another nation could give its file an exhibit's id as a name.
		matches := s.selectExhibits(func(x api.Exhibit) bool { return hasPrefix(x.ID, name) })
		if len(matches) == 0 {
			matches = s.selectExhibits(func(x api.Exhibit) bool { return x.Name == name })
		}
		if len(matches) != 1 {
			return nil, exit.Usagef("%q names %s: copy an id from truceline inquiry show %s", name,
				term.Count(len(matches), "exhibit"), s.ID.Short())
		}
		found = append(found, matches[0])
	}
	return found, nil
}

func (s *session) selectExhibits(keep func(api.Exhibit) bool) []api.Exhibit {
	return slices.DeleteFunc(slices.Clone(s.Exhibits), func(x api.Exhibit) bool { return !keep(x) })
}

func idsOf(exhibits []api.Exhibit) (ids []treaty.Hash) {
	for _, x := range exhibits {
		ids = append(ids, x.ID)
	}
	return ids
}
