package exhibit

import (
	"errors"
	"fmt"
	"io"

	"truceline/sensorio/observer"
	"truceline/sensorio/textio"
)

var errNoHeader = errors.New("no header with the columns lat and lon, X and Y, WKT or MGRS was found")

// checkHeader accepts a row that names the columns of a position.
func checkHeader(cells []string) (known int, err error) {
	has := map[field]bool{}
	for _, cell := range cells {
		has[columnOf(cell).field] = true
	}
	if has[fieldLat] && has[fieldLon] || has[fieldPlace] && len(cells) > 1 {
		return len(has), nil
	}
	return 0, errNoHeader
}

func tableFeature(where string, header, cells []string, err error) feature {
	f := feature{where: where, err: err}
	for i, cell := range cells {
		if i < len(header) && header[i]+cell != "" {
			f.attributes = append(f.attributes, Metadata{header[i], cell})
		} else if cell != "" {
			f.err = errors.New("it has more cells than the header")
		}
	}
	return f
}

func (d *Description) readCSV(text []byte) error {
	table := textio.TableOf(text, textio.Table{Limit: 64 << 10, Header: checkHeader})
	var features []feature
	for len(features) <= maxFeatures {
		row, err := table.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if errors.Is(err, errNoHeader) {
			return fmt.Errorf("%w (%w)", errUnknownFormat, errNoHeader)
		}
		if err != nil {
			return err
		}
		d.Format, d.MediaType = "CSV", "text/csv"
		features = append(features, tableFeature(fmt.Sprintf("line %d", row.Line), row.Header, row.Cells, row.Err))
	}
	return d.readFeatures(features)
}

func (d *Description) readWorkbook(content []byte, hasComments bool) error {
	d.Format, d.MediaType = "XLSX", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
	rows, err := observer.ReadSheets(content)
	if err != nil {
		return err
	}
	headers := map[string][]string{}
	var features []feature
	for _, row := range rows {
		if header := headers[row.Sheet]; header != nil {
			where := fmt.Sprintf("sheet %q, row %d", row.Sheet, row.Number)
			f := tableFeature(where, header, row.Cells, row.Err)
			if f.groups = []string{row.Sheet}; hasComments {
				f.doubts = []string{"the workbook has comments on cells, which were not read"}
			}
			features = append(features, f)
		} else if _, err := checkHeader(row.Cells); err == nil {
			headers[row.Sheet] = row.Cells
		}
	}
	if len(headers) == 0 {
		return errNoHeader
	}
	for _, row := range rows {
		if headers[row.Sheet] == nil {
			d.problemf("sheet %q was skipped: %v", row.Sheet, errNoHeader)
			d.disclose("further sheet", row.Sheet)
		}
	}
	return d.readFeatures(features)
}
