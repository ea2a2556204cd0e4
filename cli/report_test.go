package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"truceline/publish/events"
	"truceline/publish/report"
	"truceline/treaty/accordfile"
	"truceline/treaty/treatytest"
)

// Would catch a report for the wrong day, a node's control characters that reach the terminal, an output file that is
// not written, and a request sent before the flags are checked.
func TestReport(t *testing.T) {
	p := treatytest.NewProven(4)
	days := make([][2]int, report.FrontDays)
	at := liar(t, p, map[string]any{
		"/v1/accord": accordfile.Format(p.Net.Accord),
		"/report/2026-12-20": report.Report{
			Day: "2026-12-20", LedgerTime: treatytest.Founded, Network: "rude\x1b[2J",
			Breaches: []report.Row{{Where: report.Line, Party: "A", Name: "=North", Day: 3}},
			Front: &report.PeriodSummary{
				Day: "2026-12-20", Totals: new(events.Totals), Days: days, Presumed: days, PresumedActs: make([][2]int, len(days)),
				Sizes: make([][2]events.Size, len(days)),
			},
		},
		"/report/2026-12-22": report.Report{Day: "2026-12-22", LedgerTime: treatytest.Founded},
		"/report/2026-12-21": report.Report{Day: "2026-12-20", LedgerTime: treatytest.Founded},
	})
	file := filepath.Join(t.TempDir(), "day.csv")
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"--day 2026-12-20 --from " + at, 0, "| Whole line | =North (A) | 3 | 0 | 0 | 0 |"},
		{"--day 2026-12-20 --lang uk --format html --from " + at, 0, "<td>Уся лінія</td>"},
		{"--day 2026-12-20 --format csv --out " + file + " --from " + at, 0, ""},
		{"--day 2026-12-21 --from " + at, 3, "another day"},
		{"--day 2026-12-22 --from " + at, 3, "incomplete"},
		{"--day 20.12.2026 --from 127.0.0.1:1", 2, "use YYYY-MM-DD"},
		{"--day 2026-12-20 --lang xx --from 127.0.0.1:1", 2, "unknown language"},
		{"--day 2026-12-20 --format pdf --from 127.0.0.1:1", 2, "use one of markdown, html, csv, json"},
		{"--from 127.0.0.1:1", 2, "give --day"},
	} {
		code, out, errs := run(t, append([]string{"report"}, strings.Fields(c.args)...)...)
		if code != c.code || !strings.Contains(out+errs, c.want) || strings.Contains(out+errs, "\x1b") {
			t.Errorf("report %s: exit %d, want %d and %q\n%s%s", c.args, code, c.code, c.want, out, errs)
		}
	}
	if b, err := os.ReadFile(file); err != nil || !strings.Contains(string(b), ",'=North (A),") {
		t.Errorf("%v\n%s", err, b)
	}
}
