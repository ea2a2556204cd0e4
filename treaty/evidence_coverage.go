package treaty

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Coverage is what a nation says of one UTC day: for fire of a class, and each piece of the contact line, in how many
// of 24 hours it would have been found wherever in that piece it came from. It says never which hours: holes repeat,
// and that would be a timetable for shooting.
//
// It is filed as a remark, which has no effect on the tally, so a ledger may have it under any accord, and programs
// that do not know it show its text:
//
//	COVERAGE 2026-12-20 MORTAR
//	12*24 1*20 87*0
//
// which is 12 pieces covered for 24 hours, one for 20 and 87 never.
//
// Under rules 2 a further remark says in how many hours fire was too dense to judge somewhere in each piece. Those
// hours are never covered:
//
//	COVERAGE 2026-12-20 TOO_DENSE
//	12*0 1*4 87*0
type Coverage struct {
	Day   Time // its beginning
	Class EventClass
	Hours []uint8 // by piece, from the beginning of the lines in force when the day ended
	// TooDense means that Hours are those in which fire was too dense to judge. Class is then 0.
	TooDense bool
}

// tooDense stands in a remark in place of a class.
const tooDense = "TOO_DENSE"

const (
	// CoverageKmMm is the length for which coverage is computed, CoveragePieceMm that of the pieces of which is spoken:
	// in one so long it does not show where a sensor is missing.
	CoverageKmMm    = int64(1_000_000)
	CoveragePieceMm = 10 * CoverageKmMm
	// CoverageDelay is how long after the end of a day it may be spoken of.
	CoverageDelay = 24 * time.Hour
	// CoverageDay is how long a day is.
	CoverageDay = 24 * time.Hour
	// maxPieces bounds the text: 4,000 km, where no two pieces are alike, are MaxText.
	maxPieces = 400
)

// DayOf is the beginning of the UTC day of a time.
func DayOf(t Time) Time { return t - t%Time(CoverageDay) }

// Date is the UTC day of a time, such as 2026-12-20.
func (t Time) Date() string { return t.Std().Format(time.DateOnly) }

// CoverageAbout is what all remarks on the coverage of a day are about, so that they are found together.
func CoverageAbout(day Time) Hash { return HashOf([]byte("coverage " + day.Date())) }

// CoverageStops are the middles of the kilometres of which a day's coverage speaks: along the lines in force when it
// ended, 4,000 km at most.
func (a *Accord) CoverageStops(day Time) []Stop {
	stops := a.stops(CoverageKmMm, day.Add(CoverageDay-1))
	return stops[:min(len(stops), maxPieces*int(CoveragePieceMm/CoverageKmMm))]
}

// CoveragePieces is how many pieces these kilometres make.
func (a *Accord) CoveragePieces(day Time) int {
	const km = int(CoveragePieceMm / CoverageKmMm)
	return (len(a.CoverageStops(day)) + km - 1) / km
}

// Due is when it may be filed first.
func (c *Coverage) Due() Time { return c.Day.Add(CoverageDay + CoverageDelay) }

// Remark is how a nation says it.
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

// ReadCoverage reads a record as one on a day's coverage; false where it is none, is not in the one form that Remark
// writes, or was signed before it was due.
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

// CountCoverage is in how many hours of a day fire of a class would have been found in each piece of the line, as far
// as a quorum of nations say so. Of one nation's records the largest number counts for each piece, so that their order
// does not matter. It does not verify signatures.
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
	said := make([][]uint8, n.Accord.CoveragePieces(day)) // by piece, then nation
	for i := range said {
		said[i] = make([]uint8, n.N)
	}
	for _, r := range records {
		c, ok := ReadCoverage(r)
		nation := n.Index(r.Nation)
		if !ok || nation < 0 || c.Day != day || !wanted(c) || len(c.Hours) != len(said) {
			continue
		}
		for i, h := range c.Hours {
			said[i][nation] = max(said[i][nation], h)
		}
	}
	out := make([]uint8, len(said))
	for i, by := range said {
		slices.Sort(by)
		out[i] = by[n.N-n.Q]
	}
	return out
}
