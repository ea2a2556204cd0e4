package verdict

import (
	"errors"
	"slices"
	"strings"
	"unicode"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/reader"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	catalogue "truceline/internal/messages"
	"truceline/publish/report"
	"truceline/publish/site"
	"truceline/treaty"
)

// ReportCommand returns the command `truceline report`.
func ReportCommand() *ucli.Command {
	return &ucli.Command{
		Name: "report", Usage: "print a day's report",
		Before: command.Require("day"),
		Action: reader.Action(reportDay),
		Description: "The report counts quarter-hours with breaches by stretch and party, and compares them with " +
			"the previous day and the week. It uses FINAL entries only, and names its checkpoint. Days " +
			"are UTC.",
		Flags: reader.Flags(
			term.Text("day", "", "the `DAY`, such as 2026-12-20"),
			term.Text("lang", "en", "`LANGUAGE`: "+languageCodes()),
			term.Text("format", "markdown", strings.Join(report.Formats, ", ")+" (`FORMAT`); html is for print, csv for spreadsheets"),
			term.Text("out", "", "write to `FILE`, replacing it"),
		),
	}
}

func reportDay(c *ucli.Context, source *reader.Reader) error {
	day, err := report.ParseDay(c.String("day"))
	if err != nil {
		return exit.Usagef("--day: %w", err)
	}
	in, ok := catalogue.In(c.String("lang"))
	if !ok {
		return exit.Usagef("--lang %q: unknown language (try: truceline report --help)", c.String("lang"))
	}
	format := c.String("format")
	if !slices.Contains(report.Formats, format) {
		return exit.Usagef("--format %q: use one of %s", format, strings.Join(report.Formats, ", "))
	}
	source.Require(treaty.TimeOf(day), treaty.TimeOf(day.AddDate(0, 0, 1)))
	cl, err := source.Client()
	if err != nil {
		return err
	}
	var r report.Report
	if err := cl.Read(c.Context, "/report/"+day.Format("2006-01-02")+"?format=json&lang="+in.Code, &r); err != nil {
		return err
	}
	if r.Day != day.Format("2006-01-02") {
		return exit.Unreachable(errors.New("the node answers with another day: ask another node"))
	}
	if !r.IsComplete() {
		return exit.Unreachable(errors.New("the node's report is incomplete: ask another node, of version 1.3 or later"))
	}
	if format != "json" {
		net, err := networkOf(c, cl)
		if err != nil {
			return err
		}
		r.Accord = net.Accord
	}
	b, err := site.WriteReport(&r, in, format, cl.Base.String())
	if err != nil {
		return err
	}
	b = []byte(strings.Map(replaceControl, string(b)))
	if at := c.String("out"); at != "" {
		return exit.BadInput(outfile.Write(c.Context, at, b, 0o644))
	}
	_, err = c.App.Writer.Write(b)
	return err
}

// replaceControl replaces a character that could move a terminal's cursor. It keeps line breaks, and the byte order
// mark that spreadsheets need.
func replaceControl(r rune) rune {
	if r == '\n' || r == '\r' || r == '\ufeff' || unicode.IsGraphic(r) {
		return r
	}
	return '\uFFFD'
}
