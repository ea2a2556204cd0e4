package site

import (
	"cmp"

	"truceline/publish/events"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

const weekDays = 7

// Range returns the page of the days between the query's "from" and "until", by default the last seven. It compares
// them with as many days before.
func (b *Builder) Range(r *Request) (*Page, error) {
	p, err := b.rangeOf(r)
	if err != nil {
		return nil, err
	}
	return b.withTables(r, p, "week")
}

func (b *Builder) rangeOf(r *Request) (*period, error) {
	if b.now() == 0 {
		return nil, view.ErrNothingFinal
	}
	until, errUntil := report.ParseDay(cmp.Or(r.Query.Get("until"), b.now().Date()))
	if errUntil != nil {
		return nil, mistake{"mistake.date", "until"}
	}
	last := min(treaty.TimeOf(until), treaty.DayOf(b.now()))
	from, err := report.ParseDay(cmp.Or(r.Query.Get("from"), addDays(last, 1-weekDays).Date()))
	if err != nil {
		return nil, mistake{"mistake.date", "from"}
	}
	first := treaty.TimeOf(from)
	if first > last {
		return nil, mistake{"mistake.order", "from"}
	}
	since, _, err := b.views.RecordStart()
	if err != nil {
		return nil, err
	}
	// A period that begins long before the record begins with it instead, or its chart would be mostly empty.
	if first < addDays(since, -100) && since < last.Add(oneDay) {
		first = treaty.DayOf(since)
	}
	days := int(last.Sub(first)/oneDay) + 1
	front, sums, err := b.front(r.Context, r.Lang, first, last.Add(oneDay), 2*days)
	return &period{PeriodSummary: front, l: b.in(r.Lang), Length: days, sums: sums}, err
}

// Compares reports whether the page sets its totals against those of the days before.
func (p *period) Compares() bool { return p.Length > 0 && p.Trend != nil }

// WhoMore says which party broke the ceasefire more. It qualifies the answer if that depends on whether one counts
// breaches or rounds, or on presumptions.
func (p *period) WhoMore() string {
	more, fewer := p.Totals.Parties[0], p.Totals.Parties[1]
	if cmp.Or(more.Breaches()-fewer.Breaches(), fired(more.Size)-fired(fewer.Size)) < 0 {
		more, fewer = fewer, more
	}
	key := "range.more"
	switch {
	case more.Breaches() == 0:
		return cmp.Or(report.NoBreachHeadline(p.l.Catalogue, p.l.accord, p.Totals.PeriodCoverage), p.l.Text("range.none"))
	case more.Breaches() == fewer.Breaches() && fired(more.Size) > fired(fewer.Size):
		key = "range.equal.size"
	case more.Breaches() == fewer.Breaches() && more.Presumed != fewer.Presumed:
		key = "range.equal.presumed"
	case more.Breaches() == fewer.Breaches():
		key = "range.equal"
	case more.Breaches()-more.Presumed <= fewer.Breaches()-fewer.Presumed:
		key = "range.presumed"
	case fired(more.Size) < fired(fewer.Size):
		key = "range.split"
	case fewer.Breaches() == 0:
		key = "range.only"
	}
	return p.l.say(key, "party", p.l.party(more.Party), "name", p.l.party(fewer.Party))
}

// fired counts rounds and strikes, without other acts such as occupations.
func fired(s events.Size) int { return s.Rounds + s.Strikes }

// Change describes the trend in breaches since the previous period, and that in rounds and strikes if it differs.
func (p *period) Change() string {
	t := p.Trend
	if t == nil && p.Since <= p.ChartStart() {
		return p.l.Text("known.notrend")
	} else if t == nil {
		return p.l.say("range.young", "day", p.l.date("long", p.Since))
	}
	both := func(t events.Totals) int { return fired(t.Parties[0].Size) + fired(t.Parties[1].Size) }
	way := direction(t.Now.Breaches(), t.Before.Breaches())
	text := p.l.say("range."+way, "a", t.Now.Breaches(), "b", t.Before.Breaches(), "n", t.Days)
	if direction(both(t.Now), both(t.Before)) != way {
		text += " " + p.l.say("trend.size", "a", both(t.Now), "b", both(t.Before))
	}
	return text
}

// PartyTrends compares each party's last two weeks.
func (p *period) PartyTrends() (sentences []string) {
	for i, now := range p.Trend.Now.Parties {
		before := p.Trend.Before.Parties[i]
		text := p.l.say("trend."+direction(now.Breaches(), before.Breaches()), "party", p.l.party(now.Party),
			"a", p.l.say("size.breaches", "n", now.Breaches()), "b", before.Breaches())
		if fired(now.Size) != now.Breaches() || fired(before.Size) != before.Breaches() {
			text += " " + p.l.say("trend.size", "a", fired(now.Size), "b", fired(before.Size))
		}
		sentences = append(sentences, text)
	}
	return sentences
}

// Halves names the two periods in the chart of a range.
func (p *period) Halves() [2]string {
	return [2]string{p.linkTo(addDays(p.FirstDay(), -1)).Name, p.linkTo(p.ChartEnd()).Name}
}
