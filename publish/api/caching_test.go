package api_test

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
)

// Would catch a cache that keeps one accord's tile for a path that the next accord serves with other bytes.
func TestTreeDataIsImmutableOnlyBelowItsAccord(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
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

// Would catch an answer in the wrong language or coding, a tag that the two codings share, and a long answer that is
// not compressed.
func TestAnswersSuitTheirRequests(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	get := func(path string, headers ...string) *httptest.ResponseRecorder {
		return w.Request("GET", path, func(r *http.Request) {
			for i := 0; i < len(headers); i += 2 {
				r.Header.Set(headers[i], headers[i+1])
			}
		})
	}
	for _, path := range []string{"/", "/v1/events", "/v1/events.atom", "/v1/events.csv", "/web/page.js"} {
		plain, packed := get(path, "Accept-Encoding", "br, gzip;q=0.0"), get(path, "Accept-Encoding", "br, GZIP;q=0.5")
		body := ledgertest.Must(io.ReadAll(ledgertest.Must(gzip.NewReader(packed.Body))))
		if string(body) != plain.Body.String() || plain.Header().Get("Content-Encoding") != "" {
			t.Errorf("%s: the two codings differ", path)
		}
		if vary := packed.Header()["Vary"]; len(vary) != 1 || !strings.Contains(vary[0], "Accept-Encoding") {
			t.Errorf("%s: Vary is %q", path, vary)
		}
		if again := get(path, "If-None-Match", plain.Header().Get("ETag")); again.Code != http.StatusNotModified {
			t.Errorf("%s: revalidation gives %d", path, again.Code)
		}
	}
	if body := get("/", "Accept-Language", "uk").Body.String(); !strings.Contains(body, `<html lang="uk">`) {
		t.Errorf("a Ukrainian reader gets %.80s", body)
	}
	if get("/?fbclid=1").Body.String() != get("/").Body.String() {
		t.Error("a tracking parameter makes another front page")
	}
	script := "/" + regexp.MustCompile(`web/page\.js\?v=\w+`).FindString(get("/").Body.String())
	for path, want := range map[string]string{
		script: "immutable", "/web/page.js?v=older": "s-maxage=10", "/": "s-maxage=10", "/v1/events.csv": "s-maxage=10",
		"/checkpoint": "no-cache", "/v1/complete": "no-cache", "/day/1999-01-01": "no-cache",
	} {
		if got := get(path).Header().Get("Cache-Control"); !strings.Contains(got, want) {
			t.Errorf("%s: Cache-Control is %q, want %s", path, got, want)
		}
	}
}

// Would catch a proxy's permission to store the members' ledger, or the answer to an authenticated request.
func TestPrivateAnswersAreNeverShared(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, ledgertest.Inquiring(true))
	w.World.Night()
	entry := w.Publish().Links.Entry
	check := func(change func(*http.Request)) {
		for _, path := range []string{"/", "/v1/verdicts", "/v1/events.csv", "/web/basemap.pmtiles", entry} {
			w.Request("GET", path)
			rec := w.Request("GET", path, change)
			if got := rec.Result().Header.Get("Cache-Control"); rec.Code != http.StatusOK || got != "private, no-cache" {
				t.Errorf("%s: %d, Cache-Control: %s", path, rec.Code, got)
			}
		}
	}
	check(func(r *http.Request) { r.Header.Set("Authorization", "Bearer token") })
	w.Config.Net, w.Config.Ledger = w.Net.Ledger(), w.Ledger
	w.Restart()
	w.CatchUp()
	check(func(*http.Request) {})
}
