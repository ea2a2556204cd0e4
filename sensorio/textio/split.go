package textio

import "strings"

// splitter takes a row apart, line by line. It is RFC 4180 with what people and programs do besides: spaces around a
// quoted text, and quotation marks within an unquoted one, which stand for themselves (a pipe of 5" across).
type splitter struct {
	comma byte
	cells []string
	cell  []byte
	at    place
	torn  bool // text follows behind a closing quotation mark
}

type place byte

const (
	begin  place = iota // of a cell
	plain               // in a text without quotation marks around it
	quoted              // in one with them
	closed              // behind the mark that may close it
)

// open reports whether a quoted text goes on in the next line.
func (s *splitter) open() bool { return s.at == quoted && !s.torn }

func (s *splitter) add(line []byte) {
	for i := 0; i < len(line); i++ {
		c := line[i]
		end := c == '\n' || c == '\r' && i+1 < len(line) && line[i+1] == '\n'
		switch {
		case s.at == quoted && c == '"':
			s.at = closed
		case s.at == quoted && end && c == '\r': // a line ends in one way within a cell
		case s.at == quoted:
			s.cell = append(s.cell, c)
		case s.at == closed && c == '"':
			s.cell, s.at = append(s.cell, c), quoted
		case end:
			return
		case c == s.comma:
			s.next()
		case s.at == closed:
			s.torn = s.torn || c != ' ' && c != '\t'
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

// end returns all cells.
func (s *splitter) end() []string {
	s.next()
	return s.cells
}
