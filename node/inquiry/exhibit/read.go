package exhibit

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"unicode/utf8"

	"truceline/internal/kml"
	"truceline/sensorio/textio"
)

// maxParsed bounds the size of a text, a workbook or the layers of a KMZ file, which are parsed in memory. Images are
// not loaded into memory, and may have any size.
const maxParsed = 8 << 20

var (
	errUnknownFormat = errors.New("it is not a STAC Item, a photograph, or a list of places")
	errTooLarge      = fmt.Errorf("only texts, workbooks and layers of up to %d MB are parsed", maxParsed>>20)
)

// errConvert returns the error for an unsupported GIS format. The message gives a command that converts all layers from
// any coordinate system. GeoPackage is unsupported because it needs SQLite, whose pure Go libraries are very large.
func errConvert(format, file string) error {
	return fmt.Errorf("it is %s; convert it with `ogr2ogr -f LIBKML marks.kmz %s`, or in QGIS with "+
		"Export > Save Features As > KML, and file the result", format, file)
}

// Read describes a file of the given size. It parses in the calling process, so a node must use the sandbox in package
// confined instead.
func Read(r io.ReaderAt, size int64) *Description {
	d := new(Description)
	if err := d.read(io.NewSectionReader(r, 0, size)); err != nil {
		d = &Description{MediaType: d.MediaType, Discloses: d.Discloses}
		d.reportUnread(err)
	}
	d.finish()
	return d
}

// Unparsed describes a file whose parser has failed.
func Unparsed(cause error) *Description {
	d := &Description{MediaType: "application/octet-stream", ParserFailure: printable(cause.Error())}
	d.reportUnread(cause)
	d.finish()
	return d
}

func (d *Description) reportUnread(cause error) {
	d.problemf("the file can be filed, but was not read: %v", cause)
	d.disclose("unknown", "the file may have metadata that this program cannot list")
}

func (d *Description) read(r *io.SectionReader) error {
	head, err := io.ReadAll(io.NewSectionReader(r, 0, 512))
	text := bytes.Replace(textio.Convert(textio.Stored(head)), []byte{0}, nil, 1) // one zero byte may be a stray
	d.MediaType, _, _ = strings.Cut(http.DetectContentType(text), ";")
	if err != nil {
		return err
	}
	begins := func(signature string) bool { return bytes.HasPrefix(head, []byte(signature)) }
	switch format := imageFormatOf(head); {
	case format != nil:
		d.readPhoto(r, format)
		if format.mediaType == "image/tiff" {
			d.readGeoTIFF(r)
		}
		return nil
	case begins("PK\x03\x04"):
		return d.readArchive(r)
	case begins("SQLite format 3\x00") && len(head) > 70 && string(head[68:70]) == "GP":
		d.MediaType = "application/geopackage+sqlite3"
		return errConvert("a GeoPackage", "FILE.gpkg")
	case begins("\x00\x00\x27\x0a"):
		d.MediaType = "application/octet-stream"
		return errConvert("a part of a Shapefile", "FILE.shp")
	case !strings.HasPrefix(d.MediaType, "text/"):
		d.MediaType, _, _ = strings.Cut(http.DetectContentType(head), ";")
		return errUnknownFormat
	}
	content, err := readAll(r)
	if err != nil {
		return err
	}
	return d.readText(content)
}

func readAll(r *io.SectionReader) ([]byte, error) {
	if r.Size() > maxParsed {
		return nil, errTooLarge
	}
	return io.ReadAll(r)
}

func (d *Description) readText(content []byte) error {
	text, err := d.decodeText(content)
	switch start := bytes.TrimSpace(text); {
	case err != nil:
		return err
	case bytes.HasPrefix(start, []byte("{")):
		return d.readGeoJSON(text)
	case bytes.HasPrefix(start, []byte("<")) && isPlanetXML(kml.Root(text)):
		return d.readPlanetXML(text)
	case bytes.HasPrefix(start, []byte("<")):
		return d.readKML(text, kmlSource{})
	}
	return d.readCSV(text)
}

// cyrillicWord matches Cyrillic text (Windows-1251) that was wrongly decoded as Windows-1252. Real text in a Latin
// script has no such runs of accented letters.
var cyrillicWord = regexp.MustCompile(`[À-ÿ]{4}`)

// decodeText converts a text to UTF-8. Only XML can declare its code page, and filed exhibits must stay readable, so
// decodeText otherwise chooses between two code pages, and reports the choice as a problem.
func (d *Description) decodeText(content []byte) ([]byte, error) {
	raw := textio.Convert(textio.Stored(content))
	declared, err := textio.FromDeclared(raw)
	// A decoder writes U+FFFD for a byte that refutes the declaration.
	d.guessedCodePage = !utf8.Valid(raw) && (err != nil || bytes.ContainsRune(declared, utf8.RuneError))
	if !d.guessedCodePage {
		return declared, nil
	}
	codePage := "Windows-1252"
	text, err := textio.DecodeMessage(raw, codePage)
	if err != nil || cyrillicWord.Match(text) {
		codePage = "Windows-1251"
		text, err = textio.DecodeMessage(raw, codePage)
	}
	d.problemf("the text is not Unicode and was read as %s, so objects with letters beyond ASCII are doubtful: "+
		"save it as UTF-8", codePage)
	return text, err
}

// garbledDoubt is the reason for doubt about an object whose texts may hide a reservation.
const garbledDoubt = "its text may be garbled: save the file as UTF-8"

// mayBeGarbled reports whether the reading of a text depends on a guessed code page.
func (d *Description) mayBeGarbled(text string) bool {
	return d.guessedCodePage && strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf })
}
