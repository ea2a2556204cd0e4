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

	"truceline/cli/term"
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

// promiseRow sums up the checks of one promise (docs/governments/trust.md#the-promises) over a series of rehearsals.
type promiseRow struct {
	Promise    string `json:"promise"`
	Checks     int    `json:"checks"`
	CloseCalls int    `json:"close_calls,omitempty"`
	// Known lists the seeds of the runs whose violations are all excused by a known fault. Broken lists the seeds of
	// the runs with any other violation.
	Known  []uint64 `json:"known,omitempty"`
	Broken []uint64 `json:"broken,omitempty"`
}

type promiseTable []promiseRow

func (t *promiseTable) add(r sim.Result) {
	for i, p := range r.Promises {
		if i == len(*t) {
			*t = append(*t, promiseRow{Promise: string(p.Promise)})
		}
		row := &(*t)[i]
		row.Checks += p.Checks
		row.CloseCalls += p.CloseCalls
		if p.Broken() {
			row.Broken = append(row.Broken, r.Seed)
		} else if len(p.Violations) > 0 {
			row.Known = append(row.Known, r.Seed)
		}
	}
}

func (t promiseTable) print(w io.Writer) {
	if len(t) == 0 {
		return
	}
	rows := [][]string{{"promise", "checks", "result"}}
	for _, row := range t {
		result := "kept"
		switch {
		case len(row.Broken) > 0:
			result = "BROKEN with " + seedList(row.Broken)
		case len(row.Known) > 0:
			result = "a known fault in " + term.Count(len(row.Known), "run")
		case row.Checks == 0:
			result = "not put to the test"
		}
		if row.CloseCalls > 0 {
			result += "; " + term.Count(row.CloseCalls, "close call") + " in dense fire"
		}
		rows = append(rows, []string{row.Promise, strconv.Itoa(row.Checks), result})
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
