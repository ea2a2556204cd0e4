package exhibit

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/xuri/excelize/v2"

	"truceline/internal/recordings"
)

// expect reads a file and looks for texts in its description. A text that begins with ! must be absent.
func expect(t *testing.T, content string, texts ...string) {
	t.Helper()
	d := Read(strings.NewReader(content), int64(len(content)))
	lines := d.Lines()
	for _, o := range d.Objects {
		lat, lon := o.Position.Degrees()
		lines = append(lines, fmt.Sprintf("%s at %g %g: %s %d %s", o.Name, lat, lon, o.Class, o.CalibreMm, o.Note))
	}
	for _, c := range d.Craters {
		if c.BackAzimuthDeg != nil {
			lines = append(lines, fmt.Sprintf("towards %g±%g %s %d", *c.BackAzimuthDeg, c.SigmaDeg, c.Class, c.CalibreMm))
		}
	}
	got := strings.Join(lines, "\n")
	for _, text := range texts {
		if part, absent := strings.CutPrefix(text, "!"); strings.Contains(got, part) == absent {
			t.Errorf("%.120q: want %q in:\n%s", content, text, got)
		}
	}
}

// The photographs' expected values are those that ExifTool reads.
func TestRealFiles(t *testing.T) {
	for name, want := range map[string][]string{
		"exhibits/camera.jpg": {
			"position: 43.467448", "11.88512", "16:28:39, no time zone", "GPS time (2008-10-23T14:27:07Z)", "producer, time",
		},
		"exhibits/phone.heic": {"39.051344", "-94.288772", "Time: 2021-04-11T20:47:53Z", "348°", "iPhone", "!uncertain"},
		"exhibits/sentinel-2.json": {
			"ESA", "sentinel-2a", "Resolution: 10 m", "2021-09-08T04:27:01Z", "clouds cover 88 %", "local folder", "!Not est",
		},
		"exhibits/sentinel-1.json":             {"23:58:55Z to 2018-11-03T23:59:55Z", "Resolution: 50 m"},
		"exhibits/skysat.json":                 {"SSC1", "0.9 m", "m of 28.96", "no file:checksum"},
		"exhibits/no-footprint.json":           {"has no footprint", "by the file: place"},
		"border_strikes_2014/craters.csv":      {"Craters: ", "not used: cfield_id", "!skipped"},
		"border_strikes_2014/strike_sites.csv": {"Craters: 58", "towards 159.52±0", "!skipped"},
	} {
		expect(t, string(recordings.Read(t, name)), want...)
	}
}

const (
	qgisGeoJSON = `{"type":"FeatureCollection","crs":{"type":"name","properties":{"name":"urn:ogc:def:crs:OGC:1.3:CRS84"}},
"features":[{"type":"Feature","properties":{"Name":"G1","Class":"towed howitzer","Caliber":152,"note":null},
"geometry":{"type":"MultiPoint","coordinates":[[37.5,48.1]]}}]}`
	earthKML = `<?xml version="1.0" encoding="UTF-8"?><kml xmlns="http://www.opengis.net/kml/2.2"><Document><Folder>
<Placemark><name>G1</name><description><![CDATA[<div>2A65 Msta-B</div>]]></description>
<LookAt><longitude>1</longitude></LookAt><Point><coordinates> 37.5,48.1,0 </coordinates></Point></Placemark>
</Folder></Document></kml>`
	qgisKML = `<kml><Placemark><name>G1</name><ExtendedData><SchemaData><SimpleData name="class">ARTILLERY</SimpleData>
</SchemaData><Data name="calibre"><value>152 mm</value></Data></ExtendedData><MultiGeometry><Polygon><outerBoundaryIs>
<LinearRing><coordinates>37.4999,48.0999 37.5001,48.0999 37.5,48.1001</coordinates></LinearRing></outerBoundaryIs>
</Polygon></MultiGeometry></Placemark></kml>`
	qgisCSV  = "X,Y,name,class,calibre_mm\n37.5,48.1,G1,howitzer,152\n"
	stacPage = `{"type":"FeatureCollection","links":[{"rel":"next","href":"https://stac.example/?key=1"}],"features":[
{"stac_version":"0.9.0","properties":{"datetime":"2026-03-01T10:00:00Z","eo:gsd":3},
"geometry":{"type":"MultiPolygon","coordinates":[[[[179.9,0],[180,0],[180,0.1]]],[[[-180,0],[-179.9,0],[-180,0.1]]]]}},
{"stac_version":"1.1.0","properties":{"datetime":null,"start_datetime":"2026-03-02T00:00:00+02:00",
"end_datetime":"2026-03-03T00:00:00Z"}}]}`
)

func zipped(name, content string) string {
	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	w, _ := archive.Create(name)
	_, _ = w.Write([]byte(content))
	_ = archive.Close()
	return b.String()
}

// Would catch swapped coordinates, or a calibre that one format loses.
func TestOneHowitzerInEveryFormat(t *testing.T) {
	unicodeText, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+qgisCSV)))
	for _, content := range []string{
		qgisGeoJSON, "\ufeff" + qgisGeoJSON, earthKML, qgisKML, zipped("doc.kml", earthKML), qgisCSV, string(unicodeText),
		"WKT,name,type\n\"POINT Z (37.5 48.1 0)\",G1,152-мм гаубиця\n",
		"Battery\r\n\r\nName;Latitude;Longitude;Weapon\r\nG1;48,1;37°30'E;D-20\r\n;;;\r\n",
	} {
		expect(t, content, "G1 at 48.1 37.5: ARTILLERY 152", "!Note")
	}
}

// Would catch a label that accuses a party of a weapon which the analyst did not assert.
func TestDoubtfulLabelsGiveNoClass(t *testing.T) {
	for _, label := range []string{"decoy howitzer", "fuel tank", "tank?", "no gun", "machine gun", "152 mm D-30", "7"} {
		expect(t, "lat,lon,class\n48,37,"+label, "gives no class", "Marked objects: 1", "!ARTILLERY", "!TANK")
	}
	expect(t, "lat,lon,class,status\n48,37,tank,burnt out", "TANK 0 burnt out")
}

// Would catch mils that are read as degrees, or as the other army's mils.
func TestAngles(t *testing.T) {
	for table, want := range map[string]string{
		"back_azimuth,error,weapon\n48,37,90,1.500,120mm mortar": "towards 90±1.5 MORTAR 120",
		"Back azimuth (mils 6400),error\n48,37,\"1,600\",80":     "towards 90±4.5",
		"back_azimuth_mils6000,error_deg\n48,37,1500,2":          "towards 90±2",
		"back_azimuth,error_mils,unit\n48,37,1500,50,mil6000":    "towards 90±3",
		"back_azimuth,error\n48,37,15-00,0-50":                   "towards 90±3",
		"azimuth\n48,37,90°":                                     "direction from a crater to the weapon",
		"back_azimuth_mils\n48,37,1500":                          "6000 or 6400",
		"back_azimuth\n48,37,100\n48,37,6300":                    "!towards",
		"back_azimuth_deg\n48,37,400":                            "not between 0 and 360",
		"back_azimuth_magnetic\n48,37,90":                        "not used: back_azimuth_magnetic",
		"azimuth,class\n48,37,90,howitzer":                       "Marked objects: 1",
	} {
		expect(t, "lat,lon,"+table, want)
	}
}

func TestWorkbook(t *testing.T) {
	f := excelize.NewFile()
	_, err := f.NewSheet("Witnesses")
	for i, row := range [][]any{{"Survey"}, {"Lat", "Lon", "Back azimuth"}, {48.1, 37.5, 12.5}, {48.1, 37.5, 200}} {
		err = errors.Join(err, f.SetSheetRow("Sheet1", fmt.Sprint("A", i+1), &row))
	}
	var b bytes.Buffer
	err = errors.Join(err, f.SetRowVisible("Sheet1", 4, false), f.SetCellStr("Witnesses", "A1", "names"),
		f.SetDocProps(&excelize.DocProperties{Creator: "Patrol 4"}), f.Write(&b))
	if err != nil {
		t.Fatal(err)
	}
	expect(t, b.String(), "towards 12.5", "!towards 200", "row 4 was skipped", "sheet: Witnesses", "author: Patrol 4")
}

func TestItemCollection(t *testing.T) {
	expect(t, stacPage, "2026-03-01T10:00:00Z to 2026-03-03T00:00:00Z", "Resolution: 3 m", "within 124", "access token",
		"item 2 has no footprint", "one page")
}

// Would catch content that is dropped without being reported.
func TestUnreadContentIsReported(t *testing.T) {
	for content, want := range map[string]string{
		"":                "kind, producer, time, place",
		"%PDF-1.7":        "application/pdf",
		"<svg onload=x/>": "was not read",
		qgisGeoJSON[:200]: "invalid GeoJSON",
		earthKML[:200]:    "was not read",
		strings.Replace(qgisGeoJSON, "OGC:1.3:CRS84", "EPSG::32637", 1):    "32637",
		strings.Replace(qgisGeoJSON, "MultiPoint", "LineString", 1):        "feature 1 was skipped",
		strings.Replace(earthKML, "<Folder>", "<Folder><NetworkLink/>", 1): "NetworkLink",
		strings.Replace(qgisKML, "37.5001", "37.6", 1):                     "mark each object",
		zipped("doc.kml", strings.Repeat(" ", maxParsed+1)):                "up to 8 MB",
		qgisCSV + "410619,5318362,G2,gun,122":                              "EPSG:4326",
		qgisCSV + "37,5,48,1,G2,gun,122":                                   "more cells",
		qgisCSV + "37.5,48.1,Gesch\xfctz\x1b[2J,gun,122":                   "Geschütz [2J",
		"lat,lon,date\n48,37,01/02/2026":                                   "not a time",
		"lat,lon,date\n48,37,2026/02/01 10:00":                             "no time zone",
	} {
		expect(t, content, want)
	}
}

// tiff returns a TIFF file whose one directory has the given text tags.
func tiff(tags map[uint16]string) string {
	file, values := append([]byte("II*\x00\x08\x00\x00\x00"), byte(len(tags)), 0), ""
	for id, text := range tags {
		entry := []uint32{2<<16 | uint32(id), uint32(len(text) + 1), uint32(14 + 12*len(tags) + len(values))}
		file, _ = binary.Append(file, binary.LittleEndian, entry)
		values += text + "\x00"
	}
	return string(file) + "\x00\x00\x00\x00" + values
}

func TestCameraTime(t *testing.T) {
	const clock = "2026:03:01 12:00:00"
	expect(t, tiff(map[uint16]string{0x9003: clock, 0x9011: "+02:00", 0xa431: "SN123"}),
		"Time: 2026-03-01T10:00:00Z", "SN123", "!uncertain")
	expect(t, tiff(map[uint16]string{0x9003: clock}), "2026-02-28T22:00:00Z to 2026-03-02T00:00:00Z", "no time zone")
	for offset, want := range map[string]string{"+02:00": "", "+03:00": "disagrees", "": "last GPS fix"} {
		var d Description
		d.readCameraTime(photoTags{
			"DateTimeOriginal": clock, "OffsetTimeOriginal": offset, "GPSDateStamp": "2026:03:01", "GPSTimeStamp": "10:00:20",
		})
		if !strings.Contains(d.TimeUncertain, want) || want == "" && d.TimeUncertain != "" {
			t.Errorf("offset %q: %q, want %q", offset, d.TimeUncertain, want)
		}
	}
}

// Would catch a member's file that crashes a node, or whose description the API cannot carry.
func FuzzRead(f *testing.F) {
	photo := tiff(map[uint16]string{0x9003: "2026:03:01 12:00:00"})
	for _, seed := range []string{
		qgisGeoJSON, earthKML, qgisKML, qgisCSV, stacPage, "x,y,back_az,error\n1,2,15-00,3°", photo,
		"\xff\xd8\xff\xe1\x00\x36Exif\x00\x00" + photo, "\x00\x00\x00\x0cftypheic\x00\x00\x00\x20meta\x00\x00\x00\x00",
		planetItem, planetProduct, written(f, "utm.tif"), written(f, "drone.tif"), written(f, "controlled.tif"),
		kmz("doc.kml", earthKML, "b.kml", qgisKML), "x,y,class,confidence,note\n1,2,gun,0.5,90 %",
		placemarkWith("<table><tr><td>Date</td><td>1/2/2023</td></tr></table>"),
		jpegOf(xmpSegment(`p:Latitude="1,2N">`)),
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, content string) {
		d := Read(strings.NewReader(content), int64(len(content)))
		encoded, err := json.Marshal(d)
		if err := errors.Join(err, json.Unmarshal(encoded, new(Description)), d.Check()); err != nil {
			t.Fatal(err)
		}
	})
}
