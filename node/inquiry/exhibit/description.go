// Package exhibit reads the files that nations submit to an inquiry: scenes and their metadata, photographs, analysts'
// annotations and lists of craters. docs/governments/exhibits.md describes the formats.
//
// Any file is a valid exhibit, so reading never fails: a Description lists what could not be read. It depends on the
// file's bytes alone, and no URL in a file is followed.
//
// Besides the reservations of doubt.go, an object is doubtful if its note had to be cut (at 32,767 characters, or at
// 300 after 2 MB of notes), if its date is not understood, if its workbook has comments on cells, or if its texts
// depend on a guessed code page. A date such as 4/5/2026 counts as both April and May. A table in a description, as
// ArcGIS writes it, is read like columns.
package exhibit

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// A Description is the result of reading one file. All its texts are printable and bounded.
type Description struct {
	Format    string `json:"format,omitempty"` // empty if the file has none of the supported formats
	MediaType string `json:"media_type"`
	Kind      string `json:"kind,omitempty"` // the likely kind of exhibit: satellite, aerial, photo or crater
	Producer  string `json:"producer,omitempty"`

	// From and Until enclose all times in the file. TimeUncertain gives the reason if they are unreliable.
	From          treaty.Time `json:"from,omitempty"`
	Until         treaty.Time `json:"until,omitempty"`
	TimeUncertain string      `json:"time_uncertain,omitempty"`
	// Area encloses all places in the file.
	Area treaty.Circle `json:"area,omitzero"`

	// Position and DirectionDeg are a camera's position and direction of view.
	Position     *treaty.Position `json:"position,omitempty"`
	DirectionDeg *float64         `json:"direction_deg,omitempty"`

	// Footprint holds the outlines of all satellite or aerial images that the file describes. ResolutionM is the finest
	// resolution among their spectral bands.
	Footprint   [][]treaty.Position `json:"footprint,omitempty"`
	Platforms   []string            `json:"platforms,omitempty"`
	ResolutionM float64             `json:"resolution_m,omitempty"`

	Objects  []Object  `json:"objects,omitempty"`
	Craters  []Crater  `json:"craters,omitempty"`
	Polygons []Polygon `json:"polygons,omitempty"`

	// Missing lists the details that the officer should supply: kind, producer, time and place.
	Missing []string `json:"missing,omitempty"`
	// Discloses lists the file's metadata that other members will learn, although a program that displays the file does
	// not show it.
	Discloses []Metadata `json:"discloses,omitempty"`
	// Problems lists everything that was skipped or assumed.
	Problems []string `json:"problems,omitempty"`
	// ParserFailure is set if the parser crashed or exceeded a limit, so that nothing is known about the file.
	ParserFailure string `json:"parser_failure,omitempty"`

	moreProblems, moreMetadata, vertices, features, overlays, noteBytes int
	guessedCodePage                                                     bool // of the layer that is being read
}

// Metadata is a named value in a file.
type Metadata struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// An Object is something that an analyst has marked.
type Object struct {
	Name      string            `json:"name"`
	Position  treaty.Position   `json:"position"`
	Class     treaty.EventClass `json:"class,omitempty"` // zero if the label was not understood
	CalibreMm uint32            `json:"calibre_mm,omitempty"`
	Time      treaty.Time       `json:"time,omitempty"`
	// From and Until enclose all dates, other than an exact Time, that the file gives for the object.
	From  treaty.Time `json:"from,omitempty"`
	Until treaty.Time `json:"until,omitempty"`
	Note  string      `json:"note,omitempty"`
	// Doubtful is set if the analyst may not be sure that the object is a real and intact weapon.
	Doubtful bool `json:"doubtful,omitempty"`
}

// A Crater is one crater or one field of craters. Its class and calibre are those of the weapon.
type Crater struct {
	Object
	// BackAzimuthDeg points towards the weapon, clockwise from true north. It is nil if it was not measured.
	BackAzimuthDeg *float64 `json:"back_azimuth_deg,omitempty"`
	SigmaDeg       float64  `json:"sigma_deg,omitempty"` // zero if the file does not give it
}

const (
	maxListed    = 40  // the most problems that are listed
	maxDisclosed = 200 // the most items of metadata that are listed
	maxText      = 300 // the most characters in a text
	// An analyst's note may be as long as a spreadsheet's cell, until a file's notes together have maxNoteBytes.
	maxNote, maxNoteBytes = 32_767, 2 << 20
)

// printable makes a text from a file safe for a terminal, and shortens it.
func printable(s string) string { return printableUpTo(s, maxText) }

func printableUpTo(s string, limit int) string {
	var out []rune
	for _, r := range strings.TrimSpace(s) {
		if len(out) == limit {
			return string(out) + "…"
		}
		if !unicode.IsPrint(r) {
			r = ' '
		}
		if r == ' ' && out == nil {
			continue
		}
		out = append(out, r)
	}
	return strings.TrimSpace(string(out))
}

func (d *Description) problemf(format string, args ...any) {
	switch text := printable(fmt.Sprintf(format, args...)); {
	case slices.Contains(d.Problems, text):
	case len(d.Problems) == maxListed:
		d.moreProblems++
	default:
		d.Problems = append(d.Problems, text)
	}
}

const notListed = " not shown, so this list is incomplete"

func (d *Description) disclose(name, value string) {
	switch item := (Metadata{printable(name), printable(value)}); {
	case item.Value == "" || slices.Contains(d.Discloses, item):
	case len(d.Discloses) == maxDisclosed:
		d.moreMetadata++
	default:
		d.Discloses = append(d.Discloses, item)
	}
}

// finish derives the fields that summarize the others.
func (d *Description) finish() {
	d.Area = enclose(d.Places())
	if d.overlays > 0 && d.features == 0 {
		d.Kind = "satellite"
	}
	need := func(detail string, missing bool) {
		if missing {
			d.Missing = append(d.Missing, detail)
		}
	}
	need("kind", d.Kind == "")
	need("producer", d.Producer == "")
	need("time", d.From == 0 || d.TimeUncertain != "")
	need("place", d.Area.RadiusM == 0)
	if d.moreProblems > 0 {
		d.Problems = append(d.Problems, fmt.Sprintf("and %d more problems", d.moreProblems))
	}
	if d.moreMetadata > 0 {
		d.Discloses = append(d.Discloses, Metadata{"further items", fmt.Sprint(d.moreMetadata, notListed)})
	}
}

// Places returns every position in the file.
func (d *Description) Places() []treaty.Position {
	places := slices.Concat(d.Footprint...)
	if d.Position != nil {
		places = append(places, *d.Position)
	}
	for _, o := range d.Objects {
		places = append(places, o.Position)
	}
	for _, c := range d.Craters {
		places = append(places, c.Position)
	}
	for _, p := range d.Polygons {
		places = append(places, p.Ring...)
	}
	return places
}

// enclose returns a circle around places, centred on their bounding box. The box may cross the antimeridian.
func enclose(places []treaty.Position) (c treaty.Circle) {
	if len(places) == 0 {
		return c
	}
	wrap := func(lonE7 int64) int64 { return (lonE7+540e7)%360e7 - 180e7 }
	south, north, west, east := places[0].LatE7, places[0].LatE7, int64(0), int64(0)
	for _, p := range places {
		lon := wrap(p.LonE7 - places[0].LonE7)
		south, north, west, east = min(south, p.LatE7), max(north, p.LatE7), min(west, lon), max(east, lon)
	}
	c.Centre = treaty.Position{LatE7: (south + north) / 2, LonE7: wrap(places[0].LonE7 + (west+east)/2)}
	for _, p := range places {
		c.RadiusM = max(c.RadiusM, uint32(Distance(c.Centre, p))+1)
	}
	return c
}

// Distance returns the distance between two places along the ground, in metres.
func Distance(a, b treaty.Position) float64 {
	a.HAEmm, b.HAEmm = 0, 0
	v := ground.ECEF(a).Sub(ground.ECEF(b))
	sine := min(1, num.Norm3(v[0], v[1], v[2])/ground.Diameter)
	return num.Mul(ground.Diameter, num.Atan2(sine, math.Sqrt(1-num.Sq(sine))))
}

func positionOf(lat, lon float64) (treaty.Position, error) {
	if math.Abs(lat) <= 90 && math.Abs(lon) <= 180 {
		return treaty.Position{LatE7: num.Round(num.Mul(lat, 1e7)), LonE7: num.Round(num.Mul(lon, 1e7))}, nil
	}
	return treaty.Position{}, fmt.Errorf("latitude %g and longitude %g are not degrees: export in EPSG:4326", lat, lon)
}
