package allegation

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// publisher describes the export format of a known public dataset, whose columns cannot be guessed from their headings.
// All headings in a publisher are in the form that normalize returns.
type publisher struct {
	about     string
	signature []string          // the headings that identify the dataset; "|" separates alternatives
	roles     map[string]string // by heading
	extra     map[string]string // the headings that `adjust` reads, with their use
	// adjust applies the dataset's conventions to a row. `cell` returns the row's text under a heading.
	adjust func(f *fields, cell func(heading string) string)
}

func publisherOf(c *Columns) *publisher {
	present := func(heading string) bool {
		_, ok := c.byHeading[heading]
		return ok
	}
	missing := func(headings string) bool { return !slices.ContainsFunc(strings.Split(headings, "|"), present) }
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
	signature: []string{"event id|event id 1pd|viina version|a rus init b", "date", "geo precision|a ukr init b"},
	roles: map[string]string{
		"date": "date", "time": "time", "asciiname": "place", "adm1 name": "oblast", "adm2 name": "raion",
		"latitude": "lat", "longitude": "lon",
	},
	extra: map[string]string{
		"geo precision": "precision", "t mil b": "military?", "a rus init b": "accused", "a ukr init b": "accused",
		"t artillery b": "kind", "t airstrike b": "kind", "t uav b": "kind", "t armor b": "kind", "t firefight b": "kind",
		"t airalert b": "scope", "t arrest b": "scope", "t cyber b": "scope", "t san b": "scope", "t occupy b": "scope",
		"t retreat b": "scope", "t control b": "scope", "t property b": "scope", "t hospital b": "scope",
		"t civcas b": "scope", "t milcas b": "scope",
	},
	adjust: func(f *fields, cell func(string) string) {
		is := func(label string) bool { return isSet(cell(label + " b")) }
		f.regionOnly = slices.Contains([]string{"ADM0", "ADM1", "ADM2"}, cell("geo precision"))
		f.reportDelay, f.midnightIsUnknown = 24*time.Hour, true
		for _, label := range []string{"artillery", "airstrike", "uav", "armor", "firefight"} {
			if is("t " + label) {
				f.text["kind"] += "," + strings.Replace(label, "artillery", "shelling", 1) // includes mortars
			}
		}
		otherAct := f.text["kind"] == "" && slices.ContainsFunc(viinaOtherActs, is) &&
			!slices.ContainsFunc(viinaHarms, is)
		f.outOfScope = cell("t mil b") != "" && !is("t mil") || otherAct
		if is("a rus init") && !is("a ukr init") {
			f.text["accused"] = cmp.Or(f.text["accused"], "Russia")
		}
		if is("a ukr init") && !is("a rus init") {
			f.text["accused"] = cmp.Or(f.text["accused"], "Ukraine")
		}
	},
}

// The labels of the VIINA conflict dataset for events that are neither fire nor a strike, and for harm by an
// unspecified weapon.
var (
	viinaOtherActs = []string{"t airalert", "t arrest", "t cyber", "t san", "t occupy", "t retreat", "t control"}
	viinaHarms     = []string{"t property", "t hospital", "t civcas", "t milcas"}
)

// isSet reports whether a label in the VIINA conflict dataset is true. It also accepts the forms that R and pandas
// write, such as 1.0.
func isSet(label string) bool {
	return slices.Contains([]string{"1", "1.0", "1,0", "true"}, strings.ToLower(label))
}
