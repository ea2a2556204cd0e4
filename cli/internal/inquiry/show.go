package inquiry

import (
	"fmt"
	"io"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/messages"
	"truceline/node/inquiry/exhibit"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/publish/events"
	"truceline/publish/report"
	"truceline/treaty"
)

func showCommand() *ucli.Command {
	return &ucli.Command{
		Name: "show", Usage: "show an inquiry's exhibits, calculations and votes", ArgsUsage: "INQUIRY",
		Description: "The calculations cover the files that this node holds: run truceline inquiry get first.",
		Flags:       client.OperatorFlags(),
		Before:      oneInquiry,
		Action: func(c *ucli.Context) error {
			s, err := connect(c)
			if err != nil {
				return err
			}
			return command.Print(c, s.Case, func() { printCase(c.App.Writer, &s.Case) })
		},
	}
}

func printCase(w io.Writer, k *api.Case) {
	fmt.Fprintf(w, "Inquiry %s%s\n", k.ID.Short(), term.ExerciseMark(k.Exercise))
	term.Paragraph(w, "  ", k.Request.Question)
	if q := &k.Request; k.Subject == nil {
		term.Paragraph(w, "", fmt.Sprintf("Subject: %d m around %s, %s", q.Area.RadiusM, q.Area.Centre,
			period(q.From, q.Until)))
	} else {
		fmt.Fprintf(w, "Subject: verdict %s\n", k.Subject.ID.Short())
		term.Paragraph(w, "  ", events.Summary(k.Subject.Verdict)+" "+events.DescribeChange(k.Subject.StandingChange()))
	}
	if len(k.Joined) == 0 {
		fmt.Fprintln(w, "Opened without a request, because of a major incursion")
	} else {
		term.Paragraph(w, "", "Requested by "+term.Join(k.Joined))
	}
	printProgress(w, k)
	if k.Harm != nil {
		for _, row := range report.HarmRows(messages.For("en"), k.Harm) {
			term.Paragraph(w, "", row[0]+": "+row[1])
		}
	}
	printOverlaps(w, k.Overlaps)
	for _, r := range k.Replies {
		term.Paragraph(w, "", fmt.Sprintf("Reply of %s, filed by %s", r.Party, term.Join(r.Nations)))
		term.Paragraph(w, "  ", r.Text)
	}

	fmt.Fprintf(w, "\nExhibits: %d\n", len(k.Exhibits))
	for _, x := range k.Exhibits {
		printExhibit(w, k, x)
	}
	if k.Report != nil {
		fmt.Fprint(w, "\nArithmetic, which decides nothing\n")
		printLines(w, k.Report.Lines())
	}
	fmt.Fprintf(w, "\nDeterminations: %d\n", len(k.Determinations))
	for _, d := range k.Determinations {
		printDetermination(w, d)
	}
	if len(k.Silent) > 0 {
		term.Paragraph(w, "  ", "Silent: "+term.Join(k.Silent))
	}
}

// printProgress prints the state of an inquiry, and either its verdict or the steps still needed to reach one.
func printProgress(w io.Writer, k *api.Case) {
	switch {
	case k.Pending():
		fmt.Fprintf(w, "%s until %s UTC\n", k.State, term.Minute(k.Deadline))
		printLines(w, k.Needs)
		if n := len(k.Covered); n > 0 {
			term.Paragraph(w, "  ", fmt.Sprintf("It also covers %s of the event. Only a finding against the same "+
				"party leaves them standing.", term.Count(n, "further verdict")))
		}
		if k.Uncovered > 0 {
			term.Paragraph(w, "  ", api.OthersText(k.Uncovered))
		}
	case k.Decision != nil:
		fmt.Fprintf(w, "%s by verdict %s\n", k.State, k.Decision.ID.Short())
		term.Paragraph(w, "  ", events.Summary(k.Decision.Verdict))
		if fate := events.DescribeChange(k.Decision.StandingChange()); fate != "" {
			term.Paragraph(w, "", fate)
		} else if k.Unsourced {
			fmt.Fprintln(w, "That breach has lost its sources. It stands until it is withdrawn or replaced.")
		}
		if n := len(k.Request.Covers); n > 0 {
			fmt.Fprintf(w, "  The inquiry also covered %s of the event.\n", term.Count(n, "further verdict"))
		}
	default:
		fmt.Fprintln(w, k.State)
		term.Paragraph(w, "  ", k.Inquiry.Summary)
	}
	if k.Sources != nil {
		term.Paragraph(w, "  ", k.Sources.String())
	}
}

// maxOverlaps limits the overlapping verdicts and inquiries that are listed. One gun position can have hundreds of
// verdicts.
const maxOverlaps = 20

func printOverlaps(w io.Writer, overlaps []api.Overlap) {
	if len(overlaps) > 0 {
		fmt.Fprintln(w, "These may concern the same act:")
	}
	for _, x := range overlaps[:min(len(overlaps), maxOverlaps)] {
		term.Paragraph(w, "  ", x.Text)
	}
	if more := len(overlaps) - maxOverlaps; more > 0 {
		fmt.Fprintf(w, "  And %d more: --json lists them.\n", more)
	}
}

func printExhibit(w io.Writer, k *api.Case, x api.Exhibit) {
	term.Paragraph(w, "  ", fmt.Sprintf("%s %s (%s), filed by %s", x.ID.Short(), x.Name, x.Kind, x.Nation))
	details := []string{"produced by " + x.Producer}
	if x.From != 0 {
		details = append(details, period(x.From, x.Until))
	}
	if x.Position != nil {
		details = append(details, x.Position.String())
	}
	for _, file := range x.DerivedFrom {
		name := "file " + file.Short()
		if file.IsZero() {
			name = "unnamed imagery"
		}
		for _, original := range k.Exhibits {
			if original.File == file {
				name = original.Name
				break
			}
		}
		details = append(details, "derived from "+name)
	}
	details = append(details, fmt.Sprintf("%d bytes, %s at this node", x.Size, x.Status.State))
	if x.Status.Problem != "" {
		details = append(details, x.Status.Problem)
	}
	term.Paragraph(w, "      ", strings.Join(details, "; "))
	term.Paragraph(w, "      ", fmt.Sprintf("Held by %s: %s", term.Count(len(x.Holders), "nation"),
		term.Dash(term.Join(x.Holders))))
	if x.Content != nil {
		for _, line := range x.Content.PolygonLines() {
			term.Paragraph(w, "      ", line)
		}
	}
	if len(x.HeldBy) > 0 {
		term.Paragraph(w, "      ", "Before filing, held by: "+strings.Join(x.HeldBy, "; then "))
	}
	if x.Retracted {
		term.Paragraph(w, "      ", "RETRACTED: "+x.Retraction)
	}
	if x.NotCounted != "" {
		term.Paragraph(w, "      ", "Not a source: "+x.NotCounted)
	}
}

func printDetermination(w io.Writer, d api.Determination) {
	if d.Lapsed {
		term.Paragraph(w, "  ", fmt.Sprintf("%s %s: LAPSED; the tally has it as %s", d.Record.Short(), d.Nation,
			term.Finding(d.Finding, d.Party, d.Clause)))
		return
	}
	term.Paragraph(w, "  ", fmt.Sprintf("%s %s: %s, %s confidence", d.Record.Short(), d.Nation,
		term.Finding(d.Finding, d.Party, d.Clause), d.Confidence))
	term.Paragraph(w, "      ", fmt.Sprintf("%s at %s, %s", d.Class, d.Position, period(d.Time, 0)))
	if o := d.Occupation; o != nil {
		polygon := exhibit.Polygon{Name: "exhibit " + o.Exhibit.Short(), Ring: o.Ring, AreaM2: o.AreaM2}
		term.Paragraph(w, "      ", "Occupied ground: "+polygon.String())
	}
	if d.EndedAt != 0 {
		term.Paragraph(w, "      ", "Ended: "+period(d.EndedAt, 0))
	}
	var ids []string
	for _, x := range d.Exhibits {
		ids = append(ids, x.ID.Short())
	}
	term.Paragraph(w, "      ", "Exhibits: "+term.Dash(strings.Join(ids, ", ")))
	term.Paragraph(w, "      ", "Reasons: "+d.Reasons)
}

// printLines indents lines, and keeps their own indentation.
func printLines(w io.Writer, lines []string) {
	for _, line := range lines {
		text := strings.TrimLeft(line, " ")
		term.Paragraph(w, "  "+line[:len(line)-len(text)], text)
	}
}

func period(from, until treaty.Time) string {
	if until <= from {
		return term.Minute(from) + " UTC"
	}
	return term.Minute(from) + " to " + term.Minute(until) + " UTC"
}
