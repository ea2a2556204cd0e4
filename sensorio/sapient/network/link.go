package network

import (
	"bufio"
	"net"
	"sync"
	"time"

	"truceline/sensorio/sapient"
	"truceline/sensorio/sapient/session"
)

const (
	// writeTimeout bounds one write. bodyTimeout bounds the time from a message's first byte to its last.
	writeTimeout = 10 * time.Second
	bodyTimeout  = 30 * time.Second
	// sendQueueSize bounds the messages that wait to be written to one peer.
	sendQueueSize = 256
)

// A link is one connection, served by a reading and a writing goroutine.
type link struct {
	conn net.Conn
	peer string // the peer's name, as in Raw.Peer
	id   session.Link
	out  chan []byte // the send queue; a nil element closes the connection
	once sync.Once
	gone chan struct{}
}

func newLink(c net.Conn, peer string) *link {
	return &link{conn: c, peer: peer, out: make(chan []byte, sendQueueSize), gone: make(chan struct{})}
}

// read calls `do` for each message until the connection ends. It also stops at an invalid frame, because the next frame
// cannot be located.
func (l *link) read(do func([]byte) error) error {
	r := bufio.NewReaderSize(l.conn, 16<<10)
	for {
		if _, err := r.Peek(1); err != nil {
			return err
		}
		_ = l.conn.SetReadDeadline(time.Now().Add(bodyTimeout))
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

// write sends the queued messages until the connection is closed.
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
	_ = l.conn.SetWriteDeadline(time.Now().Add(writeTimeout))
	_, err = l.conn.Write(f)
	return err
}

// send queues one message. If the queue is full, the peer is not reading, and send closes the connection.
func (l *link) send(b []byte) {
	select {
	case l.out <- b:
	default:
		l.hangUp()
	}
}

// finish closes the connection after the queued messages have been written.
func (l *link) finish() { l.send(nil) }

func (l *link) hangUp() {
	l.once.Do(func() { close(l.gone) })
	_ = l.conn.Close() // the connection may already be closed
}
