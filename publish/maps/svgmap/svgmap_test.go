package svgmap

import (
	"encoding/xml"
	"slices"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a party's name on the other's land, also where the line is out of view, and a name that breaks the XML.
func TestPartyNamesStayOnTheirSides(t *testing.T) {
	t.Parallel()
	a := treatytest.Accord(4, func(a *treaty.Accord) { a.Parties[0].Name = "<b>&\x00" }) // A is north of 48°
	for lat, want := range map[float64][]string{48: {"A", "B"}, 48.5: {"A"}, 47.5: {"B"}} {
		c := New(Fit([]treaty.Position{Degrees(lat, 38)}, 800, 600, 20_000))
		c.PartyNames(TermsAt(a, a.Founded))
		var svg struct {
			Texts []struct {
				Y     float64 `xml:"y,attr"`
				Class string  `xml:"class,attr"`
				Text  string  `xml:",chardata"`
			} `xml:"text"`
		}
		if err := xml.Unmarshal([]byte(c.SVG("")), &svg); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, text := range svg.Texts {
			if text.Class == "" {
				continue
			}
			got = append(got, text.Text[:1])
			if north := c.Position(0, text.Y).LatE7 > 48e7; north != (text.Text[0] == 'A') {
				t.Errorf("at %g°, %q is on the wrong side", lat, text.Text)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("at %g°: %v, want %v", lat, got, want)
		}
	}
}
