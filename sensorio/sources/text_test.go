package sources_test

import (
	"strings"
	"testing"

	"truceline/sensorio/sources"
)

// Would catch a sensors_file whose encoding corrupts a sensor's name, so that the sensor is not bound.
func TestSavedSensorsFile(t *testing.T) {
	dir := t.TempDir()
	for file, c := range map[string]struct{ text, want string }{
		"notepad":    {"\xef\xbb\xbfeast:1\r\neast:2\r\n", ""},
		"powershell": {"\xff\xfee\x00a\x00s\x00t\x00:\x001\x00\r\x00\n\x00e\x00a\x00s\x00t\x00:\x002\x00", ""},
		"mac":        {"east:1\reast:2\r", ""},
		"quotes":     {"\"east:1\"\neast:2\n", "line 1"},
		"list":       {"east:1\n- east:2\n", "line 2"},
		"columns":    {"east:1;the mill\neast:2\n", "line 1"},
		"one line":   {"east:1, east:2\n", "line 1"},
	} {
		write(t, dir, file, c.text)
		got, err := sources.Builtin().Build(specs(t,
			"[{id: a, format: ndjson, transport: {type: file, path: x}, identity: {sensors_file: "+file+"}}]"),
			sources.Env{Dir: dir})
		switch {
		case c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want+`: "`)):
			t.Errorf("%s: %v, want %q", file, err, c.want)
		case c.want == "" && (err != nil || len(got[0].Sensors) != 2 || got[0].Sensors[0] != "east:1" ||
			got[0].Sensors[1] != "east:2"):
			t.Errorf("%s: %+v, %v", file, got, err)
		}
	}
}

// Would catch a file whose format is not known because of how it was saved.
func TestDetectSaved(t *testing.T) {
	const reports = "observer,lat,lon,date,time,observation,description\np,48,38,2018-09-07,10:25,heard,shot\n"
	const fires = "latitude,longitude,bright_ti4,scan,track,acq_date,acq_time,satellite,confidence,frp\n"
	for text, want := range map[string]string{
		reports: "observer", strings.ReplaceAll(reports, ",", ";"): "observer",
		"Week 36\n\n" + strings.ReplaceAll(reports, ",", "\t"): "observer",
		strings.ReplaceAll(reports, "\n", "\r"):                "observer", fires: "firms",
		"sep=;\n" + strings.ReplaceAll(fires, ",", ";"): "firms",
		"\xef\xbb\xbfMETCM3 480378 221558 021989\n":     "metcm", "\xef\xbb\xbf{\"sensor\":\"east:1\"}": "ndjson",
		"{\n  \"value\": [\n    {\"phenomenonTime\": \"2026-11-22T22:00:00Z\", \"result\": 1}\n  ]\n}": "sensorthings",
	} {
		f, err := sources.Builtin().Detect("a.csv", []byte(text), false)
		if err != nil || f.Name != want {
			t.Errorf("%q: %+v, %v, want %s", text, f, err, want)
		}
	}
}
