package node

import (
	"encoding/xml"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/attribution/cover"
	"truceline/node/judging"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a map that puts holes on the other side or blames the wrong nation, and a plan for another nation than
// this one.
func TestCoverageMap(t *testing.T) {
	net := treatytest.New(7).Net
	day := treaty.DayOf(treatytest.Founded) + treaty.Time(treaty.CoverageDay)
	if coverageNow(net, "AUT", judging.Listening{}) != nil ||
		coverageMap(net, judging.Listening{}, "AUT", 1, 9000) != nil {
		t.Error("something is known before anything was read")
	}
	l := judging.Listening{Quarter: day, Hearing: cover.NewHearing(net, day)}
	stops := net.Accord.CoverageStops(day)
	var silent []cover.Microphone
	for i := range 10 { // all on the first party's side, so that the other's far edge is out of reach for most
		m := cover.Microphone{Device: cover.Device{Nation: i % 5}, At: stops[70].Beside(3_000_000), ReachM: 7000}
		if l.Hearing.Add(m); i%5 == 4 {
			silent = append(silent, m)
		}
	}
	l.Absent = l.Hearing.Absent(silent)
	l.Deaf = []cover.Device{{Nation: 0, Sensor: "theirs"}, {Nation: 6, Sensor: "ours"}}
	m := coverageMap(net, l, "GRC", 2, 9000)
	if len(m.Deaf) != 1 || m.Deaf[0] != "ours" {
		t.Errorf("%v hear less than they say", m.Deaf)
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
	svg := m.svg(net.Accord, nil)
	if err := xml.Unmarshal([]byte(svg), new(struct{})); err != nil || !strings.Contains(svg, `class="unheard"`) ||
		!strings.Contains(svg, `<text y="4">1</text>`) {
		t.Errorf("the map lacks the holes or the proposed place: %v", err)
	}
}

// Would catch the map of all holes being shown to who has no token.
func TestCoverageIsForTheOperator(t *testing.T) {
	n := opened(t, loner(t, vfs.NewMem()))
	n.cfg.OperatorToken = strings.Repeat("ab", 32)
	h, err := n.Operator()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		path, token string
		want        int
	}{
		{"/v1/coverage", "", http.StatusUnauthorized},
		{"/v1/coverage", n.cfg.OperatorToken, http.StatusServiceUnavailable},
		{"/v1/coverage?sensors=1000", n.cfg.OperatorToken, http.StatusBadRequest},
		{"/v1/coverage?sensors=1&hears_m=9", n.cfg.OperatorToken, http.StatusBadRequest},
	} {
		r := httptest.NewRequest(http.MethodGet, "http://127.0.0.1"+c.path, http.NoBody)
		r.Header.Set("Authorization", "Bearer "+c.token)
		w := httptest.NewRecorder()
		if h.ServeHTTP(w, r); w.Code != c.want {
			t.Errorf("%s: %d %s, want %d", c.path, w.Code, w.Body, c.want)
		}
	}
}
