package firms

import (
	"context"
	"io"
	"os"

	"truceline/sensorio"
)

// Cut cuts a table into rows: every message is the header and one row, so that one bad row is one dead letter.
func Cut(r io.Reader) sensorio.Cutter { return Table.Cut(r) }

// File returns a source that reads the FIRMS table at path, row by row.
func File(path string) *sensorio.Stream {
	return sensorio.NewStream(sensorio.StreamConfig{
		Open: func(context.Context) (io.ReadCloser, error) {
			return os.Open(path)
		}, Cut: Cut, MediaType: MediaType, Peer: path,
	})
}
