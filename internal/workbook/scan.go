package workbook

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
	"golang.org/x/net/html/charset"
)

const (
	maxAttributes = 40_000    // of one element; more than a cell's text can resemble
	maxText       = 128 << 10 // bytes of a shared string; Excel allows 32,767 characters
	maxLoaded     = 200_000   // cells of a sheet that is loaded whole, with the empty ones before the last of each row
)

// scan checks a workbook's XML before excelize sees it. Parts are identified by partName.
type scan struct {
	Limits
	count   int // elements so far, and the empty rows and cells that excelize would allocate
	strikes bool
	main    string               // the part that lists the sheets
	targets map[[2]string]string // by the part that declares a relationship, and its ID
	sheets  map[string][]string  // merged ranges by part, for every part that has rows
}

func partName(name string) string {
	return strings.ToLower(path.Join("/", strings.ReplaceAll(name, `\`, "/")))
}

// sheetPart returns the part that the workbook's relationship with the given ID names.
func (s *scan) sheetPart(id string) string {
	dir, base := path.Split(s.main)
	target := s.targets[[2]string{dir + "_rels/" + base + ".rels", id}]
	if path.IsAbs(target) {
		return partName(target)
	}
	return partName(dir + target)
}

// attributeLimit fails within a token that can have too many attributes, for which package xml would allocate
// hundreds of megabytes.
type attributeLimit struct {
	io.Reader
	equals, quotes int // since the last token
}

var errAttributes = corrupt(fmt.Errorf("an element has over %d attributes", maxAttributes))

func (l *attributeLimit) Read(b []byte) (int, error) {
	n, err := l.Reader.Read(b)
	l.equals += bytes.Count(b[:n], []byte("="))
	l.quotes += bytes.Count(b[:n], []byte(`"`)) + bytes.Count(b[:n], []byte("'"))
	if min(l.equals, l.quotes) > maxAttributes {
		return 0, errAttributes
	}
	return n, err
}

func scanArchive(file []byte, limits Limits) (*scan, error) {
	z, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		return nil, corrupt(err)
	}
	if len(z.File) > limits.parts {
		return nil, fmt.Errorf("%d files inside, at most %d: take pictures out, or split it", len(z.File), limits.parts)
	}
	left := uint64(limits.bytes)
	for _, f := range z.File { // package zip refuses a part that is longer than declared
		if f.UncompressedSize64 > left {
			return nil, fmt.Errorf("over %d MiB unpacked: take pictures out, or split it", limits.bytes>>20)
		}
		left -= f.UncompressedSize64
	}
	s := &scan{Limits: limits, targets: map[[2]string]string{}, sheets: map[string][]string{}}
	for _, f := range z.File {
		if err := s.scanPart(f); err != nil {
			return nil, fmt.Errorf("%s: %w", f.Name, err)
		}
	}
	if s.main == "" {
		return nil, errors.New("this ZIP archive is not a workbook: unpack it first")
	}
	return s, nil
}

// scanPart reads a part as far as it is XML, whatever its name, because excelize reads any part that a sheet names.
func (s *scan) scanPart(f *zip.File) error {
	r, err := f.Open()
	if err != nil {
		return corrupt(err)
	}
	defer r.Close()
	limited := &attributeLimit{Reader: r}
	d := xml.NewDecoder(limited)
	d.CharsetReader = charset.NewReaderLabel // as in excelize
	p := part{scan: s, name: partName(f.Name)}
	for err == nil {
		token, errXML := d.Token()
		if limited.equals, limited.quotes = 0, 0; errors.Is(errXML, errAttributes) {
			return errXML
		}
		switch t := token.(type) {
		case xml.StartElement:
			err = p.start(t)
		case xml.EndElement:
			err = p.end(t.Name.Local)
		case xml.CharData:
			if p.text += len(t); p.inString > 0 && p.text > maxText {
				err = fmt.Errorf("a cell has over %d KiB of text: shorten it", maxText>>10)
			}
		case nil:
			if p.hasRows {
				s.sheets[p.name] = p.ranges
			}
			// excelize would silently omit the rest of a sheet. Pictures and attachments need not be XML.
			isXML := p.hasRows || strings.HasPrefix(f.Name, "xl/") && strings.HasSuffix(f.Name, ".xml")
			if isXML && !errors.Is(errXML, io.EOF) {
				return corrupt(errXML)
			}
			return nil
		}
	}
	return err
}

// part is the state of the scan within one part.
type part struct {
	*scan
	name            string
	hasRows, inCell bool
	row, column     int
	loaded          int    // cells, counted as for maxLoaded
	cell            string // the name of the current cell, if it states one
	noResult        bool   // the current cell has a formula, and no value so far
	inString, text  int    // the depth of shared strings, and the bytes of the current one
	ranges          []string
}

// attribute returns the value of an element's attribute. A repeated one is an error, because excelize takes sometimes
// the first and sometimes the last.
func attribute(e xml.StartElement, name string) (value string, err error) {
	found := false
	for _, a := range e.Attr {
		if a.Name.Local == name {
			if found {
				return "", corrupt(fmt.Errorf("<%s> repeats the attribute %s", e.Name.Local, name))
			}
			value, found = a.Value, true
		}
	}
	return value, nil
}

func (p *part) start(e xml.StartElement) (err error) {
	switch name := e.Name.Local; {
	case p.inCell && (name == "c" || name == "row" || name == "sheetData"):
		return corrupt(fmt.Errorf("<%s> inside a cell", name))
	case name == "row":
		err = p.startRow(e)
	case name == "c" && p.hasRows:
		err = p.startCell(e)
	case p.inCell && (name == "f" || name == "v" || name == "is"):
		p.noResult = name == "f"
	case name == "si":
		if p.inString++; p.inString == 1 {
			p.text = 0
		}
	case name == "strike":
		p.strikes = true
	case name == "mergeCell":
		if len(p.ranges) == p.merged { // excelize scans all merged ranges for each cell that it reads
			return fmt.Errorf("over %d merged cells: unmerge them", p.merged)
		}
		var area string
		area, err = attribute(e, "ref")
		p.ranges = append(p.ranges, area)
	case name == "Relationship":
		id, errID := attribute(e, "Id")
		target, errTarget := attribute(e, "Target")
		kind, errKind := attribute(e, "Type")
		p.targets[[2]string{p.name, id}], err = target, errors.Join(errID, errTarget, errKind)
		if p.name == "/_rels/.rels" && p.main == "" && strings.HasSuffix(kind, "/officeDocument") {
			p.main = partName(target)
		}
	}
	if p.count++; err == nil && p.count > p.elements {
		return fmt.Errorf("over %d elements inside: delete the empty columns and rows at its end, or split it",
			p.elements)
	}
	return err
}

func (p *part) end(name string) error {
	switch name {
	case "c":
		if p.noResult && p.byCell { // excelize would read the formula as empty text
			return fmt.Errorf("cell %s: a formula without its result: "+
				"open the workbook in a spreadsheet program and save it", p.cell)
		}
		p.inCell = false
	case "si":
		p.inString--
	case "sheetData": // a link to another workbook has one for each sheet
		p.row = 0
	}
	return nil
}

func (p *part) startRow(e xml.StartElement) error {
	text, err := attribute(e, "r")
	if err != nil {
		return err
	}
	number := p.row + 1
	if text != "" {
		// excelize would append the cells of a row that is out of order to the row before.
		if number, err = strconv.Atoi(text); err != nil || number <= p.row {
			return corrupt(fmt.Errorf("row %.20q follows row %d", text, p.row))
		}
	}
	err = p.reach(number)
	p.hasRows, p.row, p.column = true, number, 0
	return err
}

// reach checks a row's number, and counts the empty rows before it.
func (p *part) reach(row int) error {
	if row > p.rows {
		return fmt.Errorf("a row %d, at most %d: delete the empty rows at its end", row, p.rows)
	}
	if p.byCell {
		p.count += max(0, row-p.row-1)
	}
	return nil
}

func (p *part) startCell(e xml.StartElement) (err error) {
	if p.cell, err = attribute(e, "r"); err != nil {
		return err
	}
	skipped := 0
	if p.cell != "" {
		column, row, err := excelize.CellNameToCoordinates(p.cell)
		if err != nil {
			return corrupt(err)
		}
		if err := p.reach(row); err != nil {
			return err
		}
		skipped = max(0, column-p.column-1)
	}
	p.inCell, p.noResult = true, false
	p.column += skipped + 1
	if !p.byCell {
		return nil
	}
	p.count += skipped
	if p.loaded += skipped + 1; p.loaded > maxLoaded {
		return fmt.Errorf("over %d cells: delete the empty columns and rows at its end", maxLoaded)
	}
	return nil
}
