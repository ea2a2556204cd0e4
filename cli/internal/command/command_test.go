package command

import (
	"errors"
	"strings"
	"testing"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
)

func testApp() *ucli.App {
	length := func(c *ucli.Context) (int, error) {
		if c.Args().First() == "secret" {
			return 0, errors.New("refused")
		}
		return len(c.Args().First()), nil
	}
	return term.NewApp(&ucli.App{Name: "t", Commands: []*ucli.Command{
		{
			Name: "length", ArgsUsage: "WORD", Flags: []ucli.Flag{term.JSONFlag()},
			Before: Args(1, 1, "one word"),
			Action: Action(length, func(c *ucli.Context, n int) {
				term.Printf(c, "%d letters\n", n)
			}),
		},
		{
			Name: "check", Flags: []ucli.Flag{term.Text("state", "", ""), term.JSONFlag()},
			Before: Require("state"),
			Action: func(c *ucli.Context) error {
				state := c.String("state")
				Advise(c, "advice\n")
				if state == "unreadable" {
					return Fail(c, state, errors.New("no result"))
				}
				return PrintCheck(c, state, state == "good", func() { term.Printf(c, "it is %s\n", state) })
			},
		},
	}})
}

// Would catch text or advice that mixes with JSON, a query that runs despite wrong usage, and a failed check that exits
// with 0 in one of the two formats.
func TestDeclaredCommands(t *testing.T) {
	for _, c := range []struct {
		args, stdout, stderr string
		code                 int
	}{
		{"length four", "4 letters\n", "", 0},
		{"length four --json", "4\n", "", 0},
		{"length secret --json", "", "t: refused\n", 1},
		{"length secret words", "", "t: t length: want one word, got 2 arguments (try: t length --help)\n", 2},
		{"check", "", "t: t check: give --state (try: t check --help)\n", 2},
		{"check good", "", "t: t check: want no arguments, got 1 arguments (try: t check --help)\n", 2},
		{"check --state good", "it is good\n", "advice\n", 0},
		{"check --state bad", "it is bad\n", "advice\n", 1},
		{"check --state bad --json", "\"bad\"\n", "", 1},
		{"check --state unreadable", "", "advice\nt: no result\n", 1},
		{"check --state unreadable --json", "\"unreadable\"\n", "", 1},
	} {
		var stdout, stderr strings.Builder
		code := term.Run(t.Context(), testApp(), strings.Fields(c.args), nil, &stdout, &stderr)
		if code != c.code || stdout.String() != c.stdout || stderr.String() != c.stderr {
			t.Errorf("%s: exit code %d, output %q and %q; want %d, %q and %q",
				c.args, code, &stdout, &stderr, c.code, c.stdout, c.stderr)
		}
	}
}
