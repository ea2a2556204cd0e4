package treaty

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Coverage is a nation's report on one UTC day. For each piece of the contact line, it gives the number of hours in
// which fire of one class would have been detected anywhere in that piece. It never names the hours: gaps recur, so
// that would tell a party when to fire.
//
// It is filed as a remark, which does not affect the tally. So it is valid under any accord, and older programs show
// its text:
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
	Hours []uint8 // for each piece, in order along the lines in force at the day's end
	// TooDense means that Hours are those in which fire was too dense to judge. Class is then 0.
	TooDense bool
}

// tooDense replaces the class in the text of a remark on dense fire.
const tooDense = "TOO_DENSE"

const (
	// CoverageKmMm is the spacing at which coverage is computed. CoveragePieceMm is the length of a reported piece,
	// which is long enough to hide where a single sensor is missing.
	CoverageKmMm    = int64(1_000_000)
	CoveragePieceMm = 10 * CoverageKmMm
	// CoverageDelay is the time from the end of a day until its coverage may be filed.
	CoverageDelay = 24 * time.Hour
	// CoverageDay is the period that one report covers.
	CoverageDay = 24 * time.Hour
	// maxPieces limits a report to 4,000 km of line, whose text fits in MaxText even if all pieces differ.
	maxPieces = 400
)

// DayOf returns the start of the UTC day that contains t.
func DayOf(t Time) Time { return t - t%Time(CoverageDay) }

// Date returns the UTC date of t, such as 2026-12-20.
func (t Time) Date() string { return t.Std().Format(time.DateOnly) }

// CoverageAbout returns the value of Remark.About that all coverage reports of a day share, so that an index groups
// them.
func CoverageAbout(day Time) Hash { return HashOf([]byte("coverage " + day.Date())) }

// CoverageStops returns the points at which a day's coverage is computed: the midpoint of each kilometre of the lines
// in force at the day's end, up to 4,000 km.
func (a *Accord) CoverageStops(day Time) []Stop {
	stops := a.stops(CoverageKmMm, day.Add(CoverageDay-1))
	return stops[:min(len(stops), maxPieces*int(CoveragePieceMm/CoverageKmMm))]
}

// CoveragePieces returns the number of pieces in a day's coverage report.
func (a *Accord) CoveragePieces(day Time) int {
	const km = int(CoveragePieceMm / CoverageKmMm)
	return (len(a.CoverageStops(day)) + km - 1) / km
}

// Due returns the earliest time at which the report may be filed.
func (c *Coverage) Due() Time { return c.Day.Add(CoverageDay + CoverageDelay) }

// Remark returns the remark with which a nation files the report.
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

// ReadCoverage parses the coverage report in a record. It reports false if the record has none, if the text is not
// exactly as Remark writes it, or if the record was signed before the report was due.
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

// CountCoverage returns, for each piece of the line, the largest number of covered hours that a quorum of nations
// report for a day and class. If a nation filed several reports its maximum counts, so their order does not matter. It
// does not verify signatures.
func (n *Network) CountCoverage(day Time, class EventClass, records []*Record) []uint8 {
	return n.countHours(day, records, func(c *Coverage) bool { return !c.TooDense && c.Class == class })
}

// CountTooDense is like CountCoverage, for the hours in which fire was too dense to judge. It returns nil if a quorum
// finds none anywhere.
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
	reported := make([][]uint8, n.Accord.CoveragePieces(day)) // hours by piece, then by nation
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
