package exhibit

import (
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// A popup is a description in HTML. ArcGIS writes all attributes of a mark into a table there, and the table survives a
// conversion from KML to other formats.
type popup struct {
	rows []Metadata
	text string // everything outside the rows
}

// htmlPart is a tag, and the text before it.
type htmlPart struct {
	text string
	tag  string // in lower case, with a slash before the name of an end tag
}

// htmlParts tokenizes HTML, and drops comments, scripts and styles. The last part has no tag.
func htmlParts(source string) (parts []htmlPart) {
	var text strings.Builder
	hidden := false
	for z := html.NewTokenizer(strings.NewReader(escapeUnclosed(source))); ; {
		kind := z.Next()
		raw := string(z.Raw())
		name, _ := z.TagName()
		switch tag := string(name); {
		case kind == html.ErrorToken:
			return append(parts, htmlPart{text: text.String() + html.UnescapeString(raw)})
		case hidden && kind == html.TextToken, strings.HasPrefix(raw, "<!"), strings.HasPrefix(raw, "<?"):
			text.WriteByte(' ')
		case tag == "" || strings.ContainsFunc(tag, notInTagName) || strings.Count(raw, "<") > 1:
			// A browser hides a remark such as <probably, not sure>, but the remark may state a doubt.
			text.WriteString(html.UnescapeString(raw))
		default:
			if hidden = kind == html.StartTagToken && (tag == "script" || tag == "style"); !hidden {
				z.NextIsNotRawText() // otherwise a <title> that is not closed would swallow the table
			}
			if kind == html.EndTagToken {
				tag = "/" + tag
			}
			parts = append(parts, htmlPart{text.String(), tag})
			text.Reset()
		}
	}
}

// escapeUnclosed escapes each < that opens something without an end, as in "<about 5 m</td>". The tokenizer would
// hide the words after it, and they may state a doubt.
func escapeUnclosed(source string) string {
	parts := strings.Split(source, "<")
	var comment, script, style bool // whether such an element ends further on
	for i := len(parts) - 1; i > 0; i-- {
		lower := strings.ToLower(parts[i])
		begins := func(prefix string) bool { return strings.HasPrefix(lower, prefix) }
		comment, script, style = comment || strings.Contains(lower, "-->"), script || begins("/script>"), style || begins("/style>")
		closed := strings.Contains(lower, ">") && (script || !begins("script")) && (style || !begins("style"))
		if begins("!--") {
			closed = comment
		}
		if closed {
			parts[i] = "<" + parts[i]
		} else {
			parts[i] = "&lt;" + parts[i]
		}
	}
	return strings.Join(parts, "")
}

func notInTagName(r rune) bool {
	return !(r >= 'a' && r <= 'z' || r >= '0' && r <= '9' || r == '_' || r == ':')
}

// isHTML reports whether a text has tags that prose with angle brackets would not have.
func isHTML(text string) bool {
	return strings.Contains(text, "<") && slices.ContainsFunc(htmlParts(text), func(p htmlPart) bool {
		return strings.HasPrefix(p.tag, "/") || slices.Contains([]string{"br", "p", "td", "img", "hr"}, p.tag)
	})
}

func withoutTags(source string) string {
	var text strings.Builder
	for _, p := range htmlParts(source) {
		text.WriteString(p.text)
	}
	return text.String()
}

// htmlRows splits HTML into the rows of its tables. Text outside a table becomes a row of one cell. isHeader marks the
// rows that have only <th> cells.
func htmlRows(source string) (rows [][]string, isHeader []bool) {
	var row, words []string
	inCell, hasData := false, false
	for _, p := range htmlParts(source) {
		words = append(words, strings.Fields(p.text)...)
		opensCell := p.tag == "td" || p.tag == "th"
		if !opensCell && !slices.Contains([]string{"tr", "/tr", "table", "/table", ""}, p.tag) {
			continue
		}
		if inCell || words != nil {
			row = append(row, strings.Join(words, " "))
		}
		words, inCell, hasData = nil, opensCell, hasData || p.tag == "td"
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
		if !isHTML(a.Value) || f.names.column(a.Name).field == fieldName {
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
