package exhibit

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"unicode/utf8"

	"truceline/sensorio/textio"
)

// maxParsed bounds a text or an archive, which is parsed in memory. Photographs of any size are read in place.
const maxParsed = 8 << 20

var (
	errUnknownFormat = errors.New("it is not a STAC Item, a photograph, or a list of places")
	errTooLarge      = fmt.Errorf("only texts and archives of up to %d MB are parsed", maxParsed>>20)
)

// Read describes a file of the given size.
func Read(r io.ReaderAt, size int64) *Description {
	d := new(Description)
	if err := d.read(io.NewSectionReader(r, 0, size)); err != nil {
		d = &Description{MediaType: d.MediaType, Discloses: d.Discloses}
		d.problemf("the file can be filed, but was not read: %v", err)
		d.disclose("unknown", "the file may have metadata that this program cannot list")
	}
	d.finish()
	return d
}

func (d *Description) read(r *io.SectionReader) error {
	head, err := io.ReadAll(io.NewSectionReader(r, 0, 512))
	d.MediaType, _, _ = strings.Cut(http.DetectContentType(textio.Head(head)), ";")
	if err != nil {
		return err
	}
	if format := imageFormatOf(head); format != nil {
		d.readPhoto(r, format)
		return nil
	}
	isArchive := bytes.HasPrefix(head, []byte("PK\x03\x04"))
	if !isArchive && !strings.HasPrefix(d.MediaType, "text/") {
		d.MediaType, _, _ = strings.Cut(http.DetectContentType(head), ";")
		return errUnknownFormat
	}
	if r.Size() > maxParsed {
		return errTooLarge
	}
	content, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	if isArchive {
		return d.readArchive(content)
	}
	return d.readText(content)
}

func (d *Description) readText(content []byte) error {
	text, err := io.ReadAll(textio.NewReader(bytes.NewReader(content)))
	if err == nil && !utf8.Valid(text) {
		d.problemf("the text is not Unicode and was read as Windows-1252: if names look wrong, save it as UTF-8")
		text, err = textio.Decode(text, "windows-1252")
	}
	switch start := bytes.TrimSpace(text); {
	case err != nil:
		return err
	case bytes.HasPrefix(start, []byte("{")):
		return d.readGeoJSON(text)
	case bytes.HasPrefix(start, []byte("<")):
		return d.readKML(text)
	}
	return d.readCSV(text)
}

// readArchive reads XLSX and KMZ, and the authors of any Office document.
func (d *Description) readArchive(content []byte) error {
	d.MediaType = "application/zip"
	archive, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		return err
	}
	var core struct {
		Creator string `xml:"creator"`
		Editor  string `xml:"lastModifiedBy"`
	}
	if b, err := unpack(archive, "docProps/core.xml"); err == nil && xml.Unmarshal(b, &core) == nil {
		d.disclose("author", core.Creator)
		d.disclose("last editor", core.Editor)
	}
	for _, f := range archive.File {
		if f.Name == "xl/workbook.xml" {
			return d.readWorkbook(content)
		}
		if strings.HasSuffix(strings.ToLower(f.Name), ".kml") {
			return d.readKMZ(archive, f.Name)
		}
	}
	return errUnknownFormat
}

func (d *Description) readKMZ(archive *zip.Reader, name string) error {
	content, err := unpack(archive, name)
	if err == nil {
		err = d.readText(content)
	}
	d.Format, d.MediaType = "KMZ", "application/vnd.google-earth.kmz"
	for _, f := range archive.File {
		if f.Name != name && !f.FileInfo().IsDir() {
			d.problemf("%q in the archive was not read", f.Name)
		}
	}
	return err
}

func unpack(archive *zip.Reader, name string) ([]byte, error) {
	f, err := archive.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	content, err := io.ReadAll(io.LimitReader(f, maxParsed+1))
	if len(content) > maxParsed {
		return nil, errTooLarge
	}
	return content, err
}
