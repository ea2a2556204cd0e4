package sensorio

import (
	"errors"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
)

// Would catch a typing error in a report's position that yields no warning, and a warning for a correct position.
func TestOddPlace(t *testing.T) {
	at := func(lat, lon float64) treaty.Position {
		return treaty.Position{LatE7: int64(lat * 1e7), LonE7: int64(lon * 1e7)}
	}
	line := []treaty.Position{at(45.2, -61.4), at(45.2, -61.9)}
	for _, c := range []struct {
		p    treaty.Position
		want string
	}{
		{at(45.3, -61.5), ""},
		{at(46.0, -62.0), ""},
		{at(-61.5, 45.3), "the other way round"},
		{at(45.3, 61.5), "west for east"},
		{at(-45.3, -61.5), "north for south"},
		{at(45.3, -6.5), "digit of the longitude"},
		{at(5.3, -61.5), "digit of the latitude"},
		{at(0, 0), "km from the contact line."},
		{at(12, 99), "km from the contact line."},
	} {
		if odd := OddPlace(line, c.p); (odd == "") != (c.want == "") || !strings.Contains(odd, c.want) {
			t.Errorf("%s: %q, want %q", c.p, odd, c.want)
		}
	}
	if odd := OddPlace(nil, at(0, 0)); odd != "" {
		t.Errorf("without a line: %s", odd)
	}
}

// Would catch a report with swapped coordinates that is accepted, and a confirmed far position that is refused.
func TestReportsAreNearTheLine(t *testing.T) {
	line := []treaty.Position{detection(1).Pose.Position}
	d := detection(1)
	d.Pose.Position = treaty.Position{LatE7: d.Pose.Position.LonE7, LonE7: d.Pose.Position.LatE7}
	c := SourceConfig{ID: "posts", Line: func(treaty.Time) []treaty.Position { return line }}
	r := Raw{MediaType: "text/csv", Recv: d.Time.Value}
	if err := checkPolicy(&c, time.Second, &r, &d); err != nil {
		t.Errorf("an instrument: %v", err)
	}
	d.Modality, d.Arrival, d.Human = treaty.ModalityHuman, nil,
		&treaty.HumanReport{Means: "PATROL", Observation: "HEARD", CountMin: 1, CountMax: 1}
	if err := checkPolicy(&c, time.Second, &r, &d); !errors.Is(err, ErrFar) ||
		!strings.Contains(err.Error(), "anywhere: true at source posts") {
		t.Errorf("a swapped place: %v", err)
	}
	r.MediaType = ConfirmedPlace(r.MediaType)
	if err := checkPolicy(&c, time.Second, &r, &d); err != nil {
		t.Errorf("a confirmed place: %v", err)
	}
	r.MediaType, c.Anywhere = "text/csv", true
	if err := checkPolicy(&c, time.Second, &r, &d); err != nil {
		t.Errorf("a source whose reports may be anywhere: %v", err)
	}
}

// Would catch a distance that is measured only to the line's vertices, or that ignores the hemisphere.
func TestDistance(t *testing.T) {
	line := []treaty.Position{{LatE7: 480e6, LonE7: 1795e6}, {LatE7: 480e6, LonE7: -1795e6}}
	for want, p := range map[int]treaty.Position{
		0: {LatE7: 480e6, LonE7: 1800e6}, 111: {LatE7: 490e6, LonE7: -1799e6},
		74: {LatE7: 480e6, LonE7: 1785e6},
	} {
		if got := metresFrom(line, p) / 1000; got < float64(want)-1 || got > float64(want)+1 {
			t.Errorf("%+v: %.1f km, want %d", p, got, want)
		}
	}
}
