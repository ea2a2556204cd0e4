package textio

import (
	"strings"
	"testing"
)

// Would catch an unsupported spreadsheet, map or sound file that gets no advice for conversion, and a supported file
// that is refused.
func TestForeign(t *testing.T) {
	const excel = "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"
	for head, want := range map[string]string{
		"PK\x03\x04\x14\x00mimetypeapplication/vnd.oasis.opendocument.spreadsheet": ".ods",
		"PK\x03\x04\x14\x00doc.kml": ".kmz",
		excel + "\x00\x00":          ".xls",
		"\xef\xbb\xbf<?xml version=\"1.0\"?>\r\n<kml xmlns=\"http://www.opengis.net/kml/2.2\">": ".kml",
		"<HTML><body><table>":                           "web page",
		"fLaC\x00\x00\x00\x22":                          "flac -d",
		"\x00\x00\x00\x20ftypM4A ":                      "M4A",
		"PK\x03\x04\x14\x00[Content_Types].xml":         "",
		"<?xml version=\"1.0\"?><event version=\"2.0\"": "",
		"observer,lat,lon\n":                            "",
		"RIFF\x00\x00\x00\x00WAVE":                      "",
		"":                                              "",
	} {
		err := Foreign([]byte(head))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", head, err, want)
		}
	}
}
