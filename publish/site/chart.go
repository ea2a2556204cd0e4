package site

import (
	"slices"
	"time"

	"truceline/treaty"
)

// chartBottom is the baseline of the bars, and chartTallest the height of the tallest, in pixels.
const chartBottom, chartTallest = 130, 108

// bar is one day of the chart. X and Width are percentages, so that the chart's text does not shrink with the screen.
type bar struct {
	Day        treaty.Time
	X, Width   float32
	Top, Total int
	Title      string // the tooltip, which also states the breaches
	AtLeast    bool   // Total may be too low
	Labelled   bool   // there is room for Total, and a Total of zero means a quiet day
	Unwatched  int    // the height of the grey band that shows the share of the day that was not monitored
	Parts      []barPart
}

type barPart struct {
	Y, Height, Party int
	Presumed         bool
}

// ChartStart returns the first day of the chart.
func (p *period) ChartStart() treaty.Time {
	return startOf(p.Day).Add(-time.Duration(len(p.Days)-1) * oneDay)
}

// ChartEnd returns the last day of the chart.
func (p *period) ChartEnd() treaty.Time { return startOf(p.Day) }

// acts returns each party's rounds and strikes on each day, and how many of them are only presumed to be
// the party's.
func (p *period) acts() (days, presumed [][2]int) {
	for _, sizes := range p.Sizes {
		days = append(days, [2]int{fired(sizes[0]), fired(sizes[1])})
	}
	return days, p.PresumedActs
}

// Bars returns a bar for each day since the ledger began. Earlier days have no bar, since no data exists for them.
func (p *period) Bars() (bars []bar) {
	days, presumedActs := p.acts()
	tallest := slices.MaxFunc(days, func(a, b [2]int) int { return sum(a) - sum(b) })
	most, width := max(1, sum(tallest)), 100/float32(len(days))
	fit := len(days) <= 16 && most < 1000 // wider numbers would overlap on a phone
	for i, counts := range days {
		b := bar{
			Day: p.ChartStart().Add(time.Duration(i) * oneDay), X: float32(i) * width, Width: width, Top: chartBottom,
			Total: sum(counts), Title: p.dayTotal(i), Labelled: fit || i == slices.Index(days, tallest),
		}
		b.AtLeast = b.Total > 0 && p.daySize(i).AtLeast != ""
		k := p.known(i)
		b.Labelled = b.Labelled && (b.Total > 0 || k.IsWhole())
		b.Unwatched = (k.Hours - k.Watched()) * chartBottom / 24
		for party, presumed := range presumedActs[i] {
			for k, n := range [...]int{counts[party] - presumed, presumed} {
				if height := (n*chartTallest + most - 1) / most; height > 0 {
					b.Top -= height
					b.Parts = append(b.Parts, barPart{b.Top, height, party, k == 1})
				}
			}
		}
		if b.Day >= treaty.DayOf(p.Since) || b.Total > 0 {
			bars = append(bars, b)
		}
	}
	return bars
}

// HasChart reports whether the chart has something to compare: at least two days with fire.
func (p *period) HasChart() bool {
	return len(slices.DeleteFunc(p.Bars(), func(b bar) bool { return b.Total == 0 })) > 1
}

// HasUnwatched reports whether the chart shows time that was not monitored.
func (p *period) HasUnwatched() bool {
	return slices.ContainsFunc(p.Bars(), func(b bar) bool { return b.Unwatched > 0 })
}
