package stationxml

import (
	"bytes"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"truceline/sensorio/miniseed"
	"truceline/treaty"
)

func at(year int) treaty.Time { return treaty.TimeOf(time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC)) }

// example is a document as data centres write it, with foreign namespaces, comments, responses and several epochs.
const example = `<?xml version="1.0" encoding="UTF-8"?>
<!-- made by hand -->
<FDSNStationXML xmlns="http://www.fdsn.org/xml/station/1" xmlns:iris="http://www.fdsn.org/xml/station/1/iris" schemaVersion="1.1">
 <Source>Test</Source><Created>2026-11-23T12:00:00</Created>
 <Network code="UA" startDate="2010-01-01"><Description>x</Description>
  <Station code="MALY" startDate="2010-01-01T00:00:00"><Latitude>50.7</Latitude><Longitude>29.2</Longitude><Elevation>200</Elevation><Site><Name>Malyn</Name></Site>
   <Channel code="SHZ" locationCode="00" startDate="2010-01-01T00:00:00" endDate="2020-06-30T12:00:00.5">
    <iris:Latitude>1</iris:Latitude>
    <Latitude plusError="0.00001" minusError="0.00002">50.70120005</Latitude><Longitude unit="DEGREES">-29.2</Longitude><Elevation>160.1235</Elevation><Depth>3.5</Depth>
    <Azimuth>90</Azimuth><Dip>-90.0</Dip><SampleRate>4E1</SampleRate>
    <Response><InstrumentSensitivity><Value>2.5e8</Value><Frequency>5</Frequency><InputUnits><Name>m/s</Name></InputUnits><OutputUnits><Name>count</Name></OutputUnits></InstrumentSensitivity>
     <Stage number="1"><FIR><NumeratorCoefficient i="1">0.5</NumeratorCoefficient></FIR></Stage></Response>
   </Channel>
   <Channel code="SHZ" locationCode="00" startDate="2020-06-30T12:00:00.5Z" endDate="2599-12-31T23:59:59">
    <Latitude>50.7</Latitude><Longitude>29.2</Longitude><Elevation>160</Elevation><Depth>0</Depth><SampleRate>100</SampleRate>
   </Channel>
   <Channel code="BDF" locationCode="--" startDate="2010-01-01">
    <Latitude>50.7</Latitude><Longitude>29.2</Longitude><Elevation>160</Elevation><Depth>0</Depth><SampleRate>20</SampleRate>
    <Response><InstrumentSensitivity><Value>-400</Value><Frequency>1</Frequency><InputUnits><Name>PA</Name></InputUnits><OutputUnits><Name>COUNTS</Name></OutputUnits></InstrumentSensitivity></Response>
   </Channel>
  </Station>
 </Network>
</FDSNStationXML>
<!-- end -->
`

// Would catch a position, unit, time or sign that is read wrongly, and an epoch that is chosen wrongly.
func TestDecode(t *testing.T) {
	inv, err := Decode(strings.NewReader(example))
	if err != nil {
		t.Fatal(err)
	}
	azimuth, dip := int64(1_570_796), int64(-1_570_796)
	change := treaty.TimeOf(time.Date(2020, 6, 30, 12, 0, 0, 5e8, time.UTC))
	shz := miniseed.SourceID{Network: "UA", Station: "MALY", Location: "00", Band: "S", Source: "H", Subsource: "Z"}
	bdf := miniseed.SourceID{Network: "UA", Station: "MALY", Band: "B", Source: "D", Subsource: "F"}
	want := []Channel{
		{
			ID: shz, Begin: at(2010), End: change, LatE7: 507_012_001, LonE7: -292_000_000, ElevationMm: 160_124,
			DepthMm: 3500, SigmaMm: 2226,
			Azimuth: &azimuth, Dip: &dip, Rate: 40, Sensitivity: &Sensitivity{2.5e8, 5, "m/s", "count"},
		},
		{ID: shz, Begin: change, LatE7: 507_000_000, LonE7: 292_000_000, ElevationMm: 160_000, Rate: 100},
		{
			ID: bdf, Begin: at(2010), LatE7: 507_000_000, LonE7: 292_000_000, ElevationMm: 160_000, Rate: 20,
			Sensitivity: &Sensitivity{-400, 1, "PA", "COUNTS"},
		},
	}
	if inv.Source != "Test" || inv.Created != treaty.TimeOf(time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)) ||
		!reflect.DeepEqual(inv.Channels, want) {
		t.Errorf("%+v\nnot\n%+v", inv, want)
	}
	for _, c := range []struct {
		id   miniseed.SourceID
		at   treaty.Time
		rate float64
	}{
		{shz, at(2009), 0},
		{shz, at(2010), 40},
		{shz, change - 1, 40},
		{shz, change, 100},
		{shz, at(2100), 100},
		{bdf, at(2015), 20},
		{miniseed.SourceID{Network: "UA"}, at(2015), 0},
	} {
		if got, ok := inv.Find(c.id, c.at); ok != (c.rate > 0) || got.Rate != c.rate {
			t.Errorf("%s at %s: %v Hz, %v", c.id, c.at, got.Rate, ok)
		}
	}
	pose := want[0].Pose(25_000, 10_000)
	if pose != (treaty.Pose{
		Position: treaty.Position{LatE7: 507_012_001, LonE7: -292_000_000, HAEmm: 185_124},
		SigmaMm:  2226,
	}) || want[1].Pose(0, 10_000).SigmaMm != 10_000 {
		t.Errorf("pose %+v", pose)
	}
	if got := fmt.Sprint(want[0].Height(), want[1].Height()); got != "{hae_m 160.124 m MSL } {hae_m 160 m MSL }" {
		t.Errorf("heights %s", got)
	}
	if want[0].Pascals() != 0 || want[2].Pascals() != 1.0/400 {
		t.Errorf("%v and %v Pa a count", want[0].Pascals(), want[2].Pascals())
	}
}

// Would catch a document that is rejected for its encoding, or whose characters are decoded wrongly.
func TestEncodings(t *testing.T) {
	const source = "Gézieh Žluť"
	text := strings.Replace(example, "<Source>Test", "<Source>"+source, 1)
	for name, e := range map[string]encoding.Encoding{
		"ISO-8859-2": charmap.ISO8859_2, "windows-1250": charmap.Windows1250,
		"UTF-16": unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), "utf-8": unicode.UTF8BOM,
	} {
		b, err := e.NewEncoder().String(strings.Replace(text, `encoding="UTF-8"`, `encoding="`+name+`"`, 1))
		if err != nil {
			t.Fatal(err)
		}
		if inv, err := Decode(strings.NewReader(b)); err != nil || inv.Source != source || len(inv.Channels) != 3 {
			t.Errorf("%s: %+v, %v", name, inv, err)
		}
	}
	if _, err := Decode(strings.NewReader(strings.Replace(text, "UTF-8", "EBCDIC-9", 1))); err == nil || !strings.Contains(err.Error(), "save the document in UTF-8") {
		t.Errorf("an unknown encoding: %v", err)
	}
}

// Would catch a station that is rejected because its epoch began before 1970.
func TestOldStation(t *testing.T) {
	inv, err := Decode(strings.NewReader(strings.Replace(example, `startDate="2010-01-01T00:00:00" end`, `startDate="1962-05-01" end`, 1)))
	if err != nil || len(inv.Problems) > 0 || inv.Channels[0].Begin != 0 || inv.Channels[0].End == 0 {
		t.Errorf("%+v, %v", inv, err)
	}
}

// Would catch any value that Encode loses.
func TestRoundTrip(t *testing.T) {
	inv, err := Decode(strings.NewReader(example))
	if err != nil {
		t.Fatal(err)
	}
	for i := range 200 { // values without a finite decimal expansion in the document's units
		a, d := int64(i)*31_415, int64(i)*7853-785_398
		inv.Channels = append(inv.Channels, Channel{
			ID: miniseed.SourceID{
				Network: "ZZ", Station: fmt.Sprint("S", i/3), Location: "10", Band: "H",
				Source: "H", Subsource: fmt.Sprint(i % 3),
			},
			Begin: at(2020) + treaty.Time(i), LatE7: -899_999_999 + int64(i)*7_777_777, LonE7: 1_799_999_999 - int64(i),
			ElevationMm: -int64(i), DepthMm: int64(i),
			SigmaMm: int64(i), Azimuth: &a, Dip: &d, Rate: 1 / float64(i+1),
			Sensitivity: &Sensitivity{float64(i+1) / 3, float64(i) / 7, "m/s**2", "V"},
		})
	}
	inv.Source = "a <b> & c"
	var b bytes.Buffer
	if err := inv.Encode(&b); err != nil {
		t.Fatal(err)
	}
	again, err := Decode(bytes.NewReader(b.Bytes()))
	if err != nil {
		t.Fatal(err)
	}
	if errs := inv.sortAndDropOverlaps(); errs != nil {
		t.Fatal(errs)
	}
	if !reflect.DeepEqual(again, inv) {
		for i := range inv.Channels {
			if !reflect.DeepEqual(again.Channels[i], inv.Channels[i]) {
				t.Fatalf("%+v\nnot\n%+v", again.Channels[i], inv.Channels[i])
			}
		}
		t.Error("other channels")
	}
	inv.Channels[0].Rate = -1
	if err := inv.Encode(&b); err == nil {
		t.Error("a channel that would not be read was written")
	}
}

// Would catch an invalid, inconsistent or malicious document that is accepted.
func TestRefusals(t *testing.T) {
	edit := func(old, fresh string) string {
		if !strings.Contains(example, old) {
			t.Fatalf("no %q in the example", old)
		}
		return strings.Replace(example, old, fresh, 1)
	}
	for want, text := range map[string]string{
		"EOF":                   "",
		"syntax error":          example[:len(example)/2],
		"expected element":      `<x xmlns="http://www.fdsn.org/xml/station/1"/>`,
		"StationXML: EOF":       `<FDSNStationXML schemaVersion="1.1"/>`, // no namespace
		"schema version":        edit(`schemaVersion="1.1"`, `schemaVersion="2.0"`),
		"document type":         edit("<!-- made by hand -->", `<!DOCTYPE x [<!ENTITY a "b">]>`),
		"invalid character ent": edit("<Source>Test", "<Source>&lol;"),
		"deep":                  edit("<Description>x", strings.Repeat("<A>", 30)),
		"follows":               example + `<FDSNStationXML xmlns="http://www.fdsn.org/xml/station/1" schemaVersion="1.1"/>`,
		"network code":          edit(`code="UA"`, `code="ua"`),
		"needs a network":       edit(`code="UA"`, `code=""`),
	} {
		_, err := Decode(strings.NewReader(text))
		if err == nil || !strings.Contains(err.Error(), want) || !errors.Is(err, treaty.ErrMalformed) {
			t.Errorf("%v, not %q", err, want)
		}
	}
	for want, text := range map[string]string{
		"it ended in 1965":      edit(`startDate="2010-01-01T00:00:00" endDate="2020-06-30T12:00:00.5"`, `startDate="1960-01-01" endDate="1965-01-01"`),
		"it begins in 2500":     edit(`startDate="2010-01-01T00:00:00" endDate="2020-06-30T12:00:00.5"`, `startDate="2500-01-01"`),
		"three letters":         edit(`code="BDF"`, `code="BD"`),
		"not a time":            edit(`startDate="2010-01-01T00:00:00" end`, `startDate="01/01/2010" end`),
		"it is valid from":      edit(`endDate="2020-06-30T12:00:00.5"`, `endDate="2001-01-01"`),
		"overlap":               edit(`endDate="2020-06-30T12:00:00.5"`, `endDate="2020-07-01"`),
		"Depth is missing":      edit(`<Depth>3.5</Depth>`, ""),
		"Latitude is missing":   edit(`<Latitude plusError="0.00001" minusError="0.00002">50.70120005</Latitude>`, ""),
		"too large":             edit(`<Depth>3.5`, `<Depth>3.5e99`),
		"is not a number":       edit(`<Depth>3.5`, `<Depth>3.5e999999999`),
		"not a sensor's":        edit(`<Depth>3.5`, `<Depth>35000`),
		"in \"FEET\"":           edit(`<Depth>3.5`, `<Depth unit="FEET">3.5`),
		"in datum \"SK42\"":     edit(`<Longitude unit="DEGREES">`, `<Longitude datum="SK42">`),
		"latitude":              edit(`50.70120005`, `90.1`),
		"error of the position": edit(`plusError="0.00001"`, `plusError="x"`),
		"azimuth":               edit(`<Azimuth>90`, `<Azimuth>-1`),
		"dip":                   edit(`<Dip>-90.0`, `<Dip>-91`),
		"samples a second":      edit(`<SampleRate>4E1`, `<SampleRate>-1`),
		"SampleRate":            edit(`<SampleRate>4E1`, `<SampleRate>INF`),
		"InstrumentSensitivity": edit(`<Value>2.5e8`, `<Value>`),
		"sensitivity {":         edit(`<Value>2.5e8`, `<Value>0`),
	} {
		inv, err := Decode(strings.NewReader(text))
		if err != nil {
			t.Errorf("%q hides the rest: %v", want, err)
			continue
		}
		if err := errors.Join(inv.Problems...); err == nil || !strings.Contains(err.Error(), want) || !errors.Is(err, treaty.ErrMalformed) || len(inv.Channels) == 0 {
			t.Errorf("%v, not %q, and %d channels", err, want, len(inv.Channels))
		}
	}
	if _, err := Decode(strings.NewReader(edit("<Description>x", strings.Repeat("<Station/>", maxChannels+1)))); !errors.Is(err, treaty.ErrTooLarge) {
		t.Errorf("stations without end: %v", err)
	}
	if _, err := decode(&endless{}, 1<<20); !errors.Is(err, treaty.ErrTooLarge) {
		t.Errorf("a document without end: %v", err)
	}
}

// endless is a reader of a document with an infinite comment.
type endless struct{ begun bool }

func (e *endless) Read(b []byte) (int, error) {
	if !e.begun {
		e.begun = true
		return copy(b, "<!--"), nil
	}
	return copy(b, strings.Repeat(" ", len(b))), nil
}

// Would catch a document that causes a panic, or that decodes but does not survive encoding and decoding again.
func FuzzDecode(f *testing.F) {
	f.Add(example)
	f.Fuzz(func(t *testing.T, s string) {
		inv, err := Decode(strings.NewReader(s))
		if err != nil {
			return
		}
		var b bytes.Buffer
		if err := inv.Encode(&b); err != nil {
			t.Fatal(err)
		}
		again, err := Decode(bytes.NewReader(b.Bytes()))
		if err != nil || len(again.Channels) != len(inv.Channels) {
			t.Fatalf("%v\n%s", err, b.Bytes())
		}
	})
}
