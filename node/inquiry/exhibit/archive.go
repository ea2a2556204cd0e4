package exhibit

import (
	"archive/zip"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
)

// An archive is a ZIP file whose entries are unpacked only on demand, so that large pictures in it cost nothing.
type archive struct {
	files []*zip.File
	left  int64 // bytes that may still be unpacked
}

// entryName normalizes a path in the archive or in a link, so that the two can be compared.
func entryName(name string) string {
	return strings.ToLower(path.Clean(strings.ReplaceAll(name, `\`, "/")))
}

// readArchive reads XLSX and KMZ, and the authors of any Office document.
func (d *Description) readArchive(r *io.SectionReader) error {
	d.MediaType = "application/zip"
	z, err := zip.NewReader(r, r.Size())
	if err != nil {
		return err
	}
	a := &archive{left: maxParsed, files: slices.DeleteFunc(z.File, func(f *zip.File) bool {
		return f.FileInfo().IsDir() || strings.HasPrefix(f.Name, "__MACOSX/")
	})}
	var core struct {
		Creator string `xml:"creator"`
		Editor  string `xml:"lastModifiedBy"`
	}
	if f := a.find("docprops/core.xml"); f != nil {
		if b, err := a.unpack(f); err == nil && xml.Unmarshal(b, &core) == nil {
			d.disclose("author", core.Creator)
			d.disclose("last editor", core.Editor)
		}
	}
	switch {
	case a.find("xl/workbook.xml") != nil:
		content, err := readAll(r)
		if err != nil {
			return err
		}
		return d.readWorkbook(content, slices.ContainsFunc(a.files, func(f *zip.File) bool {
			return strings.HasPrefix(entryName(f.Name), "xl/comments")
		}))
	case a.find(".kml") != nil:
		return d.readKMZ(a)
	case a.find(".shp") != nil:
		return errConvert("a Shapefile", "FILE.shp")
	case a.find(".gpkg") != nil:
		return errConvert("a GeoPackage", "FILE.gpkg")
	}
	return errUnknownFormat
}

// find returns the first file whose normalized name ends with the given suffix, or nil.
func (a *archive) find(suffix string) *zip.File {
	for _, f := range a.files {
		if strings.HasSuffix(entryName(f.Name), suffix) {
			return f
		}
	}
	return nil
}

func (a *archive) unpack(file *zip.File) ([]byte, error) {
	f, err := file.Open()
	if err != nil {
		return nil, err
	}
	defer f.Close()
	content, err := io.ReadAll(io.LimitReader(f, a.left+1))
	if a.left -= int64(len(content)); a.left < 0 {
		return nil, errTooLarge
	}
	return content, err
}

// readKMZ reads every KML file in the archive as a layer. GDAL writes one KML file per layer, and a doc.kml that only
// links to those files.
func (d *Description) readKMZ(a *archive) error {
	defer func() { d.Format, d.MediaType = "KMZ", "application/vnd.google-earth.kmz" }()
	layers, others := map[string]bool{}, []string(nil)
	for _, f := range a.files {
		if name := entryName(f.Name); strings.HasSuffix(name, ".kml") {
			layers[name] = true
		} else {
			others = append(others, f.Name)
		}
	}
	for _, f := range a.files {
		if !layers[entryName(f.Name)] {
			continue
		}
		switch err := d.readLayer(a, f, layers); {
		case errors.Is(err, errTooLarge), errors.Is(err, errTooManyFeatures), err != nil && len(layers) == 1:
			return err
		case err != nil && !errors.Is(err, errNoPlaces):
			d.problemf("%q in the archive was not read: %v", f.Name, err)
		}
	}
	if len(others) > 0 {
		list := fmt.Sprintf("%q", others[0])
		if len(others) > 1 {
			list += fmt.Sprintf(" and %d more", len(others)-1)
		}
		d.problemf("%s in the archive was not read", list)
		d.disclose("further files", list)
	}
	if d.features+d.overlays == 0 {
		return errNoPlaces
	}
	return nil
}

func (d *Description) readLayer(a *archive, f *zip.File, layers map[string]bool) error {
	content, err := a.unpack(f)
	if err != nil {
		return err
	}
	text, err := d.decodeText(content)
	if err != nil {
		return err
	}
	return d.readKML(text, kmlSource{f.Name, layers})
}
