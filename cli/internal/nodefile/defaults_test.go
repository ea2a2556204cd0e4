package nodefile_test

import (
	"fmt"
	"strings"
	"testing"

	"truceline/cli/internal/nodefile"
)

// Would catch readers behind a local proxy who share one rate limit, and a default that overrides the operator's list
// or applies to a listener that readers reach directly.
func TestDefaultProxies(t *testing.T) {
	const loopback = "[127.0.0.0/8 ::1/128]"
	for _, c := range []struct{ observe, listed, want string }{
		{"127.0.0.1:8701", "", loopback},
		{"[::1]:8701", "", loopback},
		{"localhost:8701", "", loopback},
		{"127.0.0.1:8701", "10.1.0.0/16", "[10.1.0.0/16]"},
		{"192.0.2.4:8701", "", "[]"},
		{":8701", "", "[]"},
		{"", "", "[]"},
	} {
		f := nodefile.File{Observe: c.observe, TrustedProxies: strings.Fields(c.listed)}
		if got, err := f.Proxies(); err != nil || fmt.Sprint(got) != c.want {
			t.Errorf("%+v: %v, %v", c, got, err)
		}
	}
}

// Would catch a successor that listens on more interfaces than its predecessor, or not at its card's own address.
func TestOnPortsOf(t *testing.T) {
	for _, c := range []struct{ public, current, want string }{
		{"/dns/a.example/tcp/9", "", "/ip4/0.0.0.0/tcp/9"},
		{
			"/dns/a.example/tcp/9 /dns/a.example/udp/9/quic-v1", "/ip4/192.0.2.4/tcp/1 /ip4/192.0.2.4/udp/1/quic-v1",
			"/ip4/192.0.2.4/tcp/9 /ip4/192.0.2.4/udp/9/quic-v1",
		},
		{"/ip4/203.0.113.8/tcp/9", "/ip4/192.0.2.4/tcp/1 /ip6/::/tcp/1", "/ip4/192.0.2.4/tcp/9 /ip6/::/tcp/9"},
		{"/ip4/127.0.0.1/tcp/9", "/ip4/192.0.2.4/tcp/1", "/ip4/127.0.0.1/tcp/9"},
		{"/ip4/127.0.0.1/tcp/9", "/ip4/0.0.0.0/tcp/1", "/ip4/0.0.0.0/tcp/9"},
		{"", "/ip4/192.0.2.4/tcp/1", ""},
	} {
		got := nodefile.OnPortsOf(strings.Fields(c.public), strings.Fields(c.current))
		if strings.Join(got, " ") != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
