package status

import (
	"encoding/xml"
	"strings"
	"testing"

	"truceline/attribution/cover"
	"truceline/node/judging"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch gaps on the wrong side, the wrong absent nation, and a plan for the wrong nation.
func TestCoverageMap(t *testing.T) {
	t.Parallel()
	net := treatytest.New(7).Net
	day := treaty.DayOf(treatytest.Founded) + treaty.Time(treaty.CoverageDay)
	if SummarizeCoverage(net, "AUT", judging.Listening{}) != nil ||
		MapCoverage(net, judging.Listening{}, "AUT", 1, 9000) != nil {
		t.Error("coverage is reported without any data")
	}
	l := judging.Listening{Quarter: day, Hearing: cover.NewHearing(net, day)}
	stops := net.Accord.CoverageStops(day)
	var silent []cover.Microphone
	for i := range 10 { // all on side A, so that most cannot hear the far edge of side B
		m := cover.Microphone{Device: cover.Device{Nation: i % 5}, At: stops[70].Beside(3_000_000), ReachM: 7000}
		l.Hearing.Add(m)
		if i%5 == 4 {
			silent = append(silent, m)
		}
	}
	l.Absent = l.Hearing.Absent(silent)
	l.Deaf = []cover.Device{{Nation: 0, Sensor: "theirs"}, {Nation: 6, Sensor: "ours"}}
	m := MapCoverage(net, l, "GRC", 2, 9000)
	if len(m.Deaf) != 1 || m.Deaf[0] != "ours" {
		t.Errorf("sensors below their declared range: %v, want only ours", m.Deaf)
	}
	if len(m.Sides) != 6 || m.Sides[4].Class != treaty.ClassArtillery || m.Sides[4].Party != "A" ||
		len(m.Sides[5].Lacking) != 149 {
		t.Fatalf("%+v", m.Sides)
	}
	if near, far := m.Sides[4].Lacking[70], m.Sides[5].Lacking[70]; near != 0 || far == 0 {
		t.Errorf("artillery at km 70: side A lacks %d, side B %d", near, far)
	}
	if m.Covered[2].Cells == 0 || m.Cells != 298 || len(m.Absent) != 1 || m.Absent[0].Nation != "EST" ||
		m.Absent[0].Microphones != 2 {
		t.Errorf("%+v", m.CoverageStatus)
	}
	if len(m.Plan) == 0 || m.Plan[0].Km < 55 || m.Plan[0].Km > 85 {
		t.Errorf("the plan is %+v", m.Plan)
	}
	svg := m.SVG(net.Accord, nil)
	if err := xml.Unmarshal([]byte(svg), new(struct{})); err != nil || !strings.Contains(svg, `class="unheard"`) ||
		!strings.Contains(svg, `<text y="4">1</text>`) {
		t.Errorf("the map lacks the holes or the proposed place: %v", err)
	}
}
