package briefing

import (
	"math"
	"slices"
	"strings"

	"truceline/publish/events"
	"truceline/publish/incursiontext"
	"truceline/treaty"
)

// attacksAtOnce is the number of incursions and occupations that the page shows; the rest are collapsed.
const attacksAtOnce = 4

// briefOnGround adds the incursions and occupations with which format 6 leads, and who began.
func (p *page) briefOnGround() {
	accord, b := p.Net.Accord, p.Briefing
	var triggering []events.Judged
	for _, x := range p.Breaches {
		if now := x.InForce(); !x.Change.Annuls() {
			triggering = append(triggering, events.Judged{ID: now.ID, Verdict: now.Verdict})
		}
	}
	var cards []card
	for _, j := range incursiontext.During(accord, 0, math.MaxInt64, p.events, triggering) {
		k := p.groundCard(j)
		if i := slices.IndexFunc(p.events, func(e events.Event) bool { return e.Lead == j.ID }); i >= 0 {
			k = p.sizedCard(&p.events[i])
		}
		cards, p.symbols = append(cards, k), append(p.symbols, incursiontext.SymbolOf(p.words, accord, j.Verdict))
	}
	n := min(len(cards), attacksAtOnce)
	if i := slices.IndexFunc(p.symbols, func(s incursiontext.Symbol) bool { return !s.Grave }); i > 0 {
		n = min(n, i) // a stray patrol must not look like the other party's equal of an invasion
	}
	b.Attacks, b.MoreAttacks, b.WhoBegan = cards[:n], cards[n:], incursiontext.WhoBegan(p.words, accord, p.events)
}

// groundCard returns the box that describes an incursion, an occupation or interference.
func (p *page) groundCard(j events.Judged) card {
	v, accord := j.Verdict, p.Net.Accord
	where := p.minute(v.Time) + " UTC. " + p.Text("event.place", "place", p.shortPlace(v.Position))
	k := card{
		Title: incursiontext.Heading(p.words, accord, v), Tags: p.texts("basis." + v.Basis.String()),
		Lines:   []string{strings.TrimSpace(where + " " + incursiontext.Story(p.words, accord, v))},
		Warning: p.sourceWarning(j.ID),
	}
	switch {
	case v.Outcome == treaty.Breach:
		k.Note = p.sureness(v) + " " + p.Text("event.verdict", "id", j.ID.Short(), "clause", string(v.Clause))
	case v.Basis == treaty.BasisInquiry:
		k.Note = p.Text("attack.undecided")
	default:
		k.Note = p.Text("attack.nobody") + " " + p.agreement(v)
	}
	return k
}

// kindOf returns an event's kind of weapon. From format 6 on, any tracked munition counts with the missiles.
func (p *page) kindOf(e *events.Event) string {
	if f := e.LeadVerdict().Flight; p.Format >= Format6 && f != nil && f.Kind.IsMunition() {
		return kindOf(treaty.ClassMissile)
	}
	return kindOf(e.Class)
}

// withoutAttacks omits the incursions and occupations, which format 6 presents and draws separately.
func (p *page) withoutAttacks(list []events.Event) []events.Event {
	return slices.DeleteFunc(slices.Clone(list), func(e events.Event) bool {
		return p.Format >= Format6 && events.IsAttack(e.LeadVerdict())
	})
}
