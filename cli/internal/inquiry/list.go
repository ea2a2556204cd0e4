package inquiry

import (
	"fmt"
	"slices"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	api "truceline/node/inquiry/inquiryapi"
)

func listCommand() *ucli.Command {
	return &ucli.Command{
		Name: "list", Usage: "list requests and inquiries", Action: command.Action(list, printList),
		Flags: client.OperatorFlags(),
	}
}

func readList(c *ucli.Context, node *client.Client) (all []api.Summary, err error) {
	err = readJSON(c, node, inquiriesPath, &all)
	return all, err
}

// questionWidth is the width of the question column that makes the table 80 characters wide.
const questionWidth = 27

func list(c *ucli.Context) ([]api.Summary, error) {
	node, err := client.Operator(c)
	if err != nil {
		return nil, err
	}
	return readList(c, node)
}

func printList(c *ucli.Context, all []api.Summary) {
	if len(all) == 0 {
		term.Printf(c, "No inquiry has been requested.\n")
		return
	}
	rows := [][]string{{"INQUIRY", "STATE", "DEADLINE (UTC)", "VOTES", "QUESTION"}}
	for _, q := range all {
		question, deadline := []rune(term.Printable(q.Request.Question)), "-"
		if len(question) > questionWidth {
			question = slices.Concat(question[:questionWidth-3], []rune("..."))
		}
		if q.Pending() {
			deadline = term.Minute(q.Deadline)
		}
		rows = append(rows,
			[]string{q.ID.Short(), q.State.String(), deadline, fmt.Sprint(len(q.Votes)), string(question)})
	}
	term.Columns(c.App.Writer, rows)
}
