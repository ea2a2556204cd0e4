package observer

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"truceline/sensorio"
	"truceline/treaty"
)

// said returns the times and positions of the reports in a message, or their errors, as text.
func said(d Decoder, message []byte) string {
	ds, err := d.Decode(sensorio.Raw{Bytes: message})
	var out []string
	for _, x := range ds {
		out = append(out, x.Time.Value.Std().Format("2006-01-02T15:04:05.9Z"))
	}
	if err != nil {
		out = append(out, err.Error())
	}
	return strings.Join(out, " ")
}

// Would catch a row with two conflicting dates, times or offsets, of which one is silently ignored.
func TestSaidTwice(t *testing.T) {
	for _, c := range []struct{ columns, cells, want string }{
		{"date,time,offset", "2018-09-07,10:25Z,+03:00", "the time has the offset Z, and the column offset +03:00"},
		{"date,time,offset", "2018-09-07,10:25+0300,+03:00", "2018-09-07T07:25:30Z"},
		{"date,time,offset", "2018-09-07,10:25,+02:00", "2018-09-07T08:25:30Z"},
		{"date,time,offset", "2018-09-07,10:25,Europe/Kyiv", "2018-09-07T07:25:30Z"},
		{"date,time", "2018-09-07,2018-09-07 10:25", "2018-09-07T07:25:30Z"},
		{"date,time", "07.09.2018,2018-09-07T10:25:00Z", "2018-09-07T10:25:00.5Z"},
		{"date,time", "2018-09-07,2018-09-08 00:30", "two days, 2018-09-07 and in the time 2018-09-08"},
		{"date,time", ",2018-09-08 00:30", "2018-09-07T21:30:30Z"},
		{"date,time", "2018-09-07 00:00:00,10:25", "2018-09-07T07:25:30Z"},
		{"date,time", "2018-09-07T00:00:00,10:25", "2018-09-07T07:25:30Z"},
		{"date,time", "2018-09-07T00:00:00.000Z,10:25", "2018-09-07T07:25:30Z"},
		{"date,time", "2018-09-06T21:00:00.000Z,10:25", "two times"},     // local midnight, written in UTC by a script
		{"datetime", "2018/09/07 10:25:00+02", "2018-09-07T08:25:00.5Z"}, // as GDAL writes it
		{"date,time", "2018-09-07 10:25,", "2018-09-07T07:25:30Z"},
		{"date,time", "2018-09-07 10:26,10:25", "two times, 10:26 and in the time 10:25"},
		{"date,time,datetime", "2018-09-07,10:25,2018-09-07 10:25", "2018-09-07T07:25:30Z"},
		{"date,time,datetime", "2018-09-07,10:25,2018-09-08 10:25", "two days"},
		{"date,time", "2018-09-07,24:30", "the next day's date"},
	} {
		message := "observer,lat,lon,observation," + c.columns + "\np 1,48,38,saw," + c.cells
		if got := said(decoder, []byte(message)); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s: %s, want %s", c.columns, c.cells, got, c.want)
		}
	}
}

// Would catch times that ignore daylight saving time, and an ambiguous time at its start or end that is accepted.
func TestZone(t *testing.T) {
	d := decoder
	d.Offset, d.Zone = "", "Europe/Kyiv"
	for at, want := range map[string]string{
		"2026-03-28,10:25":       "2026-03-28T08:25:30Z",
		"2026-03-29,10:25":       "2026-03-29T07:25:30Z",
		"2026-03-29,10:25Z":      "2026-03-29T10:25:30Z",
		"2026-03-29,02:30-04:30": "2026-03-29T01:00:30Z", // one hour long: the clocks go forward
		"2026-10-25,03:30":       "comes twice in Europe/Kyiv: write its offset from UTC with it, +03:00 or +02:00",
		"2026-10-25,03:30+02:00": "2026-10-25T01:30:30Z",
		"2026-03-29,03:30":       "does not exist",
	} {
		if got := said(d, []byte("observer,lat,lon,observation,date,time\np 1,48,38,saw,"+at)); !strings.Contains(got,
			want) {
			t.Errorf("%s: %s, want %s", at, got, want)
		}
	}
}

// Would catch a date or a time of a workbook whose day is dropped, or that is read as text when it is stored as ISO
// 8601 has it.
func TestDaysInWorkbooks(t *testing.T) {
	iso := func(date, time string) []byte {
		return book(t, "<sst/>",
			`<worksheet><sheetData><row r="1"><c t="str"><v>observer</v></c><c t="str"><v>lat</v></c>`+
				`<c t="str"><v>lon</v></c><c t="str"><v>date</v></c><c t="str"><v>time</v></c><c t="str"><v>observation</v></c></row>`+
				`<row r="2"><c t="str"><v>p 1</v></c><c><v>48</v></c><c><v>38</v></c><c t="d"><v>`+date+`</v></c><c t="d"><v>`+time+
				`</v></c><c t="str"><v>saw</v></c></row></sheetData></worksheet>`)
	}
	at := func(date, time formatted) []byte { return reportBook(t, map[string]any{"D2": date, "E2": time}) }
	day := formatted{43350, "dd/mm/yy"}
	for name, c := range map[string]struct {
		message []byte
		want    string
	}{
		"ISO dates":         {iso("2018-09-07T00:00:00", "1899-12-30T10:25:00"), "2018-09-07T07:25:30Z"},
		"ISO date and time": {iso("2018-09-07", "10:25:00"), "2018-09-07T07:25:30Z"},
		"half past midnight": {
			at(day, formatted{1.0208333333333333, "[h]:mm:ss"}),
			"after midnight, use the next day's date",
		},
		"a day in the time": {at(day, formatted{43350.43402777778, "h:mm"}), "2018-09-07T07:25:30Z"},
		"another day in it": {
			at(day, formatted{43351.43402777778, "h:mm"}),
			"two days, 2018-09-07 and in the time 2018-09-08",
		},
		"both in the date": {at(formatted{43350.43402777778, "dd/mm/yy hh:mm"}, formatted{
			0.43402777777777779,
			"h:mm",
		}), "2018-09-07T07:25:30Z"},
		"another time with it": {
			at(formatted{43350.5, "dd/mm/yy hh:mm"}, formatted{0.43402777777777779, "h:mm"}),
			"two times, 12:00 and in the time 10:25",
		},
		"a time that isn't seen": {
			at(formatted{43350.5, "dd/mm/yy"}, formatted{0.43402777777777779, "h:mm"}),
			"2018-09-07T07:25:30Z",
		},
	} {
		if got := said(decoder, c.message); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

// Would catch a struck-out or hidden row that is silently read.
func TestUnseenRows(t *testing.T) {
	f, err := excelize.OpenReader(bytes.NewReader(reportBook(t, map[string]any{
		"A3": "p 1", "B3": 8.5, "C3": 37.5, "D3": "2018-09-07", "E3": "11:30", "F3": "saw",
		"A4": "p 1", "B4": 8.5, "C4": 37.5, "D4": "2018-09-07", "E4": "12:30", "F4": "saw",
		"A5": "p 1", "B5": 8.5, "C5": 37.5, "D5": "2018-09-07", "E5": "13:30", "F5": "saw",
		"Old!A1": "observer", "Old!B1": "observation", "Old!C1": "datetime", "Old!A2": "SMM camera in Zolote",
		"Old!B2": "saw", "Old!C2": "2018-09-07 14:30",
	})))
	if err != nil {
		t.Fatal(err)
	}
	struck, err := f.NewStyle(&excelize.Style{Font: &excelize.Font{Strike: true}})
	mended := []excelize.RichTextRun{{Text: "13:3", Font: &excelize.Font{Strike: true}}, {Text: "14:30"}}
	var b bytes.Buffer
	if err := errors.Join(err, f.SetRowVisible("Sheet1", 3, false), f.SetCellStyle("Sheet1", "A4", "F4", struck),
		f.SetCellRichText("Sheet1", "E5", mended), f.SetSheetVisible("Old", false), f.Write(&b)); err != nil {
		t.Fatal(err)
	}
	got := said(decoder, b.Bytes())
	for _, want := range []string{
		"2018-09-07T07:25:30Z ", `row 3 is hidden: show it, delete it, or set hidden to read or skip`,
		"row 4 is struck out: delete it",
		"cell E5 is struck out: clear it", `sheet "Old" has reports and is hidden`,
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%s\nwant %s", got, want)
		}
	}
	d := decoder
	d.Hidden, d.Struck = ReadRows, SkipRows
	if got := said(d, b.Bytes()); !strings.HasPrefix(got,
		"2018-09-07T07:25:30Z 2018-09-07T08:30:30Z 2018-09-07T11:30:30Z ") || strings.Contains(got, "row 4") {
		t.Errorf("hidden rows read, struck ones left out: %s", got)
	}
}

// Would catch a position in a local map projection that is accepted, and the notations of GIS programs and phones being
// misread.
func TestPlacesOfPrograms(t *testing.T) {
	point := func(crs, geometry string) string {
		return `{"type":"FeatureCollection",` + crs + `"features":[{"type":"Feature","geometry":` + geometry +
			`,"properties":{"observer":"p 1","datetime":"2018-09-07T10:25Z","observation":"saw"}}]}`
	}
	const (
		at    = `{"type":"Point","coordinates":[38,48]}`
		table = "observer,coordinates,observation,datetime\np 1,%,saw,2018-09-07T10:25Z"
	)
	for message, want := range map[string]string{
		point("", at): "48.0000 38.0000 100000",
		point(`"crs":{"type":"name","properties":{"name":"urn:ogc:def:crs:OGC:1.3:CRS84"}},`,
			at): "48.0000 38.0000 100000",
		point(`"crs":{"type":"name","properties":{"name":"urn:ogc:def:crs:EPSG::4284"}},`,
			at): `in "urn:ogc:def:crs:EPSG::4284": export`,
		point("",
			`{"type":"MultiPoint","coordinates":[[38,48]]}`): "48.0000 38.0000 100000",
		strings.Replace(point("", at), "p 1", `\\u \ud83d\ude00 \u0442`, 1):    "48.0000 38.0000 100000",
		point("", `{"type":"Point","coordinates":[3.80123456e+01,4.8e1]}`):     "48.0000 38.0123 100000",
		strings.Replace(table, "%", `"4,81E+01; 3,80123E+01"`, 1):              "48.1000 38.0123 3209",
		point(`"properties":[],"geometry":"none",`, at):                        "48.0000 38.0000 100000",
		point("", `{"type":"Point","properties":"gps","coordinates":[38,48]}`): "48.0000 38.0000 100000",
		point(`"p":&p [38,48],`, `{"type":"MultiPoint","coordinates":[*p ]}`):  "not JSON",
		point("", `{"type":"MultiPoint","coordinates":[[38,48],[38,49]]}`):     "want a Point",
		point("", `{"type":"MultiPoint","coordinates":[38]}`):                  "want a Point",
		strings.Replace(table, "%", "48.0123 37.8015 142.5 4.9",
			1): "48.0123 37.8015 4900",
		strings.Replace(table, "%", "48.0123 37.8015 0 0",
			1): "48.0123 37.8015 100000",
	} {
		ds, err := decoder.Decode(sensorio.Raw{Bytes: []byte(message)})
		got := ""
		if err != nil {
			got = err.Error()
		} else {
			got = placed(ds[0].Pose)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", message, got, want)
		}
	}
}

func placed(p treaty.Pose) string {
	lat, lon := p.Position.Degrees()
	return fmt.Sprintf("%.4f %.4f %d", lat, lon, p.SigmaMm)
}
