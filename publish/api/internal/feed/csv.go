package feed

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

// csvEncoder writes UTF-8 with a byte order mark, and with the separator and decimal sign that spreadsheets expect in
// the language.
type csvEncoder struct {
	accord *treaty.Accord
	lang   *messages.Catalogue
}

func (*csvEncoder) ContentType() string { return "text/csv; charset=utf-8" }

func (e *csvEncoder) Begin(b *bytes.Buffer) {
	// Scripts address columns by position, so a new column goes last.
	header := []string{
		"verdict.time", "verdict.finding", "report.party", "report.clause", "detail.class",
		"verdict.latitude", "verdict.longitude", "verdict.uncertainty", "verdict.likelihood", "detail.confidence",
		"verdict.status", "verdict.agree", "detail.dissent", "detail.missing", "detail.why",
		"verdict.decided", "verdict.superseded", "verdict.id", "record",
	}
	for _, kind := range treaty.HarmKinds {
		header = append(header, "harm."+kind+".confirmed", "harm."+kind+".most")
	}
	header = append(header, "detail.where", "basis", "inquiries.one", "flight.from", "corrected.column")
	for i, key := range header {
		header[i] = e.lang.Text(key)
	}
	b.WriteString("\ufeff")
	_ = e.writeRow(b, header) // writing to a buffer cannot fail
}

func (*csvEncoder) End(*bytes.Buffer) {}

func (e *csvEncoder) Add(b *bytes.Buffer, shown *view.Verdict) error {
	v, lang, accord := shown.Verdict, e.lang, e.accord
	var dissents, reasons []string
	for _, d := range v.Dissents {
		finding := report.FindingText(lang, accord, d.Finding, d.Party)
		dissents = append(dissents, lang.Text("detail.said", messages.Args{"nation": d.Nation, "finding": finding}))
	}
	for _, r := range v.Reasons {
		reasons = append(reasons, lang.Text("reason."+r.String()))
	}
	var clause, party, uncertainty, likelihood string
	if report.ShowsLikelihood(v) {
		likelihood = e.decimal(int64(v.Likelihood)/1000, 1)
	}
	if v.Clause != "" { // spreadsheets would read a bare 1.2 as a date
		clause = lang.Text("detail.clause", messages.Args{"id": v.Clause})
	}
	if accord.Party(v.Party) >= 0 {
		party = fmt.Sprintf("%s (%s)", accord.PartyName(lang.Code, v.Party), v.Party)
	}
	if shown.Uncertainty > 0 {
		uncertainty = strconv.Itoa(int(shown.Uncertainty))
	}
	// Coordinates and percentages are truncated, as in the summary that the nations sign.
	row := []string{
		timeCell(v.Time), report.MarkExercise(lang, accord, report.Title(lang, accord, v)),
		report.Cell(party), report.Cell(clause), report.ClassText(lang, v),
		e.decimal(v.Position.LatE7/100, 5), e.decimal(v.Position.LonE7/100, 5), uncertainty, likelihood,
		lang.Text("confidence." + v.Confidence.String()), lang.Text(statusKey(shown)),
		joinNations(v.Attesters), report.Cell(strings.Join(dissents, "; ")), joinNations(v.Missing),
		strings.Join(reasons, " "), timeCell(v.LedgerTime), hashCell(shown.NextVerdict()), shown.ID.String(),
		report.Cell(summaryOf(lang, shown)),
	}
	row = append(row, harmCells(shown.Harm)...)
	row = append(row, report.Cell(report.FullPlaceName(lang, shown.Gazetteer(), v.Position)))
	row = append(row, report.BasisText(lang, v), hashCell(v.Inquiry), report.Cell(string(events.OriginOf(v))))
	return e.writeRow(b, append(row, report.Cell(report.CorrectionsText(lang, accord, shown.Corrections))))
}

func (e *csvEncoder) separator() rune { return rune(e.lang.Text("csv.separator")[0]) }

func (e *csvEncoder) writeRow(b *bytes.Buffer, cells []string) error {
	w := csv.NewWriter(b)
	w.Comma, w.UseCRLF = e.separator(), true
	return w.WriteAll([][]string{cells})
}

// decimal formats a fixed-point number that has the given number of fractional digits.
func (e *csvEncoder) decimal(n int64, digits int) string {
	s := strconv.FormatFloat(float64(n)/math.Pow10(digits), 'f', digits, 64)
	if e.separator() == ';' {
		return strings.Replace(s, ".", ",", 1)
	}
	return s
}

// harmCells returns the confirmed and the highest reported number for each kind of harm. Unknown numbers are empty.
func harmCells(c *treaty.HarmCount) (cells []string) {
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
		cells = append(cells, cell(c.Confirmed.Of(kind)), cell(c.Most.Of(kind)))
	}
	return cells
}

// timeCell formats a time in UTC, in a form that spreadsheets recognize.
func timeCell(t treaty.Time) string { return t.Std().Format(time.DateTime) }

func hashCell(h treaty.Hash) string {
	if h.IsZero() {
		return ""
	}
	return h.String()
}
