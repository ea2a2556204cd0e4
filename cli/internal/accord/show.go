package accord

import (
	"fmt"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/internal/plain"
	"truceline/treaty"
	"truceline/treaty/lint"
)

func accordShow(c *ucli.Context) error {
	a, f, err := document.ReadAccord(c.Args().First())
	if err != nil {
		return err
	}
	d := a.Digest()
	var missing []treaty.Nation
	if f != nil {
		if _, missing, err = f.Open(); err != nil {
			return exit.BadInput(err)
		}
	}
	where, err := reportLand(c, a)
	if err != nil {
		return err
	}
	before, err := diffFromBeforeFlag(c, a)
	if err != nil {
		return err
	}
	link := ""
	if pages := c.StringSlice("page"); len(pages) > 0 {
		if link, err = pageLink(pages, d); err != nil {
			return err
		}
	} else if c.String("qr") != "" {
		return exit.Usagef("--qr needs --page: the observers' page that the code opens")
	}
	if c.Bool("json") {
		if link != "" {
			if err := showQRCode(c, link); err != nil {
				return err
			}
		}
		v := map[string]any{
			"digest": d, "fingerprint": oneLine(d.Fingerprint()), "spoken": oneLine(d.Spoken()), "accord": a,
			"lines": lint.Courses(a), "land": where, "watchers": lint.Exposures(a),
		}
		if before != nil {
			v["before"] = before
		}
		if f != nil {
			v["missing"] = append([]treaty.Nation{}, missing...)
		}
		if link != "" {
			v["link"] = link
		}
		return term.PrintJSON(c, v)
	}
	showAccord(c, a, where)
	printDiff(c, before)
	switch {
	case f != nil && len(missing) == 0:
		term.Printf(c, "\nSigned by all %d nations.\n", len(a.Members))
	case f != nil:
		term.Printf(c, "\nNot signed by: %s\n", term.Join(missing))
	}
	term.Printf(c, "\nFingerprint, to be compared by voice, all of it:\n\n%s\n\nthe same as words:\n\n%s\n",
		term.Indent("  ", d.Fingerprint()), term.Indent("  ", d.Spoken()))
	if link != "" {
		return showQRCode(c, link)
	}
	return nil
}

// span formats the period in which a line or zone is in force. A zero until means no end.
func span(from, until treaty.Time) string {
	s := "from " + from.String()
	if until != 0 {
		s += " until " + until.String()
	}
	return s
}

func showAccord(c *ucli.Context, a *treaty.Accord, where *landReport) {
	n := len(a.Members)
	term.Printf(c, "%s%s\n", term.Printable(a.Name), term.ExerciseMark(a.Exercise))
	if a.Exercise {
		term.Printf(c, "EXERCISE: simulated and replayed detections count; nothing under this accord is a real event.\n")
	}
	term.Printf(c, "\n")
	term.Columns(c.App.Writer, [][]string{
		{"origin", term.Printable(a.Origin)},
		{"roster epoch", fmt.Sprint(a.Epoch)},
		{"founded", a.Founded.String()},
		{"follows", describePredecessor(a)},
		{"nations", fmt.Sprintf("%d; quorum %d; up to %d may lie or fail", n, treaty.Quorum(n), treaty.Faulty(n))},
		{"left of the line", party(a.Parties[0])},
		{"right of the line", party(a.Parties[1])},
	})
	term.Printf(c, "\nNations\n")
	var rows [][]string
	for _, m := range a.Members {
		for _, k := range m.Keys {
			rows = append(rows, []string{
				"  " + string(m.Nation), term.Printable(m.Name), k.Role.String(),
				k.Kind.String(), treaty.HashOf(k.Public).String()[:16],
			})
		}
	}
	term.Columns(c.App.Writer, rows)
	term.Printf(c, "\nContact line\n")
	courses := lint.Courses(a)
	for i, l := range a.Lines {
		term.Printf(c, "  %d vertices, drawn to %s, %s\n    %s\n", len(l.Vertices), metres(l.SigmaMm),
			span(l.From, l.Until), term.Printable(courses[i].Words))
	}
	printLand(c, a, where)
	if len(a.Zones) > 0 {
		term.Printf(c, "\nZones\n")
	}
	rows = nil
	for _, z := range a.Zones {
		whom := "binds both"
		if z.Party != "" {
			whom = "binds " + term.Printable(string(z.Party))
		}
		shape := fmt.Sprintf("ring of %d vertices", len(z.Ring))
		if z.Band != nil {
			shape = metres(z.Band.FromMm) + " to " + metres(z.Band.ToMm) + " from the line"
		}
		rows = append(rows, []string{
			"  " + term.Printable(z.ID), z.Kind.String(), whom, term.Printable(z.Name), shape,
			span(z.From, z.Until),
		})
	}
	term.Columns(c.App.Writer, rows)
	term.Printf(c, "\nClauses\n")
	for _, k := range a.Clauses {
		showClause(c, a, k)
	}
	if a.HasWatchers() {
		term.Printf(c, "\nWatchers\n")
		printExposures(c, lint.Exposures(a), "  ")
	}
	showGuarantee(c, a)
	showPolicy(c, a.Policy)
	if len(a.Translations) > 0 {
		term.Printf(c, "\nTranslations\n")
	}
	for _, t := range a.Translations {
		term.Printf(c, "  %s\n", term.Printable(fmt.Sprintf("%s, %s, %s: %s", t.Language, t.Of, t.ID, t.Text)))
	}
}

func showGuarantee(c *ucli.Context, a *treaty.Accord) {
	term.Printf(c, "\nGuarantee\n")
	for _, line := range a.GuaranteeLines() {
		term.Printf(c, "  > %s\n", term.Printable(line))
	}
	for _, s := range a.Stretches {
		term.Printf(c, "  Stretch %s: %s to %s along the line\n", term.Printable(s.ID), metres(s.FromMm),
			metres(s.ToMm))
	}
	for i := range a.Triggers {
		term.Printf(c, "  Trigger %s\n", term.Printable(a.Triggers[i].ID))
		for _, w := range a.DescribeTrigger(&a.Triggers[i]) {
			term.Printf(c, "      %s\n", term.Printable(w))
		}
	}
	for _, w := range append(a.DescribeAnswers(), a.DescribeInquiries()...) {
		term.Printf(c, "  %s\n", w)
	}
}

func party(p treaty.PartyInfo) string { return term.Printable(string(p.Code) + ", " + p.Name) }

func metres(mm int64) string { return plain.Metres(mm) }

func showClause(c *ucli.Context, a *treaty.Accord, k treaty.Clause) {
	term.Printf(c, "  %s  %s\n", term.Printable(string(k.ID)), term.Printable(k.Text))
	for _, w := range a.Describe(&k) {
		term.Printf(c, "      %s\n", term.Printable(w))
	}
}

func showPolicy(c *ucli.Context, p treaty.Policy) {
	d := func(ns int64) string { return time.Duration(ns).String() }
	pWave, sWave := p.SeismicWaves()
	term.Printf(c, "\nPolicy\n")
	term.Columns(c.App.Writer, [][]string{
		{"  window, grace, heartbeat", d(p.WindowNs) + ", " + d(p.GraceNs) + ", " + d(p.HeartbeatNs)},
		{"  deadline, horizon", d(p.DeadlineNs) + ", " + d(p.HorizonNs)},
		{
			"  likelihood, factor, guard",
			term.Percent(p.MinLikelihood) + ", " + term.Percent(p.MinFactor) + ", " + term.Percent(p.Guard),
		},
		{"  resilience at least", fmt.Sprint(p.Resilience)},
		{"  nations for one modality", fmt.Sprint(p.OneModalityNations)},
		{"  P and S waves in a second", plain.Metres(pWave) + ", " + plain.Metres(sWave)},
	})
}
