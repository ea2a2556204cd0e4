package api_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/publish/api"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch an ignored parameter that is not reported, or whose report breaks the JSON.
func TestIgnoredParameters(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	v := apitest.Get[view.VerdictList](t, w, "/v1/verdicts?limit=1", 200).Verdicts[0]
	for path, want := range map[string][]string{
		"/v1/verdicts?partei=B&limit=1&x": {"partei", "x"}, "/v1/verdicts?party=B": nil,
		"/v1/network?party=B": {"party"}, "/v1/barrages?party=%22": {"party"},
		"/v1/verdicts/" + v.ID.String() + "?a=1&%22=2": {`"`, "a"}, v.Links.Incident + "?before=1&limit=2": {"before"}, "/v1/misbehaviour?accused=POL": {"accused"},
		"/v1/checkpoint?size=7": {"size"},
	} {
		if got := apitest.Get[struct{ Ignored []string }](t, w, path, 200).Ignored; !slices.Equal(got, want) {
			t.Errorf("%s: ignored %q, want %q", path, got, want)
		}
	}
}

// Would catch a route that shows a verdict before it is cosigned.
func TestNothingTentative(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	size := w.Ledger.CosignedSize()
	before := w.Request("GET", "/v1/verdicts").Body.String()
	inc := w.Judge(treaty.Breach, "A", ledgertest.Place(48.03, 37.95), treaty.Hash{})
	check := func(when string, want int) {
		t.Helper()
		w.CatchUp()
		if got := w.Request("GET", "/v1/verdicts").Body.String(); (got == before) != (want == 404) {
			t.Fatalf("%s: the list is wrong", when)
		}
		var id treaty.Hash
		if s, ok := w.TallyVerdict(inc.ID); ok {
			id = s
		} else {
			t.Fatal("the tally has no verdict")
		}
		for _, p := range []string{
			"/v1/verdicts/" + id.String(), "/v1/verdicts/" + id.String() + "/entry",
			"/v1/verdicts/" + id.String() + "/proof",
			"/v1/incidents/" + inc.ID.String(), "/" + torchwood.TilePath(tlog.Tile{H: 8, L: 0, N: 0, W: int(size + 1)}),
			"/" + torchwood.TilePath(tlog.Tile{H: 8, L: -1, N: 0, W: int(size + 1)}),
		} {
			if rec := w.Request("GET", p); rec.Code != want {
				t.Errorf("%s: GET %s: %d, want %d", when, p, rec.Code, want)
			}
		}
	}
	check("ordered", 404)
	c := w.Certify()
	check("certified", 404)
	w.Cosign(c)
	check("cosigned", 200)
}

// Would catch a proof, entry or policy over HTTP that does not verify offline, or verifies for another entry.
func TestOfflineVerification(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	policy := w.Request("GET", "/v1/policy").Body.Bytes()
	vs := apitest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts
	for _, v := range vs {
		entry, proof := w.Request("GET", v.Links.Entry).Body.Bytes(), w.Request("GET", v.Links.Proof).Body.Bytes()
		size, index, err := treaty.VerifyEntry(entry, proof, policy)
		if err != nil || index != v.Index || size != w.Ledger.CosignedSize() || treaty.HashOf(entry) != v.ID {
			t.Fatalf("verdict %d: size %d, index %d, %v", v.Index, size, index, err)
		}
		entry[len(entry)-1] ^= 1
		if _, _, err := treaty.VerifyEntry(entry, proof, policy); err == nil {
			t.Fatal("a changed entry verifies")
		}
	}
}

// Would catch tiles, entry bundles or a checkpoint that an independent C2SP client cannot read.
func TestIndependentClientReadsTheLog(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	srv := httptest.NewServer(w.Server.Handler())
	defer srv.Close()
	f, err := torchwood.NewTileFetcher(srv.URL, torchwood.WithHTTPClient(srv.Client()))
	if err != nil {
		t.Fatal(err)
	}
	c, err := torchwood.NewClient(f)
	if err != nil {
		t.Fatal(err)
	}
	shown := apitest.Get[view.Checkpoint](t, w, "/v1/checkpoint", 200)
	pol, err := torchwood.ParsePolicy(w.Request("GET", "/v1/policy").Body.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	cp, _, err := torchwood.VerifyCheckpoint(w.Request("GET", "/checkpoint").Body.Bytes(), pol)
	if err != nil || uint64(cp.N) != shown.Size || treaty.Hash(cp.Hash) != shown.Root {
		t.Fatalf("checkpoint %+v, view %d %s: %v", cp, shown.Size, shown.Root, err)
	}
	if len(shown.Signers) != 3 || len(shown.Missing) != 1 || shown.Missing[0] != "DNK" {
		t.Fatalf("signers %v, missing %v", shown.Signers, shown.Missing)
	}
	count := int64(0)
	for i, entry := range c.AllEntries(t.Context(), cp.Tree, 0) {
		want, err := w.Ledger.Entry(uint64(i))
		if err != nil || string(want) != string(entry) {
			t.Fatalf("entry %d differs", i)
		}
		count++
	}
	if err := c.Err(); err != nil || count != cp.N {
		t.Fatalf("%d of %d entries, %v", count, cp.N, err)
	}
}

// Would catch a request that changes something, a limit that is not kept, and an error that is not JSON.
func TestRefusals(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	v := apitest.Get[view.VerdictList](t, w, "/v1/verdicts?limit=1", 200).Verdicts[0]
	for _, c := range []struct {
		method, path string
		code         int
	}{
		{"POST", "/v1/verdicts", 405},
		{"DELETE", "/v1/verdicts/" + v.ID.String(), 405},
		{"GET", "/v1/stream?from=x", 400},
		{"GET", "/v1/verdicts?x=" + strings.Repeat("a", api.MaxURL), 414},
		{"GET", "/v1/verdicts?limit=0", 400},
		{"GET", "/v1/verdicts?limit=501", 400},
		{"GET", "/v1/verdicts?limit=", 400},
		{"GET", "/v1/verdicts?before=-1", 400},
		{"GET", "/v1/verdicts?before=18446744073709551616", 400},
		{"GET", "/v1/verdicts?%zz", 400},
		{"GET", "/v1/verdicts/xyz", 400},
		{"GET", "/v1/verdicts/" + strings.Repeat("0", 64), 404},
		{"GET", "/v1/verdicts/" + v.Verdict.Incident.String(), 404},
		{"GET", "/v1/incidents/" + v.ID.String(), 404},
		{"GET", "/tile/0/x001/000", 404},
		{"GET", "/tile/9/000", 404},
		{"GET", "/tile/0/000", 404},
		{"GET", "/nothing", 404},
		{"GET", "/../etc/passwd", 307},
		{"HEAD", "/v1/verdicts", 200},
	} {
		rec := w.Request(c.method, c.path)
		if rec.Code != c.code {
			t.Errorf("%s %.60s: %d, want %d", c.method, c.path, rec.Code, c.code)
		}
		var p api.Problem
		if c.code >= 400 && (json.Unmarshal(rec.Body.Bytes(), &p) != nil || p.Error == "" || !p.Exercise) {
			t.Errorf("%s %.60s: %q does not say what is wrong", c.method, c.path, rec.Body)
		}
	}
	if rec := w.Request("GET", "/", func(r *http.Request) { r.ContentLength = -1 }); rec.Code != 413 {
		t.Errorf("a body of unknown length: %d", rec.Code)
	}
}

// Would catch an ETag that never matches, or that still matches after a new verdict.
func TestETag(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	for _, p := range []string{"/v1/verdicts", "/checkpoint", "/v1/policy", "/v1/accord"} {
		tag := w.Request("GET", p).Header().Get("ETag")
		same := func(r *http.Request) { r.Header.Set("If-None-Match", `"x", W/`+tag) }
		if rec := w.Request("GET", p, same); tag == "" || rec.Code != 304 || rec.Body.Len() > 0 {
			t.Errorf("%s: tag %q, %d", p, tag, rec.Code)
		}
		if p == "/v1/verdicts" || p == "/checkpoint" {
			w.Judge(treaty.NoBreach, "", ledgertest.Place(48.1, 38), treaty.Hash{})
			w.Finish()
			if rec := w.Request("GET", p, same); rec.Code != 200 {
				t.Errorf("%s: %d after a new verdict", p, rec.Code)
			}
		}
	}
}

// Would catch a query or path that makes the server panic or answer with an internal error.
func FuzzRequest(f *testing.F) {
	w := apitest.NewWith(f, treatytest.NewWith(4, treatytest.Consulting))
	w.Night()
	for _, s := range []string{
		"v1/verdicts?before=3&limit=2", "v1/consultations?party=A&state=OPEN&limit=1",
		"tile/0/000.p/3", "tile/entries/000.p/1", "v1/incidents/00?from=1", "v1/verdicts/%zz",
		"report/1999-12-31?format=csv&lang=uk", "v1/verdicts.csv?near=48,38,5&lang=de",
		"v1/verdicts.atom?clause=1&limit=1", "v1/verdicts.geojson?bbox=1,2,3,4", "verdict/0?lang=fr",
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		r, err := http.NewRequest("GET", "http://x/"+s, nil)
		if err != nil || strings.HasPrefix(r.URL.Path, "/v1/stream") {
			return
		}
		r.RequestURI = r.URL.RequestURI()
		r.RemoteAddr = fmt.Sprintf("10.0.0.%d:1", len(s)%250)
		rec := httptest.NewRecorder()
		w.Server.Handler().ServeHTTP(rec, r)
		if rec.Code >= 500 {
			t.Fatalf("GET %q: %d %s", s, rec.Code, rec.Body)
		}
	})
}

// Would catch CORS headers that keep other sites from using ETags.
func TestOtherSites(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	rec := w.Request("OPTIONS", "/v1/verdicts", func(r *http.Request) {
		r.Header.Set("Origin", "https://site.example")
		r.Header.Set("Access-Control-Request-Method", "GET")
		r.Header.Set("Access-Control-Request-Headers", "if-none-match")
	})
	if h := rec.Header(); rec.Code != 204 || h.Get("Access-Control-Allow-Origin") != "*" || h.Get("Access-Control-Allow-Headers") != "If-None-Match, Last-Event-ID, Range" {
		t.Errorf("%d %v", rec.Code, h)
	}
	if got := w.Request("GET", "/v1/verdicts").Header().Get("Access-Control-Expose-Headers"); got != "Content-Range, ETag, Retry-After, X-Truceline-Corrections, X-Truceline-Exercise" {
		t.Errorf("a page may read %q", got)
	}
}

// Would catch clients behind a trusted proxy that share one limit.
func TestLimitBehindProxy(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Config.TrustedProxies, w.Config.PerSecond = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}, 0
	w.Restart()
	refused := map[string]int{}
	for i := range 2 * api.DefaultBurst {
		reader := fmt.Sprintf("203.0.113.%d", i%2)
		rec := w.Request("GET", "/v1/policy", func(r *http.Request) {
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

// unreadableLog fails every scan.
type unreadableLog struct{ api.Log }

func (unreadableLog) Entries(_, _ uint64) (iter.Seq2[uint64, []byte], func() error) {
	return func(func(uint64, []byte) bool) {}, func() error { return errors.New("the disk has failed") }
}

// Would catch a health check that hides a problem or its cause, or that queries the node on every request.
func TestHealth(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := apitest.New(t)
		w.Config.Ledger = unreadableLog{w.Ledger}
		w.Restart()
		if rec := w.Request("GET", "/healthz"); rec.Code != 200 || rec.Body.String() != "ok\n" {
			t.Fatalf("%d %s", rec.Code, rec.Body)
		}
		w.Request("GET", "/v1/network")
		if w.StatusReads != 1 {
			t.Fatalf("the node was queried %d times", w.StatusReads)
		}
		time.Sleep(2 * time.Second) // of the bubble's clock
		w.Problem = "too few nations"
		w.Seal()
		w.Cosign(w.Certify())
		if w.Server.Run(t.Context()) == nil {
			t.Error("Run hides the failure")
		}
		rec := w.Request("GET", "/healthz")
		body := rec.Body.String()
		if rec.Code != 503 || !strings.Contains(body, w.Problem) || !strings.Contains(body, "the disk has failed") {
			t.Fatalf("%d %s", rec.Code, body)
		}
	})
}
