package api

import (
	"net/http"
	"net/netip"
	"testing"
)

// Would catch a client that evades its limit by forging X-Forwarded-For.
func TestTrustedProxies(t *testing.T) {
	t.Parallel()
	trusted := proxies{
		netip.MustParsePrefix("127.0.0.1/32"), netip.MustParsePrefix("10.0.0.0/8"),
		netip.MustParsePrefix("fd00::/8"),
	}
	for _, c := range []struct {
		from, forwarded, want string
	}{
		{"127.0.0.1:5", "203.0.113.7", "203.0.113.7:0"},
		{"127.0.0.1:5", "198.51.100.1, 203.0.113.7", "203.0.113.7:0"}, // the client forged the first
		{"127.0.0.1:5", "198.51.100.1, 203.0.113.7, 10.1.2.3", "203.0.113.7:0"},
		{"[::ffff:127.0.0.1]:5", "203.0.113.7:4711", "203.0.113.7:0"},
		{"[fd00::1]:5", "2001:db8::1", "[2001:db8::1]:0"},
		{"127.0.0.1:5", "[2001:db8::1]:99", "[2001:db8::1]:0"},
		{"127.0.0.1:5", "", "127.0.0.1:5"},
		{"127.0.0.1:5", "203.0.113.7, unknown", "127.0.0.1:5"},
		{"127.0.0.1:5", "10.0.0.9", "10.0.0.9:0"},
		{"203.0.113.9:5", "198.51.100.1", "203.0.113.9:5"},
	} {
		r := &http.Request{RemoteAddr: c.from, Header: http.Header{"X-Forwarded-For": {c.forwarded}}}
		if got := trusted.clientAddress(r); got != c.want {
			t.Errorf("%s for %q: %s, want %s", c.from, c.forwarded, got, c.want)
		}
		if got := proxies(nil).clientAddress(r); got != c.from {
			t.Errorf("without trusted proxies %s for %q is %s", c.from, c.forwarded, got)
		}
	}
}
