package sensorio

import (
	"io"

	"truceline/sensorio/textio"
)

// tableCutter makes each row a message.
type tableCutter struct{ t *textio.Table }

// NewTableCutter returns a Cutter for a table. Each message is the header, a newline and one row, so that a bad row
// becomes a dead letter on its own.
func NewTableCutter(r io.Reader, settings textio.Table) Cutter {
	return tableCutter{textio.NewTable(r, settings)}
}

// Next returns the next row. An error concerns the whole table.
func (c tableCutter) Next() (Piece, error) {
	r, err := c.t.Next()
	return Piece{Line: r.Line, Bytes: r.Text, Read: r.Read}, err
}
