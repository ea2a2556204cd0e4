package observe

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"truceline/internal/words"
	"truceline/node/observe/report"
	"truceline/treaty"
)

// csvFile is a table for spreadsheets: UTF-8 with its mark, and the separator and decimal sign that spreadsheets of the
// language expect.
func csvFile(a *treaty.Accord) verdictFile {
	row := func(b *bytes.Buffer, in *words.Words, cells ...string) error {
		out := csv.NewWriter(b)
		out.Comma, out.UseCRLF = rune(in.Text("csv.separator")[0]), true
		_ = out.Write(cells) // Flush has the error
		out.Flush()
		return out.Error()
	}
	return verdictFile{
		kind: "text/csv; charset=utf-8",
		begin: func(b *bytes.Buffer, in *words.Words) {
			b.WriteString("\ufeff")
			var heads []string
			for _, k := range []string{
				"verdict.time", "verdict.finding", "report.party", "report.clause", "detail.class", "verdict.latitude",
				"verdict.longitude", "verdict.uncertainty",
				"verdict.likelihood", "detail.confidence", "verdict.status", "verdict.agree", "detail.dissent",
				"detail.missing", "detail.why",
				"verdict.decided", "verdict.superseded", "verdict.id", "record",
			} {
				heads = append(heads, in.Text(k))
			}
			for _, kind := range treaty.HarmKinds {
				heads = append(heads, in.Text("harm."+kind+".confirmed"), in.Text("harm."+kind+".most"))
			}
			_ = row(b, in, append(heads, in.Text("detail.where"))...) // a buffer takes all
		},
		end: func(*bytes.Buffer, *words.Words) {},
		add: func(b *bytes.Buffer, in *words.Words, v *VerdictView, _ bool) error {
			x, text := v.Verdict, report.Cell
			// Places and percentages are cut off, not rounded, as in the summary that the nations sign.
			number := func(n, unit int64, digits int) string {
				s := strconv.FormatFloat(float64(n/unit)/math.Pow10(digits), 'f', digits, 64)
				if in.Text("csv.separator") == ";" {
					s = strings.Replace(s, ".", ",", 1)
				}
				return s
			}
			var dissents, why []string
			for _, d := range x.Dissents {
				dissents = append(dissents, in.Text("detail.said",
					words.Args{"nation": d.Nation, "finding": findingWords(in, a, d.Finding, d.Party)}))
			}
			for _, r := range x.Reasons {
				why = append(why, in.Text("reason."+r.String()))
			}
			clause, party, uncertain, superseded, likelihood := "", "", "", "", ""
			if x.Outcome != treaty.Inconclusive { // its number may be of a breach or of none
				likelihood = number(int64(x.Likelihood), 1_000, 1)
			}
			if x.Clause != "" { // never alone in its cell: spreadsheets take 1.2 for a date
				clause = in.Text("detail.clause", words.Args{"id": x.Clause})
			}
			if a.Party(x.Party) >= 0 {
				party = fmt.Sprintf("%s (%s)", a.PartyName(in.Code, x.Party), x.Party)
			}
			if v.Uncertainty > 0 {
				uncertain = strconv.Itoa(int(v.Uncertainty))
			}
			if !v.SupersededBy.IsZero() {
				superseded = v.SupersededBy.String()
			}
			place := text(report.FullPlaceName(in, v.places(), x.Position))
			return row(b, in, slices.Concat([]string{
				moment(x.Time), marked(in, a, verdictWords(in, a, x)), text(party), text(clause),
				in.Text("class." + x.Class.String()),
				number(x.Position.LatE7, 100, 5), number(x.Position.LonE7, 100, 5), uncertain, likelihood,
				in.Text("confidence." + x.Confidence.String()), in.Text(statusKey(v)),
				nations(x.Attesters), text(strings.Join(dissents, "; ")), nations(x.Missing), strings.Join(why, " "),
				moment(x.LedgerTime), superseded, v.ID.String(), text(x.Summary),
			}, harmCells(v.Harm), []string{place})...)
		},
	}
}

// harmCells are of each number what is confirmed, and the most that is said; empty where nothing is.
func harmCells(c *treaty.HarmCount) (out []string) {
	if c == nil {
		c = new(treaty.HarmCount)
	}
	cell := func(n *uint32) string {
		if n == nil {
			return ""
		}
		return strconv.FormatUint(uint64(*n), 10)
	}
	for kind := range treaty.HarmKinds {
		out = append(out, cell(c.Confirmed.Of(kind)), cell(c.Most.Of(kind)))
	}
	return out
}

// moment is a time as spreadsheets read it, UTC.
func moment(t treaty.Time) string { return t.Std().Format("2006-01-02 15:04:05") }

// statusKey is the message for whether a verdict is the last word on its event.
func statusKey(v *VerdictView) string {
	switch {
	case v.Withdrawn:
		return "list.withdrawn"
	case !v.SupersededBy.IsZero():
		return "list.superseded"
	case !v.Standing.IsZero():
		return "list.standing"
	}
	return "verdict.final"
}

func nations(ks []treaty.Nation) string {
	out := make([]string, len(ks))
	for i, k := range ks {
		out[i] = string(k)
	}
	return strings.Join(out, ", ")
}
