package peer

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/libp2p/go-libp2p/core/host"

	"truceline/treaty/treatytest"
)

// Would catch a second node that shares a TCP port, or starts without one of its addresses.
func TestPortsAreNotShared(t *testing.T) {
	fix := treatytest.New(4)
	open := func(i int, listen ...string) (host.Host, error) {
		k := fix.Net.Nations()[i]
		h, err := NewHost(HostConfig{
			Net: fix.Net, Nation: k, Key: fix.Keys[k].Node, Listen: listen, Log: slog.New(slog.DiscardHandler),
		})
		if err == nil {
			t.Cleanup(func() { _ = h.Close() })
		}
		return h, err
	}
	first, err := open(0, "/ip4/127.0.0.1/tcp/0", "/ip4/127.0.0.1/udp/0/quic-v1")
	if err != nil || len(first.Addrs()) != 2 {
		t.Fatalf("the first host: %v", err)
	}
	for _, taken := range first.Addrs() {
		if _, err := open(1, "/ip4/127.0.0.1/tcp/0", taken.String()); err == nil ||
			!strings.Contains(err.Error(), taken.String()) {
			t.Errorf("a second host on %s: %v", taken, err)
		}
	}
}
