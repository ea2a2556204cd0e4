package verdict

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/reader"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/allegation"
	"truceline/publish/match"
	"truceline/publish/report"
	"truceline/treaty"
	"truceline/treaty/accordfile"
)

func matchCommand() *ucli.Command {
	return &ucli.Command{
		Name: "match", Usage: "answer a list of alleged violations", ArgsUsage: "ALLEGATIONS.csv",
		Before: command.Args(1, 1, "the list of allegations"),
		Action: reader.Action(verdictMatch),
		Description: "The list is CSV or XLSX with the columns time, place (or lat and lon), kind and accused, or an " +
			"export of ACLED, UCDP or VIINA. The command first says how it understands the columns. " +
			"Each row is answered from the whole, verified ledger: confirmed, presumed, probable, " +
			"seen but undecided, attributed to the other party, probably the other party, fired from there, " +
			"not found, or ambiguous place. The column covered_hours says in how many " +
			"hours of that day such fire would have been found there. \"Not found\" does not prove that nothing happened.",
		Flags: reader.Flags(
			term.Text("zone", "", "time `ZONE` where the list states none, such as Europe/Kyiv or UTC"),
			term.Text("dates", "", "`ORDER` of dates such as 05/12/2026, day-first or month-first, "+
				"if the list's other dates do not show it"),
			&ucli.StringSliceFlag{Name: "column", Usage: "the meaning of a column, as `ROLE=HEADING`; may be repeated"},
			&ucli.StringSliceFlag{Name: "party", Usage: "another name of a party, as `CODE=NAME`; may be repeated"},
			term.Text("places", "", "CSV `FILE` with further settlements and names"),
			term.Text("within", fmt.Sprint(match.DefaultKm, "km"),
				"how far from the alleged place a verdict may lie (`LENGTH`)"),
			&ucli.DurationFlag{
				Name: "slack", Value: match.DefaultSlack, Usage: "how far from the alleged time a verdict may lie",
			},
			term.Text("encoding", "", "code page of a CSV file that is not Unicode, such as windows-1251 (`NAME`)"),
			term.Text("out", "", "write the answers to `FILE`"),
		),
	}
}

func verdictMatch(c *ucli.Context, r *reader.Reader) error {
	mm, err := accordfile.ParseLength(c.String("within"))
	if err != nil {
		return exit.Usagef("--within: %v", err)
	}
	cfg, err := r.Config()
	if err != nil {
		return err
	}
	list, err := readAllegations(c, cfg.Named.Net.Accord)
	if err != nil {
		return err
	}
	explainList(c, list)
	if _, err := r.Client(); err != nil {
		return err
	}
	copied := r.Mirror().Summary()
	ledger := allegation.Ledger{
		Views: copied.Views, End: copied.AsOf, Km: float64(mm) / 1e6, Slack: c.Duration("slack"),
		Finding: term.Outcome, NodesNote: r.NodesNote,
	}
	if copied.Successor != nil {
		ledger.End = min(ledger.End, copied.Successor.From)
	}
	answers, tooRecent, err := ledger.Answer(c.Context, list)
	if errors.Is(err, allegation.ErrNoZone) {
		err = exit.Usagef("%w: use --zone, such as --zone Europe/Kyiv or --zone UTC", err)
	}
	if err = cmp.Or(r.Mirror().Corrupt(), err); err != nil {
		return err
	}
	return writeAnswers(c, list, answers, tooRecent, ledger.End)
}

// writeAnswers writes the list with its answers, and counts them. `tooRecent` rows may change after the time `end`.
func writeAnswers(
	c *ucli.Context, list *allegation.Reader, answers [][]string, tooRecent int, end treaty.Time,
) (err error) {
	b := bytes.NewBufferString("\ufeff")
	out := csv.NewWriter(b)
	out.Comma, out.UseCRLF = list.Comma, true
	write := func(row, answer []string) {
		cells := append(slices.Clone(row), make([]string, max(0, len(list.Header)-len(row)))...)
		cells = slices.Concat(cells[:len(list.Header)], answer)
		for i, cell := range cells {
			cells[i] = report.Cell(strings.Map(replaceControl, cell))
		}
		_ = out.Write(cells) // writing to a buffer cannot fail
	}
	write(list.Header, allegation.AnswerColumns)
	counts := map[string]int{}
	for i, answer := range answers {
		counts[answer[0]]++
		write(list.Rows[i].Cells, answer)
	}
	out.Flush()
	if name := c.String("out"); name != "" {
		err = exit.BadInput(outfile.Write(c.Context, name, b.Bytes(), 0o644))
	} else {
		_, err = b.WriteTo(c.App.Writer)
	}
	for _, result := range append(slices.Clone(match.Results), allegation.OutOfScope) {
		term.Note(c, "%7d %s\n", counts[string(result)], result)
	}
	if tooRecent > 0 {
		term.Note(c, "The ledger ends at %s UTC. Later rows, whose answers may change: %d\n",
			end.Std().Format(time.DateTime), tooRecent)
	}
	if err == nil && counts[allegation.Unreadable] > 0 {
		err = exit.BadInput(fmt.Errorf("%d of %d rows cannot be read: the column note says why",
			counts[allegation.Unreadable], len(list.Rows)))
	}
	return err
}
