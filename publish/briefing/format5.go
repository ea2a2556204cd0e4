package briefing

import (
	"cmp"
	"html/template"
	"slices"
	"strings"

	"truceline/publish/events"
	"truceline/treaty"
)

// OtherConsultation is the state of a consultation about the opponent of the party that the page is about.
type OtherConsultation struct {
	ID    treaty.Hash
	Party treaty.Party
	State treaty.ConsultationState
	Due   treaty.Time // the last deadline for the governments' answers; zero if it has passed
	// Corrected is true if a breach by that party no longer stands, or has lost its sources.
	Corrected bool
}

// briefing is the part of page format 5 that earlier formats lack.
type briefing struct {
	Guarantee []string // the accord's wording of the guarantee, line by line
	Cause     string
	Other     string // "" unless a consultation about the other party is in progress
	Gravest   *card
	Sizes     []sizeRow
	Others    string // the events that accuse nobody
	Decided   []decidedInquiry
	// Answerable is false once the consultation is closed.
	Answerable bool

	// These are set from format 6 on.
	Attacks, MoreAttacks []card
	Corrections          []string
	WhoBegan             string

	// These are set in the format Current.
	Age     *age
	Notes   []string
	Prelude *prelude
}

// sizeRow is a row of both parties' counts.
type sizeRow struct {
	Name   string
	Counts [2]int
}

// brief fills in the sections that only page format 5 has.
func (p *page) brief() {
	accord := p.Net.Accord
	p.Briefing = &briefing{
		Guarantee: accord.In(p.Language).GuaranteeLines(), Cause: p.cause(), Other: p.other(),
		Answerable: p.Last.State != treaty.ConsultationClosed,
	}
	if p.Period != nil {
		p.events = p.Events(p.Format)
		slices.SortStableFunc(p.events, func(a, b events.Event) int { return events.ByGravity(&a, &b) })
	}
	if p.Format >= Format6 {
		p.briefOnGround()
		p.Briefing.Corrections = p.corrections()
		if p.Briefing.Other != "" && p.Other.Corrected {
			p.Briefing.Other += " " + p.Text("corrected.opponent")
		}
	}
	if p.Format >= Current {
		p.briefOnScope()
	}
	if p.Period != nil {
		p.Comparison = p.compareSizes()
	}
	if p.Format >= Current {
		p.addPreludes()
	}
	p.Briefing.Decided = p.decidedInquiries()
}

// cause returns the sentence that explains why the consultation opened.
func (p *page) cause() string {
	triggers := p.Net.Accord.Triggers
	i := slices.IndexFunc(triggers, func(t treaty.Trigger) bool {
		return p.Grounds != nil && t.ID == p.Grounds.Trigger
	})
	switch {
	case i < 0 && !p.Continues.IsZero():
		return p.Text("case.continues", "id", p.Continues.Short())
	case i < 0:
		return p.Text("cause.asked")
	}
	var clauses []string
	for _, id := range triggers[i].Clauses {
		clauses = append(clauses, string(id))
	}
	return p.Text("cause.trigger", "party", p.party(p.Last.Party), "id", triggers[i].ID, "clauses",
		strings.Join(clauses, ", "), "a", int(p.Grounds.Quarters), "needed", int(triggers[i].Quarters))
}

func (p *page) other() string {
	switch o := p.Other; {
	case o == nil || o.State == treaty.ConsultationClosed || o.State == treaty.ConsultationVoid || p.isReplaced():
		return ""
	case o.State == treaty.ConsultationOpen && o.Due != 0:
		return p.Text("other.open", "party", p.party(o.Party), "id", o.ID.Short(), "time", p.minute(o.Due))
	default:
		return p.Text("other.state", "party", p.party(o.Party), "id", o.ID.Short(),
			"state", p.Text("state."+o.State.String()))
	}
}

// compareSizes builds the comparison of both parties' events for page format 5. Unlike `compare`, which builds it for
// format 4, it lists each party's gravest events first.
func (p *page) compareSizes() *comparison {
	accord, b := p.Net.Accord, p.Briefing
	end, ended := p.periodEnd()
	for _, j := range p.Period.Verdicts {
		// Extend the period to its last verdict, because an exercise's simulated clock can run ahead of the time in the
		// checkpoint's signatures.
		if !ended {
			end = max(end, j.Verdict.LedgerTime)
		}
	}
	c := &comparison{From: p.minute(p.Period.From), Until: p.minute(end), Totals: events.Measure(accord, p.events)}
	met := p.triggering()
	var breaches []events.Event
	for i, party := range accord.Parties {
		s := side{PartyTotals: c.Totals.Parties[i], Name: p.party(party.Code)}
		var cards []card
		for _, e := range p.events {
			if e.Party != party.Code {
				continue
			}
			k := p.sizedCard(&e)
			k.Anchor = p.anchor(e.Lead)
			if slices.ContainsFunc(e.Members, func(m events.Member) bool { return met[m.ID] }) {
				k.Trigger = p.Text("event.trigger")
				s.Triggering++
			}
			cards, breaches = append(cards, k), append(breaches, e)
		}
		n := min(len(cards), shownAtOnce)
		s.First, s.Rest = cards[:n], cards[n:]
		c.Sides[i] = s
	}
	if e := p.gravest(); e != nil {
		k := p.sizedCard(e)
		k.Lines = slices.Insert(k.Lines, 0, k.Title+".")
		k.Title = p.Text("gravest.nobody")
		if e.Status == events.Breach {
			k.Title = p.finding(e.LeadVerdict())
		}
		b.Gravest = &k
	}
	left, right := c.Sides[0], c.Sides[1]
	for _, row := range []sizeRow{
		{"count.rounds", [2]int{left.Rounds, right.Rounds}},
		{"count.strikes", [2]int{left.Strikes, right.Strikes}},
		{"count.other", [2]int{left.Other, right.Other}},
	} {
		if row.Counts != [2]int{} || row.Name == "count.rounds" && left.Acts()+right.Acts() == 0 {
			b.Sizes = append(b.Sizes, sizeRow{p.Text(row.Name), row.Counts})
		}
	}
	b.Sizes = append(b.Sizes, sizeRow{p.Text("count.events"), [2]int{left.Breaches(), right.Breaches()}})
	if t := c.Totals; t.Undecided+t.Impacts > 0 {
		b.Others = p.Text("period.undecided", "a", t.Undecided+t.Impacts,
			"size", p.SizeText(t.Sizes.Undecided.Plus(t.Sizes.Impacts)))
	}
	p.addRepliesAndInquiries(c)
	c.Map = template.HTML(p.drawEvents(p.withoutAttacks(breaches)))
	return c
}

// gravest returns the gravest event (group of related verdicts). If that event has no confirmed harm and the other
// party has a breach at least as large, it returns nil, so that the page does not single out one party.
func (p *page) gravest() *events.Event {
	e := events.Gravest(p.withoutAttacks(p.events))
	if e == nil || e.Harm != nil && e.Harm.Confirmed != (events.Toll{}) {
		return e
	}
	if slices.ContainsFunc(p.events, func(o events.Event) bool {
		return o.Status == events.Breach && o.Party != e.Party && o.Size.Acts() >= e.Size.Acts()
	}) {
		return nil
	}
	return e
}

// sizedCard returns the box that describes an event and its size, with the target before the origin. It names the
// weapon and the firing position only if the event is a breach.
func (p *page) sizedCard(e *events.Event) card {
	when, v := p.minute(e.Time), e.LeadVerdict()
	if last := p.minute(e.Last); last != when {
		when += "–" + e.Last.Std().Format("15:04")
	}
	k := card{Title: when + " UTC · " + p.SizeText(e.Size)}
	if e.Status == events.Breach {
		k.Title += " · " + p.Text("kind."+p.kindOf(e))
		k.Tags, k.Lines = p.texts("basis."+e.Basis.String()), p.ends(e)
		k.Note = p.sureness(v) + " " + p.Text("event.verdict", "id", e.Lead.Short(), "clause", string(v.Clause))
	}
	if p.Format >= Format6 && (events.IsAttack(v) || v.Interference) {
		k = p.groundCard(e.Member(e.Lead).Judged)
	}
	if len(k.Lines) == 0 {
		where := cmp.Or(e.Hit, &events.End{Position: e.Position}).Position
		k.Lines = []string{p.Text("event.place", "place", p.shortPlace(where))}
	}
	if k.Harm = p.Toll(e.Harm); k.Harm != "" && e.Harm.Likely && e.Status == events.Breach {
		k.Note = p.Text("event.harm.likely") + " " + k.Note
	}
	k.Warning = p.eventWarning(e)
	if p.underInquiry(e) {
		k.Tags = append(k.Tags, p.Text("event.inquiry"))
	}
	return k
}

// ends returns the lines that describe where an event hit, on whose territory, and where it came from.
func (p *page) ends(e *events.Event) (lines []string) {
	place := func(key string, end *events.End) string {
		if end.Likely {
			key += ".likely"
		}
		return p.Text(key, "place", p.shortPlace(end.Position))
	}
	if e.Hit != nil {
		line := place("event.hit", e.Hit)
		i := slices.IndexFunc(e.Members, func(m events.Member) bool { return m.Verdict.Position == e.Hit.Position })
		if ground := e.Members[i].Verdict.Ground; ground != "" {
			line += " " + p.Text("event.ground", "party", p.party(ground))
		}
		lines = append(lines, line)
	}
	switch {
	case e.From == nil:
	case slices.ContainsFunc(e.Members, func(m events.Member) bool { return m.Role == events.RoleCrossing }):
		lines = append(lines, place("event.crossed", e.From))
	default:
		lines = append(lines, place("event.fired", e.From))
	}
	return lines
}

// sureness describes a verdict's confidence, how many nations agreed, and, for a measured verdict, its likelihood.
func (p *page) sureness(v *treaty.Verdict) string {
	text := p.Text("event.confidence", "word", p.Text("confidence."+v.Confidence.String())) + " " + p.agreement(v)
	if v.Basis == treaty.BasisMeasured {
		text = p.Text("event.likelihood", "word", p.likelihood(v)) + " " + text
	}
	return text
}

// SizeText formats an event's size, such as "9 rounds, 1 strike".
func (p *page) SizeText(s events.Size) string {
	var parts []string
	for i, n := range []int{s.Rounds, s.Strikes, s.Blasts, s.Other} {
		if n > 0 {
			parts = append(parts, p.Text("size."+[]string{"rounds", "strikes", "blasts", "other"}[i], "n", n))
		}
	}
	return strings.Join(parts, ", ")
}

// countedWithEvents returns the set of verdicts whose harm the page reports once for the whole event that they belong
// to, instead of once for each verdict.
func (p *page) countedWithEvents() map[treaty.Hash]bool {
	counted := map[treaty.Hash]bool{}
	for _, e := range p.events {
		if e.Status != events.Breach || e.Harm == nil {
			continue
		}
		for _, m := range e.Members {
			counted[m.ID] = true
		}
	}
	return counted
}
