package mqtt

import (
	"fmt"
	"net"
	"sync"

	"truceline/treaty"
)

// guard wraps the connection to the broker, and protects the MQTT client library paho in two ways.
//
// First, it fails a read when the broker announces a packet over the agreed size (MQTT 5, section 2.1.4), before paho
// allocates memory for that packet.
//
// Second, it holds back all data after the broker's CONNACK until the `ready` channel is closed. paho starts to read
// just before it resets its list of pending acknowledgements. A message that the broker redelivers at once could be
// erased from that list, and would then never be acknowledged.
//
// guard also signals when the connection is closed. The embedded mutex is for paho, which locks the connection around
// concurrent writes.
type guard struct {
	net.Conn
	sync.Mutex
	frames framing
	ready  chan struct{}
	once   sync.Once
	closed chan struct{}
}

func newGuard(c net.Conn, limit int) *guard {
	return &guard{Conn: c, frames: framing{limit: limit}, ready: make(chan struct{}), closed: make(chan struct{})}
}

func (g *guard) Read(p []byte) (int, error) {
	if g.frames.sawFirst && !g.frames.inSize && g.frames.skip == 0 {
		select {
		case <-g.ready:
		case <-g.closed:
			return 0, net.ErrClosed
		}
	}
	n, err := g.Conn.Read(p)
	if bad := g.frames.follow(p[:n]); bad != nil {
		return 0, bad
	}
	return n, err
}

func (g *guard) Close() error {
	g.once.Do(func() { close(g.closed) })
	return g.Conn.Close()
}

// framing tracks the packet boundaries in an MQTT byte stream, by parsing the fixed headers.
type framing struct {
	limit    int
	sawFirst bool // the first packet's length is known
	skip     int  // bytes remaining in the current packet
	inSize   bool // the next byte belongs to the packet's length field
	size     int
	shift    uint
}

func (f *framing) follow(p []byte) error {
	for len(p) > 0 {
		if f.skip > 0 {
			n := min(f.skip, len(p))
			f.skip -= n
			p = p[n:]
			continue
		}
		b := p[0]
		p = p[1:]
		if !f.inSize {
			f.inSize, f.size, f.shift = true, 0, 0
			continue
		}
		f.size |= int(b&0x7f) << f.shift
		if f.shift += 7; b >= 0x80 && f.shift < 28 {
			continue
		}
		if b >= 0x80 || f.size > f.limit {
			return fmt.Errorf("%w: the broker sends a packet longer than the %d bytes agreed", treaty.ErrTooLarge,
				f.limit)
		}
		f.inSize, f.skip, f.sawFirst = false, f.size, true
	}
	return nil
}
