package network

import (
	"bufio"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"math/big"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/sensorio"
	"truceline/sensorio/internal/tlslink"
	"truceline/sensorio/sapient"
	"truceline/sensorio/sapient/session"
)

const (
	us  = "11111111-1111-4111-8111-111111111111"
	ear = "22222222-2222-4222-8222-222222222222"
)

// pair returns a self-signed certificate that is valid for both client and server, with its pool and its peer name.
func pair(t *testing.T, name string) (tls.Certificate, *x509.CertPool, string) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	tmpl := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name}, NotBefore: time.Now().Add(-time.Hour),
		NotAfter: time.Now().Add(time.Hour),
		IsCA:     true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature,
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
	}
	der, err := x509.CreateCertificate(rand.Reader, tmpl, tmpl, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	p := x509.NewCertPool()
	p.AddCert(leaf)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, p, tlslink.PeerName(tls.ConnectionState{PeerCertificates: []*x509.Certificate{leaf}})
}

func serve(t *testing.T, conf *tls.Config, peer string) *Server {
	t.Helper()
	s, err := NewServer(ServerConfig{
		Addr: "127.0.0.1:0", TLS: conf,
		Session: session.FusionConfig{Self: us, Nodes: map[string]string{ear: peer}, Interval: 10 * time.Second},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// next reads one message of a source.
func next(t *testing.T, s sensorio.Source) (sapient.Message, sensorio.Raw, sensorio.Ack) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	r, ack, err := s.Read(ctx)
	if err != nil {
		t.Fatal(err)
	}
	m, err := sapient.Parse(r.Bytes)
	if err != nil && r.MediaType != sapient.MediaSilence {
		t.Fatal(err)
	}
	return m, r, ack
}

// edge is an edge node that the test controls, at the other end of a connection.
type edge struct {
	t *testing.T
	net.Conn
	r *bufio.Reader
}

func newEdge(t *testing.T, c net.Conn) *edge {
	t.Cleanup(func() { _ = c.Close() })
	return &edge{t, c, bufio.NewReader(c)}
}

func (e *edge) say(m *sapient.Message) {
	e.t.Helper()
	if m.Node == "" {
		m.Node = ear
	}
	m.Time = now()
	b, err := sapient.AppendFrame(nil, sapient.Append(nil, m))
	if err != nil {
		e.t.Fatal(err)
	}
	if _, err := e.Write(b); err != nil {
		e.t.Fatal(err)
	}
}

func (e *edge) hear() sapient.Message {
	e.t.Helper()
	b, err := sapient.ReadFrame(e.r)
	if err != nil {
		e.t.Fatal(err)
	}
	m, err := sapient.Parse(b)
	if err != nil {
		e.t.Fatal(err)
	}
	return m
}

func registration(interval time.Duration) *sapient.Message {
	return &sapient.Message{Kind: sapient.KindRegistration, Registration: sapient.OwnRegistration("ear", interval)}
}

func status(system int) *sapient.Message {
	return &sapient.Message{
		Kind:   sapient.KindStatusReport,
		Status: &sapient.StatusReport{ReportID: sapient.ULID(now(), "s", 0), System: system, Info: 1, Mode: "Default"},
	}
}

// Would catch an acknowledgement that is sent before or without storing the message, a node that is accepted with
// another node's certificate, and a client that is accepted without one.
func TestServerOverTLS(t *testing.T) {
	own, trust, _ := pair(t, "server")
	good, goodPool, name := pair(t, "ear")
	other, _, _ := pair(t, "other")
	second, err := x509.ParseCertificate(other.Certificate[0])
	if err != nil {
		t.Fatal(err)
	}
	goodPool.AddCert(second)
	s := serve(t, &tls.Config{
		Certificates: []tls.Certificate{own}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: goodPool,
	}, name)
	reg := prometheus.NewPedanticRegistry()
	if err := s.Measure(reg, "s"); err != nil {
		t.Fatal(err)
	}
	dial := func(certs ...tls.Certificate) *edge {
		c, err := tls.Dial("tcp", s.Addr().String(), &tls.Config{RootCAs: trust, Certificates: certs})
		if err != nil {
			t.Fatal(err)
		}
		return newEdge(t, c)
	}
	if _, err := dial().Read(make([]byte, 1)); err == nil {
		t.Error("a client without a certificate was served")
	}
	thief := dial(other)
	thief.say(registration(time.Minute))
	if m := thief.hear(); m.RegistrationAck == nil || m.RegistrationAck.Accepted {
		t.Errorf("to another's certificate: %+v", m)
	}
	e := dial(good)
	e.say(status(1))
	if m := e.hear(); m.Error == nil || m.Destination != ear {
		t.Errorf("before the registration: %+v", m)
	}
	e.say(registration(time.Minute))
	_, r, ack := next(t, s)
	if r.Peer != name {
		t.Errorf("peer %s, want %s", r.Peer, name)
	}
	_ = e.SetReadDeadline(time.Now()) // no reply is expected, because the message is not stored yet
	if _, err := e.r.Peek(1); err == nil {
		t.Error("acknowledged before it was kept")
	}
	if err := ack(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	e = redial(t, e, dial, good, s)
	// A message that cannot be stored closes the link without a reply.
	e.say(registration(time.Minute))
	_, _, ack = next(t, s)
	if err := ack(t.Context(), errors.New("the disk is full")); err != nil {
		t.Fatal(err)
	}
	if b, err := sapient.ReadFrame(e.r); err == nil {
		t.Errorf("answered with %x", b)
	}
	families, err := reg.Gather()
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]float64{}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			got[f.GetName()+"/"+m.GetLabel()[0].GetValue()] = m.GetCounter().GetValue()
		}
	}
	if got["sapient_events_total/registered"] != 3 || got["sapient_events_total/refused"] != 2 {
		t.Errorf("counted %v", got)
	}
}

// redial reconnects an edge node and resumes its session. A TLS connection is unusable after an interrupted read.
func redial(t *testing.T, e *edge, dial func(...tls.Certificate) *edge, cert tls.Certificate, s *Server) *edge {
	t.Helper()
	_ = e.Close()
	e = dial(cert)
	e.say(registration(time.Minute))
	_, _, ack := next(t, s)
	if err := ack(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	if m := e.hear(); m.RegistrationAck == nil || !m.RegistrationAck.Accepted {
		t.Fatalf("%+v", m)
	}
	id, err := s.Order(ear, sapient.Task{Control: sapient.TaskStart, Request: "Reset"})
	if err != nil {
		t.Fatal(err)
	}
	if m := e.hear(); m.Task == nil || m.Task.ID != id {
		t.Fatalf("%+v", m)
	}
	return e
}

// Would catch a Client and a Server that do not interoperate, and a missing GOODBYE.
func TestClientAndServer(t *testing.T) {
	own, trust, _ := pair(t, "server")
	mine, minePool, name := pair(t, "child")
	s := serve(t, &tls.Config{
		Certificates: []tls.Certificate{own}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: minePool,
	}, name)
	c, err := NewClient(ClientConfig{
		Addr: s.Addr().String(), TLS: (&tls.Config{RootCAs: trust, Certificates: []tls.Certificate{mine}}).Clone,
		Session: session.ChildConfig{Self: ear, Name: "child", Interval: time.Minute},
	})
	if err != nil {
		t.Fatal(err)
	}
	for range 2 { // the second pass checks reconnection
		if err := c.Connect(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, want := range []sapient.Kind{sapient.KindRegistration, sapient.KindStatusReport} {
			m, _, ack := next(t, s)
			if m.Kind != want || m.Node != ear {
				t.Fatalf("%+v, want kind %d", m, want)
			}
			if err := ack(t.Context(), nil); err != nil {
				t.Fatal(err)
			}
		}
		if err := c.Close(); err != nil {
			t.Fatal(err)
		}
		if m, _, _ := next(t, s); m.Status == nil || m.Status.System != 5 {
			t.Fatalf("at the end: %+v", m)
		}
	}
	if _, _, err := c.Read(t.Context()); !errors.Is(err, sensorio.ErrNotConnected) {
		t.Errorf("after Close: %v", err)
	}
}

// Would catch a middleware's message that is lost or answered before it is stored, and a Client that misses a
// disconnection.
func TestClientOfMiddleware(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	c, err := NewClient(ClientConfig{
		Addr: l.Addr().String(), Plaintext: true,
		Session: session.ChildConfig{Self: us, Interval: time.Minute, Nodes: map[string]string{ear: ""}},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	conn, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	hub := newEdge(t, conn)
	if m := hub.hear(); m.Registration == nil || m.Registration.Interval != time.Minute {
		t.Fatalf("%+v", m)
	}
	hub.say(&sapient.Message{
		Kind: sapient.KindRegistrationAck, Destination: us, RegistrationAck: &sapient.RegistrationAck{Accepted: true},
	})
	if m := hub.hear(); m.Status == nil {
		t.Fatalf("%+v", m)
	}
	task := &sapient.Task{ID: sapient.ULID(0, "t", 0), Control: sapient.TaskStart}
	hub.say(&sapient.Message{Kind: sapient.KindTask, Destination: us, Task: task})
	m, r, ack := next(t, c)
	if m.Task == nil || r.Peer != "tcp:127.0.0.1" {
		t.Fatalf("%+v of %s", m, r.Peer)
	}
	if err := ack(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	if m := hub.hear(); m.TaskAck == nil || m.TaskAck.Status != sapient.TaskRejected {
		t.Fatalf("%+v", m)
	}
	_ = hub.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	if _, _, err := c.Read(ctx); !errors.Is(err, sensorio.ErrNotConnected) {
		t.Errorf("after the middleware has gone: %v", err)
	}
}

// pipes is a listener for in-memory connections.
type pipes struct {
	in   chan net.Conn
	done chan struct{}
}

func (p *pipes) Accept() (net.Conn, error) {
	select {
	case c := <-p.in:
		return c, nil
	case <-p.done:
		return nil, net.ErrClosed
	}
}
func (p *pipes) Close() error   { close(p.done); return nil }
func (p *pipes) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1} }

// Would catch a missed timeout, a timeout that our own slowness causes, and goroutines that outlive Close.
func TestSilenceInVirtualTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, err := NewServer(ServerConfig{
			Addr: ":1", Session: session.FusionConfig{Self: us, Nodes: map[string]string{ear: ""}, Interval: 10 * time.Second},
		})
		if err != nil {
			t.Fatal(err)
		}
		p := &pipes{make(chan net.Conn), make(chan struct{})}
		s.tick(s.server.Accept(p))
		defer s.Close()
		near, far := net.Pipe()
		p.in <- far
		e := newEdge(t, near)
		e.say(registration(10 * time.Second))
		_, _, ack := next(t, s)
		if err := ack(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		e.hear()
		e.say(status(1))
		time.Sleep(10 * time.Minute) // while Read is not called the status waits, and the node must not time out
		if m, _, _ := next(t, s); m.Status == nil {
			t.Fatalf("%+v", m)
		}
		heard := time.Now()
		r, _, err := s.Read(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if r.MediaType != sapient.MediaSilence {
			t.Fatalf("%s: %x", r.MediaType, r.Bytes)
		}
		if waited := time.Since(heard); waited < 29*time.Second || waited > 33*time.Second {
			t.Errorf("silent after %s of three times 10 s", waited)
		}
	})
}

// Would catch a node that is reported silent because this process was paused or the clock was set.
func TestClockJumps(t *testing.T) {
	for _, jump := range []time.Duration{time.Hour, -time.Hour} {
		at := now()
		f := session.NewFusion(session.FusionConfig{Self: us, Nodes: map[string]string{ear: ""}, Interval: 10 * time.Second}, at)
		x := newExchange(f, nil)
		x.lastTick = at
		if outs := x.tick(at.Add(jump)); len(outs) > 0 {
			t.Errorf("after a jump of %s: %+v", jump, outs)
		}
		at = at.Add(jump)
		n := 0
		for range 121 {
			at = at.Add(tickInterval)
			n += len(x.tick(at))
		}
		if n != 1 {
			t.Errorf("after a jump of %s and two minutes: %d records of silence, want 1", jump, n)
		}
	}
}

// Would catch invalid input that closes other links than its own, blocking on a peer that does not read, and more links
// than MaxClients.
func TestBounds(t *testing.T) {
	s, err := NewServer(ServerConfig{
		Addr: "127.0.0.1:0", MaxClients: 2,
		Session: session.FusionConfig{Self: us, Nodes: map[string]string{ear: ""}, Interval: 10 * time.Second},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	dial := func() *edge {
		c, err := net.Dial("tcp", s.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		_ = c.SetDeadline(time.Now().Add(20 * time.Second))
		return newEdge(t, c)
	}
	good, evil := dial(), dial()
	good.say(status(1))
	if m := good.hear(); m.Error == nil {
		t.Errorf("%+v", m)
	}
	evil.say(status(1))
	evil.hear() // both links are served
	if _, err := dial().r.ReadByte(); err == nil {
		t.Error("one link too many was served")
	}
	if _, err := evil.Write([]byte("\xff\xff\xff\xff")); err != nil {
		t.Fatal(err)
	}
	if _, err := evil.r.ReadByte(); err == nil {
		t.Error("an endless frame was not hung up on")
	}
	// Consecutive errors close the link.
	for range session.MaxErrors - 1 {
		good.say(status(1))
	}
	n := 0
	for ; ; n++ {
		if _, err := sapient.ReadFrame(good.r); err != nil {
			break
		}
	}
	if n == 0 || n > session.MaxErrors-1 {
		t.Errorf("%d refusals, want at most %d", n, session.MaxErrors-1)
	}
	k := newLink(evil.Conn, "x")
	for range sendQueueSize {
		k.send([]byte{1})
	}
	select {
	case <-k.gone:
		t.Error("hung up too early")
	default:
	}
	k.send([]byte{1})
	<-k.gone
}

// Would catch an unusable or unsafe configuration that is accepted.
func TestValidate(t *testing.T) {
	good := session.FusionConfig{Self: us, Interval: time.Minute}
	for name, err := range map[string]error{
		"address":     ServerConfig{Addr: "x", Session: good}.Validate(),
		"client cert": ServerConfig{Addr: ":1", TLS: &tls.Config{}, Session: good}.Validate(),
		"max":         ServerConfig{Addr: ":1", MaxClients: -1, Session: good}.Validate(),
		"self":        ServerConfig{Addr: ":1", Session: session.FusionConfig{Self: "me", Interval: time.Minute}}.Validate(),
		"interval":    ServerConfig{Addr: ":1", Session: session.FusionConfig{Self: us}}.Validate(),
		"no TLS":      ClientConfig{Addr: "a:1", Session: session.ChildConfig{Self: us, Interval: time.Minute}}.Validate(),
		"no check": ClientConfig{
			Addr: "a:1", TLS: (&tls.Config{InsecureSkipVerify: true}).Clone,
			Session: session.ChildConfig{Self: us, Interval: time.Minute},
		}.Validate(),
		"child": ClientConfig{Addr: "a", Plaintext: true}.Validate(),
	} {
		if err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
	if err := (ServerConfig{Addr: ":1", Session: good}).Validate(); err != nil {
		t.Error(err)
	}
}
