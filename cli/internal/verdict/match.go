package verdict

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/reader"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	catalogue "truceline/internal/messages"
	"truceline/publish/allegation"
	"truceline/publish/events"
	"truceline/publish/gazetteer"
	"truceline/publish/match"
	"truceline/publish/report"
	"truceline/publish/view"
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

// matcher answers allegations from verified data.
type matcher struct {
	c          *ucli.Context
	reader     *reader.Reader
	net        *treaty.Network
	events     *ledgerEvents
	notes      map[treaty.Hash]string                // see reader.NodesNote
	start, end treaty.Time                           // of the period in which the record is complete
	coverage   map[treaty.Time][]report.CoveredClass // by day
	places     *gazetteer.List
	rules      *match.Matcher

	tooRecent int // number of unconfirmed allegations whose period extends past `end`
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
	m := &matcher{
		c: c, reader: r, net: copied.Views.Index.Net(), places: list.Places,
		events: &ledgerEvents{copied.Views, map[treaty.Time][]events.Event{}},
		notes:  map[treaty.Hash]string{}, coverage: map[treaty.Time][]report.CoveredClass{}, end: copied.AsOf,
	}
	if copied.Successor != nil {
		m.end = min(m.end, copied.Successor.From)
	}
	if _, m.start, err = copied.Views.RecordStart(); err != nil {
		return err
	}
	list.Accord, m.rules = m.net.Accord, match.New(m.net)
	m.rules.Km, m.rules.Slack = float64(mm)/1e6, c.Duration("slack")
	return m.answerAll(list)
}

var answerColumns = []string{
	"result", "covered_hours", "verdict", "finding", "verdict_time_utc", "verdict_place", "km_away", "fire_in_range",
	"note",
}

// Results for rows that are not compared with the ledger.
const unreadable, outOfScope = "unreadable", "out of scope"

func (m *matcher) answerAll(list *allegation.Reader) error {
	b := bytes.NewBufferString("\ufeff")
	out := csv.NewWriter(b)
	out.Comma, out.UseCRLF = list.Comma, true
	write := func(row, answer []string) {
		cells := append(slices.Clone(row), make([]string, max(0, len(list.Header)-len(row)))...)
		cells = slices.Concat(cells[:len(list.Header)], answer, make([]string, len(answerColumns)-len(answer)))
		for i, cell := range cells {
			cells[i] = report.Cell(strings.Map(replaceControl, cell))
		}
		_ = out.Write(cells) // writing to a buffer cannot fail
	}
	answers, err := m.answerRows(list)
	if err = cmp.Or(m.reader.Mirror().Corrupt(), err); err != nil {
		return err
	}
	write(list.Header, answerColumns)
	counts := map[string]int{}
	for i, answer := range answers {
		counts[answer[0]]++
		write(list.Rows[i].Cells, answer)
	}
	out.Flush()
	if name := m.c.String("out"); name != "" {
		err = exit.BadInput(outfile.Write(m.c.Context, name, b.Bytes(), 0o644))
	} else {
		_, err = b.WriteTo(m.c.App.Writer)
	}
	for _, result := range append(slices.Clone(match.Results), outOfScope) {
		term.Note(m.c, "%7d %s\n", counts[string(result)], result)
	}
	if m.tooRecent > 0 {
		term.Note(m.c, "The ledger ends at %s UTC. Later rows, whose answers may change: %d\n",
			m.end.Std().Format(time.DateTime), m.tooRecent)
	}
	if err == nil && counts[unreadable] > 0 {
		err = exit.BadInput(fmt.Errorf("%d of %d rows cannot be read: the column note says why",
			counts[unreadable], len(list.Rows)))
	}
	return err
}

// answerRows returns the cells of answerColumns for each row. It answers the rows in the order of their times, so that
// it needs the events of only a few days at once.
func (m *matcher) answerRows(list *allegation.Reader) ([][]string, error) {
	type question struct {
		*match.Allegation
		row   int
		notes []string
	}
	var questions []question
	answers := make([][]string, len(list.Rows))
	unanswered := func(row int, result string, why error) {
		answers[row] = make([]string, len(answerColumns))
		answers[row][0], answers[row][len(answerColumns)-1] = result, why.Error()
	}
	for i, row := range list.Rows {
		switch a, notes, err := list.Allegation(row); {
		case errors.Is(err, allegation.ErrNoZone):
			return nil, exit.Usagef("%w: use --zone, such as --zone Europe/Kyiv or --zone UTC", err)
		case errors.Is(err, allegation.ErrRegionOnly):
			unanswered(i, string(match.Ambiguous), err)
		case errors.Is(err, allegation.ErrOutOfScope):
			unanswered(i, outOfScope, err)
		case err != nil:
			unanswered(i, unreadable, err)
		default:
			questions = append(questions, question{a, i, notes})
		}
	}
	slices.SortFunc(questions, func(a, b question) int { return cmp.Compare(a.From, b.From) })
	for _, q := range questions {
		var err error
		if answers[q.row], err = m.answer(q.Allegation, q.notes); errors.As(err, new(*view.IncompleteError)) {
			unanswered(q.row, unreadable, errors.New("the node lacks the earlier accord's ledger: ask another node"))
		} else if err != nil {
			return nil, err
		}
	}
	return answers, nil
}

// answer returns the cells of answerColumns.
func (m *matcher) answer(a *match.Allegation, notes []string) ([]string, error) {
	classes, err := m.covered(treaty.DayOf(a.From))
	if err != nil {
		return nil, err
	}
	first, last := m.rules.Period(a)
	lists, err := m.events.around(m.c.Context, first, last)
	if err != nil {
		return nil, err
	}
	found := m.rules.Answer(a, lists...)
	var hours, id, finding, at, place, km, inRange string
	english, _ := catalogue.In("en")
	if n, ok := m.rules.CoveredHours(a, classes); ok {
		hours = strconv.Itoa(n)
	}
	if v := found.Verdict; v != nil {
		id, finding, at = found.ID.String(), term.Outcome(v), v.Time.Std().Format(time.DateTime)
		place, km = report.FullPlaceName(english, m.places, v.Position), strconv.Itoa(int(math.Round(found.Km)))
	}
	if !found.Fire().IsZero() {
		inRange = found.Fire().String()
	}
	if m.net.Accord.Exercise {
		notes = slices.Insert(notes, 0, "EXERCISE")
	}
	switch names := strings.Join(a.Names(), ", "); {
	case a.HasNamesakes():
		notes = append(notes, "the name is ambiguous, so add its raion or code: "+names)
	case names != "":
		notes = append(notes, "read as "+names)
	}
	if e := found.Event; e != nil && e.Party != "" {
		notes = append(notes, fmt.Sprintf("the event is a breach by %s, of %s", m.net.Accord.PartyName("en", e.Party),
			e.Size.English()))
	}
	if found.Corrections != nil {
		notes = append(notes, report.CorrectionsText(english, m.net.Accord, found.Corrections))
	}
	if found.Km > match.SamePlaceKm {
		notes = append(notes, "the verdict is about a place "+report.Kilometres(english, found.Km)+" km away")
	}
	if found.Verdict != nil && len(a.Kinds) == 0 {
		notes = append(notes, "no weapon was compared")
	}
	if found.Event != nil && found.Event.Unsourced() {
		notes = append(notes, english.Text("corrected.unsourced"))
	}
	if note := cmp.Or(m.nodesNote(found.Event, found.ID), m.nodesNote(found.Event, found.Fire())); note != "" {
		notes = append(notes, note)
	}
	if found.Caveat != "" {
		notes = append(notes, english.Text("match.caveat."+string(found.Caveat)))
	}
	if a.Until < m.start {
		notes = append(notes, "before the record begins")
	}
	if a.Until > m.end && found.Result != match.Confirmed {
		m.tooRecent++
		notes = append(notes, "the ledger ends at "+m.end.Std().Format(time.DateTime)+" UTC, before the row's time "+
			"is over: ask again later, or under the accord in force")
	}
	return []string{string(found.Result), hours, id, finding, at, place, km, inRange, strings.Join(notes, "; ")}, nil
}

// nodesNote returns the node's unverified correction of an event's verdict, or "".
func (m *matcher) nodesNote(e *events.Event, id treaty.Hash) string {
	note, known := m.notes[id]
	if !known && e != nil && e.Member(id) != nil {
		note = m.reader.NodesNote(id, e.Member(id).Verdict)
		m.notes[id] = note
	}
	return note
}

// covered returns a day's coverage, or nil if the nations have not assessed the day under this accord.
func (m *matcher) covered(day treaty.Time) ([]report.CoveredClass, error) {
	classes, known := m.coverage[day]
	if known || day < treaty.DayOf(m.net.Accord.Founded) {
		return classes, nil
	}
	views := m.events.views
	reported, err := views.CoveredClasses(day, views.Index.Indexed())
	m.coverage[day] = view.ReportClasses(slices.DeleteFunc(reported,
		func(c view.CoveredClass) bool { return c.Nations == 0 }))
	return m.coverage[day], err
}
