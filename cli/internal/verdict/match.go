package verdict

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/observer"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verdict/internal/allegation"
	"truceline/cli/internal/verify"
	"truceline/cli/offline"
	"truceline/internal/gazetteer"
	catalogue "truceline/internal/words"
	"truceline/node/observe/match"
	"truceline/node/observe/report"
	"truceline/treaty"
)

func matchCommand(from ucli.Flag) *ucli.Command {
	return &ucli.Command{
		Name: "match", Usage: "answer a list of alleged violations", ArgsUsage: "ALLEGATIONS.csv", Action: verdictMatch,
		Description: "The list is CSV or XLSX with the columns time, place (or lat and lon), kind and accused, or an " +
			"export of ACLED, UCDP or VIINA. The command first says how it understands the columns. " +
			"Each row is answered from the whole, verified ledger: confirmed, presumed, probable, " +
			"seen but undecided, attributed to the other party, probably the other party, fired from there, " +
			"not found, or ambiguous place. The column covered_hours says in how many " +
			"hours of that day such fire would have been found there. \"Not found\" does not prove that nothing happened.",
		Flags: []ucli.Flag{
			from, term.Text("policy", "", "the founding document (`FILE`), from a source that you trust"),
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
			term.Text("checkpoint", "", "`FILE` that remembers the largest ledger seen (default ACCORD.checkpoint)"),
			term.Text("out", "", "write the answers to `FILE`"),
		},
	}
}

// matcher answers allegations from verified data.
type matcher struct {
	c        *ucli.Context
	client   *client.Client
	net      *treaty.Network
	events   *ledgerEvents
	unproven map[treaty.Hash]string                // see unprovenCorrections
	end      treaty.Time                           // the time up to which the ledger is complete
	coverage map[treaty.Time][]report.CoveredClass // by day
	places   *gazetteer.List
	rules    *match.Matcher

	tooRecent int // number of unconfirmed allegations whose period extends past `end`
}

func verdictMatch(c *ucli.Context) error {
	if err := errors.Join(term.ArgCount(c, 1, 1, "the list of allegations"), term.RequireFlags(c, "policy")); err != nil {
		return err
	}
	mm, err := treaty.ParseLength(c.String("within"))
	if err != nil {
		return term.Usagef("--within: %v", err)
	}
	m := &matcher{c: c, coverage: map[treaty.Time][]report.CoveredClass{}}
	if m.net, err = verify.FoundingFlag(c); err != nil {
		return err
	}
	list, err := readAllegations(c, m.net.Accord)
	if err != nil {
		return err
	}
	explainList(c, list)
	m.places, m.rules = list.Places, match.New(m.net)
	m.rules.Km, m.rules.Slack = float64(mm)/1e6, c.Duration("slack")
	if m.client, err = client.New(c.String("from")); err != nil {
		return err
	}
	// The allegations are compared with this accord's terms, so the command does not follow a successor.
	if err := verify.IfSuperseded(c, m.client.File, m.client.Base.String()); err != nil {
		return err
	}
	all, err := wholeLedger(c, logOf(observer.Accord{Net: m.net, Client: m.client}, treaty.Hash{}), client.Filter{}, -1)
	if err != nil {
		return err
	}
	term.Note(c, "%s", all.verified)
	m.unproven = unprovenCorrections(c, m.client, client.Filter{}, all.Verdicts)
	m.end = all.signed
	for _, v := range all.Verdicts {
		m.end = max(m.end, v.Verdict.Time)
	}
	m.events = newLedgerEvents(all.Verdicts)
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
	write(list.Header, answerColumns)
	counts := map[string]int{}
	for _, row := range list.Rows {
		a, notes, err := list.Allegation(row)
		answer := make([]string, len(answerColumns))
		switch {
		case errors.Is(err, allegation.ErrNoZone):
			return term.Usagef("%w: use --zone, such as --zone Europe/Kyiv or --zone UTC", err)
		case errors.Is(err, allegation.ErrRegionOnly):
			answer[0], answer[len(answer)-1] = string(match.Ambiguous), err.Error()
		case errors.Is(err, allegation.ErrOutOfScope):
			answer[0], answer[len(answer)-1] = outOfScope, err.Error()
		case err != nil:
			answer[0], answer[len(answer)-1] = unreadable, err.Error()
		default:
			if answer, err = m.answer(a, notes); err != nil {
				return err
			}
		}
		counts[answer[0]]++
		write(row.Cells, answer)
	}
	out.Flush()
	var err error
	if name := m.c.String("out"); name != "" {
		err = term.BadInput(outfile.Write(m.c.Context, name, b.Bytes(), 0o644))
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
		err = term.BadInput(fmt.Errorf("%d of %d rows cannot be read: the column note says why",
			counts[unreadable], len(list.Rows)))
	}
	return err
}

// answer returns the cells of answerColumns.
func (m *matcher) answer(a *match.Allegation, notes []string) ([]string, error) {
	classes, err := m.covered(treaty.DayOf(a.From))
	if err != nil {
		return nil, err
	}
	found := m.rules.Answer(a, m.events.around(m.rules.Period(a))...)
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
	if e := found.Event; e != nil && e.Corrections != nil {
		notes = append(notes, report.CorrectionsText(english, m.net.Accord, e.Corrections))
	}
	if found.Verdict != nil && len(a.Kinds) == 0 {
		notes = append(notes, "no weapon was compared")
	}
	if found.Event != nil && found.Event.Unsourced() {
		notes = append(notes, english.Text("corrected.unsourced"))
	}
	if note := cmp.Or(m.unproven[found.ID], m.unproven[found.Fire()]); note != "" {
		notes = append(notes, note)
	}
	if found.Caveat != "" {
		notes = append(notes, english.Text("match.caveat."+string(found.Caveat)))
	}
	if a.Until < m.net.Accord.Founded {
		notes = append(notes, "before this accord began: use the founding document of its predecessor")
	}
	if a.Until > m.end && found.Result != match.Confirmed {
		m.tooRecent++
		notes = append(notes, "the ledger ends at "+m.end.Std().Format(time.DateTime)+" UTC, before the row's time "+
			"is over: ask again later, or use the founding document of the accord's successor")
	}
	return []string{string(found.Result), hours, id, finding, at, place, km, inRange, strings.Join(notes, "; ")}, nil
}

// covered returns a day's verified coverage, or nil if the nations have not assessed the day.
func (m *matcher) covered(day treaty.Time) ([]report.CoveredClass, error) {
	classes, known := m.coverage[day]
	if known || day < treaty.DayOf(m.net.Accord.Founded) {
		return classes, nil
	}
	m.coverage[day] = nil
	b, err := m.client.GetWithRetry(m.c.Context, "/v1/coverage/"+day.Date()+"/records", offline.MaxCoverage)
	if status, ok := errors.AsType[*client.Status](err); ok && status.Code() == http.StatusNotFound {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var records offline.CoverageFile
	if err := m.client.Decode(b, "/v1/coverage", &records); err != nil {
		return nil, err
	}
	done, err := records.Verify(m.net)
	if err == nil && done.Day != day.Date() {
		err = errors.New("the node answers with another day")
	}
	if err != nil {
		return nil, fmt.Errorf("NOT VERIFIED: the coverage of %s: %w", day.Date(), err)
	}
	for _, k := range done.Classes {
		if done.Records > 0 {
			m.coverage[day] = append(m.coverage[day], report.CoveredClass{Class: k.Class, Hours: k.Hours})
		}
	}
	return m.coverage[day], nil
}
