package site

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/view"
	"truceline/treaty"
)

type monthTable struct {
	Title, Column string // message keys
	Rows          []monthRow
}

// monthRow counts the events of a day or a stretch.
type monthRow struct {
	namedPath
	events.Totals
	hours []int // the hours of coverage, for each day with reports and each 10 km piece of the line
}

// Coverage returns the share of the hours in which artillery would have been detected.
func (r monthRow) Coverage() string {
	if len(r.hours) == 0 {
		return "–"
	}
	total := 0
	for _, hours := range r.hours {
		total += hours
	}
	return fmt.Sprint(100*total/(24*len(r.hours)), "\u00a0%")
}

// month summarizes a month such as 2026-12, or the current one if name is empty.
func (b *Builder) month(ctx context.Context, lang *messages.Catalogue, name string) (*period, error) {
	first, err := time.Parse("2006-01", cmp.Or(name, b.now().Std().Format("2006-01")))
	if err != nil || first.Year() < 1970 || first.Year() > 2200 {
		return nil, mistake{key: "mistake.month"}
	}
	from := treaty.TimeOf(first)
	until := min(treaty.TimeOf(first.AddDate(0, 1, 0)), treaty.DayOf(b.now()).Add(oneDay))
	front, sums, err := b.front(ctx, lang, from, until, int(until.Sub(from)/oneDay))
	return &period{PeriodSummary: front, l: b.in(lang), IsMonth: true, sums: sums}, err
}

// Month returns the page of a month.
func (b *Builder) Month(r *Request) (*Page, error) {
	p, err := b.month(r.Context, r.Lang, r.argument())
	if err != nil {
		return nil, err
	}
	return b.withTables(r, p, "month")
}

// withTables renders the page of a month or a range, with its breaches by stretch and by day.
func (b *Builder) withTables(r *Request, p *period, section string) (*Page, error) {
	if p.Until == 0 && b.precedesAccord(r.Context, p.FirstDay(), p.ChartEnd().Add(oneDay)) {
		return r.under(b.Net.Accord.Follows), nil
	}
	a, byStretch, end := p.l.accord, p.sums.Stretches, p.ChartEnd().Add(oneDay)
	unjudged, err := b.views.Unjudged(p.FirstDay(), end)
	if err != nil {
		return nil, err
	}
	measure := func(t events.Totals, from, until treaty.Time) events.Totals {
		return unjudged.Qualify(a, t, nil, from, until)
	}
	var days, stretches []monthRow
	for i, s := range a.Stretches {
		name := namedPath{Name: a.StretchName(r.Lang.Code, s.ID)}
		stretches = append(stretches, monthRow{name, measure(byStretch[i], p.FirstDay(), end), nil})
	}
	whole := monthRow{namedPath{Name: r.Lang.Text("report.line")}, *p.Totals, nil}
	for _, bar := range slices.Backward(p.Bars()) {
		if bar.Day < p.FirstDay() {
			break
		}
		hours, err := artilleryHours(b.views, bar.Day)
		if err != nil {
			return nil, err
		}
		name := namedPath{p.l.date("short", bar.Day), "day/" + bar.Day.Date()}
		row := monthRow{name, measure(p.sums.Breaches(bar.Day), bar.Day, bar.Day.Add(oneDay)), hours}
		row.PeriodCoverage = p.known(int(bar.Day.Sub(p.ChartStart()) / oneDay))
		days = append(days, row)
		whole.hours = append(whole.hours, hours...)
		if bar.Day < treaty.DayOf(a.Founded) {
			continue // the day's coverage refers to an earlier accord's line, which may differ
		}
		for i, s := range a.Stretches {
			end := min(int((s.ToMm-1)/treaty.CoveragePieceMm)+1, len(hours))
			stretches[i].hours = append(stretches[i].hours, hours[min(int(s.FromMm/treaty.CoveragePieceMm), end):end]...)
		}
	}
	if len(stretches) > 0 && byStretch[-1].Breaches() > 0 {
		name := namedPath{Name: r.Lang.Text("report.elsewhere")}
		stretches = append(stretches, monthRow{name, measure(byStretch[-1], p.FirstDay(), end), nil})
	}
	p.Tables = []monthTable{
		{"month.stretches", "report.stretch", append(stretches, whole)}, {"month.days", "filter.day", days},
	}
	return b.citable(r, p.page(section), "month", p)
}

// artilleryHours returns a day's hours of coverage for each 10 km piece of the line, or nil if no nation has reported.
func artilleryHours(r *view.Reader, day treaty.Time) (hours []int, err error) {
	if day < treaty.DayOf(r.Accord().Founded) && r.Previous != nil {
		err = r.Previous(func(previous *view.Reader) (err error) {
			hours, err = artilleryHours(previous, day)
			return err
		})
		return hours, err
	}
	classes, err := r.CoveredClasses(day, r.Index.Indexed())
	for _, c := range classes {
		if c.Class == treaty.ClassArtillery && c.Nations > 0 {
			hours = c.Hours
		}
	}
	return hours, err
}
