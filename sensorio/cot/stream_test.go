package cot

import (
	"bufio"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"math/big"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/datagram"
	"truceline/sensorio/internal/tlslink"
	"truceline/treaty"
)

// pair returns a self-signed certificate that is valid for both client and server.
func pair(t *testing.T, name string) (tls.Certificate, *x509.Certificate) {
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
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, leaf
}

func pool(certs ...*x509.Certificate) *x509.CertPool {
	p := x509.NewCertPool()
	for _, c := range certs {
		p.AddCert(c)
	}
	return p
}

func listen(t *testing.T, conf *tls.Config) *Server {
	t.Helper()
	s, err := NewServer(ServerConfig{Addr: "127.0.0.1:0", TLS: conf})
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func next(t *testing.T, s sensorio.Source) sensorio.Raw {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	r, ack, err := s.Read(ctx)
	if err != nil || ack != nil {
		t.Fatal(err)
	}
	return r
}

// Would catch a client that is accepted without a certificate, a peer that gets another's name, and a Client and Server
// that fail to negotiate protobuf.
func TestMutualTLS(t *testing.T) {
	serverPair, serverLeaf := pair(t, "server")
	clientPair, clientLeaf := pair(t, "client")
	s := listen(t, &tls.Config{
		Certificates: []tls.Certificate{serverPair}, ClientAuth: tls.RequireAndVerifyClientCert,
		ClientCAs: pool(clientLeaf),
	})
	nobody, err := tls.Dial("tcp", s.Addr().String(), &tls.Config{RootCAs: pool(serverLeaf)})
	if err == nil {
		if _, err = nobody.Read(make([]byte, 1)); err == nil {
			t.Error("a client without a certificate was served")
		}
	}
	c, err := NewClient(ClientConfig{Addr: s.Addr().String(), TLS: (&tls.Config{Certificates: []tls.Certificate{clientPair}, RootCAs: pool(serverLeaf)}).Clone, Name: `A "guest"`})
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	e := shotEvent()
	// The client must introduce itself first, because some servers require that.
	if hello, err := Parse(next(t, s).Bytes); err != nil || hello.Type != "a-f-G-U-C" || !hasAttribute(hello.Detail, "contact", "callsign", `A "guest"`) {
		t.Errorf("it introduces itself as %+v: %v", hello, err)
	}
	for proto := false; !proto; { // XML until the other end has agreed
		if err := c.Send(&e); err != nil {
			t.Fatal(err)
		}
		r := next(t, s)
		proto = r.Bytes[0] == takMagic
		name := tlslink.PeerName(tls.ConnectionState{PeerCertificates: []*x509.Certificate{clientLeaf}})
		ds, err := decoder(t, func(s *Station) { s.Peer = name }).Decode(r)
		if err != nil || len(ds) != 1 || ds[0].Class != treaty.ClassLaunch {
			t.Fatalf("%s: %v %v", r.Peer, ds, err)
		}
	}
	if err := s.Send(&e); err != nil {
		t.Fatal(err)
	}
	r := next(t, c)
	if got, err := Parse(r.Bytes); err != nil || got != e || r.Bytes[0] != takMagic {
		t.Errorf("from the server: %+v %v", got, err)
	}
	_ = s.Close()
	if _, _, err := c.Read(t.Context()); !errors.Is(err, sensorio.ErrNotConnected) {
		t.Errorf("after the server has gone: %v", err)
	}
}

// Would catch a Read that blocks forever after the listener has failed.
func TestListenerLost(t *testing.T) {
	s := listen(t, nil)
	_ = s.Close()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s.server.Accept(l)
	_ = l.Close() // simulate a failure of the listener
	if _, _, err := s.Read(t.Context()); !errors.Is(err, sensorio.ErrNotConnected) {
		t.Error(err)
	}
	if err := s.Connect(t.Context()); err != nil {
		t.Error(err)
	}
}

// Would catch an unanswered ping, and invalid input that closes other streams than its own.
func TestPingAndGarbage(t *testing.T) {
	s := listen(t, nil)
	dial := func() net.Conn {
		c, err := net.Dial("tcp", s.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
		return c
	}
	good, evil := dial(), dial()
	if _, err := evil.Write([]byte{takMagic, 0xff, 0xff, 0xff, 0x7f}); err != nil {
		t.Fatal(err)
	}
	for r := bufio.NewReader(evil); ; {
		if _, err := ReadFrame(r); err != nil {
			break // the server has closed the connection
		}
	}
	if _, err := good.Write(AppendXML(nil, controlEvent("t-x-c-t", ""))); err != nil {
		t.Fatal(err)
	}
	r := bufio.NewReader(good)
	for _, want := range []string{"t-x-takp-v", "t-x-c-t-r"} {
		b, err := ReadFrame(r)
		if err != nil {
			t.Fatal(err)
		}
		if e, err := Parse(b); err != nil || e.Type != want {
			t.Errorf("%s %v, want %s", e.Type, err, want)
		}
	}
}

// Would catch a mesh datagram, XML or protobuf, that fails to decode after passing through UDP, and one that is
// accepted from an unauthorized peer.
func TestUDP(t *testing.T) {
	s, err := datagram.New(datagram.Config{
		Listen: netip.MustParseAddrPort("127.0.0.1:0"), MediaType: MediaType,
		Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	c, err := net.Dial("udp", s.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	e := shotEvent()
	for _, b := range [][]byte{AppendDatagram(nil, &e), AppendXML(nil, &e)} {
		if _, err := c.Write(b); err != nil {
			t.Fatal(err)
		}
		r, _, err := s.Read(t.Context())
		if err != nil || r.MediaType != MediaType {
			t.Fatal(err)
		}
		if got, err := Parse(r.Bytes); err != nil || got != e {
			t.Errorf("%+v %v", got, err)
		}
		if ds, err := decoder(t, func(s *Station) { s.Peer = "udp:127.0.0.1" }).Decode(r); err != nil || len(ds) != 1 {
			t.Errorf("%v %v", ds, err)
		}
		if ds, err := decoder(t, func(s *Station) { s.Peer = "udp:127.0.0.2" }).Decode(r); len(ds) != 0 || !errors.Is(err, sensorio.ErrIdentity) {
			t.Errorf("%v %v", ds, err)
		}
	}
}

// takproto is an ATAK event as the Python library takproto encodes it. The library is not available to the tests, so
// the bytes come from the tests of a program that uses it (aprs_kiss_core).
const takproto = "bf01bf129e010a09612d662d472d552d432a0b414e44524f49442d61626330808d97a6a03438808d97a6a03440c0dcbba6a0344a036d2d67518fc2f5" +
	"285ccf48405952b81e85eb512a406100000000000079406900000000000024407100000000000024407a3d12110a092a3a2d313a7374637012045045" +
	"50411a100a0352656412095465616d204c6561642a02084d3a12090000000000000040110000000000805640"

// Would catch a misreading of a mesh datagram that TAK software has produced.
func TestTakprotoDatagram(t *testing.T) {
	b, err := hex.DecodeString(takproto)
	if err != nil {
		t.Fatal(err)
	}
	e, err := Parse(b)
	at := e.Time.String()
	if err != nil || e.UID != "ANDROID-abc" || e.Type != "a-f-G-U-C" || e.How != "m-g" ||
		at != "2026-11-22T19:40:00Z" || e.Stale.Sub(e.Start) != 10*time.Minute ||
		e.Point != (Point{
			LatE7: 496_200_000, LonE7: 131_600_000, HAEmm: 400_000, HaveHAE: true, CEmm: 10_000,
			LEmm: 10_000,
		}) {
		t.Errorf("%+v %v", e, err)
	}
}

// peer returns the paths of Node.js and of a script that testdata/install-peers has installed.
func peer(t *testing.T, name string) (node, script string) {
	t.Helper()
	node, err := exec.LookPath("node")
	script = filepath.Join(os.Getenv("TRUCELINE_NODE_PEERS"), name)
	if _, missing := os.Stat(script); err != nil || missing != nil {
		t.Skip("no node peer here: run sensorio/cot/testdata/install-peers DIR and set TRUCELINE_NODE_PEERS=DIR")
	}
	return node, script
}

// TestNodeDatagrams tests against two Node.js libraries over UDP. We read the XML and protobuf events of one, and the
// other reads ours.
func TestNodeDatagrams(t *testing.T) {
	node, script := peer(t, "mesh.mjs")
	s, err := datagram.New(datagram.Config{
		Listen: netip.MustParseAddrPort("127.0.0.1:0"), MediaType: MediaType,
		Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	_, port, _ := net.SplitHostPort(s.Addr().String())
	cmd := exec.CommandContext(ctx, node, script, port)
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		r, _, err := s.Read(ctx)
		if err != nil {
			t.Fatal(err)
		}
		ds, err := decoder(t, func(s *Station) { s.Peer = "udp:127.0.0.1" }).Decode(r)
		if err != nil || len(ds) != 1 || ds[0].Location == nil || ds[0].Location.Position.LonE7 != -377654321 ||
			ds[0].Location.Covariance.EE != 10_001*10_001 {
			t.Fatalf("%q\n%+v %v", r.Bytes, ds, err)
		}
	}
	lines := bufio.NewScanner(out)
	lines.Scan()
	c, err := net.Dial("udp", net.JoinHostPort("127.0.0.1", lines.Text()))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	e := shotEvent()
	e.Opex, e.QoS, e.Access, e.Detail = "", "", "", "" // tak.js omits these fields
	if _, err := c.Write(AppendDatagram(nil, &e)); err != nil {
		t.Fatal(err)
	}
	lines.Scan()
	got, err := ParseXML(lines.Bytes())
	e.Time, e.Start, e.Stale = e.Time-e.Time%1e6, e.Start-e.Start%1e6, e.Stale-e.Stale%1e6
	if err != nil || got != e {
		t.Errorf("tak.js makes %s of it: %+v, want %+v: %v", lines.Text(), got, e, err)
	}
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
}

// manyPeers runs three third-party peers, two Clients and one sender of garbage at once, and checks that every valid
// event arrives exactly once.
func manyPeers(t *testing.T, s *Server, start func(name string, count int) *exec.Cmd, ours ClientConfig) {
	const count = 300
	names := []string{"peer-1", "peer-2", "peer-3", "ours-1", "ours-2"}
	var peers []*exec.Cmd
	for _, name := range names[:3] {
		cmd := start(name, count)
		cmd.Stderr = os.Stderr
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		peers = append(peers, cmd)
	}
	rubbish, err := tls.Dial("tcp", ours.Addr, ours.TLS())
	if err != nil {
		t.Fatal(err)
	}
	defer rubbish.Close()
	if _, err := rubbish.Write([]byte("<event><event><!DOCTYPE></event>\xbf\xff\xff\xff\x7f")); err != nil {
		t.Fatal(err)
	}
	var sending sync.WaitGroup
	for _, name := range names[3:] {
		c, err := NewClient(ours)
		if err != nil {
			t.Fatal(err)
		}
		if err := c.Connect(t.Context()); err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		sending.Go(func() {
			for i := range count {
				e := shotEvent()
				e.UID = fmt.Sprintf("%s.%d", name, i)
				if err := c.Send(&e); err != nil {
					t.Error(err)
				}
			}
		})
	}
	came := map[string]int{}
	for len(came) < count*len(names) {
		if e, err := Parse(next(t, s).Bytes); err == nil && e.Type == "b-d-l-m" {
			came[e.UID]++
		}
	}
	sending.Wait()
	for uid, n := range came {
		if n != 1 {
			t.Errorf("%s came %d times", uid, n)
		}
	}
	e := shotEvent()
	if err := s.Send(&e); err != nil { // this event makes the peers exit
		t.Fatal(err)
	}
	for _, cmd := range peers {
		if err := cmd.Wait(); err != nil {
			t.Error(err)
		}
	}
}

// TestNodePeer exchanges events with @tak-ps/node-tak over mutual TLS, and checks that both sides read them alike. It
// also checks the protobuf that node-cot produces from our event.
func TestNodePeer(t *testing.T) {
	node, script := peer(t, "peer.mjs")
	serverPair, serverLeaf := pair(t, "server")
	clientPair, clientLeaf := pair(t, "client")
	s := listen(t, &tls.Config{
		Certificates: []tls.Certificate{serverPair}, ClientAuth: tls.RequireAndVerifyClientCert,
		ClientCAs: pool(clientLeaf),
	})
	tmp := t.TempDir()
	key, err := x509.MarshalPKCS8PrivateKey(clientPair.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	for name, b := range map[string]*pem.Block{
		"crt": {Type: "CERTIFICATE", Bytes: clientLeaf.Raw},
		"key": {Type: "PRIVATE KEY", Bytes: key},
	} {
		if err := os.WriteFile(filepath.Join(tmp, name), pem.EncodeToMemory(b), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	_, port, _ := net.SplitHostPort(s.Addr().String())
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	t.Run("many", func(t *testing.T) {
		manyPeers(t, s, func(name string, count int) *exec.Cmd {
			return exec.CommandContext(ctx, node, script, port, filepath.Join(tmp, "crt"), filepath.Join(tmp, "key"),
				name, strconv.Itoa(count))
		}, ClientConfig{Addr: s.Addr().String(), TLS: (&tls.Config{
			Certificates: []tls.Certificate{clientPair}, RootCAs: pool(serverLeaf),
		}).Clone})
	})
	cmd := exec.CommandContext(ctx, node, script, port, filepath.Join(tmp, "crt"), filepath.Join(tmp, "key"))
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	name := tlslink.PeerName(tls.ConnectionState{PeerCertificates: []*x509.Certificate{clientLeaf}})
	for _, mode := range []treaty.Mode{treaty.ModeReal, treaty.ModeExercise} {
		r := next(t, s)
		ds, err := decoder(t, func(s *Station) { s.Peer = name }).Decode(r)
		if err != nil || len(ds) != 1 || ds[0].Mode != mode || ds[0].Location == nil ||
			ds[0].Location.Position.LonE7 != -377654321 ||
			ds[0].Location.Covariance.EE != 10_001*10_001 {
			t.Fatalf("%s\n%+v %v", r.Bytes, ds, err)
		}
	}
	e := shotEvent()
	e.Opex, e.Detail = "e-STEADY", "<remarks>echo</remarks>"
	if err := s.Send(&e); err != nil {
		t.Fatal(err)
	}
	pong, got := false, struct {
		UID, Type, Opex, Error, Proto string
		Pong                          bool
		Point                         map[string]any
	}{}
	for sc := bufio.NewScanner(out); sc.Scan(); {
		if err := json.Unmarshal(sc.Bytes(), &got); err != nil || got.Error != "" {
			t.Fatalf("%s: %v", sc.Text(), err)
		}
		pong = pong || got.Pong
	}
	if err := cmd.Wait(); err != nil {
		t.Fatal(err)
	}
	if !pong || got.UID != e.UID || got.Type != e.Type || got.Opex != e.Opex {
		t.Errorf("node-tak read %+v (pong %v)", got, pong)
	}
	b, err := hex.DecodeString(got.Proto)
	if err != nil {
		t.Fatal(err)
	}
	// node-cot adds its own elements to the detail.
	back, err := ParseProto(b)
	back.Detail, e.Detail = "", ""
	e.Time, e.Start, e.Stale = e.Time-e.Time%1e6, e.Start-e.Start%1e6, e.Stale-e.Stale%1e6
	if err != nil || back != e {
		t.Errorf("node-cot's protobuf %x: %+v, want %+v: %v", b, back, e, err)
	}
}
