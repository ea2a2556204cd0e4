package textio

import (
	"bytes"
	"errors"
	"regexp"
)

// foreign lists common file types that no format supports. Each has a prefix, a text that occurs further on, and advice
// for converting it. Matching ignores the case of ASCII letters.
var foreign = []struct{ begin, within, advice string }{
	{"pk\x03\x04", "opendocument.spreadsheet", "an OpenDocument spreadsheet (.ods): save it as .xlsx or CSV"},
	{"pk\x03\x04", ".kml", "a map of Google Earth (.kmz): " + places},
	{"<", "<kml", "a map of Google Earth (.kml): " + places},
	{
		"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", "",
		"an old Excel workbook (.xls), or one with a password: save it as .xlsx or CSV, without a password",
	},
	{"<", "urn:schemas-microsoft-com:office:spreadsheet", "an old Excel workbook (.xls): save it as .xlsx or CSV"},
	{
		"<", "<html",
		"a web page, as some programs save tables (.xls): open it in a spreadsheet program, and save it as .xlsx or CSV",
	},
	{"flac", "", "compressed sound (FLAC): save it as WAV under the same name, such as with flac -d FILE"},
	{"oggs", "", "compressed sound (Ogg): have its recorder write WAV"},
	{"id3", "", "compressed sound (MP3): have its recorder write WAV"},
	{"\x00\x00\x00", "ftypm4a", "compressed sound (M4A): have its recorder write WAV"},
}

const places = "save its places as GeoJSON or CSV, with the columns of a report"

// Foreign returns an error with advice for conversion if head begins a file of a known but unsupported type. Otherwise
// it returns nil.
func Foreign(head []byte) error {
	head = bytes.Clone(head)
	for i, c := range head {
		if c >= 'A' && c <= 'Z' {
			head[i] += 'a' - 'A'
		}
	}
	text := bytes.TrimLeft(Convert(head[:min(len(head), 4096)]), " \t\r\n")
	for _, f := range foreign {
		if bytes.HasPrefix(text, []byte(f.begin)) && bytes.Contains(head, []byte(f.within)) {
			return errors.New("it is " + f.advice)
		}
	}
	return nil
}

var wideText = regexp.MustCompile(`^(?:\x00\x00\x{FFFD}\x{FFFD})?\x00{0,3}(?:[\t-~]\x00{1,3}){2}`)

// WideText returns an error with advice if head looks like UTF-32, or like UTF-16 without a byte-order mark. Binary
// formats can look the same, so call it only if the input must be text, or if no format has accepted it.
func WideText(head []byte) error {
	if wideText.Match(Convert(head[:min(len(head), 64)])) {
		return errZeroBytes
	}
	return nil
}
