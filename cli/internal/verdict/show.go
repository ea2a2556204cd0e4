package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/reader"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/casefile"
	"truceline/publish/events"
	"truceline/publish/report"
	"truceline/publish/standing"
	"truceline/publish/view"
	"truceline/treaty"
)

func verdictShow(c *ucli.Context, r *reader.Reader) error {
	cl, id, err := namedVerdict(c, r)
	if err != nil {
		return err
	}
	var v view.Verdict
	if err := cl.Read(c.Context, "/v1/verdicts/"+id.String(), &v); err != nil {
		return err
	}
	if v.Verdict == nil || v.ID != id {
		return exit.Unreachable(fmt.Errorf("the node answers with another verdict: ask another node"))
	}
	// Show the entry that hashes to the id, not the node's description, which could be of another verdict.
	entry, err := entryOf(c, cl, id)
	if err != nil {
		return err
	}
	if v.Verdict, _, _, err = treaty.PeekVerdict(entry); err != nil {
		return exit.Unreachable(fmt.Errorf("the entry with this id is not a verdict: %w", err))
	}
	v.Exercise, v.Likelihood = v.Verdict.Exercise, view.LikelihoodOf(v.Verdict)
	r.PrintNodesNote(id, v.Verdict)
	if c.Bool("json") {
		return term.PrintJSON(c, v)
	}
	late, err := lateAnswers(c, cl, v.Verdict)
	if err != nil {
		return err
	}
	if fate := events.DescribeChange(v.StandingChange(), v.ChangedBy); fate != "" {
		term.Paragraph(c.App.Writer, "", fate)
	} else if v.Unsourced {
		term.Paragraph(c.App.Writer, "", events.UnsourcedNote)
	}
	printCorrections(c.App.Writer, v.Corrections)
	showVerdict(c, v.Verdict, late)
	rows := [][]string{{"status", statusOf(&v)}, {"ledger index", fmt.Sprint(v.Index)}, {"id", id.String()}}
	for _, m := range v.Misbehaviour {
		rows = append(rows, []string{"note", term.Printable(m.Text)})
	}
	for _, n := range v.Notices {
		rows = append(rows, []string{"notice", term.NoticeWords(&n.Notice) + ", filed by " + term.Join(n.Nations)})
	}
	if !v.YieldsTo.IsZero() {
		rows = append(rows, []string{"stands instead", v.YieldsTo.String()})
	}
	if v.IsSuperseded() {
		rows = append(rows, []string{"superseded by", v.NextVerdict().String()})
	}
	if s := v.SupersededLater; s != nil {
		rows = append(rows, []string{"superseded under", "the later accord " + s.Accord.String()})
	}
	if w := v.WithdrawnLater; w != nil {
		rows = append(rows, []string{"withdrawn under", "the later accord " + w.Accord.String()})
	}
	term.Columns(c.App.Writer, rows)
	noteEvent(c, cl, &v)
	r.Unverified("This is what the node says. To check it: truceline verdict export %s --from %s\n", id,
		c.String("from"))
	return nil
}

// lateAnswers returns the late assessments of the nations that had not attested when the verdict was reached. The
// assessments are not verified.
func lateAnswers(c *ucli.Context, cl *client.Client, v *treaty.Verdict) (map[treaty.Nation]*treaty.Assessment, error) {
	late := map[treaty.Nation]*treaty.Assessment{}
	// Attestations concern an incident, so a withdrawal or an inquiry's verdict has no late attestations.
	if len(v.Missing) == 0 || v.Withdrawn || v.Basis == treaty.BasisInquiry {
		return late, nil
	}
	for next, pages := "/v1/incidents/"+v.Incident.String(), 0; next != "" && pages < maxIncidentPages; pages++ {
		var page view.Incident
		if err := cl.Read(c.Context, next, &page); err != nil {
			return nil, err
		}
		for _, r := range page.Records {
			if r.Attestation != nil && r.Attestation.Incident == v.Incident && slices.Contains(v.Missing, r.Nation) {
				late[r.Nation] = &r.Attestation.Assessment
			}
		}
		if next = page.Next; !strings.HasPrefix(next, "/v1/incidents/") {
			next = ""
		}
	}
	return late, nil
}

// maxIncidentPages limits the pages read about an incident, because a lying node could serve them endlessly.
const maxIncidentPages = 20

// showVerdict prints a verdict, with the attestations that arrived after the verdict was reached.
func showVerdict(c *ucli.Context, v *treaty.Verdict, late map[treaty.Nation]*treaty.Assessment) {
	if v.Exercise {
		term.Printf(c, "EXERCISE: not a real event\n")
	}
	d := term.NewDisplay(c.App.Writer)
	term.Printf(c, "%s\n%s\n\n", d.Paint(outcomeColour(v.Outcome), term.Outcome(v)),
		term.Printable(events.SignedSummary(v)))
	if text := groundText(v); text != "" {
		term.Paragraph(c.App.Writer, "", text)
		term.Printf(c, "\n")
	}
	what := cmp.Or(groundClass(events.GroundRole(v)), v.Class.String())
	if events.IsBlast(v) {
		what = "a blast, cause not established (signed class " + what + ")"
	}
	odds := likelihood(v)
	if report.ShowsLikelihood(v) {
		odds += " (" + term.Percent(v.Likelihood) + ")"
	}
	dissents := []string{}
	for _, x := range v.Dissents {
		dissents = append(dissents, fmt.Sprintf("%s (%s)", term.Printable(string(x.Nation)),
			term.Finding(x.Finding, x.Party, "")))
	}
	missing, later := []treaty.Nation{}, []string{}
	for _, k := range v.Missing {
		switch a := late[k]; {
		case a == nil:
			missing = append(missing, k)
		case a.Finding == v.Outcome && a.Party == v.Party && (a.Incursion == nil) == (v.Incursion == nil):
			later = append(later, term.Printable(string(k))+" (agrees)")
		default:
			later = append(later, fmt.Sprintf("%s (%s)", term.Printable(string(k)),
				term.Finding(a.Finding, a.Party, a.Clause)))
		}
	}
	rows := [][]string{
		{"likelihood", odds},
		{"confidence", v.Confidence.String()},
		{"what", what},
		{"when", v.Time.String()},
		{"where", v.Position.String()},
		{"agreement", events.Agreement(v)},
		{"attested by", term.Dash(term.Join(v.Attesters))},
		{"dissenting", term.Dash(strings.Join(dissents, ", "))},
		{"answered later", term.Dash(strings.Join(later, ", "))},
		{"no answer shown", term.Dash(term.Join(missing))},
	}
	rows = append(rows, basisRows(v)...)
	if v.Ground != "" {
		rows = append(rows, []string{"on the ground of", term.Printable(string(v.Ground))})
	}
	if f := v.Flight; f != nil {
		rows = append(rows, []string{f.Act.String(), f.Kind.String()},
			[]string{"came from", term.Dash(term.Printable(string(f.CameFrom)))})
		if !f.Passage.IsZero() {
			rows = append(rows, []string{"its passage", f.Passage.String()})
		}
		for _, id := range f.Candidates {
			rows = append(rows, []string{"may be the flight of", id.String()})
		}
	}
	if !v.Amends.IsZero() {
		rows = append(rows, []string{"supersedes", v.Amends.String()})
	}
	term.Columns(c.App.Writer, rows)
}

// basisRows returns the rows that state what a verdict rests on.
func basisRows(v *treaty.Verdict) [][]string {
	if v.Basis == treaty.BasisInquiry {
		return [][]string{
			{"basis", term.BasisInWords(v)}, {"inquiry", v.Inquiry.String()}, {"exhibits from", independent(v)},
		}
	}
	return [][]string{
		{"independent evidence", independent(v)},
		{"resilience", fmt.Sprintf("tested without %d of them", v.Resilience)},
		{"reasons", casefile.Reasons(v.Reasons)},
		{"incident", v.Incident.String()},
		{"basis", term.BasisInWords(v)},
	}
}

// independent names the nations whose own evidence supports a verdict. If the accord does not publish their names, it
// returns their number.
func independent(v *treaty.Verdict) string {
	if v.Witnesses > 0 {
		return term.Count(int(v.Witnesses), "nation") + ", not named"
	}
	return term.Dash(term.Join(v.Independent))
}

func outcomeColour(f treaty.Finding) term.Colour {
	switch f {
	case treaty.Breach:
		return term.Bad
	case treaty.Inconclusive:
		return term.Warn
	}
	return term.Good
}

// noteLaterVerdicts warns if the node reports that a later verdict supersedes this one, or that an earlier verdict
// remains in force instead. A verdict's own proof can show neither.
func noteLaterVerdicts(c *ucli.Context, cl *client.Client, id treaty.Hash) {
	var v view.Verdict
	err := cl.Read(c.Context, "/v1/verdicts/"+id.String(), &v)
	switch change, by := v.StandingChange(), v.ChangedBy; {
	case err != nil || v.ID != id:
		term.Note(c, "The node does not say whether a later verdict supersedes it.\n")
	case change == standing.Withdrawn || change == standing.Overturned || change == standing.Confirmed:
		term.Note(c, "%s, the node says, by %s: pass on that one too.\n", strings.ToUpper(change.String()), by)
	case change != standing.Unchanged:
		term.Note(c, "SUPERSEDED, the node says, by %s: pass on that one too.\n", by)
	case v.Unsourced:
		term.Note(c, "The node says: %s\n", events.UnsourcedNote)
	case !v.YieldsTo.IsZero():
		term.Note(c, "An earlier verdict on the event stands, the node says: %s\n", v.YieldsTo)
	}
	printCorrections(c.App.ErrWriter, v.Corrections)
	noteEvent(c, cl, &v)
}

// noteEvent names the main verdict of an INCONCLUSIVE verdict's event. It is silent if the node does not answer.
func noteEvent(c *ucli.Context, cl *client.Client, v *view.Verdict) {
	var e events.Event
	undecided := v.Verdict != nil && v.Verdict.Outcome == treaty.Inconclusive
	if undecided && cl.Read(c.Context, "/v1/events/"+v.ID.String(), &e) == nil {
		client.NoteMainVerdict(c, &e, v.ID)
	}
}
