package casefile

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"math"
	"strings"
	"testing"

	"truceline/publish/maps/basemap"
	"truceline/treaty"
)

// caseAt returns a case file with one sensor of every kind that gives a direction, and with hostile names.
func caseAt(at treaty.Position) *File {
	near := func(east, north int64) treaty.Pose {
		return treaty.Pose{Position: treaty.Position{LatE7: at.LatE7 + north, LonE7: at.LonE7 + east}, SigmaMm: 3000}
	}
	angle := treaty.Angle{Urad: 1_000_000, SigmaUrad: 20_000}
	hostile := treaty.SensorID(`mic"><script>alert(1)</script>`)
	f := &File{
		Exercise: true, Proposed: treaty.Incident{Position: at, Time: 1, Class: treaty.ClassArtillery},
		Own: &treaty.Assessment{
			Finding: treaty.Breach, Party: "B", Clause: "1", Class: treaty.ClassArtillery, Position: at, Time: 1,
			Likelihood: 990_000,
			Covariance: treaty.Covariance{EE: 4e6, EN: 1e6, NN: 9e6}, Contributors: []treaty.Nation{"AUT"},
		},
		Parties: []treaty.PartyInfo{{Code: "A", Name: "North & <Co>"}, {Code: "B", Name: "South"}},
		Line:    []treaty.Position{near(-900_000, 50_000).Position, near(900_000, 60_000).Position}, LineSD: 50_000,
		Zones: []treaty.Zone{
			{
				ID: "z", Kind: treaty.ZoneBuffer,
				Ring: []treaty.Position{
					near(0, 0).Position, near(9000, 0).Position, near(0, 9000).Position,
					near(0, 0).Position,
				},
			},
			{ID: "band", Kind: treaty.ZoneWithdrawal, Band: &treaty.Band{ToMm: 1}},
			{
				ID: "strip", Kind: treaty.ZoneWithdrawal, Party: "B",
				Band: &treaty.Band{FromMm: 500_000, ToMm: 3_000_000},
			},
		},
	}
	for i, d := range []treaty.Detection{
		{Arrival: &treaty.Arrival{BackAzimuth: &angle}},
		{Bearing: &treaty.Bearing{Azimuth: angle}},
		{RangeBearing: &treaty.RangeBearing{Azimuth: angle, RangeMm: 3_000_000}},
		{Location: &treaty.Location{Position: at, Covariance: treaty.Covariance{EE: 1, NN: 1}}},
		{Trajectory: &treaty.Trajectory{Launch: &treaty.Location{
			Position:   at,
			Covariance: treaty.Covariance{EE: 1e9, NN: 1e9},
		}}},
		{Human: &treaty.HumanReport{Azimuth: &angle, Text: "<b>saw</b> & heard"}},
	} {
		d.Sensor, d.Pose = hostile, near(int64(i)*20_000, -int64(i)*10_000)
		f.Cited = append(f.Cited, CitedDetection{Nation: "AUT", Late: i == 1, Detection: &d})
	}
	f.Cited = append(f.Cited, CitedDetection{Nation: "BEL"}) // withheld
	return f
}

// The picture must be well-formed XML wherever the event is and whatever the names are: it is opened in browsers.
func TestPicture(t *testing.T) {
	alone := caseAt(treaty.Position{LatE7: 48e7, LonE7: 38e7})
	alone.Own, alone.Cited, alone.Line = nil, nil, nil
	one := caseAt(treaty.Position{LatE7: 48e7, LonE7: 38e7})
	one.Own.Covariance, one.Cited = treaty.Covariance{EE: 1, NN: 1}, one.Cited[:1]
	for name, f := range map[string]*File{
		"plain": caseAt(treaty.Position{LatE7: 48e7, LonE7: 38e7}), "north pole": caseAt(treaty.Position{LatE7: 90e7}),
		"date line": caseAt(treaty.Position{LonE7: 180e7}), "nothing known": alone, "one sensor": one,
	} {
		b := Draw(f)
		circles := 0
		dec := xml.NewDecoder(bytes.NewReader(b))
		for {
			tok, err := dec.Token()
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil {
				t.Fatalf("%s: not well-formed: %v\n%s", name, err, b)
			}
			e, ok := tok.(xml.StartElement)
			if !ok {
				continue
			}
			switch e.Name.Local {
			case "circle":
				circles++
			case "script", "b", "Co":
				t.Errorf("%s: a name became markup: %s", name, e.Name.Local)
			}
		}
		if want := len(f.Cited); circles != max(0, want-1) && name != "one sensor" || name == "one sensor" && circles != 1 {
			t.Errorf("%s: %d sensors drawn", name, circles)
		}
		if n := strings.Count(string(b), "from the line</title>"); n != 2 && len(f.Line) > 0 { // they were left out
			t.Errorf("%s: %d of 2 bands drawn", name, n)
		}
		if s := string(b); strings.Contains(s, "NaN") || strings.Contains(s, "Inf") || !strings.Contains(s, "EXERCISE") {
			t.Errorf("%s: a number that is none, or no word that this is an exercise:\n%s", name, s)
		}
	}
}

// Would catch an ungrammatical description, such as "heard a impact blast".
func TestWords(t *testing.T) {
	for _, x := range [][2]string{
		{what(&treaty.Detection{Arrival: &treaty.Arrival{Phase: treaty.PhaseImpactBlast}}), "heard an impact blast"},
		{what(&treaty.Detection{Arrival: &treaty.Arrival{Phase: treaty.PhaseMuzzleBlast}}), "heard a muzzle blast"},
		{Finding(treaty.Breach, "B", "1.1"), "BREACH by B of clause 1.1"},
		{Finding(treaty.Breach, "B", ""), "BREACH by B"},
	} {
		if x[0] != x[1] {
			t.Errorf("%q, want %q", x[0], x[1])
		}
	}
}

// Would catch a map that omits the nearby towns or names distant ones, and an embedded map that has its own title.
func TestMap(t *testing.T) {
	var donetsk treaty.Position
	for _, t := range basemap.NaturalEarth().Towns {
		if t.Name == "Donetsk" {
			donetsk = treaty.Position{LatE7: t.LatE7 + 2_000, LonE7: t.LonE7}
		}
	}
	s := string(Map(caseAt(donetsk), 400, 300))
	if !strings.Contains(s, `viewBox="0 0 400 300"`) || !strings.Contains(s, ">Donetsk<") || strings.Contains(s, "Kyiv") || strings.Contains(s, "EXERCISE") {
		t.Errorf("%s", s)
	}
}

// The ellipse's long axis points along the larger eigenvector; its half axes are 2.4477 sigma (Mardia et al.,
// Multivariate Analysis, 5.2.1a: the root of the 0.95 quantile of chi squared with two degrees).
func TestEllipse95(t *testing.T) {
	for _, x := range []struct {
		c                     treaty.Covariance
		major, minor, azimuth float64
	}{
		{treaty.Covariance{EE: 4e6, NN: 1e6}, 4.8955, 2.4477, 90},
		{treaty.Covariance{EE: 1e6, NN: 4e6}, 4.8955, 2.4477, 0},
		{treaty.Covariance{EE: 25e5, EN: 15e5, NN: 25e5}, 4.8955, 2.4477, 45},
		{treaty.Covariance{EE: 25e5, EN: -15e5, NN: 25e5}, 4.8955, 2.4477, 135},
	} {
		major, minor, azimuth := Ellipse95(x.c)
		if math.Abs(major-x.major) > 1e-3 || math.Abs(minor-x.minor) > 1e-3 || math.Abs(azimuth-x.azimuth) > 1e-6 {
			t.Errorf("%+v: %g by %g towards %g, want %g by %g towards %g", x.c, major, minor, azimuth, x.major, x.minor,
				x.azimuth)
		}
	}
}

// Would catch a range that an officer reads to the millimetre, and a map without the radar's plot.
func TestRadarPlot(t *testing.T) {
	d := &treaty.Detection{RangeBearing: &treaty.RangeBearing{RangeMm: 3_456_789}}
	svg := string(Map(&File{Cited: []CitedDetection{{Detection: d}}}, 400, 400))
	if !strings.Contains(Brief(d), " 3.5 km away") || !strings.Contains(svg, `class="plot"`) {
		t.Errorf("%s\n%s", Brief(d), svg)
	}
}
