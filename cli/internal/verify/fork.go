package verify

import (
	"fmt"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/offline"
	"truceline/treaty"
)

// Fork returns the command "prove-fork". If `connect` is nil, the command has no flag --from.
func Fork(connect Connect) *ucli.Command {
	c := &ucli.Command{
		Name: "prove-fork", Usage: "name the nations that signed two conflicting checkpoints", ArgsUsage: "A B",
		Before: command.Args(2, 2, "two cosigned checkpoints"),
		Action: func(c *ucli.Context) error { return proveFork(c, connect) },
		Description: "A and B are cosigned checkpoints, as GET /checkpoint returns them. If they conflict, more\n" +
			"nations broke the rules than the network withstands, and at least f+1 that signed both are named:\n" +
			"exit code 0. If they do not conflict, or that cannot be decided, the exit code is 1.\n" +
			"Checkpoints of two sizes need a consistency proof from a node that holds the larger ledger\n" +
			"(GET /v1/consistency). The proof is not trusted: it must lead to the larger checkpoint.",
		Flags: []ucli.Flag{
			term.Text("accord", "", "founding document or accord `FILE`"),
			term.Text("policy", "", "policy `FILE`, instead of the accord"),
			term.Text("consistency", "", "`FILE` with the consistency proof"), term.JSONFlag(),
		},
	}
	if connect != nil {
		c.Flags = append(c.Flags, term.Text("from", "", "node `ADDRESS` to ask for the consistency proof"))
	}
	return c
}

func proveFork(c *ucli.Context, connect Connect) error {
	if (c.String("accord") == "") == (c.String("policy") == "") {
		return exit.Usagef("give either --accord or --policy, to say whose signatures count")
	}
	if c.String("consistency") != "" && c.String("from") != "" {
		return exit.Usagef("give --consistency or --from, not both")
	}
	var notes [2][]byte
	for i := range notes {
		var err error
		if notes[i], err = term.ReadFile(c.Args().Get(i), treaty.MaxCheckpointNote); err != nil {
			return err
		}
	}
	var policy, proof []byte
	var err error
	if file := c.String("policy"); file != "" {
		if policy, err = term.ReadFile(file, treaty.MaxPolicy); err != nil {
			return err
		}
	} else {
		net, err := document.ReadNetwork(c.String("accord"))
		if err != nil {
			return err
		}
		policy = net.LogOf(offline.Restore(notes[0])).Policy()
	}
	if file := c.String("consistency"); file != "" {
		if proof, err = term.ReadFile(file, treaty.MaxProof); err != nil {
			return err
		}
	}
	notes[0], notes[1], policy = offline.Restore(notes[0]), offline.Restore(notes[1]), offline.Restore(policy)
	f, err := treaty.CheckFork(notes[0], notes[1], policy, proof)
	if err == nil && !f.Conflict && !f.Consistent && c.String("from") != "" {
		if proof, err = fetchConsistency(c, connect, f.Sizes); err != nil {
			return err
		}
		f, err = treaty.CheckFork(notes[0], notes[1], policy, proof)
	}
	if err != nil {
		for i, b := range notes {
			err = offline.Rewritten(err, c.Args().Get(i), b)
		}
		err = offline.Rewritten(offline.Rewritten(err, c.String("policy"), policy), c.String("consistency"), proof)
		return command.Fail(c, map[string]any{"proven": false, "reason": err.Error()}, fmt.Errorf("NOT PROVEN: %w", err))
	}
	return showFork(c, f)
}

// fetchConsistency asks the node of --from for the consistency proof between two tree sizes.
func fetchConsistency(c *ucli.Context, connect Connect, sizes [2]uint64) ([]byte, error) {
	from, err := connect(c.String("from"))
	if err != nil {
		return nil, err
	}
	return from(c.Context, fmt.Sprintf("v1/consistency/%d/%d", sizes[0], sizes[1]), treaty.MaxProof)
}

func showFork(c *ucli.Context, f *treaty.Fork) error {
	answer, reason := "NO FORK", "both checkpoints belong to the same ledger"
	switch {
	case f.Conflict:
		answer, reason = "FORK PROVEN", "the checkpoints conflict; each nation below signed both"
	case !f.Consistent:
		answer = "NOT PROVEN"
		reason = "the sizes differ, so both may belong to the same ledger: give --consistency, " +
			"or truceline prove-fork --from"
	}
	both := []string{}
	if f.Conflict {
		for _, k := range f.Both {
			both = append(both, strings.ToUpper(k))
		}
	}
	result := map[string]any{
		"proven": f.Conflict, "consistent": f.Consistent, "reason": reason, "origin": f.Origin, "sizes": f.Sizes,
		"roots": f.Roots, "signed_both": both, "at_least": f.Least,
		"founded": c.String("accord") != "", // true if the keys come from the accord, not from a policy
	}
	return command.PrintCheck(c, result, f.Conflict, func() { printFork(c, f, answer, reason, both) })
}

func printFork(c *ucli.Context, f *treaty.Fork, answer, reason string, both []string) {
	colour := term.Good
	if f.Conflict {
		colour = term.Bad
	}
	term.Printf(c, "%s: %s\n\n", term.NewDisplay(c.App.Writer).Paint(colour, answer), reason)
	rows := [][]string{
		{"ledger", term.Printable(f.Origin)},
		{"smaller", fmt.Sprintf("size %d, root %s", f.Sizes[0], f.Roots[0])},
		{"larger", fmt.Sprintf("size %d, root %s", f.Sizes[1], f.Roots[1])},
	}
	if f.Conflict {
		who := fmt.Sprintf("%s (%d nations, f+1 is %d)", term.Printable(strings.Join(both, ", ")), len(both), f.Least)
		rows = append(rows, []string{"signed both", who})
	}
	term.Columns(c.App.Writer, rows)
	if f.Conflict && c.String("policy") != "" {
		term.Note(c, "Only the policy says whose keys these are, and anybody can write a policy. "+
			"Before you accuse a nation, confirm the result with --accord and the founding document.\n")
	}
}
