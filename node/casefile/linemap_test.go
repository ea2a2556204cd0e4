package casefile

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"

	"truceline/publish/maps/basemap"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch text from an accord or a map that becomes markup in the SVG, which signers open in a browser, and a
// missing zone or town.
func TestLineMap(t *testing.T) {
	a := treatytest.New(4).Net.Accord
	a.Name, a.Parties[0].Name = "<script>alert(1)</script>", `"><b>North`
	a.Zones = []treaty.Zone{
		{ID: "<b>", Kind: treaty.ZoneBuffer, Band: &treaty.Band{ToMm: 500_000}},
		{ID: "strip", Party: "B", Kind: treaty.ZoneWithdrawal, Band: &treaty.Band{FromMm: 500_000, ToMm: 3_000_000}},
	}
	v := a.Lines[0].Vertices[0]
	at := basemap.Place{LatE7: v.LatE7, LonE7: v.LonE7}
	m := &LineMap{
		Accord: a, At: a.Founded, Words: "<b>runs", Point: &v, Side: "<b>neither side's",
		Base: &basemap.Map{
			Credit: "<b>somebody", Towns: []basemap.Town{{Place: at, Name: "<b>Ford"}},
			Shapes: []basemap.Shape{{
				Kind: basemap.Water, Name: "<b>Lake", Area: true,
				Places: []basemap.Place{at, {LatE7: at.LatE7 + 1e5, LonE7: at.LonE7}, at},
			}},
		},
	}
	b := m.Draw()
	for dec := xml.NewDecoder(bytes.NewReader(b)); ; {
		tok, err := dec.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatalf("not well-formed: %v\n%s", err, b)
		}
		if e, ok := tok.(xml.StartElement); ok && (e.Name.Local == "script" || e.Name.Local == "b") {
			t.Errorf("text became markup: %s", e.Name.Local)
		}
	}
	for _, want := range []string{
		"&lt;b&gt;Ford", "&lt;b&gt;Lake", "&lt;b&gt;somebody", "buffer zone",
		"withdrawal zone", "neither side", "EXERCISE",
	} {
		if !strings.Contains(string(b), want) {
			t.Errorf("the picture has no %q", want)
		}
	}
}
