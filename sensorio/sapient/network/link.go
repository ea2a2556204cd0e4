package network

import (
	"bufio"
	"crypto/tls"
	"net"
	"sync"
	"time"

	"truceline/internal/tlslink"
	"truceline/sensorio/sapient"
	"truceline/sensorio/sapient/session"
)

const (
	// writeTime bounds one write; bodyTime how long a message may take from its first byte to its last.
	writeTime = 10 * time.Second
	bodyTime  = 30 * time.Second
	// answers bounds what waits to be written to one peer.
	answers = 256
)

// link is one connection: a reader, and a writer for what is sent.
type link struct {
	conn net.Conn
	peer string // Raw.Peer
	id   session.Link
	out  chan []byte // nil: hang up after what is before it
	once sync.Once
	gone chan struct{}
}

func newLink(c net.Conn, peer string) *link {
	return &link{conn: c, peer: peer, out: make(chan []byte, answers), gone: make(chan struct{})}
}

// read hands messages over until the connection ends. Streams cannot be repaired: a frame that cannot be is the end.
func (l *link) read(do func([]byte) error) error {
	r := bufio.NewReaderSize(l.conn, 16<<10)
	for {
		if _, err := r.Peek(1); err != nil {
			return err
		}
		_ = l.conn.SetReadDeadline(time.Now().Add(bodyTime))
		b, err := sapient.ReadFrame(r)
		if err != nil {
			return err
		}
		_ = l.conn.SetReadDeadline(time.Time{})
		if err := do(b); err != nil {
			return err
		}
	}
}

// write sends what is queued until the link is hung up.
func (l *link) write() {
	for {
		select {
		case b := <-l.out:
			if b == nil || l.frame(b) != nil {
				l.hangUp()
				return
			}
		case <-l.gone:
			return
		}
	}
}

func (l *link) frame(b []byte) error {
	f, err := sapient.AppendFrame(nil, b)
	if err != nil {
		return err
	}
	_ = l.conn.SetWriteDeadline(time.Now().Add(writeTime))
	_, err = l.conn.Write(f)
	return err
}

// send queues one message; a peer that does not read what it is sent is hung up on.
func (l *link) send(b []byte) {
	select {
	case l.out <- b:
	default:
		l.hangUp()
	}
}

// finish hangs up when what is queued has been written.
func (l *link) finish() { l.send(nil) }

func (l *link) hangUp() {
	l.once.Do(func() { close(l.gone) })
	_ = l.conn.Close() // it may have ended by itself
}

// PeerName is Raw.Peer of who showed a certificate: "tls:" and its SHA-256.
func PeerName(c tls.ConnectionState) string { return tlslink.PeerName(c) }
