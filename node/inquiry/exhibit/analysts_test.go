package exhibit

import (
	"archive/zip"
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/charmap"
)

// written returns a file that testdata/make.sh has made with GDAL.
func written(t testing.TB, name string) string {
	b, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func describe(content string) *Description {
	return Read(strings.NewReader(content), int64(len(content)))
}

// Would catch a footprint that is shifted, mirrored or in the wrong zone. The corners are those that gdalinfo gives.
func TestGeoTIFF(t *testing.T) {
	for name, c := range map[string]struct {
		first, opposite [2]float64
		withinM         float64
		text            string
	}{
		"utm.tif":        {[2]float64{48.0254578, 37.6587639}, [2]float64{48.0079308, 37.6994426}, 0.1, ": 10 m"},
		"rotated.tif":    {[2]float64{48.0254578, 37.6587639}, [2]float64{48.0278103, 37.7069904}, 0.1, ": 10 m"},
		"drone.tif":      {[2]float64{-33.9531448, 18.4028926}, [2]float64{-33.9532383, 18.403052}, 0.1, "0.05 m"},
		"degrees.tif":    {[2]float64{48.2, 37.5}, [2]float64{48.18, 37.53}, 0.1, "Resolution: 11 m"},
		"mercator.tif":   {[2]float64{48.1389358, 37.4597473}, [2]float64{48.126945, 37.4866968}, 0.1, "6.7 m"},
		"pulkovo.tif":    {[2]float64{48.0053996, 37.6583061}, [2]float64{47.9878797, 37.6989529}, 200, "by 200 m"},
		"controlled.tif": {[2]float64{48.2, 37.5}, [2]float64{48.11, 37.61}, 0.1, "approximate"},
	} {
		expect(t, written(t, name), "GeoTIFF", c.text, "!not read")
		d := describe(written(t, name))
		first, _ := positionOf(c.first[0], c.first[1])
		opposite, _ := positionOf(c.opposite[0], c.opposite[1])
		if len(d.Footprint) != 1 || (d.Kind == "aerial") != (name == "drone.tif") ||
			max(Distance(d.Footprint[0][0], first), Distance(d.Footprint[0][2], opposite)) > c.withinM {
			t.Errorf("%s: %s, %v", name, d.Kind, d.Footprint)
		}
	}
	expect(t, written(t, "lambert.tif"), "EPSG:3035 is not supported", "gdalwarp", "!Place")
	expect(t, written(t, "utm.tif")[:280], "truncated", "!Place")
}

func kmz(namesAndContents ...string) string {
	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	for i := 0; i < len(namesAndContents); i += 2 {
		w, _ := archive.CreateHeader(&zip.FileHeader{Name: namesAndContents[i]}) // stored, not compressed
		_, _ = w.Write([]byte(namesAndContents[i+1]))
	}
	_ = archive.Close()
	return b.String()
}

// Would catch a layer that is lost, or that another layer's fault or columns spoil.
func TestKMZLayers(t *testing.T) {
	expect(t, written(t, "layers.kmz"), "G1 at 48.1 37.5: ARTILLERY 152", "towards 90", "!Note")
	link := func(href string) string {
		return "<kml><NetworkLink><Link><href>" + href + "</href></Link></NetworkLink></kml>"
	}
	expect(t, kmz("doc.kml", link("a/My%20guns.kml"), `a\My guns.KML`, earthKML, "__MACOSX/._doc.kml", "\x00"),
		"Marked objects: 1", "!Note")
	expect(t, kmz("doc.kml", link("https://maps.example/a.kml"), "a.kml", earthKML, "b.kml", earthKML[:200]),
		"Marked objects: 1", "NetworkLink", "server: maps.example", `"b.kml" in the archive was not read`)
	expect(t, kmz("doc.kml", earthKML, "files/scene.png", strings.Repeat("x", maxParsed)),
		"Marked objects: 1", "further files")
	half := earthKML + strings.Repeat(" ", maxParsed/2)
	expect(t, kmz("a.kml", half, "b.kml", half), "up to 8 MB")
	expect(t, strings.Replace(earthKML, "<Folder>", "<Folder><TimeStamp><when>2026-03-01T10:00Z</when></TimeStamp>", 1),
		"Time: 2026-03-01T10:00:00Z")
}

func TestFormatsToConvert(t *testing.T) {
	geoPackage := "SQLite format 3\x00" + strings.Repeat("\x00", 52) + "GPKG" + strings.Repeat("\x00", 28)
	expect(t, geoPackage, "GeoPackage", "ogr2ogr -f LIBKML marks.kmz FILE.gpkg")
	expect(t, zipped("guns.shp", "x"), "Shapefile", "ogr2ogr")
}

const (
	planetItem = `{"id":"1","type":"Feature","assets":["ortho_visual"],"_links":{"_self":"https://api.example/1"},
"geometry":{"type":"Polygon","coordinates":[[[37,48],[37.4,48],[37.4,48.2],[37,48]]]},"properties":{"gsd":3.7,
"acquired":"2026-03-01T08:15:00.123456Z","published":"2026-03-02T00:00:00Z","item_type":"PSScene","cloud_cover":0.6}}`
	planetProduct = `<ps:EarthObservation
xmlns:ps="http://schemas.planet.com/ps/v1/planet_product_metadata_geocorrected_level">
<gml:using><eop:EarthObservationEquipment><eop:sensor><ps:Sensor><eop:resolution uom="m">3.7</eop:resolution></ps:Sensor>
</eop:sensor><eop:acquisitionParameters><ps:Acquisition>
<ps:acquisitionDateTime>2026-03-01T08:15:00+00:00</ps:acquisitionDateTime></ps:Acquisition></eop:acquisitionParameters>
</eop:EarthObservationEquipment></gml:using><gml:target><ps:Footprint><gml:multiExtentOf><gml:MultiSurface>
<gml:surfaceMembers><gml:Polygon><gml:outerBoundaryIs><gml:LinearRing>
<gml:coordinates>37,48 37.4,48 37.4,48.2 37,48</gml:coordinates></gml:LinearRing></gml:outerBoundaryIs></gml:Polygon>
</gml:surfaceMembers></gml:MultiSurface></gml:multiExtentOf></ps:Footprint></gml:target></ps:EarthObservation>`
)

// Would catch a scene that is taken for an analyst's mark, and metadata that seems to prove an image.
func TestSceneMetadata(t *testing.T) {
	search := `{"type":"FeatureCollection","_links":{"_next":"https://api.example/?p=2"},"features":[` +
		planetItem + `]}`
	for _, content := range []string{planetItem, search, planetProduct} {
		expect(t, content, "Producer: Planet", "Time: 2026-03-01T08:15:00Z", "of 48.100000,37.200000", "3.7 m",
			"binds no pixels", "!Not established")
	}
	expect(t, search, "one page", "clouds cover 60 %", "server: api.example")
	expect(t, strings.Replace(qgisGeoJSON, `"note":null`, `"acquired":"2026-03-01T08:15Z","item_type":"PSScene"`, 1),
		"Marked objects: 1", "Time: 2026-03-01T08:15:00Z")
	item := func(assets string) string { return `{"type":"Feature","stac_version":"1.0.0"` + assets + `}` }
	expect(t, item(""), "binds no pixels")
	expect(t, item(`,"assets":{"a":{"href":"a.tif"}}`), "binds no pixels")
	expect(t, item(`,"assets":{"a":{"file:checksum":"1220ab"}}`), "!checksum")
}

func TestGeoJSONVariants(t *testing.T) {
	const line = `{"type":"Feature","properties":{"type":"tank","extrude":0},` +
		`"geometry":{"type":"Point","coordinates":[37,48]}}` + "\r\n"
	expect(t, line+line, "Marked objects: 2", "!Note")
	expect(t, strings.Replace(qgisGeoJSON, "48.1", "null", 1), "is null", "!Marked")
	expect(t, strings.Replace(planetItem, "48.2", "null", 1), "is null", "!Place")
	expect(t, `{"value":`+qgisGeoJSON+`}`, "Marked objects: 1")
}

// Would catch an analyst's doubt that is reported as a breach. "?" marks the rows that must be doubtful.
func TestDoubt(t *testing.T) {
	for column, cells := range map[string]string{
		"confidence":       "?0.2|?ймовірно|?medium|?60 %|?|?high?|?not high|?wohl|0.95|1|97%|High|висока|very high",
		"Confidence (%)":   "?1|?50|?101|90|100",
		"Class conf (0-1)": "?0.5|0.9",
		"conf_level":       "?1|?1",
		"Впевненість":      "?середня|Висока",
		"verified":         "?0|?no|1|TRUE",
		"status":           "?assessed|?покинута|?active?|active|confirmed|",
		"decoy":            "?yes|?1|no|",
		"note":             "?Ймовірно|?vermutlich|?prob.|?confidence: 0.4|?30% sure|?возможно макет",
		"remark":           "confidence: high|by the road|seen in May|",
		"score,confidence": "?0.99,low|?0.3,high|0.99,high",
	} {
		rows, table := strings.Split(cells, "|"), "lat,lon,class,"+column
		for _, row := range rows {
			table += "\n48,37,D-30," + strings.TrimPrefix(row, "?")
		}
		for i, o := range describe(table).Objects[:len(rows)] {
			if o.Doubtful != strings.HasPrefix(rows[i], "?") || o.Doubtful && o.Note == "" {
				t.Errorf("%s %q: %+v", column, rows[i], o)
			}
		}
	}
	excel, _ := charmap.Windows1251.NewEncoder().String("Широта;Довгота;Тип;Примітка\r\n48,1;37,5;2С19 Мста-С;ймовірно")
	for content, doubtful := range map[string]bool{
		excel: true, strings.Replace(earthKML, "<Folder>", "<Folder><name>Possible guns</name>", 1): true,
		strings.Replace(qgisGeoJSON, `"note":null`, `"confidence":1.0`, 1): false,
	} {
		if o := describe(content).Objects; len(o) != 1 || o[0].Doubtful != doubtful || o[0].CalibreMm != 152 {
			t.Errorf("%.80q: %+v", content, o)
		}
	}
}

func TestDesignations(t *testing.T) {
	for label, want := range map[string]string{
		"2C3 Акація": "ARTILLERY 152", "САУ 2С1 «Гвоздика»": "ARTILLERY 122", "БМ-21 Град": "ROCKET_ARTILLERY 122",
		"2S4 Tyulpan": "MORTAR 240", "Т-72Б3М": "TANK 0", "M109A6": "ARTILLERY 155", "2S19M2 Msta-SM": "ARTILLERY 152",
	} {
		expect(t, "lat,lon,class\n48,37,"+label, want)
	}
}
