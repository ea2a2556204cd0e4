package peer

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"truceline/treaty/treatytest"
)

// A stranger opens many idle connections from one address. Would catch a node that can then neither accept nor dial
// members, so that the stranger could keep a disconnected member out indefinitely.
func TestIdleStrangers(t *testing.T) {
	f := treatytest.New(4)
	ks := f.Net.Nations()
	listen := []string{"/ip4/127.0.0.1/tcp/0"}
	a, err := NewHost(HostConfig{Net: f.Net, Nation: ks[0], Key: f.Keys[ks[0]].Node, Listen: listen, Log: quiet()})
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	b, err := NewHost(HostConfig{Net: f.Net, Nation: ks[1], Key: f.Keys[ks[1]].Node, Listen: listen, Log: quiet()})
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	_, at, err := manet.DialArgs(a.Addrs()[0])
	if err != nil {
		t.Fatal(err)
	}
	stranger := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}, Timeout: time.Second}
	for range 400 {
		c, err := stranger.Dial("tcp", at)
		if err != nil {
			break
		}
		defer c.Close()
	}
	time.Sleep(200 * time.Millisecond)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	if err := b.Connect(ctx, peer.AddrInfo{ID: a.ID(), Addrs: []ma.Multiaddr{a.Addrs()[0]}}); err != nil {
		t.Errorf("a member cannot connect to the node: %v", err)
	}
	c, err := NewHost(HostConfig{Net: f.Net, Nation: ks[2], Key: f.Keys[ks[2]].Node, Listen: listen, Log: quiet()})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := a.Connect(ctx, peer.AddrInfo{ID: c.ID(), Addrs: []ma.Multiaddr{c.Addrs()[0]}}); err != nil {
		t.Errorf("the node cannot connect to a member: %v", err)
	}
}
