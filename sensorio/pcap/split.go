package pcap

import (
	"io"

	"truceline/sensorio"
)

// A Splitter yields one message for each UDP datagram in a capture. Piece.Line is the packet's number.
type Splitter struct {
	r    io.Reader
	open *Reader
	port uint16
}

// Cut returns a Splitter for the datagrams that were sent to port, or for all datagrams if port is 0.
func Cut(r io.Reader, port uint16) *Splitter { return &Splitter{r: r, port: port} }

// Next returns the next datagram's payload. Reading can continue after a *PacketError.
func (c *Splitter) Next() (sensorio.Piece, error) {
	if c.open == nil {
		var err error
		if c.open, err = NewReader(c.r); err != nil {
			return sensorio.Piece{}, err
		}
	}
	for {
		d, err := c.open.Next()
		if err != nil {
			return sensorio.Piece{}, err
		}
		if c.port == 0 || c.port == d.To.Port() {
			return sensorio.Piece{
				Line: d.Number, Bytes: append([]byte(nil), d.Payload...), Read: c.open.Read(),
				Time: d.Time,
			}, nil
		}
	}
}
