package briefing

import (
	"slices"
	"time"

	"truceline/publish/events"
	"truceline/publish/incursiontext"
	"truceline/treaty"
)

// prelude is an incursiontext.Prelude on the page.
type prelude struct {
	*incursiontext.Prelude
	Lead    string // names the breach, if its card does not
	Earlier string // dates the other party's first breach, and gives its id for a printed page
	Listed  bool   // that breach has a card
}

// addPreludes says what came before the gravest event, and before the first breach that met a trigger.
func (p *page) addPreludes() {
	if p.Period == nil {
		return
	}
	all, met := events.Join(p.Period.Verdicts), p.triggering()
	if e := p.gravest(); e != nil {
		p.Briefing.Gravest.Prelude = p.preludeOf(e, all)
	}
	var first *events.Event
	for i := range p.events {
		e := &p.events[i]
		if slices.ContainsFunc(e.Members, func(m events.Member) bool { return met[m.ID] }) &&
			(first == nil || e.Time < first.Time) {
			first = e
		}
	}
	if first == nil {
		return
	}
	if p.Briefing.Prelude = p.preludeOf(first, all); p.Briefing.Prelude != nil {
		p.Briefing.Prelude.Lead = p.Text("first.trigger", "time", p.minute(first.Time))
	}
}

// preludeOf returns nil if the folder shows no prelude of e.
func (p *page) preludeOf(e *events.Event, all []events.Event) *prelude {
	accord := p.Net.Accord
	found := incursiontext.PreludeOf(p.words, accord, e, all)
	if found == nil {
		return nil
	}
	since := p.Period.From.Add(-time.Hour) // a folder proves the verdicts of one hour before its period
	if e.Time.Add(-incursiontext.PreludePeriod) < since && (since > accord.Founded || !accord.Follows.IsZero()) {
		found.Note = p.Text("first.partial", "time", p.minute(since)) + " " + found.Note
	}
	isFirst := func(o events.Event) bool { return o.Lead == found.First }
	earlier := all[slices.IndexFunc(all, isFirst)]
	return &prelude{
		Prelude: found, Listed: slices.ContainsFunc(p.events, isFirst),
		Earlier: p.Text("first.earlier", "time", p.minute(earlier.Time), "id", found.First.Short()),
	}
}

// anchor returns the id of a breach's card.
func (p *page) anchor(lead treaty.Hash) string {
	if p.Format < Current {
		return ""
	}
	return "event-" + lead.String()
}
