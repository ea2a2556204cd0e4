package observe

import (
	"fmt"
	"net/http"
	"net/netip"
	"testing"
)

// It would catch readers behind a proxy who share one limit, and a reader who escapes his by writing other addresses
// into his requests.
func TestTrustedProxies(t *testing.T) {
	trusted := proxies{
		netip.MustParsePrefix("127.0.0.1/32"), netip.MustParsePrefix("10.0.0.0/8"),
		netip.MustParsePrefix("fd00::/8"),
	}
	for _, c := range []struct {
		from, forwarded, want string
	}{
		{"127.0.0.1:5", "203.0.113.7", "203.0.113.7:0"},
		{"127.0.0.1:5", "198.51.100.1, 203.0.113.7", "203.0.113.7:0"}, // the first he wrote himself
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
		if got := trusted.reader(r); got != c.want {
			t.Errorf("%s for %q: %s, want %s", c.from, c.forwarded, got, c.want)
		}
		if got := proxies(nil).reader(r); got != c.from {
			t.Errorf("without trusted proxies %s for %q is %s", c.from, c.forwarded, got)
		}
	}
	w := newWorld(t)
	w.srv.cfg.TrustedProxies, w.srv.limit = trusted, newLimiter(perSecond)
	refused := map[string]int{}
	for i := range 2 * burstSeconds * perSecond {
		reader := fmt.Sprintf("203.0.113.%d", i%2)
		rec := w.ask("GET", "/v1/policy", func(r *http.Request) {
			r.RemoteAddr = "127.0.0.1:5"
			r.Header.Set("X-Forwarded-For", reader)
		})
		if rec.Code != 200 {
			refused[reader]++
		}
	}
	if len(refused) > 0 {
		t.Errorf("refused: %v", refused)
	}
}

// It would catch a page of another site that cannot use what it was told about unchanged answers.
func TestOtherSites(t *testing.T) {
	w := newWorld(t)
	rec := w.ask("OPTIONS", "/v1/verdicts", func(r *http.Request) {
		r.Header.Set("Origin", "https://site.example")
		r.Header.Set("Access-Control-Request-Method", "GET")
		r.Header.Set("Access-Control-Request-Headers", "if-none-match")
	})
	if h := rec.Header(); rec.Code != 204 || h.Get("Access-Control-Allow-Origin") != "*" || h.Get("Access-Control-Allow-Headers") != "If-None-Match, Last-Event-ID, Range" {
		t.Errorf("%d %v", rec.Code, h)
	}
	if got := w.ask("GET", "/v1/verdicts").Header().Get("Access-Control-Expose-Headers"); got != "Content-Range, ETag, Retry-After, X-Truceline-Exercise" {
		t.Errorf("a page may read %q", got)
	}
}
