package report

import (
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"

	"truceline/internal/words"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// It would catch a name or a reply that becomes markup, also in the map, a map that is not XML, and one that hangs or
// goes wrong where a line has a vertex twice or there is none.
func TestDossierText(t *testing.T) {
	const evil = `<script>"&'`
	for _, line := range []string{"as it is", "a vertex twice", "none"} {
		p := treatytest.NewProven(4)
		f := treatytest.NewWith(4, func(a *treaty.Accord) {
			a.Name, a.Parties[0].Name, a.Clauses[0].Text = evil, evil, evil
			a.Zones = []treaty.Zone{{
				ID: "z", Name: evil, Kind: treaty.ZoneExercise, From: a.Founded,
				Ring: []treaty.Position{
					{LatE7: 481e6, LonE7: 379e6},
					{LatE7: 482e6, LonE7: 379e6},
					{LatE7: 482e6, LonE7: 38e7},
					{LatE7: 481e6, LonE7: 379e6},
				},
			}}
		})
		d := &Dossier{
			ID: p.ID, Verdict: p.Verdict, Net: f.Net, Uncertainty: 40, From: "http://node.example",
			Replies: []Reply{{"A", evil, f.Net.Nations()[:2]}}, Remarks: []Remark{{"AUT", 1, evil, true}},
		}
		switch line {
		case "a vertex twice":
			l := &f.Net.Accord.Lines[0]
			l.Vertices = append(l.Vertices[:1:1], l.Vertices...)
		case "none":
			d.Verdict.Time = 0 // before the accord
		}
		for _, l := range words.Languages() {
			in, _ := words.In(l.Code)
			b, err := d.HTML(in, true)
			if page := string(b); err != nil || strings.Contains(page, "<script") || strings.Count(page, "&lt;script&gt;") < 6 || strings.Contains(page, "{") && strings.Contains(page, "{a}") {
				t.Errorf("%s: %v %s", l.Code, err, b)
			}
		}
		english, _ := words.In("en")
		svg := xml.NewDecoder(strings.NewReader(d.drawing(english)))
		for {
			if _, err := svg.Token(); errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				t.Fatalf("%v in %s", err, d.drawing(english))
			}
		}
		if strings.Contains(d.drawing(english), "NaN") || strings.Contains(d.drawing(english), "Inf") {
			t.Error(d.drawing(english))
		}
	}
}
