package testnet

import (
	"fmt"
	"slices"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
	"truceline/testnet"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// printReport compares the verdicts with what really happened, in 80 columns.
func printReport(c *ucli.Context, d *term.Display, r *testnet.Report) {
	table := term.Table{Head: []string{"TIME", "WHAT HAPPENED", "BY", "FROM LINE", "VERDICT", "ERROR", "RESULT"}}
	for _, row := range r.Table.Rows {
		table.Rows = append(table.Rows, reportRow(&row))
	}
	term.Printf(c, "\n%s\n\n", strings.Join(table.Lines(80), "\n"))
	say := func(colour term.Colour, format string, args ...any) {
		for _, line := range term.Folded(fmt.Sprintf(format, args...), 80) {
			term.Printf(c, "%s\n", d.Paint(colour, line))
		}
	}
	for _, k := range r.Consultations {
		if say(term.Good, "Consultation about %s: %v.", k.Party, k.Did); !k.Right() {
			say(term.Bad, "WRONG: it should have been %v.", k.Should)
		}
	}
	term.Printf(c, "%s", hostileLines(d, r.Hostile))
	for _, problem := range slices.Concat(r.Proofs.Problems, r.Violations) {
		say(term.Bad, "%s", problem)
	}
	say(term.Warn, "%s", r.Unfinished)
	if r.Final.N > 0 {
		say(term.Dim, "An event was FINAL after %s of sensor time (median; 99 %% within %s).", short(r.Final.P50), short(r.Final.P99))
	}
	if u := r.EachNode; u != nil {
		say(term.Dim, "Each node used %s of CPU, %.0f MB of memory and %.1f MB of disk, and sent %.1f MB.",
			short(u.CPU), float64(u.Memory)/1e6, float64(u.Disk)/1e6, float64(u.Sent)/1e6)
	}
	term.Printf(c, "\n%s\n", strings.Join(term.Folded(conclusion(r), 80), "\n"))
}

// hostileLines lists the hostile nations, whose results the report does not check.
func hostileLines(d *term.Display, all []testnet.HostileNation) (text string) {
	for _, h := range all {
		for _, line := range term.Folded(fmt.Sprintf("hostile, not judged: %s: %s", h.Nation, h.Does), 80) {
			text += d.Paint(term.Warn, line) + "\n"
		}
	}
	return text
}

func short(d time.Duration) string { return d.Round(100 * time.Millisecond).String() }

func reportRow(r *scenario.Row) []string {
	cells := []string{"", "nothing", "", "", "-", "", string(r.Result)}
	if v := r.Verdict; v != nil {
		cells[0], cells[4] = v.Time.Std().Format(time.TimeOnly), strings.TrimSpace(fmt.Sprintf("%s %s", v.Outcome, v.Party))
		switch {
		case v.Basis == treaty.BasisPresumed:
			cells[4] = "presumed " + string(v.Party)
		case v.Incursion && v.Outcome == treaty.Inconclusive:
			cells[4] = "incursion from " + string(v.CameFrom)
		case v.Contested:
			cells[4] = "contested ground"
		}
	}
	if e := r.Event; e != nil {
		cells[0], cells[1], cells[2] = e.Time.Std().Format(time.TimeOnly), string(e.Kind), string(e.Party)
		if cells[3] = fmt.Sprintf("%.0f m", e.LineM); r.Verdict != nil {
			cells[5] = fmt.Sprintf("%.0f m", r.ErrorM)
		}
	}
	return cells
}

// conclusion summarises the network's results in a few sentences.
func conclusion(r *testnet.Report) string {
	n := r.Table.Count
	right := n[scenario.ResultRight] + n[scenario.ResultQuiet]
	said := []string{fmt.Sprintf("The network got %d of %d cases right.", right, len(r.Table.Rows))}
	for _, part := range []struct {
		n    int
		text string
	}{
		{n[scenario.ResultUndecided], "Left undecided"},
		{n[scenario.ResultMissed] + n[scenario.ResultUnseen] + n[scenario.ResultDenied], "Breaches missed"},
		{n[scenario.ResultSpurious], "Verdicts on nothing"},
		{n[scenario.ResultOpen], "Not decided yet"},
		{n[scenario.ResultMisplaced], "Breaches placed at another of the party's launches"},
		{n[scenario.ResultTwice], "Breaches counted twice"},
		{n[scenario.ResultWrong], "WRONG accusations"},
	} {
		if part.n > 0 {
			said = append(said, fmt.Sprintf("%s: %d.", part.text, part.n))
		}
	}
	if n[scenario.ResultWrong] == 0 {
		said = append(said, "Nobody was wrongly accused.")
	}
	ledgers := map[bool]string{true: "hold the same ledger", false: "DISAGREE"}[len(r.Violations) == 0]
	return fmt.Sprintf("%s %d of %d verdicts were verified offline, and the %d nations %s.",
		strings.Join(said, " "), r.Proofs.Verified, r.Proofs.Verdicts, r.Judged, ledgers)
}
