package treaty

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Coverage is a nation's report on one UTC day. For each 10 km piece of the contact line, it gives the number of hours
// in which fire of one class would have been detected anywhere in that piece. It never says which hours those were:
// gaps in coverage recur, so their times would tell a party when to fire unobserved.
//
// The report is filed as a Remark (a free-text record), which does not affect the tally. So it is valid under any
// accord, and older programs show its text:
//
//	COVERAGE 2026-12-20 MORTAR
//	12*24 1*20 87*0
//
// This means 12 pieces covered for 24 hours, one for 20 hours, and 87 never.
//
// Under rules 2 a further remark gives the number of hours in which fire was too dense to judge somewhere in each
// piece. Those hours never count as covered:
//
//	COVERAGE 2026-12-20 TOO_DENSE
//	12*0 1*4 87*0
type Coverage struct {
	Day   Time // the start of the day
	Class EventClass
	Hours []uint8 // hours for each 10 km piece, in order along the lines in force at the day's end
	// TooDense means that the field Hours counts the hours with too much fire at once to judge, instead of the covered
	// hours. Class is then 0.
	TooDense bool
}

// tooDense stands in place of the class name in the text of a report with Coverage.TooDense.
const tooDense = "TOO_DENSE"

const (
	// CoverageKmMm is the spacing of the points along the line at which coverage is computed. CoveragePieceMm is the
	// length of a piece: a section of the line for which a report gives one number. A piece is long enough that the
	// report does not reveal where a single sensor is missing.
	CoverageKmMm    = int64(1_000_000)
	CoveragePieceMm = 10 * CoverageKmMm
	// CoverageDelay is the time from the end of a day until its coverage may be filed.
	CoverageDelay = 24 * time.Hour
	// CoverageDay is the period that one report covers.
	CoverageDay = 24 * time.Hour
	// maxPieces limits a report to 400 pieces of 10 km, or 4,000 km of line. The report's text then fits in MaxText,
	// even if every piece has a different number of covered hours than the previous one.
	maxPieces = 400
)

// DayOf returns the start of the UTC day that contains t.
func DayOf(t Time) Time { return t - t%Time(CoverageDay) }

// Date returns the UTC date of t, such as 2026-12-20.
func (t Time) Date() string { return t.Std().Format(time.DateOnly) }

// CoverageAbout returns the subject under which a day's coverage reports are filed. A report is stored as a Remark (a
// free-text record), and the index lists all remarks with one subject (Remark.About) together.
func CoverageAbout(day Time) Hash { return HashOf([]byte("coverage " + day.Date())) }

// CoverageStops returns the points at which a day's coverage is computed: the midpoint of each kilometre of the lines
// in force at the day's end, up to 4,000 km.
func (a *Accord) CoverageStops(day Time) []Stop {
	stops := a.stops(CoverageKmMm, day.Add(CoverageDay-1))
	return stops[:min(len(stops), maxPieces*int(CoveragePieceMm/CoverageKmMm))]
}

// CoveragePieces returns the number of 10 km pieces of line in a day's coverage report.
func (a *Accord) CoveragePieces(day Time) int {
	const km = int(CoveragePieceMm / CoverageKmMm)
	return (len(a.CoverageStops(day)) + km - 1) / km
}

// Due returns the earliest time at which the report may be filed.
func (c *Coverage) Due() Time { return c.Day.Add(CoverageDay + CoverageDelay) }

// Remark returns the report as a Remark, the free-text record in which a nation files it.
func (c *Coverage) Remark() *Remark {
	var b strings.Builder
	subject := tooDense
	if !c.TooDense {
		subject = c.Class.String()
	}
	fmt.Fprintf(&b, "COVERAGE %s %s\n", c.Day.Date(), subject)
	for i := 0; i < len(c.Hours); {
		k := i + 1
		for k < len(c.Hours) && c.Hours[k] == c.Hours[i] {
			k++
		}
		if i > 0 {
			b.WriteByte(' ')
		}
		fmt.Fprintf(&b, "%d*%d", k-i, c.Hours[i])
		i = k
	}
	return &Remark{About: CoverageAbout(c.Day), Text: b.String()}
}

// ReadCoverage parses the coverage report in a record. It reports false if the record has no report, if the text
// differs from the output of Coverage.Remark, or if the record was signed before Coverage.Due.
func ReadCoverage(r *Record) (*Coverage, bool) {
	if r.Remark == nil || len(r.Remark.Text) > MaxText {
		return nil, false
	}
	head, rows, _ := strings.Cut(r.Remark.Text, "\n")
	f := strings.Fields(head)
	if len(f) != 3 || f[0] != "COVERAGE" {
		return nil, false
	}
	day, err := time.Parse(time.DateOnly, f[1])
	if err != nil {
		return nil, false
	}
	c := &Coverage{Day: TimeOf(day), TooDense: f[2] == tooDense}
	if !c.TooDense && c.Class.UnmarshalText([]byte(f[2])) != nil {
		return nil, false
	}
	for _, row := range strings.Fields(rows) {
		times, hours, _ := strings.Cut(row, "*")
		n, err1 := strconv.ParseUint(times, 10, 16)
		h, err2 := strconv.ParseUint(hours, 10, 8)
		if err1 != nil || err2 != nil || h > 24 || len(c.Hours)+int(n) > maxPieces {
			return nil, false
		}
		c.Hours = append(c.Hours, slices.Repeat([]uint8{uint8(h)}, int(n))...)
	}
	return c, r.Time >= c.Due() && *r.Remark == *c.Remark()
}

// CountCoverage combines the nations' reports for a day and class. For each 10 km piece of the line, it returns the
// largest number h such that a quorum of nations report at least h covered hours. If a nation filed several reports,
// the highest of its numbers is used, so the order of the records does not matter. CountCoverage does not verify
// signatures.
func (n *Network) CountCoverage(day Time, class EventClass, records []*Record) []uint8 {
	return n.countHours(day, records, func(c *Coverage) bool { return !c.TooDense && c.Class == class })
}

// CountTooDense is like CountCoverage, but counts the hours with too much fire at once to judge. It returns nil if the
// result is 0 for every 10 km piece of the line.
func (n *Network) CountTooDense(day Time, records []*Record) (out []int) {
	hours := n.countHours(day, records, func(c *Coverage) bool { return c.TooDense })
	if !n.Accord.Policy.ReportsDenseFire() || len(hours) == 0 || slices.Max(hours) == 0 {
		return nil
	}
	for _, h := range hours {
		out = append(out, int(h))
	}
	return out
}

func (n *Network) countHours(day Time, records []*Record, wanted func(*Coverage) bool) []uint8 {
	reported := make([][]uint8, n.Accord.CoveragePieces(day)) // reported hours, by 10 km piece, then by nation
	for i := range reported {
		reported[i] = make([]uint8, n.N)
	}
	for _, r := range records {
		c, ok := ReadCoverage(r)
		nation := n.Index(r.Nation)
		if !ok || nation < 0 || c.Day != day || !wanted(c) || len(c.Hours) != len(reported) {
			continue
		}
		for i, h := range c.Hours {
			reported[i][nation] = max(reported[i][nation], h)
		}
	}
	out := make([]uint8, len(reported))
	for i, by := range reported {
		slices.Sort(by)
		out[i] = by[n.N-n.Q]
	}
	return out
}
