package page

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
	Labelled   bool // there is room for Total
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

// Bars returns a bar for each day of the record. Earlier days have none, since nobody counted then.
func (p *period) Bars() (bars []bar) {
	tallest := slices.MaxFunc(p.Days, func(a, b [2]int) int { return sum(a) - sum(b) })
	most, width := max(1, sum(tallest)), 100/float32(len(p.Days))
	for i, counts := range p.Days {
		b := bar{
			Day: p.ChartStart().Add(time.Duration(i) * oneDay), X: float32(i) * width, Width: width, Top: chartBottom,
			Total: sum(counts), Labelled: len(p.Days) <= 16 || i == slices.Index(p.Days, tallest),
		}
		for party, presumed := range p.Presumed[i] {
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

// KindWidth returns the length in pixels of a bar in the table of weapons.
func (p *period) KindWidth(n int) int {
	most := 1
	for _, k := range p.Kinds {
		most = max(most, k.Counts[0], k.Counts[1])
	}
	return (85*n + most - 1) / most
}
