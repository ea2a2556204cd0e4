package sensorio

import (
	"io"

	"truceline/sensorio/textio"
)

// tableSplitter makes each row a message.
type tableSplitter struct{ t *textio.Table }

// NewTableSplitter returns a Splitter for a table. Each message is the header, a newline and one row, so that a bad row
// becomes a dead letter on its own.
func NewTableSplitter(r io.Reader, settings textio.Table) Splitter {
	return tableSplitter{textio.NewTable(r, settings)}
}

// Next returns the next row. An error concerns the whole table.
func (c tableSplitter) Next() (Piece, error) {
	r, err := c.t.Next()
	return Piece{Line: r.Line, Bytes: r.Text, Read: r.Read}, err
}
