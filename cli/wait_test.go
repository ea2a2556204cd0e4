package cli_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
	"testing"
)

// Would catch a wait that ends because the node cannot list its verdicts yet.
func TestWaitOutlastsUnavailableList(t *testing.T) {
	node := httputil.NewSingleHostReverseProxy(must(url.Parse(newWorld(t).values["URL"])))
	var refused atomic.Bool
	starting := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/verdicts" && !refused.Swap(true) {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		node.ServeHTTP(w, r)
	}))
	defer starting.Close()
	exits(t, 0, "verdict", "wait", "--from", starting.URL, "--outcome", "BREACH", "--timeout", "1m")
	if !refused.Load() {
		t.Error("the list was never refused")
	}
}
