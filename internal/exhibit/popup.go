package exhibit

import (
	"html"
	"regexp"
	"slices"
	"strings"
)

// A popup is a description in HTML. ArcGIS writes all attributes of a mark into a table there, and the table survives a
// conversion from KML to other formats.
type popup struct {
	rows []Metadata
	text string // everything outside the rows
}

var (
	htmlTag       = regexp.MustCompile(`<(/?[a-zA-Z][\w:]*)(?:[\s/][^<>]*)?>`)
	htmlInvisible = regexp.MustCompile(`<(?is:script\b.*?</script>|style\b.*?</style>|!--.*?-->|[!?][^>]*>)`)
	htmlLayout    = regexp.MustCompile(`(?i)</[a-z]\w*>|<(?:br|p|td|img|hr)\b`)
)

// htmlRows splits HTML into the rows of its tables. Text outside a table becomes a row of one cell. isHeader marks the
// rows that have only <th> cells.
func htmlRows(source string) (rows [][]string, isHeader []bool) {
	source = htmlInvisible.ReplaceAllString(source, " ") + "</table>"
	var row []string
	var cell strings.Builder
	start, inCell, hasData := 0, false, false
	for _, m := range htmlTag.FindAllStringSubmatchIndex(source, -1) {
		cell.WriteString(source[start:m[0]] + " ")
		start = m[1]
		tag := strings.ToLower(source[m[2]:m[3]])
		opensCell := tag == "td" || tag == "th"
		if !opensCell && !slices.Contains([]string{"tr", "/tr", "table", "/table"}, tag) {
			continue
		}
		if text := strings.Join(strings.Fields(html.UnescapeString(cell.String())), " "); inCell || text != "" {
			row = append(row, text)
		}
		cell.Reset()
		inCell, hasData = opensCell, hasData || tag == "td"
		if !opensCell && row != nil {
			rows, isHeader = append(rows, row), append(isHeader, !hasData)
			row, hasData = nil, false
		}
	}
	return rows, isHeader
}

// parsePopup reads tables with a name and a value in each row, and those with a row of names above a row of values.
func parsePopup(source string) (p popup) {
	rows, isHeader := htmlRows(source)
	var texts []string
	for i := 0; i < len(rows); i++ {
		row := rows[i]
		hasNames := (isHeader[i] || len(row) > 2) && slices.ContainsFunc(row, func(name string) bool {
			return slices.Contains([]field{fieldConfidence, fieldStatus, fieldTime, fieldClass}, columnOf(name).field)
		})
		switch {
		case hasNames && len(row) > 1 && i+1 < len(rows) && len(rows[i+1]) == len(row):
			for ; i+1 < len(rows) && len(rows[i+1]) == len(row); i++ {
				for k, name := range row {
					p.rows = append(p.rows, Metadata{name, rows[i+1][k]})
				}
			}
		case len(row) == 2:
			p.rows = append(p.rows, Metadata{strings.TrimRight(row[0], ": "), row[1]})
		default:
			texts = append(texts, row...)
		}
	}
	p.text = strings.TrimSpace(strings.Join(texts, " "))
	return p
}

// String returns the whole popup as one line.
func (p popup) String() string {
	parts := []string{p.text}
	for _, row := range p.rows {
		parts = append(parts, row.Name+": "+row.Value)
	}
	return strings.TrimPrefix(strings.Join(parts, "; "), "; ")
}

// expandPopups replaces each attribute in HTML with its plain text and the rows of its tables. A name stays as it is.
func (f *feature) expandPopups() {
	original := f.attributes
	f.attributes = slices.Clone(original) // the parts of a feature share the slice
	for i, a := range original {
		if !strings.Contains(a.Value, "<") || !htmlLayout.MatchString(a.Value) ||
			f.names.column(a.Name).field == fieldName {
			continue
		}
		p := parsePopup(a.Value)
		if f.attributes[i].Value = p.text; len(p.rows) > 0 {
			f.popup = strings.TrimSpace(f.popup + " " + p.String())
			f.addRows(p.rows)
		}
	}
}

// addRows adopts the rows of a popup that qualify the mark. Its name and position remain those that the map shows.
func (f *feature) addRows(rows []Metadata) {
	craters := slices.ContainsFunc(rows, func(row Metadata) bool { return namesCrater(row.Name) })
	for _, row := range rows {
		adopt := false
		switch c := f.names.column(row.Name); c.field {
		case fieldNote, fieldStatus, fieldConfidence, fieldTime, fieldCalibre:
			adopt = true
		case fieldClass, fieldWeapon:
			_, err := parseWeapon(row.Value)
			adopt = err == nil
		case fieldAzimuth, fieldError, fieldUnit:
			adopt = craters
		default:
			adopt = c.negative
		}
		if adopt {
			f.attributes = append(f.attributes, row)
		} else {
			f.asides = append(slices.Clip(f.asides), row)
		}
	}
}
