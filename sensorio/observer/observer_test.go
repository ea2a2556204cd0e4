package observer

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

var decoder = Decoder{
	Mode: treaty.ModeReal, Trust: treaty.TrustManual, Offset: "+03:00", Watch: 30 * time.Second, PositionMm: 100_000,
	Places: map[string]treaty.Position{"SMM camera in Zolote": {LatE7: 486903000, LonE7: 386494000}},
}

func decode(table string) ([]treaty.Detection, error) {
	return decoder.Decode(sensorio.Raw{Bytes: []byte(table)})
}

const head = "observer,lat,lon,date,time,means,observation,count,description,direction,distance,weapon,text\n"

// one decodes a single row under the standard header head.
func one(t *testing.T, row string) treaty.Detection {
	t.Helper()
	ds, err := decode(head + row)
	if err != nil || len(ds) != 1 {
		t.Fatalf("%s: %d reports, %v", row, len(ds), err)
	}
	return ds[0]
}

// Would catch a report whose meaning changes, or whose certainty rises, in decoding. The rows follow the wording of the
// OSCE SMM's spot report of 7 September 2018.
func TestReports(t *testing.T) {
	d := one(t, `patrol 7,48.5,38.6,2018-09-07,10:25-11:00,Patrol,Heard,15,undetermined explosion,south-east,5-6km,N/K,`)
	h := d.Human
	if d.Sensor != "observer:patrol 7" || d.Modality != treaty.ModalityHuman || d.Class != treaty.ClassExplosion ||
		d.Mode != treaty.ModeReal ||
		d.TimeSource != treaty.TimeManual || d.Trust != treaty.TrustManual || d.Pose.SigmaMm != 100_000 ||
		d.Pose.Position.LatE7 != 485000000 {
		t.Errorf("%+v", d)
	}
	if h.Means != "PATROL" || h.Observation != "HEARD" || h.CountMin != 15 || h.CountMax != 15 ||
		h.DistanceMinMm != 5e6 || h.DistanceMaxMm != 6e6 || h.Weapon != "" {
		t.Errorf("%+v", h)
	}
	// Expect the middle of the 36 minutes, counting the last in full, in UTC. The sigma combines the interval and the
	// watch.
	if want := time.Date(2018, 9, 7, 7, 43, 0, 0, time.UTC); !d.Time.Value.Std().Equal(want) {
		t.Errorf("%s, want %s", d.Time.Value, want)
	}
	if want := math.Hypot(36*60/math.Sqrt(12), 30); math.Abs(float64(d.Time.SigmaNs)/1e9-want) > 1e-6 {
		t.Errorf("sigma %d, want %f s", d.Time.SigmaNs, want)
	}
	if got := fmt.Sprint(d.Originals); got != "[{time 2018-09-07 10:25-11:00 +03:00 } {human.azimuth_deg south-east  } {human.distance_min_m 5-6km  }]" {
		t.Errorf("it came as %s", got)
	}
	d = one(t, `SMM camera in Zolote,,,07.09.2018,08:35-10:13,Camera,Recorded,nine,"explosions assessed as impacts, in ""Zolote""",SE and SSE,1.4–1.6km,automatic grenade launcher,all inside the disengagement area`)
	h = d.Human
	if d.Modality != treaty.ModalityCamera || d.Class != treaty.ClassImpact || d.Pose.Position.LatE7 != 486903000 ||
		h.CountMin != 9 ||
		h.DistanceMinMm != 1_400_000 || h.DistanceMaxMm != 1_600_000 || h.Weapon != "automatic grenade launcher" ||
		h.Text != `explosions assessed as impacts, in "Zolote"; all inside the disengagement area` {
		t.Errorf("%+v %+v", d, h)
	}
	if got, want := degrees(h.Azimuth), "146.25 +-12.99"; got != want { // two compass points span 45 degrees
		t.Errorf("azimuth %s, want %s", got, want)
	}
	if d = one(t, "p:1,48,38,2018-09-07,10:25:30Z,,saw,about 10,muzzle flashes,135,about 500m,mortar,"); d.Sensor != "p:1" ||
		!d.Time.Value.Std().Equal(time.Date(2018, 9, 7, 10, 25, 30, 500e6, time.UTC)) || d.Human.CountMin != 7 ||
		d.Human.CountMax != 13 ||
		degrees(d.Human.Azimuth) != "135.00 +-5.00" || d.Human.DistanceMinMm != 250_000 ||
		d.Human.DistanceMaxMm != 750_000 || d.Class != treaty.ClassMuzzleFlash ||
		fmt.Sprint(d.Originals) != "[{human.distance_min_m about 500m  } {human.count_min about 10  }]" {
		t.Errorf("%+v %+v", d, d.Human)
	}
	if d = one(t, "p:1,48,38,2018-09-07,23:50-00:10,,heard,at least 4,bursts,,2 km,,"); !d.Time.Value.Std().Equal(time.Date(2018, 9, 7, 21, 0, 30, 0, time.UTC)) ||
		d.Human.CountMin != 4 || d.Human.CountMax != 40 || d.Human.DistanceMinMm != 1_500_000 ||
		d.Human.DistanceMaxMm != 2_500_000 || d.Human.Azimuth != nil {
		t.Errorf("%+v %+v", d, d.Human)
	}
}

// Would catch a report that is refused because its originals make it too large. The test uses the longest accepted text
// in each cell.
func TestLongWords(t *testing.T) {
	wide := strings.Repeat("north-north-east, ", 20) + "N"
	d := one(t, fmt.Sprintf(`%s,48,38,2018-09-07,10:25:00-11:00:00,Patrol,Heard,approximately 5%s to 7,shot,"%s",approximately 5%skm,%s,%s`,
		strings.Repeat("o", treaty.MaxName-9), strings.Repeat(" ", 90), wide, strings.Repeat(" ", 90),
		strings.Repeat("w", treaty.MaxName), strings.Repeat("t", treaty.MaxText-6)))
	if len(d.Originals) != 4 || d.Originals[1].Value != wide[:61]+"…" {
		t.Errorf("%+v", d.Originals)
	}
}

func degrees(a *treaty.Angle) string {
	return fmt.Sprintf("%.2f +-%.2f", float64(a.Urad)/uradPerDegree, float64(a.SigmaUrad)/uradPerDegree)
}

// Would catch a compass point with the wrong angle, in either spelling, and an arc across north that points south.
func TestWinds(t *testing.T) {
	long := strings.NewReplacer("n", "north-", "e", "east-", "s", "south-", "w", "west-")
	for i, w := range compassPoints {
		for _, s := range []string{
			w, strings.ToUpper(w), strings.TrimSuffix(long.Replace(w), "-"),
			strings.ReplaceAll(strings.TrimSuffix(long.Replace(w), "-"), "-", " "),
		} {
			a, err := direction(s)
			if err != nil || degrees(a) != fmt.Sprintf("%.2f +-6.50", float64(i)*22.5) {
				t.Errorf("%s: %v, %v", s, a, err)
			}
		}
	}
	for s, want := range map[string]string{
		"NNW and N": "348.75 +-12.99", "n/nne": "11.25 +-12.99", "N, NW, NE": "0.00 +-32.48",
		"W to NW": "292.50 +-19.49", "0": "0.00 +-5.00", "359.5°": "359.50 +-5.00", "90 deg": "90.00 +-5.00",
	} {
		a, err := direction(s)
		if err != nil || degrees(a) != want {
			t.Errorf("%s: %v, %v, want %s", s, a, err, want)
		}
	}
	for _, s := range []string{"", "N/K", "unknown"} {
		if a, err := direction(s); a != nil || err != nil {
			t.Errorf("%q: %v, %v", s, a, err)
		}
	}
	for _, s := range []string{
		"NSE", "north-north", "361", "-5", "1e2", "N and S", "E, W", "towards the village",
		"NaN",
	} {
		if a, err := direction(s); err == nil {
			t.Errorf("%q was read as %s", s, degrees(a))
		}
	}
}

// Would catch an invalid cell that is accepted, and a bad row that causes its neighbours to be rejected.
func TestRefusals(t *testing.T) {
	const good = "p:1,48,38,2018-09-07,10:25,Patrol,Heard,3,explosion,N,500 m,,x"
	for _, c := range []struct{ old, new, want string }{
		{"p:1", "", "observer: is empty"},
		{"p:1", "p:" + strings.Repeat("x", 80), "sensor"},
		{"48,38", ",", `knows no place "p:1"`},
		{"48,", "48E,", "other coordinate"},
		{"48,", "98,", "latitude"},
		{"48,38", "48,", "decimal degrees"},
		{"2018-09-07", "7/9/2018", "07.09.2018"},
		{"2018-09-07", "", "not a date"},
		{"2018-09-07", "2554-09-07", "the year"}, // 584 years later: the same in 64 bits of nanoseconds
		{"10:25", "", "not a time"},
		{"10:25", "morning", "not a time"},
		{"10:25", "10:25-25:00", "not a time"},
		{"10:25", "10:25+3", "offset"},
		{"Patrol", "Rumour", "use one of camera"},
		{"Heard", "Felt", "use one of found"},
		{"Heard", "", "observation"},
		{",3,", ",many,", "not a count"},
		{",3,", ",0,", "not a count"},
		{",3,", ",3.5,", "not a count"},
		{",3,", ",5-3,", "not a count"},
		{",3,", ",1e9,", "not a count"},
		{",3,", ",999999,", "not a count"},
		{"explosion", "a strange thing", "names none of"},
		{",N,", ",up,", "16 winds"},
		{"500 m", "500", "not a distance"},
		{"500 m", "5 miles", "not a distance"},
		{"500 m", "at least 5 km", "not a distance"},
		{"500 m", "900 km", "beyond the range"},
		{"500 m", "6-5 km", "not a distance"},
		{"500 m,", "500 m,howitzer \xab", "is not UTF-8"}, // text in a Windows code page
	} {
		bad := strings.Replace(good, c.old, c.new, 1)
		ds, err := decode(head + good + "\n" + bad + "\n" + good)
		if err == nil || !strings.Contains(err.Error(), c.want) || !strings.Contains(err.Error(), "report 2") ||
			!errors.Is(err, treaty.ErrMalformed) {
			t.Errorf("%s: %v, want %q", bad, err, c.want)
		}
		if len(ds) != 2 {
			t.Errorf("%s: %d good reports, want 2", bad, len(ds))
		}
	}
	no := decoder
	no.Offset = ""
	if _, err := no.Decode(sensorio.Raw{Bytes: []byte(head + good)}); err == nil || !strings.Contains(err.Error(), "without its offset") {
		t.Errorf("local time without an offset: %v", err)
	}
	for _, table := range []string{
		"", head, "observer,date,time\nx", strings.Replace(head, "text", "lat", 1) + good,
		strings.Replace(head, "text", "comments on it", 1) + good,
		head + good + ",more", "observer,observation\na,b", head + "\"" + good,
		`{"type":"Feature"}`, `{"type":"FeatureCollection","features":[{"type":"Feature","geometry":{"type":"LineString","coordinates":[[1,2],[3,4]]}}]}`,
		`{"type":"FeatureCollection","features":[{"type":"Feature","properties":{"colour":"red"}}]}`,
		`{"type":"FeatureCollection","features":[{"type":"Feature","properties":{"count":1,"count":2}}]}`,
		`{"type":"FeatureCollection","features":[]}`,
		"PK\x03\x04 no zip",
	} {
		if ds, err := decode(table); err == nil || len(ds) > 0 {
			t.Errorf("%q: %d reports, %v", table, len(ds), err)
		}
	}
}

// Would catch an exercise that is decoded as real, whether the table or the configuration marks it.
func TestMode(t *testing.T) {
	for _, c := range []struct {
		config treaty.Mode
		cell   string
		want   treaty.Mode
	}{
		{treaty.ModeReal, "", treaty.ModeReal},
		{treaty.ModeReal, "exercise", treaty.ModeExercise},
		{treaty.ModeExercise, "REAL", treaty.ModeExercise},
		{treaty.ModeReplay, "REAL", treaty.ModeReplay},
	} {
		d := decoder
		d.Mode = c.config
		ds, err := d.Decode(sensorio.Raw{Bytes: []byte("observer,lat,lon,date,time,observation,mode\np:1,48,38,2018-09-07,10:25,saw," + c.cell)})
		if err != nil || len(ds) != 1 || ds[0].Mode != c.want {
			t.Errorf("%s, %q: %v, %v", c.config, c.cell, ds, err)
		}
	}
}

// Would catch a report that does not survive a round trip through NDJSON, and a difference between CSV, XLSX and
// GeoJSON.
func TestForms(t *testing.T) {
	const row = `SMM camera in Zolote,48.5,38.6,2018-09-07,10:25,Camera,Recorded,about 9,outgoing,SSE,about 1.5 km,120 mm,"a ""q"" & <b>"`
	want := one(t, row)
	line, err := ndjson.Encode(&want)
	if err != nil {
		t.Fatal(err)
	}
	if back, err := ndjson.Decode(line); err != nil || back.ID() != want.ID() {
		t.Errorf("came back as %+v, %v", back, err)
	}
	want.Originals = nil // the original wording differs between the formats
	same := func(form string, b []byte) {
		t.Helper()
		c := Cut(bytes.NewReader(b))
		p, err := c.Next()
		if err != nil {
			t.Fatalf("%s: %v", form, err)
		}
		ds, err := decoder.Decode(sensorio.Raw{Bytes: p.Bytes})
		if err != nil || len(ds) != 1 {
			t.Fatalf("%s: %d reports, %v", form, len(ds), err)
		}
		if len(ds[0].Originals) != 4 {
			t.Errorf("%s: %+v", form, ds[0].Originals)
		}
		ds[0].Raw, ds[0].Originals = want.Raw, nil
		if ds[0].ID() != want.ID() {
			t.Errorf("%s:\n%+v %+v\nwant\n%+v %+v", form, ds[0], ds[0].Human, want, want.Human)
		}
		if !Sniff(b) {
			t.Errorf("%s is not told by its first bytes", form)
		}
	}
	if Sniff([]byte("\x01\x00,observer,observation\n")) {
		t.Error("a binary message is taken for a table")
	}
	same("CSV of a spreadsheet", []byte("\xef\xbb\xbfSMM Position,Latitude,Longitude,\"Date, time\",Means,Observation,No.,Description,Direction,Distance,Weapon,Notes\r\n"+
		"SMM camera in Zolote,48.50,38.6,07.09.2018 10:25,camera,RECORDED,approx. 9,outgoing,south south-east,about 1.5km,120 mm,\"a \"\"q\"\" & <b>\"\r\n"))
	same("GeoJSON", []byte(`{"type":"FeatureCollection","features":[{"type":"Feature","geometry":{"type":"Point","coordinates":[38.6,48.5,120]},
		"properties":{"observer":"SMM camera in Zolote","date":"2018-09-07","time":"10:25","means":"Camera","observation":"Recorded","count":"about 9",
		"description":"outgoing","direction":"SSE","distance":"about 1.5 km","weapon":"120 mm","text":"a \"q\" & <b>","remarks":null}}]}`))
	const strs = `<sst><si><t>observer</t></si><si><r><t>SMM camera </t></r><r><t>in Zolote</t></r></si><si><t>a "q" &amp; &lt;b&gt;</t></si></sst>`
	const sheet = `<worksheet><sheetData>
		<row r="1"><c r="A1" t="s"><v>0</v></c><c r="B1" t="inlineStr"><is><t>lat</t></is></c><c r="C1" t="str"><v>lon</v></c><c r="D1" t="str"><v>Date</v></c>
		<c r="E1" t="str"><v>time</v></c><c r="F1" t="str"><v>means</v></c><c r="G1" t="str"><v>observation</v></c><c r="H1" t="str"><v>count</v></c>
		<c r="I1" t="str"><v>description</v></c><c r="J1" t="str"><v>direction</v></c><c r="K1" t="str"><v>distance</v></c><c r="L1" t="str"><v>weapon</v></c>
		<c r="N1" t="str"><v>text</v></c></row>
		<row r="2"><c r="A2" t="s"><v>1</v></c><c r="B2"><v>48.5</v></c><c r="C2"><v>38.6</v></c><c r="D2"><v>43350</v></c><c r="E2"><v>0.43402777777777779</v></c>
		<c r="F2" t="str"><v>Camera</v></c><c r="G2" t="str"><v>Recorded</v></c><c r="H2" t="str"><v>about 9</v></c><c r="I2" t="str"><v>outgoing</v></c>
		<c r="J2" t="str"><v>SSE</v></c><c r="K2" t="str"><v>about 1.5 km</v></c><c r="L2" t="str"><v>120 mm</v></c><c r="N2" t="s"><v>2</v></c></row>
		</sheetData></worksheet>`
	same("XLSX", book(t, strs, sheet))
}

// book packs a workbook of one sheet.
func book(t testing.TB, strs, sheet string) []byte {
	t.Helper()
	var out bytes.Buffer
	z := zip.NewWriter(&out)
	for _, f := range [][2]string{
		{"[Content_Types].xml", `<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types"/>`},
		{"_rels/.rels", `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships"><Relationship Id="rId1" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/officeDocument" Target="xl/workbook.xml"/></Relationships>`},
		{"xl/workbook.xml", `<workbook xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main" xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships"><sheets><sheet name="x" sheetId="1" r:id="rId7"/></sheets></workbook>`},
		{"xl/_rels/workbook.xml.rels", `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships"><Relationship Id="rId7" Target="worksheets/sheet1.xml"/></Relationships>`},
		{"xl/sharedStrings.xml", strings.Replace(strs, "<sst", `<sst xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"`, 1)},
		{"xl/worksheets/sheet1.xml", strings.Replace(sheet, "<worksheet", `<worksheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"`, 1)},
	} {
		w, err := z.Create(f[0])
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.WriteString(w, f[1]); err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// Would catch a decoder that reads only workbooks written by excelize. This one is written by openpyxl.
func TestForeignWorkbook(t *testing.T) {
	const script = `
import datetime, sys, openpyxl
b = openpyxl.Workbook(); s = b.active
s.append(["Observer", "Lat", "Lon", "Date", "Time", "Means", "Observation", "No.", "Description", "Direction", "Distance", "Weapon", "Text"])
s.append(["patrol 7", 48.5, 38.6, datetime.date(2018, 9, 7), datetime.time(10, 25), "Patrol", "Heard", 15, "explosion", "SE", "5-6 km", None, "a <b> & ü"])
s.append([None])
s.append(["patrol 7", 48.5, 38.6, "07.09.2018", "10:25-11:00", "Patrol", "Heard", "at least 3", "burst", 135, "about 500 m"])
b.create_sheet("notes").append(["not", "this"])
b.save(sys.argv[1])`
	file := filepath.Join(t.TempDir(), "a.xlsx")
	made := false
	for _, python := range []string{"python3", "/usr/bin/python3"} {
		made = made || exec.Command(python, "-c", script, file).Run() == nil
	}
	if !made {
		t.Skip("python3 with openpyxl (Debian: python3-openpyxl) is not installed: no workbook that was made by others")
	}
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	ds, err := decode(string(b))
	if err != nil || len(ds) != 2 || !Sniff(b[:min(len(b), 4096)]) {
		t.Fatalf("%d reports, %v", len(ds), err)
	}
	want := one(t, `patrol 7,48.5,38.6,2018-09-07,10:25,Patrol,Heard,15,explosion,SE,5-6 km,,a <b> & ü`)
	want.Raw = ds[0].Raw
	if ds[0].ID() != want.ID() {
		t.Errorf("%+v %+v\nwant\n%+v %+v", ds[0], ds[0].Human, want, want.Human)
	}
	if ds[1].Human.CountMax != 30 || degrees(ds[1].Human.Azimuth) != "135.00 +-5.00" {
		t.Errorf("%+v", ds[1].Human)
	}
}

// Would catch a crash, a detection that does not pass Check, and one that the canonical lines do not carry.
func FuzzDecode(f *testing.F) {
	f.Add([]byte(head + "p:1,48,38,2018-09-07,10:25-11:00+03:00,Patrol,Heard,about 3,explosion,N and NE,5-6 km,N/K,x"))
	f.Add([]byte(`{"type":"FeatureCollection","features":[{"type":"Feature","geometry":{"type":"Point","coordinates":[38.6,48.5]},"properties":{"observer":"a","observation":"saw","datetime":"2018-09-07T10:25Z"}}]}`))
	f.Add(book(f, "<sst><si><t>observer</t></si></sst>", `<worksheet><row><c t="s"><v>0</v></c><c t="str"><v>observation</v></c><c t="str"><v>date</v></c><c t="str"><v>time</v></c></row><row><c><v>1</v></c><c><v>saw</v></c><c><v>43350</v></c><c><v>0.5</v></c></row></worksheet>`))
	f.Fuzz(func(t *testing.T, b []byte) {
		ds, _ := decoder.Decode(sensorio.Raw{Bytes: b})
		for i := range ds {
			if err := ds[i].Check(); err != nil {
				t.Fatal(err)
			}
			line, err := ndjson.Encode(&ds[i])
			if err != nil {
				t.Fatal(err)
			}
			if back, err := ndjson.Decode(line); err != nil || back.ID() != ds[i].ID() {
				t.Fatalf("%v\n%s", err, line)
			}
		}
	})
}

func BenchmarkDecode(b *testing.B) {
	raw := sensorio.Raw{Bytes: []byte(head +
		"p:1,48,38,2018-09-07,10:25-11:00,Patrol,Heard,about 3,explosion,N and NE,5-6 km,N/K,x")}
	b.ReportAllocs()
	for b.Loop() {
		if _, err := decoder.Decode(raw); err != nil {
			b.Fatal(err)
		}
	}
}
