package briefing

import (
	"cmp"
	"slices"

	"truceline/publish/events"
	"truceline/publish/standing"
	"truceline/treaty"
)

// Triggering returns the breaches that met a trigger.
func (c *Case) Triggering() []Breach {
	return slices.DeleteFunc(slices.Clone(c.Breaches), func(b Breach) bool { return b.NoTrigger })
}

// UnsourcedBreaches returns the standing verdicts behind the consultation that have lost their sources.
func (c *Case) UnsourcedBreaches() (ids []treaty.Hash) {
	for _, b := range c.Breaches {
		id := b.InForce().ID
		if _, lost := c.Unsourced[id]; lost && !b.Change.Annuls() && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// keepTriggering removes the breaches that met no trigger from the page.
func (p *page) keepTriggering() {
	c := *p.Case
	c.Breaches = c.Triggering()
	p.Case, p.otherWithdrawn = &c, len(p.Breaches)-len(c.Breaches)
}

// corrections returns the warnings that stand between the page's question and its ballot.
func (p *page) corrections() (warnings []string) {
	fallen := 0
	for _, b := range p.Breaches {
		if !b.Change.Stands() {
			fallen++
		}
	}
	if fallen > 0 {
		warnings = []string{p.Text("corrected.some", "a", fallen, "of", len(p.Breaches))}
		switch others, known := p.otherGrounds(); {
		case others > 0:
			warnings = append(warnings, p.Text("corrected.further", "a", others))
		case fallen == len(p.Breaches) && known:
			warnings = p.texts("corrected.all")
		}
	}
	for _, id := range p.UnsourcedBreaches() {
		warnings = append(warnings, p.sourceWarning(id))
	}
	return warnings
}

// otherGrounds counts the standing breaches that count for the trigger without being listed, such as the rounds after
// the triggering one. It reports whether the folder shows that there are no more.
func (p *page) otherGrounds() (n int, known bool) {
	if p.Format < Current || p.Last.State == treaty.ConsultationVoid {
		return 0, true
	} else if p.Period == nil {
		return 0, false
	}
	counts := func(e *events.Event, v *treaty.Verdict) bool { return e.Corrections != nil && v.Party == p.Last.Party }
	for _, t := range p.Net.Accord.Triggers { // a continued consultation has none, so the corrected events must do
		if p.Grounds != nil && p.Grounds.Trigger == t.ID {
			told := &treaty.Consultation{Party: p.Last.Party, Grounds: p.Grounds}
			counts = func(_ *events.Event, v *treaty.Verdict) bool { return standing.MeetsTrigger(v, told, &t) }
		}
	}
	for _, e := range p.Case.Events(Current) {
		for _, m := range e.Members {
			isListed := func(b Breach) bool { return b.Change.Stands() && b.InForce().ID == m.ID }
			if counts(&e, m.Verdict) && !slices.ContainsFunc(p.Breaches, isListed) {
				n++
			}
		}
	}
	return n, p.Earlier.Rounds == 0
}

// sourceWarning returns the sentences that say that a verdict has lost its sources, or "" if it has not.
func (p *page) sourceWarning(verdict treaty.Hash) string {
	proven, lost := p.Unsourced[verdict]
	if !lost || p.Format < Format6 {
		return ""
	}
	text := p.Text("corrected.unsourced", "id", verdict.Short())
	if !proven {
		text += " " + p.Text("corrected.unproven")
	}
	return text
}

// eventWarning returns the first sourceWarning of an event's verdicts.
func (p *page) eventWarning(e *events.Event) (text string) {
	for i := range e.Members {
		text = cmp.Or(text, p.sourceWarning(e.Members[i].ID))
	}
	return text
}
