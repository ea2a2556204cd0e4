package textio

import (
	"encoding/csv"
	"regexp"
	"strings"
)

// cellReader splits single lines with encoding/csv. It gets one line at a time, because the library would let a stray
// quotation mark swallow the rest of the file.
type cellReader struct {
	line strings.Reader
	csv  *csv.Reader
}

// split returns the cells of a line, which has no terminator. If the last cell is quoted and continues on the next
// line, it ends with a line feed. ok is false if text follows a closing quotation mark; the cells then lack that text.
func (c *cellReader) split(line string, comma byte) (cells []string, ok bool) {
	if !strings.Contains(line, `"`) {
		return strings.Split(line, string(comma)), true
	}
	if cells, ok = c.read(line, comma); !ok {
		line, ok = unpadded(line, comma)
		cells, _ = c.read(line, comma)
	}
	return cells, ok
}

// read parses a line as it is. ok is false if a quoted cell does not follow RFC 4180.
func (c *cellReader) read(line string, comma byte) (cells []string, ok bool) {
	if c.csv == nil {
		c.csv = csv.NewReader(&c.line)
		c.csv.LazyQuotes, c.csv.FieldsPerRecord = true, -1 // an unquoted cell may contain a quotation mark: 5" pipe
	}
	line += "\n"
	c.line.Reset(line)
	c.csv.Comma = rune(comma)
	cells, _ = c.csv.Read() // with these options only an empty line is an error
	for i, cell := range cells {
		if !strings.Contains(cell, `"`) {
			continue
		}
		// LazyQuotes also accepts an undoubled mark in a quoted cell, and then joins the following cells to that cell.
		_, column := c.csv.FieldPos(i)
		source := strings.TrimLeft(line[column-1:], " \t")
		if source[0] == '"' && !strings.HasPrefix(source[1:], strings.ReplaceAll(cell, `"`, `""`)) {
			return cells, false
		}
	}
	return cells, true
}

// continues reports whether the last of the cells from split continues on the next line.
func continues(cells []string) bool { return strings.HasSuffix(cells[len(cells)-1], "\n") }

// paddedCell matches a quoted cell and the text around its quotation marks, for each separator.
var paddedCell = map[byte]*regexp.Regexp{
	',': paddedCellOf(",", ` \t`), ';': paddedCellOf(";", ` \t`), '|': paddedCellOf(`\|`, ` \t`), '\t': paddedCellOf(`\t`, " "),
}

func paddedCellOf(comma, spaces string) *regexp.Regexp {
	return regexp.MustCompile(`(?:^|` + comma + `)[` + spaces + `]*(?:"[^"]*(?:"[^"` + comma + `]*|$))+`)
}

// unpadded removes what stands outside the quotation marks of each quoted cell. People type spaces there, and raw logs
// hold such rows, but encoding/csv refuses them. ok is false if it removed more than spaces.
func unpadded(line string, comma byte) (_ string, ok bool) {
	ok = true
	line = paddedCell[comma].ReplaceAllStringFunc(line, func(cell string) string {
		parts := strings.Split(cell, `"`)
		parts[0] = strings.Repeat(string(comma), strings.Count(parts[0], string(comma)))
		for i := 2; i < len(parts); i += 2 {
			ok, parts[i] = ok && strings.Trim(parts[i], " \t") == "", ""
		}
		return strings.Join(parts, `"`)
	})
	return line, ok
}
