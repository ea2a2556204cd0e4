package verdict

import (
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/client"
	"truceline/cli/term"
	"truceline/node/observe/report"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// maxList bounds how many verdicts one command fetches.
const maxList = 100_000

func verdictList(c *ucli.Context) error {
	limit := c.Int("limit")
	if limit < 1 || limit > maxList {
		return term.Usagef("--limit %d: want 1 to %d", limit, maxList)
	}
	if c.Bool("barrages") {
		if c.String("policy") != "" {
			return term.Usagef("--policy checks a list, not its barrages: use one of the two")
		}
		if !c.IsSet("limit") {
			limit = barrageLimit
		}
		return verdictBarrages(c, limit)
	}
	if err := term.ArgCount(c, 0, 0, "no arguments without --barrages"); err != nil {
		return err
	}
	cl, err := client.New(c.String("from"))
	if err != nil {
		return err
	}
	chosen, err := client.FilterIn(c)
	if err != nil {
		return err
	}
	list := client.NewestVerdicts
	if c.String("policy") != "" {
		list = wholeList
	}
	all, err := list(c, cl, chosen, limit)
	if err != nil {
		return err
	}
	return showVerdicts(c, all)
}

func showVerdicts(c *ucli.Context, all *view.VerdictList) error {
	if c.Bool("json") {
		return term.PrintJSON(c, all)
	}
	if all.Exercise {
		term.Printf(c, "EXERCISE: none of these is a real event.\n")
	}
	if len(all.Verdicts) == 0 {
		if chosen, err := client.FilterIn(c); err == nil && len(chosen.Query) > 0 {
			term.Printf(c, "No FINAL verdict matches (ledger of %d entries).\n", all.Size)
		} else {
			term.Printf(c, "No verdict is FINAL yet (ledger of %d entries).\n", all.Size)
		}
		return nil
	}
	d := term.NewDisplay(c.App.Writer)
	t := term.Table{Head: []string{"time", "outcome", "party", "clause", "likelihood", "basis", "class", "status", "id"}}
	for _, v := range all.Verdicts {
		status := statusOf(&v)
		if !v.Standing.IsZero() {
			status = "EARLIER STANDS"
		}
		t.Rows = append(t.Rows, []string{
			v.Verdict.Time.Std().Format("2006-01-02 15:04:05"), outcome(d, v.Verdict),
			term.Dash(string(v.Verdict.Party)), term.Dash(string(v.Verdict.Clause)),
			likelihood(v.Verdict), term.Basis(v.Verdict), v.Verdict.Class.String(), status, v.ID.String(),
		})
	}
	for _, l := range t.Lines(0) {
		term.Printf(c, "%s\n", l)
	}
	if all.Next != "" {
		term.Note(c, "There are older verdicts: see --limit.\n")
	}
	if c.Command.Name == "list" && c.String("policy") == "" {
		term.Note(c, "This is what one node says, and it may leave verdicts out: with --policy FILE the whole ledger is read and checked.\n")
	}
	return nil
}

// statusOf returns a verdict's status for readers. In JSON a withdrawn verdict is SUPERSEDED, with withdrawn set.
func statusOf(v *view.Verdict) string {
	if v.Withdrawn {
		return "WITHDRAWN"
	}
	return term.Printable(v.Status)
}

// likelihood returns the term for a verdict's likelihood, or a dash if it has none.
func likelihood(v *treaty.Verdict) string {
	if !report.HasLikelihood(v) {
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
