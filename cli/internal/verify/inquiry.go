package verify

import (
	"bytes"
	"fmt"
	"io"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/publish/events"
	"truceline/publish/exportdir"
	"truceline/publish/inquiryfolder"
)

// Inquiry returns the command "inquiry verify".
func Inquiry() *ucli.Command {
	return &ucli.Command{
		Name: "verify", Usage: "check an inquiry's case folder, offline", ArgsUsage: "FOLDER [LINK...]",
		Before: command.Args(1, -1, "the folder of an exported inquiry"),
		Action: verifyInquiry,
		Description: "The command checks that every entry is FINAL, that no determination of an ended inquiry " +
			"is missing, and that each file is the one that was filed. It lists the exhibits that the folder lacks, " +
			"and writes its account beside the folder too.\n" +
			"Name the accord that you trust, with --policy or --fingerprint.",
		Flags: append(TrustFlags(), PostQuantumFlag()),
	}
}

func verifyInquiry(c *ucli.Context) error {
	r, err := checkInquiry(c, c.Args().First())
	return conclude(c, r, err, func() {
		term.Printf(c, "%s: ", term.NewDisplay(c.App.Writer).Paint(term.Good, "VERIFIED"))
		printInquiry(c.App.Writer, r)
		term.Printf(c, "\nThis account is also in %s\n", term.Printable(r.Page))
	})
}

func checkInquiry(c *ucli.Context, dir string) (*inquiryfolder.Result, error) {
	t, err := RequireTrust(c, c.String("policy"), c.Args().Tail()...)
	if err != nil {
		return nil, err
	}
	folder, err := inquiryfolder.Read(dir, &t.Lineage)
	if err != nil {
		return nil, err
	}
	history, err := t.Reach(folder.Net)
	if err != nil {
		return nil, err
	}
	r, err := folder.Verify()
	if err != nil {
		return nil, err
	}
	r.History = history.List()
	if r.PostQuantum, err = t.Protect(history, r.PostQuantum); err != nil {
		return nil, err
	}
	if err := Demand(c, r.PostQuantum); err != nil {
		return nil, err
	}
	return r, WriteSummary(dir, r)
}

// WriteSummary writes the account of a verified inquiry beside its folder, and sets r.Page.
func WriteSummary(dir string, r *inquiryfolder.Result) (err error) {
	var text bytes.Buffer
	printInquiry(&text, r)
	r.Page, err = exportdir.WriteBeside(dir, ".summary.txt", text.Bytes(), 0o600)
	return err
}

func printInquiry(w io.Writer, r *inquiryfolder.Result) {
	fmt.Fprintf(w, "inquiry %s, %s%s\n", r.ID.Short(), r.State, term.ExerciseMark(r.Exercise))
	term.Paragraph(w, "  ", r.Request.Question)
	term.Paragraph(w, "", r.Summary)
	label := "Verdict: "
	for _, v := range r.Verdicts {
		term.Paragraph(w, "", label+events.Summary(v))
		label = "SUPERSEDED by: "
	}
	fmt.Fprintf(w, "\n")
	for _, d := range r.Determinations {
		term.Paragraph(w, "", fmt.Sprintf("%s: %s, on %s", d.Nation, term.Finding(d.Finding, d.Party, d.Clause),
			term.Count(len(d.Exhibits), "exhibit")))
		term.Paragraph(w, "    ", d.Reasons)
	}
	fmt.Fprintf(w, "\nFiles: %d of %d present and unaltered\n", len(r.Exhibits)-len(r.MissingFiles), len(r.Exhibits))
	var rows [][]string
	for _, x := range r.Exhibits {
		state := "  MISSING"
		if x.Present {
			state = "  ok"
		}
		rows = append(rows,
			[]string{state, string(x.Nation), x.Kind.String(), inquiryfolder.FileName(x.InquiryExhibit)})
	}
	term.Columns(w, rows)
	for _, x := range r.Exhibits {
		for _, note := range x.Notes {
			text := "Before filing, held by " + strings.ReplaceAll(note.Text, "\n", "; then ")
			if note.Retracts {
				text = "RETRACTED: " + note.Text
			}
			term.Paragraph(w, "  ", inquiryfolder.FileName(x.InquiryExhibit)+": "+text)
		}
	}
	fmt.Fprintf(w, "\n")
	term.Paragraph(w, "", "Post-quantum proof: "+r.PostQuantum.String())
	term.Columns(w, append([][]string{{"accord", r.Accord.String()}}, HistoryRows(r.History)...))
	for _, gap := range r.NotChecked {
		term.Paragraph(w, "", "NOT CHECKED: "+gap)
	}
}
