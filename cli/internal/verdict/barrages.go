package verdict

import (
	"fmt"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/accord"
	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/reader"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/barrage"
	"truceline/publish/events"
	"truceline/publish/view"
	"truceline/treaty"
)

// barrageLimit is the default of --limit with --barrages.
const barrageLimit = 2000

// verdictBarrages groups a node's newest verdicts, or those in files, into barrages, and prints them.
func verdictBarrages(c *ucli.Context, r *reader.Reader, limit int) error {
	out := view.BarrageList{Note: barrage.Note}
	var js []barrage.Judged
	chosen, err := client.FilterIn(c)
	if err != nil {
		return err
	}
	bad := exit.Unreachable
	if files := c.Args().Slice(); len(files) > 0 {
		if r.Verifies() {
			return exit.Usagef("--policy and --fingerprint check a ledger, not files: use truceline verdict verify")
		}
		if js, err = accord.VerdictsIn(files); err != nil {
			return err
		}
		term.Note(c, "The files were not checked here: truceline verdict verify does that.\n")
		bad, out.Exercise = exit.BadInput, js[0].Verdict.Exercise // VerdictsIn has checked that all share one accord
		js = slices.DeleteFunc(js, func(j barrage.Judged) bool { return !chosen.Matches(j.Verdict) })
	} else {
		all, err := newestVerdicts(c, r, chosen, limit)
		if err != nil {
			return err
		}
		listed := map[treaty.Hash]bool{}
		for _, v := range all.Verdicts {
			// A filter can omit the verdict that says that a breach has fallen.
			if listed[v.ID] = true; v.StandingChange().Stands() || listed[v.ChangedBy] {
				js = append(js, barrage.Judged{ID: v.ID, Verdict: v.Verdict})
			}
		}
		out.Exercise, out.Size, out.Corrections = all.Exercise, all.Size, correctionsAmong(all.Verdicts)
		defer client.NoteEarlier(c, all.EarlierAccord)
		if len(all.Verdicts) == limit {
			defer term.Note(c, "Older verdicts were not read, so the oldest barrages may be cut: see --limit.\n")
		}
	}
	read, err := barrage.Read(barrage.Of(js))
	if err != nil {
		return bad(fmt.Errorf("the input is not a list of verdicts: %w", err))
	}
	out.Verdicts, out.Reading = len(js), *read
	blasts := map[treaty.Hash]bool{}
	for _, j := range js {
		blasts[j.ID] = events.IsBlast(j.Verdict)
	}
	return command.Print(c, out, func() { showBarrages(c, &out, blasts) })
}

func showBarrages(c *ucli.Context, l *view.BarrageList, blasts map[treaty.Hash]bool) {
	if l.Exercise {
		term.Printf(c, "EXERCISE: none of these is a real event.\n")
	}
	printCorrections(c.App.Writer, l.Corrections)
	if len(l.Barrages) == 0 {
		term.Printf(c, "No fire in %d verdicts.\n", l.Verdicts)
		return
	}
	d := term.NewDisplay(c.App.Writer)
	t := term.Table{Head: []string{
		"#", "first", "last", "rounds", "a minute", "class", "verdicts", "middle",
		"may have",
	}}
	in, unproven := map[treaty.Hash]int{}, []string{}
	for i := range l.Barrages {
		b := &l.Barrages[i]
		rounds, rate := fmt.Sprint(b.Rounds.Most), "-"
		if b.Rounds.Least < b.Rounds.Most {
			rounds = fmt.Sprintf("%d to %d", b.Rounds.Least, b.Rounds.Most)
		}
		if b.PerMinute > 0 {
			rate = fmt.Sprintf("%.1f", b.PerMinute)
		}
		if !slices.ContainsFunc(b.Verdicts, func(id treaty.Hash) bool { return !blasts[id] }) {
			unproven = append(unproven, fmt.Sprint("#", b.Number))
		}
		t.Rows = append(t.Rows, []string{
			fmt.Sprint(b.Number), b.First.Std().Format("2006-01-02 15:04:05"), b.Last.Std().Format("15:04:05"), rounds,
			rate, b.Class.String(),
			judgements(d, b), b.Position.String(), landings(b),
		})
		for _, id := range b.Verdicts {
			in[id] = b.Number
		}
	}
	t.Print(c.App.Writer)
	for _, s := range l.Shots {
		term.Printf(c, "One shot of %d can have landed in %d: %.1f s over %.1f km (%s, %s)\n", in[s.Launch],
			in[s.Impact],
			float64(s.FlightNs)/1e9, float64(s.RangeM)/1000, s.Launch.Short(), s.Impact.Short())
	}
	if len(unproven) > 0 {
		term.Paragraph(c.App.Writer, "", "Blasts whose cause is not established, and whose class the sensors only "+
			"suggested: "+strings.Join(unproven, ", ")+".")
	}
	term.Printf(c, "%s\n", l.Note)
}

// judgements counts a barrage's verdicts by outcome. Only breaches name a party.
func judgements(d *term.Display, b *barrage.Barrage) string {
	var out []string
	if b.Breaches > 0 {
		out = append(out, fmt.Sprintf("%d %s by %s", b.Breaches, d.Paint(term.Bad, treaty.Breach.String()),
			term.Printable(string(b.Party))))
	}
	if b.NoBreaches > 0 {
		out = append(out, fmt.Sprintf("%d %s", b.NoBreaches, treaty.NoBreach))
	}
	if b.Inconclusive > 0 {
		out = append(out, fmt.Sprintf("%d %s", b.Inconclusive, d.Paint(term.Warn, treaty.Inconclusive.String())))
	}
	return strings.Join(out, ", ")
}

func landings(b *barrage.Barrage) string {
	var out []string
	if len(b.LandedAt) > 0 {
		out = append(out, "landed at "+either(b.LandedAt))
	}
	if len(b.LandingOf) > 0 {
		out = append(out, "been where "+either(b.LandingOf)+" landed")
	}
	if out == nil {
		return "-"
	}
	return strings.Join(out, ", ")
}

// either formats numbers as alternatives, such as "1, 2 or 3".
func either(ns []int) string {
	s := fmt.Sprint(ns[0])
	for i, n := range ns[1:] {
		if i == len(ns)-2 {
			s += fmt.Sprintf(" or %d", n)
		} else {
			s += fmt.Sprintf(", %d", n)
		}
	}
	return s
}
