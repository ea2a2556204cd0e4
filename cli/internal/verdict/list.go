package verdict

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/reader"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/events"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

// maxList bounds how many verdicts one command fetches.
const maxList = 100_000

func verdictList(c *ucli.Context, r *reader.Reader) error {
	limit := c.Int("limit")
	if limit < 1 || limit > maxList {
		return exit.Usagef("--limit %d: want 1 to %d", limit, maxList)
	}
	if c.Bool("events") && c.Bool("barrages") {
		return exit.Usagef("--events cannot be combined with --barrages: use one of them")
	}
	if c.Bool("barrages") {
		if !c.IsSet("limit") {
			limit = barrageLimit
		}
		return verdictBarrages(c, r, limit)
	}
	if err := term.ArgCount(c, 0, 0, "no arguments without --barrages"); err != nil {
		return err
	}
	chosen, err := client.FilterIn(c)
	if err != nil {
		return err
	}
	if c.Bool("events") {
		return listEvents(c, r, chosen, limit)
	}
	all, err := newestVerdicts(c, r, chosen, limit)
	if err != nil {
		return err
	}
	defer client.NoteEarlier(c, all.EarlierAccord)
	return command.Print(c, all, func() {
		if showVerdicts(c, all); len(all.Verdicts) > 0 {
			r.Unverified("This is what one node says, and it may leave verdicts out: " +
				"--policy FILE checks the whole ledger.\n")
		}
	})
}

func newestVerdicts(c *ucli.Context, r *reader.Reader, chosen client.Filter, limit int) (*view.VerdictList, error) {
	cl, err := r.Client()
	if err != nil {
		return nil, err
	}
	all, err := client.NewestVerdicts(c, cl, chosen, limit)
	if err != nil {
		return nil, err
	}
	for _, v := range all.Verdicts {
		r.PrintNodesNote(v.ID, v.Verdict)
	}
	return all, nil
}

func showVerdicts(c *ucli.Context, all *view.VerdictList) {
	if all.Exercise {
		term.Printf(c, "EXERCISE: none of these is a real event.\n")
	}
	if len(all.Verdicts) == 0 {
		if chosen, err := client.FilterIn(c); err == nil && len(chosen.Query) > 0 {
			term.Printf(c, "No FINAL verdict matches (ledger of %d entries).\n", all.Size)
		} else {
			term.Printf(c, "No verdict is FINAL yet (ledger of %d entries).\n", all.Size)
		}
		return
	}
	printVerdicts(c, all.Verdicts)
	if all.Next != "" {
		term.Note(c, "There are older verdicts: see --limit.\n")
	}
}

// isWide reports whether to print the wide table, with whole ids. That is the default if the output is not a terminal,
// because scripts use the ids in file names and URLs.
func isWide(c *ucli.Context) bool {
	if c.IsSet("wide") || c.Bool("events") {
		return c.Bool("wide")
	}
	return c.Command.Name == "wait" || !term.NewDisplay(c.App.Writer).Live()
}

func listedID(c *ucli.Context, id treaty.Hash) string {
	if isWide(c) {
		return id.String()
	}
	return id.Short()
}

// printVerdicts prints a table of verdicts. Unless isWide is true, it fits 100 columns.
func printVerdicts(c *ucli.Context, list []view.Verdict) {
	d, bases := term.NewDisplay(c.App.Writer), map[treaty.Basis]bool{}
	t := term.Table{Head: []string{"time", "finding", "basis", "class", "status", "id"}}
	if isWide(c) {
		t.Head = slices.Replace(t.Head, 1, 2, "outcome", "party", "clause", "likelihood")
	}
	blasts := false
	for _, shown := range list {
		v, status := shown.Verdict, statusOf(&shown)
		if !shown.YieldsTo.IsZero() {
			status = "EARLIER STANDS"
		}
		finding := []string{outcome(d, v), term.Dash(string(v.Party)), term.Dash(string(v.Clause)), likelihood(v)}
		switch {
		case isWide(c):
		case v.Outcome == treaty.Breach:
			finding = []string{strings.Join(finding[:3], " ")}
		default:
			finding = finding[:1]
		}
		bases[v.Basis] = true
		row := append([]string{v.Time.Std().Format(time.DateTime)}, finding...)
		class := v.Class.String()
		if events.IsBlast(v) {
			blasts = true
			if !isWide(c) { // the wide table keeps the class that was signed, because scripts read it
				class = blast
			}
		}
		if !isWide(c) {
			class = cmp.Or(groundClass(events.GroundRole(v)), class)
		}
		t.Rows = append(t.Rows, append(row, term.Basis(v), class, status, listedID(c, shown.ID)))
	}
	t.Print(c.App.Writer)
	printCorrections(c.App.ErrWriter, correctionsAmong(list))
	for _, shown := range list {
		if shown.Unsourced {
			term.Paragraph(c.App.ErrWriter, "", shown.ID.Short()+": "+events.UnsourcedNote)
		}
		if events.GroundRole(shown.Verdict) != "" && !shown.IsSuperseded() {
			for _, line := range term.Folded(shown.ID.Short()+": "+groundText(shown.Verdict), 80) {
				term.Note(c, "%s\n", line)
			}
		}
	}
	explainBases(c, bases)
	if blasts && isWide(c) {
		term.Note(c, "Without a BREACH or a tracked round, a weapon's class is only what the sensors suggested: "+
			"it was a blast whose cause is not established.\n")
	} else if blasts {
		explainBlast(c)
	}
}

// blast is shown in place of the class of an act that is not proven to be weapon fire.
const blast = "BLAST"

func explainBlast(c *ucli.Context) {
	term.Note(c, "%s: its cause is not established, and it may not have been fire\n", blast)
}

// explainBases prints a legend for the bases (measured, presumed, inquiry) that appear in a table.
func explainBases(c *ucli.Context, shown map[treaty.Basis]bool) {
	for _, basis := range slices.Sorted(maps.Keys(shown)) {
		term.Note(c, "%s\n", events.ExplainBasis(basis))
	}
}

// likelihood returns the term for a verdict's likelihood, or a dash if it has none.
func likelihood(v *treaty.Verdict) string {
	if !report.ShowsLikelihood(v) {
		return "-"
	}
	return treaty.Likelihood(v.Likelihood)
}

func outcome(d *term.Display, v *treaty.Verdict) string {
	if v.Outcome == treaty.NoBreach {
		return v.Word()
	}
	return d.Paint(outcomeColour(v.Outcome), v.Word())
}
