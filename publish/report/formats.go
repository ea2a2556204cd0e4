package report

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"truceline/internal/messages"
)

// ParseDay returns the start of a UTC day such as 2026-12-20.
func ParseDay(s string) (time.Time, error) {
	day, err := time.Parse(time.DateOnly, s)
	if err != nil || day.Year() < 1970 || day.Year() > 2200 {
		return time.Time{}, fmt.Errorf("%q is not a date: use YYYY-MM-DD", s)
	}
	return day, nil
}

// Formats are the formats of a report.
var Formats = []string{"markdown", "html", "csv", "json"}

// Write writes the report in one of Formats, except HTML, which package site renders.
func (r *Report) Write(w *messages.Catalogue, format string) ([]byte, error) {
	switch format {
	case "markdown":
		return r.Markdown(w), nil
	case "csv":
		return r.CSV(w)
	case "json":
		b, err := json.MarshalIndent(r, "", "  ")
		return append(b, '\n'), err
	}
	return nil, fmt.Errorf("there is no format %q: use one of %s", format, strings.Join(Formats, ", "))
}

// markdown escapes text so that it is not interpreted as Markdown.
var markdown = strings.NewReplacer(
	`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`, "<", "&lt;", ">", "&gt;", "&", "&amp;",
	"|", `\|`, "#", `\#`, "~", `\~`, "\n", " ", "\r", " ",
)

// Markdown writes the report as Markdown with tables.
func (r *Report) Markdown(w *messages.Catalogue) []byte {
	var b bytes.Buffer
	title, notes := r.Heading(w)
	fmt.Fprintf(&b, "# %s: %s\n", markdown.Replace(r.Network), markdown.Replace(title))
	if r.Exercise {
		fmt.Fprintf(&b, "\n**%s**: %s\n", w.Text("exercise"), w.Text("exercise.note"))
	}
	for _, n := range append(r.summary(w), notes...) {
		fmt.Fprintf(&b, "\n%s\n", markdown.Replace(n))
	}
	for _, s := range slices.Concat(r.attackSections(w), r.totals(w), r.Sections(w)) {
		fmt.Fprintf(&b, "\n## %s\n", s.Title)
		for _, n := range s.Notes {
			fmt.Fprintf(&b, "\n%s\n", markdown.Replace(n))
		}
		if len(s.Rows) == 0 {
			continue
		}
		fmt.Fprintf(&b, "\n| %s |\n|", strings.Join(s.Head, " | "))
		for i := range s.Head {
			if s.Right(i) {
				b.WriteString("--:|")
			} else {
				b.WriteString("---|")
			}
		}
		b.WriteByte('\n')
		for _, row := range s.Rows {
			b.WriteByte('|')
			for _, cell := range row {
				fmt.Fprintf(&b, " %s |", markdown.Replace(cell))
			}
			b.WriteByte('\n')
		}
	}
	if t := w.Text("translation"); t != "" {
		fmt.Fprintf(&b, "\n%s\n", t)
	}
	return b.Bytes()
}

// Cell prefixes a text with an apostrophe if a spreadsheet would otherwise evaluate it as a formula.
func Cell(s string) string {
	if s != "" && strings.ContainsRune("=+-@\t\r\n", rune(s[0])) {
		return "'" + s
	}
	return s
}

// CSV returns the report as one table, in UTF-8 with a byte order mark, and with the separator that spreadsheets expect
// in the language.
func (r *Report) CSV(w *messages.Catalogue) ([]byte, error) {
	var b bytes.Buffer
	b.WriteString("\ufeff")
	out := csv.NewWriter(&b)
	out.Comma, out.UseCRLF = rune(w.Text("csv.separator")[0]), true
	write := func(cells ...string) {
		for i := range cells {
			cells[i] = Cell(cells[i])
		}
		_ = out.Write(append(cells, make([]string, 12-len(cells))...)) // the error is checked after Flush
	}
	whole := strconv.Itoa
	// A clause number never fills a cell by itself, because spreadsheets would read 1.2 as a date.
	write(append(heads(w, "subject", "stretch", "party", "clause", "weapon", "day", "before", "week", "verdicts", "from",
		"until"), w.Text("size"))...)
	for i := range r.Breaches {
		row := &r.Breaches[i]
		where, who := r.where(w, row), named(row.Party, row.Name)
		write(w.Text("report.breaches"), where, who, "", "", whole(row.Day), whole(row.Before), whole(row.Week),
			whole(row.Verdicts))
		for _, p := range row.Parts {
			write(w.Text("report.parts"), where, who, w.Text("detail.clause", messages.Args{"id": p.Clause}),
				w.Text("class."+p.Class.String()), whole(p.Quarters), "", "", whole(p.Verdicts))
		}
	}
	for _, s := range r.totals(w) {
		for _, row := range s.Rows {
			write(s.Title+": "+row[0], "", row[1], "", "", row[2], "", "", "", "", "", row[3])
		}
	}
	for _, s := range r.attackSections(w) {
		for i, row := range s.Rows {
			x := &r.Front.Attacks[i]
			write(row[3], x.Place, string(x.Party), "", "", "", "", "", "", x.Time.Std().Format("2006-01-02 15:04"))
		}
	}
	for _, x := range r.Reasons {
		write(w.Text("report.inconclusive")+": "+w.Text("reason."+x.Reason.String()), "", "", "", "", "", "", "",
			whole(x.Events))
	}
	stamp := func(t time.Time) string { return t.Format("2006-01-02 15:04") }
	for _, s := range r.Uncovered {
		write(w.Text("report.uncovered"), "", "", "", "", "", "", "", "", stamp(s.From.Std()), stamp(s.Until.Std()))
	}
	if f := r.Front; f != nil && !f.Totals.IsWhole() {
		if f.Totals.Breaches() == 0 {
			write(NoBreach(w, r.Accord, f.Totals.PeriodCoverage))
		}
		write(Reservations(w, r.Accord, f.Totals))
	}
	if r.Coverage != nil {
		for _, p := range r.Coverage.Rows {
			write(w.Text("report.coverage")+": "+p.says(w), p.where(w), "", "", w.Text("class."+p.Class.String()))
		}
	}
	for _, c := range r.Consultations {
		until := ""
		if c.Deadline != 0 {
			until = stamp(c.Deadline.Std())
		}
		write(w.Text("report.consultations")+": "+c.state(w), "", named(c.Party, c.Name), "", "",
			"", "", "", "", "", until)
	}
	_, notes := r.Heading(w)
	if r.Front != nil {
		notes = append(r.Front.correctionNotes(w, r.Accord), notes...)
	}
	for _, n := range append(notes, w.Text("translation")) {
		if n != "" {
			write(n)
		}
	}
	if r.Exercise {
		write(w.Text("exercise") + ": " + w.Text("exercise.note"))
	}
	out.Flush()
	return b.Bytes(), out.Error()
}
