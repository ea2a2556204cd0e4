package briefing

import (
	"html/template"
	"slices"
	"strings"

	"truceline/publish/events"
	"truceline/treaty"
)

// shownAtOnce is the number of a party's events that the page shows; the rest are collapsed.
const shownAtOnce = 8

// comparison is the section of the page that shows both parties' events in the consultation's period. Page format 4
// introduced it.
type comparison struct {
	From, Until string
	Totals      events.Totals
	Sides       [2]side
	Replies     []card
	Inquiries   []card
	Map         template.HTML
}

// side holds one party's breaches: first those that met a trigger, then the others, each newest first.
type side struct {
	events.PartyTotals
	Name        string
	Triggering  int // number of events that met a trigger
	Verdicts    int // number of BREACH verdicts; an event that lasts longer has more of them
	First, Rest []card
}

// card is a box on the page that shows an event, a reply or an inquiry.
type card struct {
	Title, Quote string
	Tags         []string
	Trigger      string // the label that marks an event that met a trigger; "" for other events
	Lines        []string
	Harm         string // set only in format 5 and later
	Warning      string // set only in format 6 and later
	Note         string
	// These are set only in the format Current.
	Anchor  string
	Prelude *prelude
}

func (p *page) compare() *comparison {
	accord, all := p.Net.Accord, p.Events(Format4)
	end, _ := p.periodEnd()
	c := &comparison{From: p.minute(p.Period.From), Until: p.minute(end), Totals: events.Count(accord, all)}
	met := p.triggering()
	var leads []*treaty.Verdict
	for i, party := range accord.Parties {
		var triggering, others []card
		verdicts := 0
		for _, e := range all {
			if e.Party != party.Code {
				continue
			}
			leads = append(leads, e.LeadVerdict())
			verdicts += e.Breaches()
			k := p.eventCard(&e)
			if slices.ContainsFunc(e.Members, func(m events.Member) bool { return met[m.ID] }) {
				k.Trigger = p.Text("event.trigger")
				triggering = append(triggering, k)
			} else {
				others = append(others, k)
			}
		}
		cards := slices.Concat(triggering, others)
		n := min(len(cards), shownAtOnce)
		c.Sides[i] = side{c.Totals.Parties[i], p.party(party.Code), len(triggering), verdicts, cards[:n], cards[n:]}
	}
	p.addRepliesAndInquiries(c)
	c.Map = template.HTML(p.drawMap(leads))
	return c
}

// triggering returns the set of current verdicts that met a trigger, or that supersede a verdict that did. A verdict is
// in the set only if it is not withdrawn and still accuses the consultation's party.
func (p *page) triggering() map[treaty.Hash]bool {
	met := map[treaty.Hash]bool{}
	for _, b := range p.Breaches {
		met[b.InForce().ID] = b.Change.Stands()
	}
	return met
}

func (p *page) addRepliesAndInquiries(c *comparison) {
	for _, r := range p.Period.Replies {
		if subject := p.subjectOf(r.About); subject != "" {
			c.Replies = append(c.Replies, card{Title: p.party(r.Party), Quote: r.Text, Note: subject})
		}
	}
	for _, q := range p.Period.Inquiries {
		c.Inquiries = append(c.Inquiries, p.inquiryCard(q))
	}
}

func (p *page) underInquiry(e *events.Event) bool {
	return slices.ContainsFunc(p.Period.Inquiries, func(q *treaty.Inquiry) bool {
		_, subject := q.Request.Subject()
		return e.Member(subject) != nil
	})
}

func (p *page) eventCard(e *events.Event) card {
	k := card{Title: p.minute(e.Time) + " · " + p.Text("kind."+kindOf(e.Class))}
	k.Tags = p.texts("basis." + e.Basis.String())
	addEnd := func(key string, end *events.End) {
		if end == nil {
			return
		}
		if end.Likely {
			key += ".likely"
		}
		k.Lines = append(k.Lines, p.Text(key, "place", p.shortPlace(end.Position)))
	}
	from := "event.fired"
	if slices.ContainsFunc(e.Members, func(m events.Member) bool { return m.Role == events.RoleCrossing }) {
		from = "event.crossed"
	}
	addEnd(from, e.From)
	addEnd("event.hit", e.Hit)
	if len(k.Lines) == 0 {
		k.Lines = []string{p.Text("event.place", "place", p.shortPlace(e.Position))}
	}
	if harm := p.Toll(e.Harm); harm != "" && e.Harm.Likely {
		k.Lines = append(k.Lines, harm+" "+p.Text("event.harm.likely"))
	} else if harm != "" {
		k.Lines = append(k.Lines, harm)
	}
	if p.underInquiry(e) {
		k.Tags = append(k.Tags, p.Text("event.inquiry"))
	}
	v := e.LeadVerdict()
	k.Note = p.Text("event.verdict", "id", e.Lead.Short(), "clause", string(v.Clause)) + " " + p.agreement(v)
	if n := e.Breaches(); n > 1 {
		k.Note += " " + p.Text("event.more", "n", n-1)
	}
	return k
}

// Toll returns the casualties and damage of an event or a period as text, or "" if there are none.
func (p *page) Toll(h *events.Harm) string {
	if h == nil {
		return ""
	}
	confirmed := []int{h.Confirmed.Killed, h.Confirmed.Hurt, h.Confirmed.Buildings}
	reported := []int{h.Reported.Killed, h.Reported.Hurt, h.Reported.Buildings}
	if p.isHarmUnproven() { // an omitted retraction would leave a figure confirmed
		clear(confirmed)
	}
	var sentences []string
	for i, name := range p.texts("harm.killed", "harm.hurt", "harm.buildings") {
		var figures []string
		if confirmed[i] > 0 {
			figures = append(figures, p.Text("harm.confirmed", "n", confirmed[i]))
		}
		if reported[i] > confirmed[i] {
			figures = append(figures, p.Text("harm.most", "n", reported[i]))
		}
		if figures != nil {
			sentences = append(sentences, name+": "+strings.Join(figures, "; ")+".")
		}
	}
	if sentences != nil && p.isHarmUnproven() {
		sentences = append(sentences, p.Text("scope.unproven"))
	}
	return strings.Join(sentences, " ")
}

func (p *page) agreement(v *treaty.Verdict) string {
	text := p.Text("agreement", "a", len(v.Attesters), "of", len(v.Attesters)+len(v.Dissents)+len(v.Missing))
	if len(v.Dissents) > 0 {
		text += " " + p.Text("agreement.dissent", "n", len(v.Dissents))
	}
	return text
}

// subjectOf names the consultation, inquiry or verdict with the given id, to which a party has replied. It returns ""
// if nothing on the page has that id.
func (p *page) subjectOf(id treaty.Hash) string {
	if id == p.ID || id == p.Continues {
		return p.Text("reply.consultation")
	}
	if slices.ContainsFunc(p.Period.Inquiries, func(q *treaty.Inquiry) bool { return q.Request.ID() == id }) {
		return p.Text("reply.inquiry", "id", id.Short())
	}
	for _, j := range p.Period.Verdicts {
		if v := j.Verdict; id == j.ID || id == v.Incident || id == v.Inquiry {
			return p.Text("reply.verdict", "id", j.ID.Short(), "time", p.minute(v.Time),
				"place", p.shortPlace(v.Position))
		}
	}
	return ""
}

func (p *page) inquiryCard(q *treaty.Inquiry) card {
	at, where := q.Request.From, q.Request.Area.Centre
	if v, _ := q.Request.Subject(); v != nil {
		at, where = v.Time, v.Position
	}
	return card{
		Title: p.minute(at) + " · " + p.shortPlace(where), Quote: q.Request.Question,
		Note: p.Text("inquiry.due", "id", q.Request.ID().Short(), "time", p.minute(q.Deadline)),
	}
}

// Folded reports whether the section's table is long enough for format 4 to collapse it.
func (s section) Folded() bool { return len(s.Rows) > 40 }
