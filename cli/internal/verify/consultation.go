package verify

import (
	"cmp"
	"fmt"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/casefolder"
	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/cli/offline"
	"truceline/treaty"
)

// Consultation returns the command "consultation verify".
func Consultation() *ucli.Command {
	return &ucli.Command{
		Name: "verify", Usage: "check an exported consultation, offline", ArgsUsage: "FOLDER",
		Action: verifyConsultation,
		Description: "It shows that a quorum signed all of it, and that exactly these breaches met the triggers:\n" +
			"none was left out or put in.\n" +
			"It fails if an entry, or a verdict on either party, is missing up to the time that it states, or if " +
			"a page was altered or states a later format.\n" +
			"The result depends on the policy. Compare its fingerprint with a source that you trust, or " +
			"give the founding document.",
		Flags: trustFlags(),
	}
}

func verifyConsultation(c *ucli.Context) error {
	if err := term.ArgCount(c, 1, 1, "the folder of an exported consultation"); err != nil {
		return err
	}
	d, err := casefolder.Read(c.Args().First())
	if err != nil {
		return err
	}
	policy, err := PolicyFlag(c)
	if err != nil {
		return err
	}
	if policy != nil {
		d.Policy = policy
	}
	err = checkFingerprint(c, d.Policy)
	var done *casefolder.Result
	if err == nil {
		done, err = casefolder.Verify(c.Args().First(), d)
	}
	if err == nil {
		err = cmp.Or(done.CheckFormats(), Demand(c, done.PostQuantum))
	}
	if err == nil && c.Bool(postQuantum) {
		done.RestOnPostQuantum(d)
	}
	if c.Bool("json") {
		return printResult(c, done, err)
	}
	if err != nil {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	if page := done.UnprovenPage; page != "" {
		term.Printf(c, "DO NOT RELY ON %s: only the signed files can be checked.\n", page)
	}
	term.Printf(c, "%s: ", term.NewDisplay(c.App.Writer).Paint(term.Good, "VERIFIED"))
	ShowConsultation(c, done)
	noteUntrusted(c)
	return nil
}

// PolicyFlag returns the policy that --policy names, directly or as a founding document; nil if the flag is not set.
func PolicyFlag(c *ucli.Context) ([]byte, error) {
	file := c.String("policy")
	if file == "" {
		return nil, nil
	}
	b, err := term.ReadFile(file, max(treaty.MaxPolicy, treaty.MaxFounding))
	if err != nil {
		return nil, err
	}
	if made, err := document.PolicyIn(file, b); err != nil || made != nil {
		return made, err
	}
	return offline.Restore(b), nil
}

// ShowConsultation prints the result of verifying an exported consultation.
func ShowConsultation(c *ucli.Context, v *casefolder.Result) {
	term.Printf(c, "consultation about %s, %s%s\n%s\n\n", term.Printable(string(v.Party)), v.State,
		term.ExerciseMark(v.Exercise), term.Printable(v.Summary))
	for _, warning := range casefolder.Warnings(v.Consulted) {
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
		asOf = v.Signed + ", when they signed: no entry is missing up to then; later entries may follow"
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
	term.Columns(c.App.Writer, append(rows, []string{"ledger", term.Printable(v.Origin)},
		[]string{"accord", fmt.Sprintf("%s, epoch %d", v.Accord, v.Epoch)},
		[]string{"id", v.ID.String()}, []string{"policy", v.Fingerprint}))
	for _, gap := range v.NotChecked {
		term.Printf(c, "\nNOT CHECKED: %s\n", gap)
	}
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
		if h := t.Harm; h.Reported.Killed+h.Reported.Hurt > 0 {
			toll := fmt.Sprintf("confirmed: %d killed, %d injured; reported: up to %d and %d",
				h.Confirmed.Killed, h.Confirmed.Hurt, h.Reported.Killed, h.Reported.Hurt)
			rows = append(rows, []string{"harm", toll})
		}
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
