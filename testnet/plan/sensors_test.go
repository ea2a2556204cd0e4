package plan

import (
	"strings"
	"testing"
	"unicode/utf16"

	"truceline/treaty"
)

var members = []treaty.Member{{Nation: "NOR", Name: "Norway"}, {Nation: "POL", Name: "Poland"}}

func asUTF16(s string) string {
	b := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(s)) {
		b = append(b, byte(unit), byte(unit>>8))
	}
	return string(b)
}

// Would catch a spreadsheet's CSV that is rejected, or whose coordinates are misread.
func TestReadSensors(t *testing.T) {
	for name, file := range map[string]string{
		"plain":          "nation,lat,lon\nPOL,48.25,-37.5\n",
		"German Excel":   "\ufeffsep=;\r\nCountry;Latitude (°N);Longitude [deg];\r\npol;48,25;-37,5;\r\n;;;\r\n",
		"quoted commas":  "lon,lat,owner\n\"-37,5\",\"48,25\",Poland",
		"title and tabs": "Sites, draft 3\n\nSite\tNation\tY\tX\nhill\tPOL\t48.25° N\t37.5° W\n",
		"Unicode text":   asUTF16("nation\tlat\tlng\r\nPOL\t+48.25\t\u221237.5\r\n"),
		"code page":      "site;nation;lat (\xb0);lon (\xb0)\r\nH\xf6he;POL;48,25\xb0;-37,5\r\n",
		"other sensors":  "nation,lat,lon,type\nNOR,1,1,Radar\nPOL,48.25,-37.5\n",
	} {
		got, err := ReadSensors([]byte(file), members)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		want := treaty.Position{LatE7: 48_2500000, LonE7: -37_5000000}
		if m := got.Microphones; len(m) != 1 || m[0].Nation != "POL" || m[0].At != want {
			t.Errorf("%s: %+v", name, m)
		}
	}
}

// Would catch an invalid file that is accepted, or an error that names neither the line nor the remedy.
func TestReadSensorsRefuses(t *testing.T) {
	const head = "nation,lat,lon\n"
	for file, want := range map[string]string{
		"":                            "no microphones",
		head:                          "no microphones",
		"nation;lat;east\nPOL;1;2":    "there is no column lon",
		"POL,48,37\n":                 "no column nation",
		"nation,lat,latitude,lon\n":   `both "lat" and "latitude"`,
		head + "POL,48,25,37,5":       "line 2: 5 cells under a header of 3",
		head + "POL,48,37\nSWE,48,37": `line 3: nation "SWE" is not a member`,
		"nation,lat,lon,classifier\nPOL,1,2,maybe": `classifier "maybe"`,
		head + "POL,91,37":                         `lat "91"`,
		head + "POL,48":                            `lon ""`,
		head + "POL,4° 1.5,37":                     "decimal degrees",
		head + "POL,-48 S,37":                      "decimal degrees",
		head + "POL,48 E,37 N":                     "decimal degrees",
		head + strings.Repeat("POL,x,1\n", 15):     "and 5 more",
		"nation,lat,lon,kind\nPOL,1,1,mike":        "use microphone, array, weapon radar or air radar",
		"PK\x03\x04\x14\x00\x06\x00\x08\x00":       "CSV",
	} {
		if _, err := ReadSensors([]byte(file), members); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", file, err, want)
		}
	}
}

// Would catch a file that crashes the reader, or yields coordinates out of range.
func FuzzReadSensors(f *testing.F) {
	f.Add([]byte("nation;lat;lon;kind\r\nPOL;48,25 N;37,5;array\r\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		list, err := ReadSensors(b, nil)
		if err != nil {
			return
		}
		for _, m := range list.Microphones {
			if err := m.At.Check(); err != nil || !m.Nation.Valid() {
				t.Fatalf("%+v: %v", m, err)
			}
		}
	})
}

// Would catch a column that is ignored without a warning, such as one that marks a microphone as broken.
func TestIgnoredColumnsAreReported(t *testing.T) {
	list, err := ReadSensors([]byte("nation,Lat (deg),lon,status\nAUT,48,38,broken\n"), nil)
	if err != nil || len(list.Ignored) != 1 || list.Ignored[0] != `column "status"` {
		t.Errorf("%+v, %v", list, err)
	}
}
