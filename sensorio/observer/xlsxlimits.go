package observer

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"

	"github.com/xuri/excelize/v2"

	"truceline/treaty"
)

// The size limits of a workbook, which checkLimits enforces before the library excelize opens it. excelize could
// otherwise exhaust the memory: it trusts the sizes that a zip file declares, and allocates even the empty cells before
// the last cell of each row.
const (
	maxUnpacked = 16 << 20 // all files in the zip archive together: 4,096 rows of 2 KiB, and pictures
	maxElements = 400_000
	maxParts    = 256
	maxRow      = 16_384
	maxMerged   = 1000
	maxCells    = 200_000 // per sheet, counting the empty cells before the last cell of each row
)

// checkLimits rejects a workbook that would need far more memory than a list of reports should. `strikes` is true if
// the workbook may contain struck-out text.
func checkLimits(b []byte) (strikes bool, err error) {
	z, err := zip.NewReader(bytes.NewReader(b), int64(len(b)))
	if err != nil {
		return false, err
	}
	if len(z.File) > maxParts {
		return false, fmt.Errorf("%w: %d files inside, at most %d", treaty.ErrTooLarge, len(z.File), maxParts)
	}
	left, elements := int64(maxUnpacked), 0
	for _, f := range z.File {
		r, err := f.Open()
		if err != nil {
			return false, fmt.Errorf("%s: %w", f.Name, err)
		}
		part, err := io.ReadAll(io.LimitReader(r, left+1))
		if err = errors.Join(err, r.Close()); err != nil && int64(len(part)) <= left {
			return false, fmt.Errorf("%s: %w", f.Name, err)
		}
		left -= int64(len(part))
		if left < 0 {
			return false, fmt.Errorf("%w: over %d bytes unpacked: take pictures out, or split it", treaty.ErrTooLarge,
				maxUnpacked)
		}
		if !bytes.HasPrefix(bytes.TrimLeft(part, "\xef\xbb\xbf \t\r\n"), []byte{'<'}) {
			if bytes.HasPrefix(part, []byte("\xff\xfe")) || bytes.HasPrefix(part, []byte("\xfe\xff")) {
				return false, fmt.Errorf("%s is in UTF-16: save the workbook again", f.Name)
			}
			continue // a picture
		}
		elements += bytes.Count(part, []byte{'<'})
		if elements > 2*maxElements {
			return false, fmt.Errorf("%w: over %d elements inside: split it", treaty.ErrTooLarge, maxElements)
		}
		strikes = strikes || canStrike(part)
		if err := checkSheetXML(part); err != nil {
			return false, fmt.Errorf("%s: %w", f.Name, err)
		}
	}
	return strikes, nil
}

// reference matches a cell's name or a row's number.
var reference = regexp.MustCompile(`^([A-Za-z]{0,3})(\d{0,7})$`)

// checkSheetXML rejects a sheet if its XML is truncated, if it has cells very far from the top left, or if a formula
// has no stored result. The library excelize would read such a formula as empty text.
func checkSheetXML(part []byte) error {
	d := xml.NewDecoder(bytes.NewReader(part))
	// Do not convert character sets. Only cell names are needed, and they are ASCII in every supported encoding.
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	cells, last, merged := 0, 0, 0
	cell, formula := "", false
	for {
		tok, err := d.RawToken()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if end, ok := tok.(xml.EndElement); ok && end.Name.Local == "c" && formula {
			return fmt.Errorf("cell %s: a formula without its result: "+
				"open the workbook in a spreadsheet program and save it", cell)
		}
		e, ok := tok.(xml.StartElement)
		if ok && (e.Name.Local == "f" || e.Name.Local == "v") {
			formula = e.Name.Local == "f"
		}
		if ok && e.Name.Local == "mergeCell" {
			merged++
			if merged > maxMerged { // excelize scans all merged ranges for each cell that it reads
				return fmt.Errorf("%w: over %d merged cells: unmerge them", treaty.ErrTooLarge, maxMerged)
			}
		}
		if !ok || e.Name.Local != "row" && e.Name.Local != "c" {
			continue
		}
		last++
		if e.Name.Local == "row" {
			last = 0
		}
		cell, formula = "", false
		for _, a := range e.Attr {
			m := reference.FindStringSubmatch(a.Value)
			if a.Name.Local != "r" || m == nil {
				continue
			}
			if row, _ := strconv.Atoi(m[2]); row > maxRow {
				return fmt.Errorf("%w: a row %d, at most %d: delete the empty rows at its end", treaty.ErrTooLarge, row,
					maxRow)
			}
			cell = a.Value
			if m[1] != "" {
				column, err := excelize.ColumnNameToNumber(m[1])
				if err != nil {
					return err
				}
				cells += max(0, column-last)
				last = column
			}
		}
		cells++
		if cells > maxCells {
			return fmt.Errorf("%w: over %d cells: delete the empty columns and rows at its end", treaty.ErrTooLarge,
				maxCells)
		}
	}
}
