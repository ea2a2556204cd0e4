package operator

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// Would catch a listener that accepts requests from a foreign page in the operator's browser.
func TestRejectCrossOrigin(t *testing.T) {
	t.Parallel()
	h := rejectCrossOrigin(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusOK)
	}))
	for _, x := range []struct {
		name, host, header, value string
		want                      int
	}{
		{"the report page", "127.0.0.1:7001/v1/sources/a/report", "Origin", "http://127.0.0.1:7001", http.StatusOK},
		{"the report page over TLS", "192.0.2.1/v1/sources/a/report", "Origin", "https://192.0.2.1", http.StatusOK},
		{
			"another page on the report page", "127.0.0.1:7001/v1/sources/a/report", "Origin", "http://example.org",
			http.StatusForbidden,
		},
		{
			"another port on the report page", "127.0.0.1:7001/v1/sources/a/report", "Origin", "http://127.0.0.1:7002",
			http.StatusForbidden,
		},
		{
			"the report page elsewhere", "127.0.0.1:7001/v1/review/x", "Origin", "http://127.0.0.1:7001",
			http.StatusForbidden,
		},
		{
			"the report page after DNS rebinding", "example.org:7001/v1/sources/a/report",
			"Origin", "http://example.org:7001", http.StatusForbidden,
		},
		{"the review page", "127.0.0.1:7001/review/x", "Origin", "http://127.0.0.1:7001", http.StatusOK},
		{
			"another page on the review page", "127.0.0.1:7001/review/x", "Origin", "http://example.org",
			http.StatusForbidden,
		},
		{"a link to the review page", "127.0.0.1:7001/review/", "Sec-Fetch-Site", "cross-site", http.StatusForbidden},
		{
			"the review page after DNS rebinding", "example.org:7001/review/x", "Origin", "http://example.org:7001",
			http.StatusForbidden,
		},
		{"the command", "127.0.0.1:7001", "", "", http.StatusOK},
		{"the command over IPv6", "[::1]:7001", "", "", http.StatusOK},
		{"by name", "localhost:7001", "", "", http.StatusOK},
		{"an address typed into a browser", "127.0.0.1:7001", "Sec-Fetch-Site", "none", http.StatusOK},
		{"a page's form", "127.0.0.1:7001", "Origin", "http://example.org", http.StatusForbidden},
		{"a page's image", "127.0.0.1:7001", "Sec-Fetch-Site", "cross-site", http.StatusForbidden},
		{"DNS rebinding", "example.org:7001", "", "", http.StatusForbidden},
	} {
		if !strings.Contains(x.host, "/") {
			x.host += "/v1/redrive"
		}
		r := httptest.NewRequest(http.MethodPost, "http://"+x.host, http.NoBody)
		if x.header != "" {
			r.Header.Set(x.header, x.value)
		}
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if w.Code != x.want {
			t.Errorf("%s: %d, want %d", x.name, w.Code, x.want)
		}
	}
}

// Would catch a TLS listener that refuses the name in its certificate, or that drops the check of the origin.
func TestHostNameOverTLS(t *testing.T) {
	t.Parallel()
	for origin, want := range map[string]int{"": 404, "https://node.example": 404, "https://other.example": 403} {
		r, w := httptest.NewRequest(http.MethodPost, "https://node.example/review/x", nil), httptest.NewRecorder()
		r.Header.Set("Origin", origin)
		rejectCrossOrigin(http.NotFoundHandler()).ServeHTTP(w, r)
		if w.Code != want {
			t.Errorf("origin %q: %d, want %d", origin, w.Code, want)
		}
	}
}
