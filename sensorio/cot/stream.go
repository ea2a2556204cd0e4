package cot

import (
	"bufio"
	"bytes"
	"encoding/xml"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

const (
	// idleTimeout is how long a stream may be silent before it is closed. A Client sends four pings in that time.
	idleTimeout  = 2 * time.Minute
	writeTimeout = 10 * time.Second
	// MediaType is the media type of a CoT event in any encoding.
	MediaType = "application/cot"
)

// A link is a connection to another Team Awareness Kit (TAK) system. It answers pings, and negotiates the switch from
// XML to protobuf (TAK protocol 1) with three types of control event. The server offers protobuf (t-x-takp-v), the
// client requests it (t-x-takp-q), and the server confirms (t-x-takp-r). From then on both sides write protobuf. A link
// always accepts both encodings.
type link struct {
	conn   net.Conn
	name   string // the peer's name, as in Raw.Peer
	server bool

	mu    sync.Mutex // serializes writes, and guards `proto`
	proto bool
}

// controlEvent returns a protocol event, such as a ping, with the current time.
func controlEvent(typ, detail string) *Event {
	now := treaty.TimeOf(time.Now()).Std().Truncate(time.Millisecond)
	t := treaty.TimeOf(now)
	return &Event{UID: "truceline", Type: typ, How: "m-g", Time: t, Start: t, Stale: t.Add(time.Minute), Detail: detail}
}

func (l *link) offerProto() error {
	return l.send(controlEvent("t-x-takp-v", `<TakControl><TakProtocolSupport version="1"/></TakControl>`))
}

// introduce announces the client's identity, because some servers send nothing to unknown clients. It reports latitude
// and longitude 0 with an unknown error, as other clients do when they have no satellite fix.
func (l *link) introduce(uid, name string) error {
	var callsign bytes.Buffer
	_ = xml.EscapeText(&callsign, []byte(name)) // writing to a bytes.Buffer cannot fail
	e := controlEvent("a-f-G-U-C",
		fmt.Sprintf(`<contact callsign="%s" endpoint="*:-1:stcp"/><__group name="Cyan" role="Team Member"/>`+
			`<takv device="node" platform="Truceline" os="Linux" version="1"/>`, callsign.Bytes()))
	e.UID, e.Stale = uid, e.Start.Add(2*idleTimeout)
	return l.send(e)
}

func (l *link) ping() error { return l.send(controlEvent("t-x-c-t", "")) }

// send writes one event in the negotiated encoding.
func (l *link) send(e *Event) error {
	if err := e.Check(); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	b := AppendXML(nil, e)
	if l.proto {
		b = AppendFrame(nil, e)
	}
	_ = l.conn.SetWriteDeadline(time.Now().Add(writeTimeout))
	if _, err := l.conn.Write(b); err != nil {
		return fmt.Errorf("%w: %w", sensorio.ErrNotConnected, err)
	}
	return nil
}

func (l *link) switchToProto() { l.mu.Lock(); l.proto = true; l.mu.Unlock() }

// read answers control messages, and calls `do` for every other CoT event, until the stream ends. `do` blocks while
// writes to the raw log are slow, which throttles the sender.
func (l *link) read(do func(sensorio.Raw) error) error {
	r := bufio.NewReaderSize(l.conn, 4096)
	for {
		_ = l.conn.SetReadDeadline(time.Now().Add(idleTimeout))
		b, err := ReadFrame(r)
		if err != nil {
			return err
		}
		if e, err := Parse(b); err == nil && strings.HasPrefix(e.Type, "t-x-") {
			if err := l.answer(&e); err != nil {
				return err
			}
			continue
		}
		if err := do(sensorio.Raw{Peer: l.name, MediaType: MediaType, Bytes: b}); err != nil {
			return err
		}
	}
}

func (l *link) answer(e *Event) error {
	switch {
	case e.Type == "t-x-c-t":
		return l.send(controlEvent("t-x-c-t-r", ""))
	case e.Type == "t-x-takp-v" && !l.server && hasAttribute(e.Detail, "TakProtocolSupport", "version", "1"):
		return l.send(controlEvent("t-x-takp-q", `<TakControl><TakRequest version="1"/></TakControl>`))
	case e.Type == "t-x-takp-q" && l.server:
		ok := hasAttribute(e.Detail, "TakRequest", "version", "1")
		response := fmt.Sprintf(`<TakControl><TakResponse status="%v"/></TakControl>`, ok)
		if err := l.send(controlEvent("t-x-takp-r", response)); err != nil {
			return err
		}
		if ok {
			l.switchToProto()
		}
	case e.Type == "t-x-takp-r" && !l.server && hasAttribute(e.Detail, "TakResponse", "status", "true"):
		l.switchToProto()
	}
	return nil
}
