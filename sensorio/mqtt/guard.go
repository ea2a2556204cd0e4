package mqtt

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"

	"truceline/treaty"
)

// guard wraps the connection to the broker, and protects the MQTT client library paho in two ways.
//
// First, it skips a message over the size limit before paho allocates memory for it, and hands paho an empty message on
// the topic tooLong instead. The client cannot announce its limit, because MQTT then obliges the broker to discard
// longer messages silently.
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

// tooLong is the topic of the stand-in for a skipped message. MQTT forbids it in a real message.
const tooLong = "#"

func newGuard(c net.Conn, limit int) *guard {
	return &guard{
		Conn: c, frames: framing{in: bufio.NewReader(c), limit: limit},
		ready: make(chan struct{}), closed: make(chan struct{}),
	}
}

func (g *guard) Read(p []byte) (int, error) {
	if g.frames.sawFirst && g.frames.between() {
		select {
		case <-g.ready:
		case <-g.closed:
			return 0, net.ErrClosed
		}
	}
	return g.frames.Read(p)
}

func (g *guard) Close() error {
	g.once.Do(func() { close(g.closed) })
	return g.Conn.Close()
}

// framing passes on an MQTT byte stream packet by packet, with a stand-in for each message over the limit.
type framing struct {
	in       *bufio.Reader
	limit    int
	sawFirst bool
	messages atomic.Int64 // the PUBLISH packets so far
	head     []byte       // what remains of the current packet's fixed header, or of a stand-in
	body     int          // the bytes of the current packet that remain in `in`
}

func (f *framing) between() bool { return len(f.head) == 0 && f.body == 0 }

func (f *framing) Read(p []byte) (n int, err error) {
	if f.between() {
		if err := f.next(); err != nil {
			return 0, err
		}
	}
	if len(f.head) > 0 {
		n = copy(p, f.head)
		f.head = f.head[n:]
		return n, nil
	}
	n, err = f.in.Read(p[:min(len(p), f.body)])
	f.body -= n
	return n, err
}

// next reads a fixed header (MQTT 5, section 2.1.1).
func (f *framing) next() error {
	const publish, maxLength = 3, 1<<28 - 1
	first, err := f.in.ReadByte()
	if err != nil {
		return err
	}
	size, err := binary.ReadUvarint(f.in)
	f.sawFirst = true
	if first>>4 == publish {
		f.messages.Add(1)
	}
	switch {
	case err != nil:
		return err
	case size <= uint64(f.limit):
		f.head, f.body = binary.AppendUvarint([]byte{first}, size), int(size)
		return nil
	case first>>4 == publish && size <= maxLength:
		return f.skip(first, int64(size))
	}
	return fmt.Errorf("%w: the broker sends a packet of %d bytes", treaty.ErrTooLarge, size)
}

// skip discards a PUBLISH packet. Its stand-in keeps the QoS and the packet identifier, and so is acknowledged in its
// place.
func (f *framing) skip(first byte, size int64) error {
	packet := &io.LimitedReader{R: f.in, N: size}
	var topicLength uint16
	if err := binary.Read(packet, binary.BigEndian, &topicLength); err != nil {
		return err
	}
	if _, err := io.CopyN(io.Discard, packet, int64(topicLength)); err != nil {
		return err
	}
	id := make([]byte, 2*min(first>>1&3, 1)) // QoS 0 has none
	if _, err := io.ReadFull(packet, id); err != nil {
		return err
	}
	if _, err := io.CopyN(io.Discard, packet, packet.N); err != nil {
		return err
	}
	body := append(append([]byte{0, 1, tooLong[0]}, id...), 0) // the last byte says that there are no properties
	f.head = append([]byte{first, byte(len(body))}, body...)
	return nil
}
