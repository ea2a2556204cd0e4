package verify

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/inquiryfolder"
	"truceline/cli/internal/term"
	"truceline/internal/events"
	"truceline/treaty"
)

// Inquiry returns the command "inquiry verify".
func Inquiry() *ucli.Command {
	return &ucli.Command{
		Name: "verify", Usage: "check an inquiry's case folder, offline", ArgsUsage: "FOLDER", Action: verifyInquiry,
		Description: "The command checks that every entry is FINAL, that no determination of an ended inquiry " +
			"is missing, and that each file is the one that was filed. It lists the files that the folder lacks.",
		Flags: trustFlags(),
	}
}

func verifyInquiry(c *ucli.Context) error {
	if err := term.ArgCount(c, 1, 1, "the folder of an exported inquiry"); err != nil {
		return err
	}
	founding, err := term.ReadFile(filepath.Join(c.Args().First(), inquiryfolder.Founding), treaty.MaxFounding)
	if err != nil {
		return err
	}
	policy, err := PolicyFlag(c)
	if err != nil {
		return err
	}
	result, err := checkInquiry(c, founding, policy)
	if c.Bool("json") {
		return printResult(c, result, err)
	}
	if err != nil {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	showInquiry(c, result)
	noteUntrusted(c)
	return nil
}

func checkInquiry(c *ucli.Context, founding, policy []byte) (*inquiryfolder.Result, error) {
	net, err := treaty.VerifyFounding(founding)
	if err != nil {
		return nil, err
	}
	if policy != nil && !bytes.Equal(policy, net.Policy()) && !bytes.Equal(policy, net.Ledger().Policy()) {
		return nil, errors.New("the folder belongs to another accord than the one given with --policy")
	}
	if err := checkFingerprint(c, net.Policy()); err != nil {
		return nil, err
	}
	r, err := inquiryfolder.Verify(c.Args().First(), net)
	if err != nil {
		return nil, err
	}
	return r, Demand(c, r.PostQuantum)
}

func showInquiry(c *ucli.Context, r *inquiryfolder.Result) {
	w := c.App.Writer
	term.Printf(c, "%s: inquiry %s, %s%s\n", term.NewDisplay(w).Paint(term.Good, "VERIFIED"), r.ID.Short(), r.State,
		term.ExerciseMark(r.Exercise))
	term.Paragraph(w, "  ", r.Request.Question)
	term.Paragraph(w, "", r.Summary)
	label := "Verdict: "
	for _, v := range r.Verdicts {
		term.Paragraph(w, "", label+events.Summary(v))
		label = "SUPERSEDED by: "
	}
	term.Printf(c, "\n")
	for _, d := range r.Determinations {
		term.Paragraph(w, "", fmt.Sprintf("%s: %s, on %s", d.Nation, term.Finding(d.Finding, d.Party, d.Clause),
			term.Count(len(d.Exhibits), "exhibit")))
		term.Paragraph(w, "    ", d.Reasons)
	}
	term.Printf(c, "\nFiles: %d of %d present and unaltered\n", len(r.Exhibits)-len(r.MissingFiles), len(r.Exhibits))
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
	term.Printf(c, "\n")
	term.Paragraph(w, "", "Post-quantum proof: "+r.PostQuantum.String())
	term.Printf(c, "\nPolicy:\n%s\n", r.Fingerprint)
	for _, gap := range r.NotChecked {
		term.Paragraph(w, "", "NOT CHECKED: "+gap)
	}
}
