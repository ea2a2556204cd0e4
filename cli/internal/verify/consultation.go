package verify

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/internal/messages"
	"truceline/publish/casefolder"
	"truceline/publish/offline"
	"truceline/treaty"
)

// Consultation returns the command "consultation verify".
func Consultation() *ucli.Command {
	return &ucli.Command{
		Name: "verify", Usage: "check an exported consultation, offline", ArgsUsage: "FOLDER [LINK...]",
		Before: command.Args(1, -1, "the folder of an exported consultation"),
		Action: verifyConsultation,
		Description: "It shows that a quorum signed all of it, and that exactly these breaches began the round:\n" +
			"none was left out or put in. It then writes the briefing beside the folder.\n" +
			"It fails if an entry, or a verdict on either party, is missing up to the time that it states, or if " +
			"the folder has any file that it cannot check.\n" +
			"Name the accord that you trust, with --policy or --fingerprint.",
		Flags: append(TrustFlags(), languageFlag(), PostQuantumFlag()),
	}
}

func languageFlag() ucli.Flag {
	return term.Text("lang", "", "`LANGUAGE` of a consultation's briefing; by default that of the one it replaces")
}

// CheckLanguage returns an error if --lang names an unknown language.
func CheckLanguage(c *ucli.Context) error {
	if _, ok := messages.In(cmp.Or(c.String("lang"), "en")); !ok {
		return exit.Usagef("--lang %q: unknown language: use en, uk, ru, fr, de or pl", c.String("lang"))
	}
	return nil
}

func verifyConsultation(c *ucli.Context) error {
	if err := CheckLanguage(c); err != nil {
		return err
	}
	dir := c.Args().First()
	t, err := RequireTrust(c, c.String("policy"), c.Args().Tail()...)
	var v *casefolder.Result
	if err == nil {
		v, err = CaseFolder(t, dir)
	}
	if err == nil {
		err = Demand(c, v.PostQuantum)
	}
	if err == nil && c.Bool(postQuantum) {
		v.RestOnPostQuantum()
	}
	if err == nil {
		err = v.WriteBriefing(dir, c.String("lang"))
	}
	return conclude(c, v, err, func() {
		term.Printf(c, "%s: ", term.NewDisplay(c.App.Writer).Paint(term.Good, "VERIFIED"))
		ShowConsultation(c, v)
	})
}

// CaseFolder checks every file of an exported consultation against the trusted accord.
func CaseFolder(t *Trust, dir string) (*casefolder.Result, error) {
	folder, err := casefolder.Read(dir, &t.Lineage)
	if err != nil {
		return nil, err
	}
	// Check the accord first, so that no message quotes a stranger's entries.
	if _, err := t.Reach(folder.Net); err != nil {
		return nil, err
	}
	v, err := folder.Verify()
	if err != nil {
		return nil, err
	}
	return v, t.Describe(v)
}

// Describe adds to v how its accord is connected to the trusted one.
func (t *Trust) Describe(v *casefolder.Result) error {
	history, err := t.Reach(v.Net)
	if err == nil {
		v.PostQuantum, err = t.Protect(history, v.PostQuantum)
	}
	v.History = history.List()
	t.addSuccessor(v)
	return err
}

// addSuccessor adds to v the successor that a link or the trusted accord's history proves. The ledger names none after
// a handover by the governments.
func (t *Trust) addSuccessor(v *casefolder.Result) {
	if n := len(v.History); n > 1 && v.History[n-1].Earlier {
		v.Successor = &offline.Successor{Accord: v.History[n-2].Accord, From: v.History[n-2].From}
	}
	for i, link := range slices.Concat(t.givenLinks, t.Links(v.Epoch+1)) {
		next, _, err := v.Net.Follow(link)
		if err != nil {
			continue
		}
		v.Successor = cmp.Or(v.Successor, &offline.Successor{Accord: next.Digest, From: next.Accord.Founded})
		// An exercise's clock may run ahead of the reader's. An export has the link once the successor is in force.
		if v.Exercise && i >= len(t.givenLinks) {
			v.LedgerTime = max(v.LedgerTime, next.Accord.Founded)
		}
	}
}

// ShowConsultation prints the result of verifying an exported consultation.
func ShowConsultation(c *ucli.Context, v *casefolder.Result) {
	limit := v.Limit()
	if limit != "" {
		limit = "; " + limit
	}
	term.Printf(c, "consultation about %s, %s%s%s\n%s\n\n", term.Printable(string(v.Party)), v.State,
		term.ExerciseMark(v.Exercise), limit, term.Printable(v.Summary))
	for _, warning := range casefolder.Warnings(v.Consulted, time.Now()) {
		term.Paragraph(c.App.Writer, "", warning)
		term.Printf(c, "\n")
	}
	rows := [][]string{
		{"triggers met", fmt.Sprint(v.Triggers)},
		{"by breaches", fmt.Sprintf("%d: exactly these, none left out or put in", v.Verdicts)},
	}
	if v.NotRecounted != "" {
		rows = [][]string{{"not recounted", v.NotRecounted}}
	}
	if v.Before != nil {
		if v.Triggers == 0 && v.NotRecounted == "" {
			rows = nil // no trigger was met under this accord: all breaches are the earlier consultation's
		}
		rows = append(rows, []string{"continues", fmt.Sprintf("consultation %s under accord %s", v.Before.ID.Short(),
			v.Before.Accord.Short())})
	}
	if status := casefolder.BreachStatus(v.Consulted); status != "" {
		rows = append(rows, []string{"breaches", status})
	}
	rows = append(rows, ContextRows(v)...)
	asOf := v.LastEntry.String() + ", its last entry in this folder"
	if v.Complete {
		asOf = v.Signed + ", " + v.Age(time.Now()) + " ago: no entry is missing up to then; later entries may follow"
	}
	rows = append(rows, [][]string{
		{"entries", fmt.Sprintf("%d, in a ledger of %d", v.Entries, v.Checkpoint)},
		{"signers", fmt.Sprintf("%d of %d nations, quorum %d", v.Signers, v.Witnesses, treaty.Quorum(v.Witnesses))},
		{"as of", asOf},
		ProtectionRow(v.PostQuantum),
	}...)
	for _, a := range v.Said {
		said := a.Stance.String() + ", mandate " + a.Mandate.String() + ", received " + term.Minute(a.Received)
		if a.Late {
			said += ", too late"
		}
		if !a.Current {
			said += " (an earlier answer)"
		}
		rows = append(rows, []string{string(a.Nation), said})
	}
	term.Columns(c.App.Writer, slices.Concat(rows, [][]string{
		{"ledger", term.Printable(v.Origin)}, {"accord", fmt.Sprintf("%s, epoch %d", v.Accord, v.Epoch)},
	}, HistoryRows(v.History), [][]string{{"id", v.ID.String()}}))
	for _, gap := range v.NotChecked {
		term.Printf(c, "\n")
		term.Paragraph(c.App.Writer, "", "NOT CHECKED: "+gap)
	}
	term.Printf(c, "\nRead the briefing: %s\n", term.Printable(v.Page))
}

// ContextRows returns labelled lines on both parties' breaches, the harm, and a consultation about the other party.
func ContextRows(v *casefolder.Result) [][]string {
	rows := [][]string{{"both parties", "not in this folder: it has only the breaches that met a trigger"}}
	if t := v.Totals; t != nil {
		rows[0][1] = "events from " + term.Minute(v.PeriodFrom) + " UTC; no verdict is missing"
		for _, p := range t.Parties {
			rows = append(rows, []string{"breaches by " + term.Printable(string(p.Party)), p.ByBasis()})
		}
		if t.Incursions > 0 {
			rows = append(rows, []string{"incursions", fmt.Sprint(t.Incursions, " for which no party is named")})
		}
		switch h := t.Harm; {
		case !v.HarmProven:
			toll := "UNPROVEN"
			if r := h.Reported; r.Killed+r.Hurt > 0 {
				toll += fmt.Sprintf("; the reports in this folder say up to %d killed and %d injured", r.Killed, r.Hurt)
			}
			rows = append(rows, []string{"harm", toll})
		case h.Reported.Killed+h.Reported.Hurt > 0:
			toll := fmt.Sprintf("confirmed: %d killed, %d injured; reported: up to %d and %d",
				h.Confirmed.Killed, h.Confirmed.Hurt, h.Reported.Killed, h.Reported.Hurt)
			rows = append(rows, []string{"harm", toll})
		}
	}
	if e := v.Earlier; e.Rounds > 0 {
		rows = append(rows, []string{"earlier rounds", fmt.Sprintf("%d, not shown; verdicts behind them: %d; "+
			"breaches of that time annulled or without sources: %d", e.Rounds, e.Verdicts, e.Corrected)})
	}
	if o := v.Other; o != nil && o.State != treaty.ConsultationClosed {
		rows = append(rows, []string{"other party", fmt.Sprintf("consultation %s about %s is %s", o.ID.Short(),
			term.Printable(string(o.Party)), o.State)})
		if o.Corrected {
			rows = append(rows, []string{"its breaches", "some or all no longer stand, or have lost their sources"})
		}
	}
	return rows
}
