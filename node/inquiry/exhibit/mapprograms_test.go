package exhibit

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"time"
)

func placemarkWith(description string) string {
	return "<kml><Placemark><name>2S3</name><description>" + description +
		"</description><Point><coordinates>37,48</coordinates></Point></Placemark></kml>"
}

// Would catch a doubt that depends on how a map program lays out the attributes. "?" marks the doubtful ones.
func TestDoubtInDescriptions(t *testing.T) {
	for _, attribute := range []string{
		"?Confidence=0.4", "?Confidence=Medium", "?Verified=No", "?Field_Verified=N", "?Status=abandoned",
		"?Analyst=looks inflatable", "?Confidence=&lt;90", "Confidence=High", "Confidence=0.95", "Verified=Yes",
		"Status=in position", "Azimuth=120", "Type=howitzer", "Date=&lt;Null&gt;",
	} {
		pair, doubtful := strings.CutPrefix(attribute, "?")
		name, value, _ := strings.Cut(pair, "=")
		for _, layout := range []string{
			`<![CDATA[<script>a?b:c</script><table width="50%%"><tr><td>2S3</td></tr><tr><td><table>` +
				`<tr><td>FID</td><td>97</td></tr><TR><TD>%s<TD>%s</table></td></tr></table>]]>`,
			`<table><tr><th>FID</th><th>Type</th><th>%s</th></tr><tr><td>97</td><td/><td>%s</td></tr></table>`,
			`<![CDATA[<b>Quality</b> = high<br><b>%s</b> = %s<br>]]>`,
			`<![CDATA[<table><tr title="a>b?"><td>FID<td>97<tr><td title="a>b?">%s<td>%s</table>]]>`,
			`<![CDATA[<title>Layer<script src="a.js"/><table><tr><td><!-- </td></tr><tr><td>%s<td>%s</table>]]>`,
			"FID: 97\n%s: %s",
		} {
			d := describe(placemarkWith(fmt.Sprintf(layout, name, value)))
			if o := d.Objects; len(o) != 1 || o[0].Doubtful != doubtful || o[0].CalibreMm != 152 ||
				!strings.Contains(o[0].Note, name) || len(d.Discloses) > 0 {
				t.Errorf("%s in %s: %+v", attribute, layout, d)
			}
		}
	}
	harmless := "lat,lon,class,cloud,priority,link,note\n48,37,D-30,10%,Low,https://a.example/?b,high confidence"
	if o := describe(harmless).Objects[0]; o.Doubtful {
		t.Errorf("%+v", o)
	}
}

// Would catch a reservation that is cut off before it is read or shown.
func TestLongNotes(t *testing.T) {
	long := strings.Repeat("Tracks lead east. ", 100)
	for note, doubtful := range map[string]bool{long + "A mock-up.": true, long + "A crew is present.": false} {
		d := describe(placemarkWith(note))
		if o := d.Objects[0]; o.Doubtful != doubtful || o.Note != note || d.Check() != nil {
			t.Errorf("%+v: %v", o, d.Check())
		}
	}
	expect(t, "lat,lon,class,note\r48,37,D-30,\"dug in, a decoy\"\r", "122 dug in, a decoy")
	d := describe(placemarkWith(strings.Repeat(long, 20)))
	if o := d.Objects[0]; !o.Doubtful || !strings.HasPrefix(o.Note, "(too long") || d.Check() != nil {
		t.Errorf("%.80s: %v", o.Note, d.Check())
	}
}

// Would catch a date that is missed or guessed, and a number that is taken for a year.
func TestDatesInText(t *testing.T) {
	for text, want := range map[string]string{
		"4/5/2022 9:00:00 AM":                  "2022-04-05 2022-05-05",
		"first seen by the bridge on 4 May 22": "2022-05-04 2022-05-05",
		"25/5/22":                              "2022-05-25 2022-05-26",
		"2022-05-04/2021-01-09":                "2021-01-09 2022-05-05",
		"S2B_20220504T083601":                  "2022-05-04 2022-05-05",
		"041530ZMAY22":                         "2022-05-04 2022-05-05",
		"1651665600000":                        "2022-05-04 2022-05-04",
		"seen in May 2022.":                    "2022-05-01 2022-06-01",
		"знімок 2022 року":                     "2022-01-01 2023-01-01",
		"05.2022":                              "2022-01-01 2023-01-01",
		"PzH 2000, 2020 m east of 48.2019, 37.2022, on 4 May 10:30": "1970-01-01 1970-01-01",
	} {
		p := datesIn(text, true)
		if got := p.from.Std().Format(time.DateOnly) + " " + p.until.Std().Format(time.DateOnly); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
	expect(t, "lat,lon,class,date\n48,37,D-30,44685.5", "dated 2022-05-04")
}

// Would catch an image without its footprint or time, or one that is turned the wrong way.
func TestOverlays(t *testing.T) {
	overlay := func(place string) string {
		return "<kml><Folder><TimeStamp><when>2026-03-01T10:00Z</when></TimeStamp><GroundOverlay>" + place +
			"</GroundOverlay></Folder></kml>"
	}
	const box = "<LatLonBox><north>60.1</north><south>59.9</south><east>30.4</east><west>29.6</west>"
	const quad = "<gx:LatLonQuad><coordinates>29.6,59.9 30.4,59.9 30.4,60.1 29.6,60.1</coordinates></gx:LatLonQuad>"
	for _, place := range []string{box + "</LatLonBox>", quad} {
		expect(t, kmz("doc.kml", overlay(place)), "of 60.000000,30.000000", "Time: 2026-03-01T10:00:00Z",
			"!kind", "!Note")
	}
	corner := describe(overlay(box + "<rotation>90</rotation></LatLonBox>")).Footprint[0][0]
	if corner.LatE7 != 59.8e7 || corner.LonE7 != 29.8e7 {
		t.Errorf("the north-western corner has turned to %v", corner)
	}
	expect(t, overlay("<LatLonBox/>"), "needs north", "binds no pixels", "!Place")
}

// esriTIFF returns an image of 2 by 2 pixels around a point, whose keys give only the datum WGS 84.
func esriTIFF(citation string, x, y, pixel float64) string {
	tags := []struct {
		id, kind, count uint32
		values          any
	}{
		{tagPixelScale, 12, 3, []float64{pixel, pixel, 0}},
		{tagTiepoints, 12, 6, []float64{1, 1, 0, x, y, 0}},
		{tagGeoKeys, 3, 12, []uint16{1, 1, 0, 2, keyModel, 0, 1, 32767, keyGeodeticCRS, 0, 1, 4326}},
		{tagCitations, 2, uint32(len(citation)), []byte(citation)},
	}
	entries, data := []uint32{4<<16 | tagWidth, 1, 2, 4<<16 | tagHeight, 1, 2}, []byte(nil)
	for _, tag := range tags {
		entries = append(entries, tag.kind<<16|tag.id, tag.count, uint32(14+12*6+len(data)))
		data, _ = binary.Append(data, binary.LittleEndian, tag.values)
	}
	file, _ := binary.Append([]byte("II*\x00\x08\x00\x00\x00\x06\x00"), binary.LittleEndian, append(entries, 0))
	return string(file) + string(data)
}

// Would catch a system that only Esri's citation names, and metres that are read as the degrees of their datum.
func TestEsriKeys(t *testing.T) {
	const degrees = `GEOGCS["GCS_WGS_1984",DATUM["D_WGS_1984"]]`
	projected := func(name string) string { return `ESRI PE String = PROJCS["` + name + `",` + degrees + `]|` }
	expect(t, esriTIFF("ESRI PE String = "+degrees, 37.5, 48.2, 0.001), "of 48.200000,37.500000")
	expect(t, esriTIFF(projected("WGS_1984_Web_Mercator_Auxiliary_Sphere"), 4170000, 6130000, 1), "48.138936,37.459747")
	expect(t, esriTIFF(projected("WGS_1984_UTM_Zone_37N"), 400000, 5320000, 1), "48.025458,37.658764")
	expect(t, esriTIFF(projected("World_Robinson"), 37, 48, 1), `"World_Robinson" is not supported`, "!Place")
}

func jpegSegment(marker byte, content string) string {
	return string(binary.BigEndian.AppendUint16([]byte{0xff, marker}, uint16(len(content)+2))) + content
}

func jpegOf(segments string) string {
	return "\xff\xd8" + segments + jpegSegment(0xda, "") + "\xff\xd9"
}

func xmpSegment(properties string) string {
	return jpegSegment(0xe1, "http://ns.adobe.com/xap/1.0/\x00"+`<x:xmpmeta xmlns:x="adobe:ns:meta/" xmlns:p="urn:p">`+
		`<r:RDF xmlns:r="http://www.w3.org/1999/02/22-rdf-syntax-ns#"><r:Description `+properties+
		`</r:Description></r:RDF></x:xmpmeta>`)
}

// Would catch a person or a place that other nations learn without a warning to the officer.
func TestPhotographsDisclose(t *testing.T) {
	for _, c := range [][]string{
		{
			`p:GpsLatitude="-33.5" p:GpsLongtitude="+18.25" p:GimbalYawDegree="-90">`,
			"position: -33.500000,18.250000", "270°",
		},
		{`p:GPSLatitude="33,30.0S" p:GPSLongitude="18,15,36W">`, "Place: -33.500000,-18.260000"},
		{`><p:LocationShown p:GPSLatitude="48,6N" p:GPSLongitude="37,0E"/>`, "48,6N", "!Place"},
		{`><p:creator><r:Seq><r:li>A. Witness</r:li></r:Seq></p:creator>`, "Producer: A. Witness", "!incomplete"},
		{
			`><p:CreatorContactInfo r:parseType="Resource"><p:CiAdrPcode>123</p:CiAdrPcode></p:CreatorContactInfo>`,
			": 123",
		},
		{
			`><p:Regions><r:Bag><r:li p:Name="Ann"/><r:li><r:Description p:Name="Bo"/></r:li></r:Bag></p:Regions>`,
			"Ann, Bo",
		},
		{`><p:Private p:Unit="7"/>`, "incomplete"},
		{`p:City="Lyman"><p:Broken>`, "Lyman", "incomplete"},
	} {
		expect(t, jpegOf(xmpSegment(c[0])), c[1:]...)
	}
	plain := jpegOf(jpegSegment(0xe0, "JFIF\x00"))
	expect(t, plain, "!other members")
	expect(t, plain+strings.Repeat("video", 20), "incomplete")
	expect(t, jpegOf(xmpSegment(">")+xmpSegment(`p:City="Lyman">`)), "incomplete")
	expect(t, jpegOf(jpegSegment(0xfe, "from our roof")), "Comment: from our roof")
}
