package casepage

import (
	"cmp"
	"slices"

	"truceline/internal/events"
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
	if fallen > 0 && fallen == len(p.Breaches) {
		warnings = p.texts("corrected.all")
	} else if fallen > 0 {
		warnings = []string{p.Text("corrected.some", "a", fallen, "of", len(p.Breaches))}
	}
	for _, id := range p.UnsourcedBreaches() {
		warnings = append(warnings, p.sourceWarning(id))
	}
	return warnings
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
