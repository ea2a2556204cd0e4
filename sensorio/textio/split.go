package textio

import "strings"

// splitter splits a row into cells, one line at a time. It extends RFC 4180 with two common deviations: spaces around a
// quoted cell, and literal quotation marks inside an unquoted cell, as in 5" pipe.
type splitter struct {
	comma byte
	cells []string
	cell  []byte
	at    splitState
	torn  bool // malformed: text follows a closing quotation mark
}

type splitState byte

const (
	begin  splitState = iota // at the start of a cell
	plain                    // inside an unquoted cell
	quoted                   // inside a quoted cell
	closed                   // after a quotation mark that may close the cell
)

// open reports whether a quoted cell continues on the next line.
func (s *splitter) open() bool { return s.at == quoted && !s.torn }

func (s *splitter) add(line []byte) {
	for i := 0; i < len(line); i++ {
		c := line[i]
		end := c == '\n' || c == '\r' && i+1 < len(line) && line[i+1] == '\n'
		switch {
		case s.at == quoted && c == '"':
			s.at = closed
		case s.at == quoted && end && c == '\r': // CRLF inside a cell becomes LF
		case s.at == quoted:
			s.cell = append(s.cell, c)
		case s.at == closed && c == '"':
			s.cell, s.at = append(s.cell, c), quoted
		case end:
			return
		case c == s.comma:
			s.next()
		case s.at == closed:
			s.torn = s.torn || c != ' ' && c != '\t' && c != '\r' // a file may end with a lone CR
		case s.at == begin && (c == ' ' || c == '\t'):
		case s.at == begin && c == '"':
			s.at = quoted
		default:
			s.cell, s.at = append(s.cell, c), plain
		}
	}
}

func (s *splitter) next() {
	s.cells = append(s.cells, strings.TrimSpace(string(s.cell)))
	s.cell, s.at = s.cell[:0], begin
}

// end finishes the last cell, and returns all cells.
func (s *splitter) end() []string {
	s.next()
	return s.cells
}
