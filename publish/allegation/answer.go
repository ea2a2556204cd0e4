package allegation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/gazetteer"
	"truceline/publish/match"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

// AnswerColumns names the cells of an answer.
var AnswerColumns = []string{
	"result", "covered_hours", "verdict", "finding", "verdict_time_utc", "verdict_place", "km_away", "fire_in_range",
	"note",
}

// Results for rows that are not compared with the ledger.
const Unreadable, OutOfScope = "unreadable", "out of scope"

// A Ledger is a verified ledger that answers allegations.
type Ledger struct {
	Views *view.Reader
	End   treaty.Time // of the period in which the record is complete
	// Km and Slack limit how far a verdict may lie from the alleged place and time.
	Km    float64
	Slack time.Duration
	// Finding returns a verdict's finding in words.
	Finding func(*treaty.Verdict) string
	// NodesNote returns the node's unverified correction of a verdict, or "".
	NodesNote func(treaty.Hash, *treaty.Verdict) string
}

// matcher answers the rows of one list.
type matcher struct {
	Ledger
	net      *treaty.Network
	events   *ledgerEvents
	notes    map[treaty.Hash]string                // see NodesNote
	start    treaty.Time                           // of the period in which the record is complete
	coverage map[treaty.Time][]report.CoveredClass // by day
	places   *gazetteer.List
	rules    *match.Matcher

	tooRecent int
}

// Answer returns the cells of AnswerColumns for each row. `tooRecent` counts the unconfirmed allegations whose period
// extends past l.End.
func (l Ledger) Answer(ctx context.Context, list *Reader) (answers [][]string, tooRecent int, err error) {
	m := &matcher{
		Ledger: l, net: l.Views.Index.Net(), places: list.Places,
		events: &ledgerEvents{l.Views, map[treaty.Time][]events.Event{}},
		notes:  map[treaty.Hash]string{}, coverage: map[treaty.Time][]report.CoveredClass{},
	}
	if _, m.start, err = l.Views.RecordStart(); err != nil {
		return nil, 0, err
	}
	list.Accord, m.rules = m.net.Accord, match.New(m.net)
	m.rules.Km, m.rules.Slack = l.Km, l.Slack
	answers, err = m.answerRows(ctx, list)
	return answers, m.tooRecent, err
}

// answerRows answers the rows in the order of their times, so that it needs the events of only a few days at once.
func (m *matcher) answerRows(ctx context.Context, list *Reader) ([][]string, error) {
	type question struct {
		*match.Allegation
		row   int
		notes []string
	}
	var questions []question
	answers := make([][]string, len(list.Rows))
	unanswered := func(row int, result string, why error) {
		answers[row] = make([]string, len(AnswerColumns))
		answers[row][0], answers[row][len(AnswerColumns)-1] = result, why.Error()
	}
	for i, row := range list.Rows {
		switch a, notes, err := list.Allegation(row); {
		case errors.Is(err, ErrNoZone):
			return nil, err
		case errors.Is(err, ErrRegionOnly):
			unanswered(i, string(match.Ambiguous), err)
		case errors.Is(err, ErrOutOfScope):
			unanswered(i, OutOfScope, err)
		case err != nil:
			unanswered(i, Unreadable, err)
		default:
			questions = append(questions, question{a, i, notes})
		}
	}
	slices.SortFunc(questions, func(a, b question) int { return cmp.Compare(a.From, b.From) })
	for _, q := range questions {
		var err error
		if answers[q.row], err = m.answer(ctx, q.Allegation, q.notes); errors.As(err, new(*view.IncompleteError)) {
			unanswered(q.row, Unreadable, errors.New("the node lacks the earlier accord's ledger: ask another node"))
		} else if err != nil {
			return nil, err
		}
	}
	return answers, nil
}

// answer returns the cells of AnswerColumns.
func (m *matcher) answer(ctx context.Context, a *match.Allegation, notes []string) ([]string, error) {
	classes, err := m.covered(treaty.DayOf(a.From))
	if err != nil {
		return nil, err
	}
	first, last := m.rules.Period(a)
	lists, err := m.events.around(ctx, first, last)
	if err != nil {
		return nil, err
	}
	found := m.rules.Answer(a, lists...)
	var hours, id, finding, at, place, km, inRange string
	english, _ := messages.In("en")
	if n, ok := m.rules.CoveredHours(a, classes); ok {
		hours = strconv.Itoa(n)
	}
	if v := found.Verdict; v != nil {
		id, finding, at = found.ID.String(), m.Finding(v), v.Time.Std().Format(time.DateTime)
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
	if a.Until > m.End && found.Result != match.Confirmed {
		m.tooRecent++
		notes = append(notes, "the ledger ends at "+m.End.Std().Format(time.DateTime)+" UTC, before the row's time "+
			"is over: ask again later, or under the accord in force")
	}
	return []string{string(found.Result), hours, id, finding, at, place, km, inRange, strings.Join(notes, "; ")}, nil
}

// nodesNote returns the node's unverified correction of an event's verdict, or "".
func (m *matcher) nodesNote(e *events.Event, id treaty.Hash) string {
	note, known := m.notes[id]
	if !known && e != nil && e.Member(id) != nil {
		note = m.NodesNote(id, e.Member(id).Verdict)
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
