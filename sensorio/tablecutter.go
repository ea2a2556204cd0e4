package sensorio

import (
	"io"

	"truceline/sensorio/textio"
)

// tableCutter makes each row a message.
type tableCutter struct{ t *textio.Table }

// NewTableCutter cuts a table: every message is its header, a newline and one row, so that one bad row is one dead
// letter.
func NewTableCutter(r io.Reader, settings textio.Table) Cutter {
	return tableCutter{textio.NewTable(r, settings)}
}

// Next returns the next row. An error is about the whole table.
func (c tableCutter) Next() (Piece, error) {
	r, err := c.t.Next()
	return Piece{Line: r.Line, Bytes: r.Text, Read: r.Read}, err
}
