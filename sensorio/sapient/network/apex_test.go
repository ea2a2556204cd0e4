package network

import (
	"bytes"
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"truceline/sensorio/sapient"
	"truceline/sensorio/sapient/session"
)

// apex imitates one port of Apex, Dstl's middleware. No port acknowledges our registration. A Child port is for
// sensors, and forwards nothing. Peer and Parent ports first replay each node's last messages, and then forward new
// ones. Most ports default to BSI Flex 335 v1.0, and reject fields of v2.0 with an Error in the v1.0 form.
type apex struct {
	role string
	v1   bool
}

func (a apex) greet(e *edge) {
	if m := e.hear(); m.Registration == nil {
		e.t.Errorf("it begins with %+v", m)
	}
	go func() {
		for {
			if _, err := sapient.ReadFrame(e.r); err != nil {
				return
			}
		}
	}()
	if a.v1 {
		e.say(&sapient.Message{
			Node: us, Kind: sapient.KindError,
			Error: &sapient.Error{Packet: []byte("x"), Text: "unknown node type"},
		})
	}
	if a.role != "Child" {
		e.say(registration(10 * time.Second))
		e.say(status(1))
	}
}

// Would catch a Client that disconnects from a middleware that never acknowledges it, and so seals a false gap, and one
// that does not log a port's wrong protocol version.
func TestApex(t *testing.T) {
	for _, a := range []apex{
		{"Child", false},
		{"Child", true},
		{"Peer", false},
		{"Peer", true},
		{"Parent", false},
		{"Parent", true},
	} {
		synctest.Test(t, a.meet)
	}
}

func (a apex) meet(t *testing.T) {
	var log bytes.Buffer
	c, err := NewClient(ClientConfig{
		Addr: "apex:5004", Plaintext: true, Log: slog.New(slog.NewTextHandler(&log, nil)),
		Session: session.ChildConfig{Self: us, Interval: 10 * time.Second, Nodes: map[string]string{ear: ""}},
	})
	if err != nil {
		t.Fatal(err)
	}
	near, far := net.Pipe()
	c.start(newLink(far, "tcp:apex"))
	e := newEdge(t, near)
	go a.greet(e)
	until := func(want sapient.Kind) {
		for {
			m, r, ack := next(t, c)
			if err := ack(t.Context(), nil); err != nil {
				t.Fatal(err)
			}
			if m.Kind == want || want == 0 && r.MediaType == sapient.MediaSilence {
				return
			}
		}
	}
	if a.role != "Child" {
		until(sapient.KindStatusReport)
	}
	time.Sleep(10 * time.Minute)
	until(0) // after ten minutes without a message, the node is reported silent
	if a.role != "Child" {
		e.say(&sapient.Message{Kind: sapient.KindDetectionReport, Body: bearing()})
		until(sapient.KindDetectionReport)
	}
	select {
	case <-c.lost:
		t.Errorf("%+v: the connection has ended", a)
	default:
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(log.String(), "has not answered our registration") {
		t.Errorf("%+v: %s", a, &log)
	}
	if told := strings.Contains(log.String(), "unknown node type") && strings.Contains(log.String(), "speaks BSI Flex 335 v1.0"); told != a.v1 {
		t.Errorf("%+v: %s", a, &log)
	}
}
