package allegation

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// publisher describes the export of a public dataset, whose headings would mislead a guess. Headings are normalized.
type publisher struct {
	about     string
	signature []string          // the headings that identify it
	roles     map[string]string // by heading
	extra     map[string]string // the headings that adjust reads, with their use
	// adjust applies the dataset's conventions to a row. cell returns the row's text under a heading.
	adjust func(f *fields, cell func(heading string) string)
}

func publisherOf(c *Columns) *publisher {
	missing := func(heading string) bool {
		_, ok := c.byHeading[heading]
		return !ok
	}
	for _, p := range []*publisher{acled, ucdp, viina} {
		if !slices.ContainsFunc(p.signature, missing) {
			return p
		}
	}
	return nil
}

const approximatePlace = "the list marks the place as approximate"

var acled = &publisher{
	about:     "An export of ACLED. In a battle, actor1 is not taken for the attacker.",
	signature: []string{"event date", "sub event type"},
	roles: map[string]string{
		"event date": "date", "sub event type": "kind", "actor1": "accused", "location": "place",
		"admin1": "oblast", "admin2": "raion", "latitude": "lat", "longitude": "lon",
	},
	extra: map[string]string{"time precision": "precision", "geo precision": "precision"},
	adjust: func(f *fields, cell func(string) string) {
		f.regionOnly = number(cell("geo precision")) > 2
		if cell("geo precision") == "2" {
			f.note(approximatePlace)
		}
		if number(cell("time precision")) > 1 {
			f.note("the list knows only the week or month; only the stated day was compared")
		}
		switch kind := normalize(cell("sub event type")); {
		case kind == "shelling artillery missile attack", kind == "air drone strike":
		case kind == "armed clash", strings.HasSuffix(kind, "s territory"): // regains, overtakes
			f.text["kind"], f.text["accused"] = "", ""
		case kind == "attack":
			f.text["kind"] = "small arms"
			f.note("an attack on civilians is compared with small-arms fire")
		default:
			f.outOfScope = true
		}
	},
}

var ucdp = &publisher{
	about:     "An export of UCDP GED. side_a is the accused only in one-sided violence.",
	signature: []string{"date start", "side a"},
	roles: map[string]string{
		"date start": "date", "date end": "end-date", "where coordinates": "place", "adm 1": "oblast", "adm 2": "raion",
		"latitude": "lat", "longitude": "lon",
	},
	extra: map[string]string{"where prec": "precision", "type of violence": "one-sided?", "side a": "accused?"},
	adjust: func(f *fields, cell func(string) string) {
		f.regionOnly = number(cell("where prec")) > 2
		if cell("where prec") == "2" {
			f.note(approximatePlace)
		}
		if cell("type of violence") == "3" {
			f.text["accused"] = cmp.Or(f.text["accused"], cell("side a"))
		}
	},
}

var viina = &publisher{
	about:     "An export of VIINA. Its times are those of news reports, so the 24 hours before each are compared.",
	signature: []string{"event id", "date", "geo precision"},
	roles: map[string]string{
		"date": "date", "time": "time", "asciiname": "place", "adm1 name": "oblast", "adm2 name": "raion",
		"latitude": "lat", "longitude": "lon",
	},
	extra: map[string]string{
		"geo precision": "precision", "t mil b": "military?", "a rus init b": "accused", "a ukr init b": "accused",
		"t artillery b": "kind", "t airstrike b": "kind", "t uav b": "kind", "t armor b": "kind", "t firefight b": "kind",
	},
	adjust: func(f *fields, cell func(string) string) {
		f.regionOnly = slices.Contains([]string{"ADM0", "ADM1", "ADM2"}, cell("geo precision"))
		f.outOfScope, f.reportDelay = cell("t mil b") == "0", 24*time.Hour
		for _, label := range []string{"artillery", "airstrike", "uav", "armor", "firefight"} {
			if cell("t "+label+" b") == "1" {
				f.text["kind"] += "," + strings.Replace(label, "artillery", "shelling", 1) // includes mortars
			}
		}
		initiator := map[string]string{"10": "Russia", "01": "Ukraine"}[cell("a rus init b")+cell("a ukr init b")]
		f.text["accused"] = cmp.Or(f.text["accused"], initiator)
	},
}
