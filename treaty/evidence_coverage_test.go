package treaty_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// coverageDay is a day after the test accords' founding, and coverageDue the time at which its report is due.
var (
	coverageDay = treaty.DayOf(treatytest.Founded) + treaty.Time(treaty.CoverageDay)
	coverageDue = coverageDay.Add(48 * time.Hour)
)

// covering returns a nation's signed report of mortar coverage on coverageDay.
func covering(t *testing.T, f *treatytest.Fixture, k treaty.Nation, at treaty.Time, hours []uint8) *treaty.Record {
	t.Helper()
	c := &treaty.Coverage{Day: coverageDay, Class: treaty.ClassMortar, Hours: hours}
	r, err := f.Signers[k].SignRecord(1, at, c.Remark())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// Would catch f liars who can raise or lower the counted coverage, with any number of reports in any order.
func TestLiarsDoNotChangeCoverage(t *testing.T) {
	rng := rand.New(rand.NewPCG(36, 1))
	for _, n := range []int{4, 5, 6, 7, 35} {
		f := treatytest.New(n)
		pieces := f.Net.Accord.CoveragePieces(coverageDay)
		if pieces != 15 { // 149 km
			t.Fatalf("%d pieces", pieces)
		}
		for range 20 {
			truth := make([]uint8, pieces)
			for i := range truth {
				truth[i] = uint8(rng.IntN(25))
			}
			var records []*treaty.Record
			for i, k := range f.Net.Nations() {
				if i >= f.Net.F {
					records = append(records, covering(t, f, k, coverageDue, truth))
					continue
				}
				for range rng.IntN(3) { // a liar files up to two reports
					lie := make([]uint8, pieces)
					for i := range lie {
						lie[i] = uint8(rng.IntN(25))
					}
					records = append(records, covering(t, f, k, coverageDue, lie))
				}
			}
			rng.Shuffle(len(records), func(i, j int) { records[i], records[j] = records[j], records[i] })
			if got := f.Net.CountCoverage(coverageDay, treaty.ClassMortar, records); !slices.Equal(got, truth) {
				t.Fatalf("%d nations: %v, want %v", n, got, truth)
			}
		}
		all := slices.Repeat([]uint8{24}, pieces)
		var few []*treaty.Record
		for _, k := range f.Net.Nations()[:f.Net.Q-1] {
			few = append(few, covering(t, f, k, coverageDue, all))
		}
		if got := f.Net.CountCoverage(coverageDay, treaty.ClassMortar, few); slices.Max(got) != 0 {
			t.Errorf("%d of %d nations, fewer than a quorum, make %v", len(few), n, got)
		}
	}
}

// Would catch a report that counts although it was signed too early, or is not in canonical form.
func TestOnlyCoverageIsRead(t *testing.T) {
	f := treatytest.New(4)
	hours := []uint8{24, 24, 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 24}
	r := covering(t, f, "BEL", coverageDue, hours)
	if want := "COVERAGE " + coverageDay.Date() + " MORTAR\n2*24 1*3 11*0 1*24"; r.Remark.Text != want {
		t.Errorf("it says %q, want %q", r.Remark.Text, want)
	}
	if c, ok := treaty.ReadCoverage(r); !ok || !slices.Equal(c.Hours, hours) || c.Class != treaty.ClassMortar ||
		c.Day != coverageDay {
		t.Errorf("read as %+v, %v", c, ok)
	}
	if _, ok := treaty.ReadCoverage(covering(t, f, "BEL", coverageDue-1, hours)); ok {
		t.Error("it is read before the day is long over")
	}
	about := treaty.CoverageAbout(coverageDay)
	day := "COVERAGE " + coverageDay.Date()
	for _, m := range []treaty.Remark{
		{Text: r.Remark.Text},
		{About: about, Text: "the sensors cover all"},
		{About: about, Text: day},
		{About: about, Text: day + " MORTARS\n1*24"},
		{About: about, Text: day + " MORTAR\n1*25"},
		{About: about, Text: day + " MORTAR\n1*24 1*24"},
		{About: about, Text: day + " MORTAR\n0*24"},
		{About: about, Text: day + " MORTAR\n65535*1 65535*1"},
		{About: about, Text: day + " MORTAR\n-1*1"},
		{About: about, Text: strings.Replace(r.Remark.Text, "-", "", 1)},
	} {
		r, err := f.Signers["BEL"].SignRecord(1, coverageDue, &m)
		if err != nil {
			t.Fatal(err)
		}
		if c, ok := treaty.ReadCoverage(r); ok {
			t.Errorf("%q is read as %+v", m.Text, c)
		}
	}
	longest := make([]uint8, 400)
	for i := range longest {
		longest[i] = uint8(10 + i%2)
	}
	if m := (&treaty.Coverage{
		Day: coverageDay, Class: treaty.ClassProjectile,
		Hours: longest,
	}).Remark(); m.Check() != nil {
		t.Errorf("the longest is %d bytes: %v", len(m.Text), m.Check())
	}
}

// Would catch a Stop.Beside that disagrees with floating-point geometry, or is on the wrong side of the line.
func TestStopsBesideTheLine(t *testing.T) {
	a := treatytest.Accord(4, nil) // along 48 degrees north, the first party to the north
	stops := a.CoverageStops(coverageDay)
	if len(stops) != 149 {
		t.Fatalf("%d km", len(stops))
	}
	for i, s := range stops {
		if i > 0 && math.Abs(metres(stops[i-1].At, s.At)-1000) > 2 {
			t.Fatalf("km %d is %.0f m from the one before", i, metres(stops[i-1].At, s.At))
		}
		left, right := s.Beside(4_000_000), s.Beside(-250_000)
		if left.LatE7 <= 48e7 || math.Abs(metres(s.At, left)-4000) > 8 || right.LatE7 >= 48e7 ||
			math.Abs(metres(s.At, right)-250) > 1 {
			t.Fatalf("beside km %d: %v and %v", i, left, right)
		}
	}
	if n := len(a.CoverageStops(treatytest.Founded - treaty.Time(48*time.Hour))); n != 0 {
		t.Errorf("%d km before there was a line", n)
	}
}
