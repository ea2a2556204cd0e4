package peer

import (
	"crypto/rand"
	"crypto/tls"
	"io"
	"net"
	"testing"

	p2pcrypto "github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	libp2ptls "github.com/libp2p/go-libp2p/p2p/security/tls"
	"github.com/quic-go/quic-go"

	"truceline/treaty/treatytest"
)

// Would catch an upgrade of Go or libp2p after which a quantum computer could read recorded traffic.
func TestKeyExchangeIsPostQuantum(t *testing.T) {
	f := treatytest.New(4)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	// connect returns a host that has dialled another one.
	connect := func(listen string) (from, to host.Host) {
		var hosts []host.Host
		for _, k := range f.Net.Nations()[:2] {
			h, err := NewHost(HostConfig{
				Net: f.Net, Nation: k, Key: f.Keys[k].Node, Listen: []string{listen}, Log: quiet(),
			})
			check(err)
			t.Cleanup(func() { _ = h.Close() })
			hosts = append(hosts, h)
		}
		check(hosts[0].Connect(t.Context(), peer.AddrInfo{ID: hosts[1].ID(), Addrs: hosts[1].Addrs()}))
		return hosts[0], hosts[1]
	}

	from, to := connect("/ip4/127.0.0.1/udp/0/quic-v1")
	var q *quic.Conn
	if !from.Network().ConnsToPeer(to.ID())[0].As(&q) {
		t.Fatal("the connection is not QUIC")
	}
	if got := q.ConnectionState().TLS.CurveID; got != tls.X25519MLKEM768 {
		t.Errorf("QUIC uses %s", got)
	}

	// libp2p hides the TLS state of its TCP connections, so the nodes' security transport is run by itself.
	from, to = connect("/ip4/127.0.0.1/tcp/0")
	if got := from.Network().ConnsToPeer(to.ID())[0].ConnState().Security; got != libp2ptls.ID {
		t.Fatalf("TCP is secured by %s", got)
	}
	var ends [2]*meteredTLS
	for i := range ends {
		key, _, err := p2pcrypto.GenerateEd25519Key(rand.Reader)
		check(err)
		ends[i], err = new(traffic).newTLS(libp2ptls.ID, key, nil)
		check(err)
	}
	client, server := net.Pipe()
	defer client.Close()
	go func() {
		if c, err := ends[1].SecureInbound(t.Context(), server, ""); err == nil {
			_, _ = io.Copy(io.Discard, c)
		}
	}()
	secured, err := ends[0].SecureOutbound(t.Context(), client, "")
	check(err)
	state := secured.(interface{ ConnectionState() tls.ConnectionState }).ConnectionState()
	if got := state.CurveID; got != tls.X25519MLKEM768 {
		t.Errorf("TCP uses %s", got)
	}
}
