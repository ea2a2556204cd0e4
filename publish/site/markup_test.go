package site_test

import (
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"

	"truceline/internal/messages"
	"truceline/publish/site"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a name or reply that becomes markup, also in the map; a map that is not valid XML; and a map that hangs
// or fails if the line has a repeated vertex or is absent.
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
		d := &site.Dossier{
			Net: f.Net, View: view.Verdict{ID: p.ID, Verdict: p.Verdict, Uncertainty: 40},
			Replies: []view.Reply{{Party: "A", Text: evil}}, Records: []view.Record{{Remark: &treaty.Remark{Text: evil}}},
		}
		switch line {
		case "a vertex twice":
			l := &f.Net.Accord.Lines[0]
			l.Vertices = append(l.Vertices[:1:1], l.Vertices...)
		case "none":
			f.Net.Accord.Lines[0].Until = 1
		}
		b, err := d.HTML(site.FileRequest(messages.For("uk"), "http://node.example", "verdict/"+p.ID.String()))
		document := string(b)
		if err != nil || strings.Contains(document, "<script") || strings.Count(document, "&lt;script&gt;") < 6 {
			t.Fatalf("%v %s", err, b)
		}
		drawing := document[strings.Index(document, "<svg"):strings.LastIndex(document, "</svg>")] + "</svg>"
		svg := xml.NewDecoder(strings.NewReader(drawing))
		for {
			if _, err := svg.Token(); errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				t.Fatalf("%v in %s", err, drawing)
			}
		}
		if strings.Contains(drawing, "NaN") || strings.Contains(drawing, "Inf") {
			t.Error(drawing)
		}
	}
}
