package observe_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"truceline/node/observe/internal/observetest"
)

// Would catch a cache that keeps one accord's tile for a path that the next accord serves with other bytes.
func TestTreeDataIsImmutableOnlyBelowItsAccord(t *testing.T) {
	t.Parallel()
	w := observetest.New(t)
	w.Night()
	prefix, mux := "/accords/"+w.Net.Digest.String(), http.NewServeMux()
	mux.Handle("/", w.Server.Handler())
	mux.Handle(prefix+"/", http.StripPrefix(prefix, w.Server.Handler()))
	get := func(path, etag string) *httptest.ResponseRecorder {
		request, response := httptest.NewRequest("GET", path, nil), httptest.NewRecorder()
		request.Header.Set("If-None-Match", etag)
		mux.ServeHTTP(response, request)
		return response
	}
	for _, path := range []string{"/tile/0/000.p/2", "/tile/entries/000.p/2", "/v1/consistency/1/2"} {
		short := get(path, "")
		if cache := short.Header().Get("Cache-Control"); short.Code != http.StatusOK || cache != "no-cache" {
			t.Errorf("%s: %d, Cache-Control: %s", path, short.Code, cache)
		}
		if again := get(path, short.Header().Get("ETag")); again.Code != http.StatusNotModified {
			t.Errorf("%s: revalidation gives %d", path, again.Code)
		}
		named := get(prefix+path, "")
		if cache := named.Header().Get("Cache-Control"); !strings.Contains(cache, "immutable") {
			t.Errorf("%s below its accord: %d, Cache-Control: %s", path, named.Code, cache)
		}
	}
}
