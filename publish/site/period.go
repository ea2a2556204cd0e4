package site

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

// period presents a day, a month or any range of days.
type period struct {
	*report.PeriodSummary
	l       *locale
	IsMonth bool
	Length  int // in days; set only for a range
	// A day's page adds its report, and a month's page its tables.
	Notes    []string
	Sections []report.Section
	Tables   []monthTable
	// Today's page adds the open inquiries.
	Inquiries []view.Inquiry

	sums *report.Days
}

func startOf(date string) treaty.Time {
	day, _ := report.ParseDay(date) // cannot fail, because a node has formatted the date
	return treaty.TimeOf(day)
}

// Home returns today's page.
func (b *Builder) Home(r *Request) (*Page, error) {
	front, err := b.Today(r.Context, r.Lang)
	if errors.Is(err, view.ErrNothingFinal) {
		p := Page{Title: r.Lang.Text("today"), Description: r.Lang.Text("list.empty"), Section: "today", Live: true}
		return b.in(r.Lang).page(p, "message", p)
	}
	open, errOpen := b.views.Inquiries(treaty.InquiryOpen, firstPage(3))
	if err := errors.Join(err, errOpen); err != nil {
		return nil, err
	}
	p := &period{PeriodSummary: front, l: b.in(r.Lang), Inquiries: open.Inquiries}
	return b.citable(r, p.page("today"), "day", p)
}

// Day returns the page of a day, by default today, with its report.
func (b *Builder) Day(r *Request) (*Page, error) {
	day, err := report.ParseDay(cmp.Or(r.argument(), b.now().Date()))
	if err != nil {
		return nil, mistake{key: "mistake.date"}
	}
	// Redirect only /day/ to the earlier accord. For /report/, package accordmux tries the other accords by itself.
	from := treaty.TimeOf(day)
	if strings.HasPrefix(r.Path, "day/") && b.precedesAccord(r.Context, from, from.Add(oneDay)) {
		return r.under(b.Net.Accord.Follows), nil
	}
	daily, err := b.Report(r.Context, day, r.Lang)
	if err != nil {
		return nil, err
	}
	return b.in(r.Lang).report(daily)
}

// precedesAccord reports whether the whole days in [from, until) are left to an earlier accord's site. They must have
// ended before this accord began, and this node must have an earlier log that knows all their events.
func (b *Builder) precedesAccord(ctx context.Context, from, until treaty.Time) bool {
	since, _, err := b.views.RecordStart()
	return err == nil && since < until && until <= b.Net.Accord.Founded && !b.views.AddsToPrevious(ctx, from, until)
}

func (l *locale) report(daily *report.Report) (*Page, error) {
	_, notes := daily.Heading(l.Catalogue)
	p := &period{PeriodSummary: daily.Front, l: l, Notes: notes, Sections: daily.Sections(l.Catalogue)}
	page := p.page("month")
	page.Live, page.Checkpoint = false, Checkpoint{daily.Size, daily.Root, daily.LedgerTime}
	return l.page(page, "day", p)
}

// WriteReport returns a daily report as a file in one of report.Formats.
func WriteReport(daily *report.Report, lang *messages.Catalogue, format, node string) ([]byte, error) {
	if format != "html" {
		return daily.Write(lang, format)
	}
	net, err := treaty.NewNetwork(daily.Accord)
	if err != nil {
		return nil, err
	}
	site := &Site{Net: net}
	p, err := site.in(lang).report(daily)
	if err != nil {
		return nil, err
	}
	return site.Render(FileRequest(lang, node, "day/"+daily.Day), p)
}

// periodOf returns the day, month or range that a query names, or else today.
func (b *Builder) periodOf(r *Request) (*period, error) {
	if r.Query.Has("from") || r.Query.Has("until") {
		return b.rangeOf(r)
	}
	if r.Query.Has("month") {
		return b.month(r.Context, r.Lang, r.Query.Get("month"))
	}
	if !r.Query.Has("day") {
		front, err := b.Today(r.Context, r.Lang)
		return &period{PeriodSummary: front, l: b.in(r.Lang)}, err
	}
	day, err := report.ParseDay(r.Query.Get("day"))
	if err != nil {
		return nil, mistake{key: "mistake.date"}
	}
	front, _, err := b.front(r.Context, r.Lang, treaty.TimeOf(day), treaty.TimeOf(day).Add(oneDay), report.FrontDays)
	return &period{PeriodSummary: front, l: b.in(r.Lang)}, err
}

// Embed returns the chart or the map of a period, or the map of an event, for a frame on another site.
func (b *Builder) Embed(r *Request) (*Page, error) {
	build := b.embedPeriod
	switch figure := r.argument(); {
	case figure == "map" && r.Query.Has("event"):
		build = b.embedEvent
	case figure != "chart" && figure != "map" || r.Query.Has("event"):
		return nil, mistake{key: "mistake.address"}
	}
	page, err := build(r)
	if err == nil {
		page.Embedded, page.Live = true, false // a newspaper's readers need no live updates
	}
	return page, err
}

func (b *Builder) embedEvent(r *Request) (*Page, error) {
	id, err := b.eventInQuery(r)
	if err != nil {
		return nil, err
	}
	return b.event(r, id, "embed-event")
}

func (b *Builder) embedPeriod(r *Request) (*Page, error) {
	p, err := b.periodOf(r)
	if err != nil {
		return nil, err
	}
	return b.citable(r, p.page(""), "embed-"+r.argument(), p)
}

// eventInQuery returns the id, whole or abbreviated, in the parameter "event".
func (b *Builder) eventInQuery(r *Request) (treaty.Hash, error) {
	id, err := b.views.ExpandID(r.Query.Get("event"), index.Verdicts|index.Incidents)
	if err == nil && id.IsZero() {
		if id, err = treaty.ParseHash(r.Query.Get("event")); err != nil {
			return id, view.InvalidError("event is not an id: use 64 hexadecimal characters")
		}
	}
	return id, err
}

func (p *period) page(section string) Page {
	var sentences []string
	for _, party := range p.PartyTotals() {
		sentences = append(sentences, report.PartyTotal(p.l.Catalogue, p.l.accord, party)+".")
	}
	sentences = append(sentences, p.Reservations(), p.briefCorrections(), report.HarmSentence(p.l.Catalogue, &p.Totals.Harm))
	page := Page{
		Title: cmp.Or(p.graveAttack(), p.Headline()) + " · " + p.Dateline(), Section: section,
		Live:        p.Until != 0 && p.IsDay(),
		Description: strings.Join(strings.Fields(strings.Join(sentences, " ")), " "),
		Permalink:   p.linkTo(startOf(p.Day)).Path, Filter: p.Filter(),
	}
	page.Subject = strings.Replace(page.Permalink, "/", "=", 1)
	if p.Length > 0 {
		page.Subject = page.Filter
	}
	return page
}

// Dates returns the form for another period.
func (p *period) Dates() dateForm { return dateForm{From: p.FirstDay().Date(), Until: p.Day} }

// Filter returns the query that selects the period's events.
func (p *period) Filter() string { return "from=" + p.FirstDay().Date() + "&until=" + p.Day }

// Link returns a link to the period's events that also match some parameters.
func (p *period) Link(pairs ...any) string { return p.l.link("events?"+p.Filter(), pairs...) }

// IsDay reports whether the page is that of a single day.
func (p *period) IsDay() bool { return !p.IsMonth && p.Length == 0 }

// FirstDay returns the start of the period.
func (p *period) FirstDay() treaty.Time {
	if p.IsMonth {
		return startOf(p.Day[:len("2006-01")] + "-01")
	}
	return addDays(startOf(p.Day), 1-max(1, p.Length))
}

func addDays(t treaty.Time, days int) treaty.Time { return t.Add(time.Duration(days) * oneDay) }

type namedPath struct{ Name, Path string }

// linkTo returns a link to the period of the same kind that ends with a day, or to that day's month.
func (p *period) linkTo(day treaty.Time) *namedPath {
	switch first := addDays(day, 1-p.Length); {
	case p.IsMonth:
		return &namedPath{p.l.date("month", day), "month/" + day.Std().Format("2006-01")}
	case p.Length > 0:
		return &namedPath{p.l.dates("short", first, day), "period?from=" + first.Date() + "&until=" + day.Date()}
	}
	return &namedPath{p.l.date("short", day), "day/" + day.Date()}
}

// Previous returns a link to the preceding day or month, or nil if that lies before the start of the node's ledgers.
func (p *period) Previous() *namedPath {
	if p.FirstDay() <= p.Since {
		return nil
	}
	return p.linkTo(p.FirstDay().Add(-oneDay))
}

// Next returns a link to the following day or month, or nil if that has not begun.
func (p *period) Next() *namedPath {
	if p.Until != 0 {
		return nil
	}
	return p.linkTo(addDays(startOf(p.Day), max(1, p.Length)))
}

// Dateline names the period.
func (p *period) Dateline() string {
	day := startOf(p.Day)
	name, until := p.l.date("long", day), p.Until.Std().Format("15:04")
	if p.IsMonth {
		name, until = p.l.date("month", day), p.l.date("short", day)+" "+until
	}
	if p.Length > 0 {
		name = p.l.dates("long", p.FirstDay(), day)
	}
	if p.Until == 0 {
		return name
	}
	return p.l.say("front.when", "day", name, "time", until)
}

func sum(counts [2]int) int { return counts[0] + counts[1] }

// dayTotal states the number of breaches on one day of the chart, and the rounds and strikes in them.
func (p *period) dayTotal(i int) string {
	if text := report.NoBreachHeadline(p.l.Catalogue, p.l.accord, p.known(i)); text != "" && sum(p.Days[i]) == 0 {
		return text
	}
	return report.WithSize(p.l.Catalogue, p.l.Number(int64(sum(p.Days[i]))), p.daySize(i))
}

// known returns what else is known of one day of the chart.
func (p *period) known(i int) events.PeriodCoverage {
	if i >= len(p.Known) {
		return events.PeriodCoverage{}
	}
	return p.Known[i]
}

// PartyTotals returns both parties' totals, or nil if they are zero because nobody was watching.
func (p *period) PartyTotals() []events.PartyTotals {
	if p.Totals.IsBlank() && p.Totals.Breaches() == 0 {
		return nil
	}
	return p.Totals.Parties[:]
}

// Reservations returns what must stand beside the totals.
func (p *period) Reservations() string {
	return report.Reservations(p.l.Catalogue, p.l.accord, p.Totals)
}

// daySize returns the size of both parties' breaches on one day of the chart.
func (p *period) daySize(i int) events.Size { return p.Sizes[i][0].Plus(p.Sizes[i][1]) }

// Correction says whose totals include a breach that has lost its sources.
func (p *period) Correction() string { return p.UnsourcedNote(p.l.Catalogue, p.l.accord) }

// Earlier says whom the corrections on the chart's earlier days have cleared.
func (p *period) Earlier() string { return p.EarlierNote(p.l.Catalogue, p.l.accord) }

// briefCorrections states the latest correction for each party, for a text that is read without its page.
func (p *period) briefCorrections() string {
	return report.CorrectionsText(p.l.Catalogue, p.l.accord, p.LatestCorrections(0)) + " " + p.Correction()
}

// Others returns the counts of the events that are not breaches.
func (p *period) Others() []report.OtherCount { return p.OtherCounts(p.l.Catalogue, p.l.accord) }

// Gaps describes where fire could have gone undetected.
func (p *period) Gaps() string {
	if gaps := report.Gaps(p.l.Catalogue, p.Totals.PeriodCoverage); gaps != "" {
		return gaps
	}
	if p.Unheard == nil {
		return p.l.Text("today.heard.none")
	}
	key := "front.all.gaps"
	if p.Unheard.Km == 0 {
		key = "front.all.heard"
	}
	return p.l.say(key, "day", p.l.date("long", startOf(p.Unheard.Day)), "km", p.Unheard.Km)
}

// Linked returns up to `limit` villages, each with a link to the period's events around it.
func (p *period) Linked(villages []report.Village, limit int) []report.Village {
	villages = slices.Clone(villages[:min(len(villages), limit)])
	for i, v := range villages {
		villages[i].Link = p.Link("near", near(v.Lat, v.Lon))
	}
	return villages
}

// Map returns the map of the places that the period's rounds and strikes hit.
func (p *period) Map() *report.Overview {
	m := p.l.newMap(cmp.Or(p.Until, startOf(p.Day).Add(oneDay)-1))
	m.Villages = p.Linked(p.Landings, len(p.Landings))
	for i := range m.Villages {
		m.Villages[i].Count = m.Villages[i].Acts
	}
	for _, x := range p.Attacks {
		m.Attacks = append(m.Attacks, x.Symbol)
	}
	if p.Unheard != nil && p.IsDay() {
		m.Hatched = p.Unheard.Paths
	}
	m.Annotate(p.l.Catalogue, p.PeriodSummary)
	return m
}
