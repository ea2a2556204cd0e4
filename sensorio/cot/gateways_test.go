package cot

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"truceline/sensorio"
	"truceline/treaty"
)

// fromGateway returns an event at the place of station().
func fromGateway(uid, typ, how, rest string) sensorio.Raw {
	return sensorio.Raw{Bytes: fmt.Appendf(nil, `<event version="2.0" uid=%q type=%q how=%q `+
		`time="2026-08-02T05:00:09Z" start="2026-08-02T05:00:09Z" stale="2026-08-02T05:01:00Z">`+
		`<point lat="48" lon="37" hae="90" ce="9" le="9"/>%s</event>`, uid, typ, how, rest)}
}

// Would catch a track that goes to the wrong sensor, and a pattern that admits a stranger or a person's edit.
func TestPatterns(t *testing.T) {
	var stations []Station
	for i, uid := range []string{"uas.*", "uas.*.east", "mast", "*-rid-*"} {
		s := station()
		s.UID, s.Sensor = uid, treaty.SensorID(fmt.Sprint("s:", i))
		stations = append(stations, s)
	}
	stations[3].Peer = "tls:1"
	d, err := NewDecoder(stations)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ uid, how, parent, want string }{
		{"uas.a/1", "m-g", "", "s:0 uas.a/1"},
		{"uas.2.east", "m-g", "pilot.2", "s:1 uas.2.east"},
		{"uas.east", "m-g", "", "s:0 uas.east"},
		{"uas.3", "m-g", "mast", "s:2 uas.3"},
		{"my-uas.4", "m-g", "", ""},
		{"uas.5", "h-e", "phone", ""},
	} {
		link, got := "", ""
		if c.parent != "" {
			link = `<detail><link relation="p-p" uid="` + c.parent + `"/></detail>`
		}
		ds, err := d.Decode(fromGateway(c.uid, "a-u-A-M-H-Q", c.how, link))
		if len(ds) > 0 {
			got = string(ds[0].Sensor) + " " + ds[0].Track()
		}
		if got != c.want || err != nil {
			t.Errorf("%v: %q, %v", c, got, err)
		}
	}
	if _, err := d.Decode(fromGateway("1-rid-2", "a-u-A", "m-g", "")); !errors.Is(err, sensorio.ErrIdentity) {
		t.Errorf("from another peer: %v", err)
	}
}

// Would catch a bearing that is reversed, and a drawing that is taken for one.
func TestBearingLines(t *testing.T) {
	line := func(points ...string) string {
		return `<detail><link point="` + strings.Join(points, `"/><link point="`) + `"/></detail>`
	}
	for _, c := range []struct {
		typ, rest string
		sigma     float64
		want      string
	}{
		{freeLine, line("48,37", "48,36.95"), 3, "4.71 rad ± 52360"},
		{freeLine, `<point lat="47.9" lon="37"/>` + line("47.9, 37, 0", "48, 37, 0"), 3, "3.14 rad"},
		{rangeAndBearing, `<detail><bearing value="45"/><northRef value="1"/></detail>`, 3, "0.79 rad"},
		{rangeAndBearing, `<detail><bearing value="1600"/></detail>`, 3, "0 to 360"},
		{freeLine, line("48,37", "48,36.95"), 0, "angle_sigma"},
		{freeLine, line("48.01,37", "48.1,37"), 3, "starts 1112 m from"},
		{freeLine, line("48,37", "48,37"), 3, "no direction"},
		{freeLine, line("48,37", "48"), 3, "link point"},
		{freeLine, line("48,37", "48,36.95", "48.1,37"), 3, "needs two"},
	} {
		d := decoder(t, func(s *Station) {
			s.UID, s.Modality, s.AngleSigmaDeg = "df-*", treaty.ModalityPassiveRF, c.sigma
		})
		raw := fromGateway("df-81", c.typ, "h-e", c.rest)
		ds, err := d.Decode(raw)
		got := fmt.Sprint(err, d.PassedOver(raw))
		if err == nil && len(ds) == 1 {
			a := ds[0].Bearing.Azimuth
			got = fmt.Sprintf("%.2f rad ± %d", float64(a.Urad)/1e6, a.SigmaUrad)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: %s, want %s", c.rest, got, c.want)
		}
	}
}
