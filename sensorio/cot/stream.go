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
	// idle is how long a stream may be silent; a client asks four times within it (t-x-c-t, answered t-x-c-t-r).
	idle      = 2 * time.Minute
	writeTime = 10 * time.Second
	// MediaType is that of an event in any form.
	MediaType = "application/cot"
)

// link is one stream to another TAK system. It answers pings and agrees on protobuf (TAK protocol 1) by itself: a
// server offers with t-x-takp-v, a client asks with t-x-takp-q, and after t-x-takp-r both write protobuf. Either form
// is always read.
type link struct {
	conn   net.Conn
	name   string // Raw.Peer
	server bool

	mu    sync.Mutex // of writing
	proto bool
}

// control is an event of the protocol itself.
func control(typ, detail string) *Event {
	now := treaty.TimeOf(time.Now()).Std().Truncate(time.Millisecond)
	t := treaty.TimeOf(now)
	return &Event{UID: "truceline", Type: typ, How: "m-g", Time: t, Start: t, Stale: t.Add(time.Minute), Detail: detail}
}

func (l *link) offer() error {
	return l.send(control("t-x-takp-v", `<TakControl><TakProtocolSupport version="1"/></TakControl>`))
}

// introduce says who we are, as TAK clients do: some servers serve nobody whom they do not know. We have no place to
// tell: 0/0 with an unknown error is what clients without a fix write.
func (l *link) introduce(uid, name string) error {
	var callsign bytes.Buffer
	_ = xml.EscapeText(&callsign, []byte(name)) // a buffer takes all
	e := control("a-f-G-U-C", fmt.Sprintf(`<contact callsign="%s" endpoint="*:-1:stcp"/><__group name="Cyan" role="Team Member"/>`+
		`<takv device="node" platform="Truceline" os="Linux" version="1"/>`, callsign.Bytes()))
	e.UID, e.Stale = uid, e.Start.Add(2*idle)
	return l.send(e)
}

func (l *link) ping() error { return l.send(control("t-x-c-t", "")) }

// send writes one event in the form agreed on.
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
	_ = l.conn.SetWriteDeadline(time.Now().Add(writeTime))
	if _, err := l.conn.Write(b); err != nil {
		return fmt.Errorf("%w: %w", sensorio.ErrNotConnected, err)
	}
	return nil
}

func (l *link) switchToProto() { l.mu.Lock(); l.proto = true; l.mu.Unlock() }

// read hands events over until the stream ends; do blocks while the raw log is slow, and so the sender waits.
func (l *link) read(do func(sensorio.Raw) error) error {
	r := bufio.NewReaderSize(l.conn, 4096)
	for {
		_ = l.conn.SetReadDeadline(time.Now().Add(idle))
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
		return l.send(control("t-x-c-t-r", ""))
	case e.Type == "t-x-takp-v" && !l.server && says(e.Detail, "TakProtocolSupport", "version", "1"):
		return l.send(control("t-x-takp-q", `<TakControl><TakRequest version="1"/></TakControl>`))
	case e.Type == "t-x-takp-q" && l.server:
		ok := says(e.Detail, "TakRequest", "version", "1")
		if err := l.send(control("t-x-takp-r", fmt.Sprintf(`<TakControl><TakResponse status="%v"/></TakControl>`, ok))); err != nil {
			return err
		}
		if ok {
			l.switchToProto()
		}
	case e.Type == "t-x-takp-r" && !l.server && says(e.Detail, "TakResponse", "status", "true"):
		l.switchToProto()
	}
	return nil
}
