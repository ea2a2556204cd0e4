package view

import (
	"cmp"
	"context"
	"strings"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/report"
	"truceline/publish/standing"
	"truceline/treaty"
)

// Event is an event with its description in one language.
type Event struct {
	events.Event
	Exercise bool   `json:"exercise"`
	Title    string `json:"title"`
	// Text describes the event's size, origin, place of impact and harm.
	Text string `json:"text"`
}

// EventList is a page of events, newest first.
type EventList struct {
	Exercise bool    `json:"exercise"`
	Size     uint64  `json:"size"`
	Events   []Event `json:"events"`
	// Corrections are those of the events that would be on this page, had they not been corrected.
	Corrections []events.Correction `json:"corrections,omitempty"`
	// Totals counts the matching events of all pages. It is set if the filter's period has a start.
	Totals *events.Totals `json:"totals,omitempty"`
	// Next is the path of the next, older page, if there is one.
	Next string `json:"next,omitempty"`
}

// Describe adds a title and a text to an event.
func (r *Reader) Describe(lang *messages.Catalogue, e *events.Event) Event {
	a := r.Accord()
	text := report.SizeSentence(lang, e) + " " + report.EventSentence(lang, a, r.Places, e) + " " +
		report.EventHarm(lang, r.Places, e)
	if e.Hit != nil && e.Hit.Likely || e.From != nil && e.From.Likely || e.Harm != nil && e.Harm.Likely {
		text = strings.TrimSpace(text) + " " + lang.Text("story.likely.note")
	}
	if v := e.LeadVerdict(); e.Status == events.Incursion || standing.IsContested(v) {
		text = strings.TrimSpace(text) + " " + report.WhyNobody(lang, v)
	}
	if e.Unsourced() {
		text = lang.Text("corrected.unsourced") + " " + strings.TrimSpace(text)
	}
	text = report.CorrectionsText(lang, a, e.Corrections) + " " + strings.TrimSpace(text)
	return Event{*e, a.Exercise, report.MarkExercise(lang, a, report.EventTitle(lang, a, e)), strings.TrimSpace(text)}
}

// EventList returns a page of the events that match f. Here p.Before is a time, not a log index. A page therefore
// cannot end between two events of the same instant, and may exceed its limit.
func (r *Reader) EventList(ctx context.Context, lang *messages.Catalogue, f *Filter, p Paging) (EventList, error) {
	list, err := r.eventPage(ctx, lang, *f, p)
	if err != nil || f.From == 0 {
		return list, err
	}
	current := *f
	current.Corrected = false
	totals, errTotals := r.Survey(ctx, &current)
	earlier, errEarlier := r.Reaching(f) // the totals say whether an earlier breach lasts into the period
	earlier.Until = f.From
	corrections, err := r.CorrectionsIn(ctx, *earlier)
	list.Totals, list.Corrections = &totals, append(list.Corrections, corrections...)
	return list, cmp.Or(errTotals, errEarlier, err)
}

func (r *Reader) eventPage(ctx context.Context, lang *messages.Catalogue, f Filter, p Paging) (EventList, error) {
	list := EventList{Exercise: r.Accord().Exercise, Size: r.Index.Indexed(), Events: []Event{}}
	if before := treaty.Time(p.Before); before > 0 && (f.Until == 0 || before < f.Until) {
		f.Until = before
	}
	once := f
	once.Corrected = true
	for day, err := range r.EventsByDay(ctx, &once) {
		if err != nil {
			return list, err
		}
		for _, e := range day {
			if n := len(list.Events); n >= p.Limit && e.Time < list.Events[n-1].Time {
				list.Next = p.Next(uint64(list.Events[n-1].Time))
				return list, nil
			}
			if e.Corrections == nil || f.MatchesEvent(&e) {
				list.Events = append(list.Events, r.Describe(lang, &e))
			} else {
				list.Corrections = report.LatestFirst(append(list.Corrections, e.Corrections...))
			}
		}
	}
	return list, nil
}
