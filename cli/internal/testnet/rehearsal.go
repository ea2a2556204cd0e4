package testnet

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
	"truceline/testnet/sim"
)

// inProcess returns a sim.Program that runs commands in this process. It is safe for concurrent use.
func inProcess(newApp func() *ucli.App) sim.Program {
	return func(ctx context.Context, args []string, stdout, stderr io.Writer) int {
		app := newApp()
		// Disable urfave/cli's help and version flags: they are global, and every run writes to them.
		app.HideHelp, app.HideVersion = true, true
		hideHelp(app.Commands)
		return term.Run(ctx, app, args, strings.NewReader(""), stdout, stderr)
	}
}

func hideHelp(commands []*ucli.Command) {
	for _, c := range commands {
		c.HideHelp = true
		hideHelp(c.Subcommands)
	}
}

// violationsShown is the number of violations that one run prints per promise. The run's log has all of them.
const violationsShown = 3

// printStory prints a rehearsal's timeline, and then the violations of the promises that the rehearsal checks. Unless
// `whole` is true, the timeline stops at the first violation that no known, documented fault excuses.
func printStory(d *term.Display, r sim.Result, whole bool) {
	var failures, known []string
	until := ""
	for _, p := range r.Promises {
		shown := 0
		for _, v := range p.Violations {
			at := v.At.Std().Format(time.TimeOnly)
			if line := fmt.Sprintf("known fault (%s): %s", p.Promise, v.Known); v.Known != "" {
				known = append(known, line)
			} else if shown++; shown <= violationsShown {
				failures = append(failures, fmt.Sprintf("%s %s, seed %d, at %s: %s",
					d.Paint(term.Bad, "BROKEN:"), p.Promise, r.Seed, at, v.Text))
				if until == "" || at < until {
					until = at
				}
			}
		}
	}
	for _, line := range r.Story {
		if at, _, _ := strings.Cut(line, " "); whole || at <= until {
			d.Line("%s", line)
		}
	}
	slices.Sort(known)
	for _, line := range slices.Concat(slices.Compact(known), failures) {
		d.Line("%s", line)
	}
}

// printScore prints the result of a series of rehearsals for each promise and weapon.
func printScore(w io.Writer, t sim.Score) {
	if len(t.Promises) == 0 {
		return
	}
	rows := [][]string{{"promise", "checks", "result"}}
	for _, p := range t.Promises {
		result := "kept"
		switch {
		case len(p.Broken) > 0:
			result = "BROKEN with " + seedList(p.Broken)
		case p.Checks < p.Needed:
			result = fmt.Sprintf("HARDLY TESTED: %d checks are needed", p.Needed)
		case len(p.Known) > 0:
			result = "a known fault in " + term.Count(len(p.Known), "run")
		case p.Checks == 0:
			result = "not put to the test"
		}
		if p.Misplaced > 0 {
			result += "; " + term.Count(p.Misplaced, "misplaced verdict")
		}
		rows = append(rows, []string{p.Promise, strconv.Itoa(p.Checks), result})
	}
	term.Columns(w, rows)
	if len(t.Weapons) == 0 {
		return
	}
	rows = [][]string{{"weapon", "rounds", "named", "needed", "result"}}
	for _, x := range t.Weapons {
		result := "enough"
		if x.Named < x.Needed {
			result = "TOO FEW"
		}
		rows = append(rows, []string{
			x.Weapon.Weapon, strconv.Itoa(x.Rounds), strconv.Itoa(x.Named), strconv.Itoa(x.Needed), result,
		})
	}
	term.Columns(w, rows)
}

func seedList(seeds []uint64) string {
	list := strings.Trim(fmt.Sprint(slices.Sorted(slices.Values(seeds))), "[]")
	if len(seeds) == 1 {
		return "seed " + list
	}
	return "seeds " + list
}
