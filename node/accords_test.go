package node

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node/judging"
	"truceline/node/member"
	"truceline/node/status"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a request that is not forwarded to the accord that can answer it, loses its body when forwarded, or
// reaches a closed node, and a listener that answers for an accord without a node.
func TestOneListenerForAllAccords(t *testing.T) {
	first := treatytest.New(4)
	old := openNode(t, isolatedConfig(t, vfs.NewMem()))
	cfg := isolatedConfig(t, vfs.NewMem())
	cfg.Net = treatytest.NewWith(4, treatytest.Consulting).Net
	gone := treaty.HashOf(nil)
	cfg.Siblings = siblingList{nodes: []AccordNode{{Accord: gone, Why: "no keys"}, {Accord: first.Net.Digest, Node: old}}}
	n := openNode(t, cfg)
	h := n.routeByAccord(func(n *Node) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			name := map[bool]string{true: "old", false: "new"}[n == old]
			if !strings.HasSuffix(r.URL.Path, "/"+name) {
				w.Header().Set("X-Refused", name)
				w.WriteHeader(http.StatusNotFound)
			}
			_, _ = io.WriteString(w, name+" "+r.URL.Path+" "+string(body))
		})
	}, nil)
	ask := func(path, body string) string {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, path, strings.NewReader(body)))
		if w.Code == http.StatusNotFound {
			return "unknown: " + w.Body.String()
		}
		location := ""
		if strings.HasPrefix(w.Body.String(), "old") && !strings.HasPrefix(path, "/accords/") {
			location = "/accords/" + first.Net.Digest.String() + path
		}
		if got := w.Header().Get("Content-Location"); got != location {
			t.Errorf("%s: wrong Content-Location %q", path, got)
		}
		if w.Header().Get("X-Refused") != "" {
			t.Errorf("%s: a header of a discarded response has leaked", path)
		}
		return w.Body.String()
	}
	at := "/accords/" + first.Net.Digest.String()
	for _, c := range [][3]string{
		{"/report/new", "x", "new /report/new x"},
		{"/report/old", "x", "old /report/old x"},
		{"/report/none", "x", "unknown: new /report/none x"},
		{at + "/report/old", "x", "old /report/old x"},
		{"/accords/" + cfg.Net.Digest.String() + "/report/new", "x", "new /report/new x"},
		{at + "/report/new", "x", "unknown: old /report/new x"},
		// The predecessor's successor is not this accord's, so the request is not forwarded.
		{"/v1/successor/old", "x", "unknown: new /v1/successor/old x"},
		{"/verdict/" + gone.String() + "/old", "x", "old /verdict/" + gone.String() + "/old x"},
		{
			"/report/old", strings.Repeat("x", 64<<10+1),
			"unknown: new /report/old " + strings.Repeat("x", 64<<10+1),
		},
	} {
		if got := ask(c[0], c[1]); got != c[2] {
			t.Errorf("%s: %.100q, want %.100q", c[0], got, c[2])
		}
	}
	if got := ask("/accords/"+gone.String()+"/new", ""); !strings.Contains(got, "no node for this accord") {
		t.Error(got)
	}
	s := n.Status()
	if c := status.Conditions(&s, s.Now); !strings.Contains(s.Accords[0].Why, "no keys") || status.Quiet(c) {
		t.Errorf("the status does not report the node that cannot run: %+v", s.Accords)
	}
	old.proxiedRequests.close()
	defer old.proxiedRequests.closed.Unlock()
	if got := ask("/report/old", "x"); got != "unknown: new /report/old x" {
		t.Errorf("a node that has closed answers %q", got)
	}
}

// Would catch a store that closes under a request of another accord's node, and a wait for that request in which
// simulated time stands still.
func TestCloseWaitsForProxiedRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var requests proxiedRequests
		began := time.Now()
		go requests.whileOpen(func() { time.Sleep(10 * time.Second) })
		synctest.Wait()
		requests.close()
		if time.Since(began) != 10*time.Second || requests.whileOpen(func() {}) {
			t.Errorf("close returns after %s, or admits another request", time.Since(began))
		}
	})
}

// Would catch a ledger that becomes unreadable once its accord has ended and its keys are destroyed.
func TestArchive(t *testing.T) {
	cfg := isolatedConfig(t, vfs.NewMem())
	n, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(n.close(), n.member.Close()); err != nil {
		t.Fatal(err)
	}
	cfg.Keys = Keys{}
	a, err := openArchive(cfg, func(err error) { t.Error(err) })
	if err != nil {
		t.Fatal(err)
	}
	now := isolatedConfig(t, vfs.NewMem())
	now.Net = treatytest.NewWith(4, treatytest.Consulting).Net
	now.Siblings = siblingList{nodes: []AccordNode{{Accord: cfg.Net.Digest, Archive: a}}}
	h := openNode(t, now).routeByAccord((*Node).Observer, (*Archive).Handler)
	get := func(path string) (int, string) {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/accords/"+cfg.Net.Digest.String()+path, http.NoBody))
		return w.Code, w.Body.String()
	}
	for _, path := range []string{"/v1/verdicts", "/v1/network", "/v1/accord", "/healthz"} {
		if code, body := get(path); code != http.StatusOK {
			t.Errorf("%s: %d %s", path, code, body)
		}
	}
	ctx, stop := context.WithCancel(t.Context())
	stop()
	if err := a.run(ctx, func(context.Context) {}); err != nil {
		t.Error(err)
	}
	if code, _ := get("/v1/accord"); code != http.StatusNotFound {
		t.Errorf("the closed archive answers %d, want 404", code)
	}
}

// Would catch a government that is asked to answer under an ended accord although it consults under the successor.
func TestConsultsElsewhere(t *testing.T) {
	silent := treatytest.Next(treatytest.New(4), 4, nil).Net
	consulting := treatytest.Next(treatytest.NewWith(4, treatytest.Consulting), 4, nil).Net
	from := silent.Accord.Founded
	for _, c := range []struct {
		name string
		next *treaty.Network
		now  treaty.Time
		want bool
	}{
		{"the next accord is in force", consulting, from, true},
		{"the next accord is not yet in force", consulting, from - 1, false},
		{"the next accord has no consultations", silent, from, false},
	} {
		cfg := isolatedConfig(t, vfs.NewMem())
		cfg.HandedOver = &judging.HandedOver{Handover: treaty.Handover{Accord: c.next.Digest}, From: from}
		cfg.Siblings = siblingList{nodes: []AccordNode{{Accord: c.next.Digest, Net: c.next}}}
		if got := openNode(t, cfg).others.consultsElsewhere(c.now); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}

// The nodes of a machine start one by one, and can fail one by one. Would catch a site that meanwhile shows totals
// without the previous accord's breaches, and one that waits although it can read them.
func TestSiteWaitsForPreviousAccordsNode(t *testing.T) {
	first := treatytest.New(4)
	old := openNode(t, isolatedConfig(t, vfs.NewMem()))
	for name, c := range map[string]struct {
		previous []AccordNode
		nation   treaty.Nation
		waits    bool
	}{
		"starting":     {[]AccordNode{{Net: first.Net}}, old.cfg.Nation, true},
		"running":      {[]AccordNode{{Net: first.Net, Node: old}}, old.cfg.Nation, false},
		"failed":       {[]AccordNode{{Net: first.Net, Why: "no keys"}}, old.cfg.Nation, true},
		"unreadable":   {[]AccordNode{{Why: "corrupt"}}, old.cfg.Nation, true},
		"copied":       {[]AccordNode{{Why: "corrupt"}, {Net: first.Net, Node: old}}, old.cfg.Nation, false},
		"not a member": {[]AccordNode{{Net: first.Net}}, treatytest.Names[4], false},
	} {
		for i := range c.previous {
			c.previous[i].Accord = first.Net.Digest
		}
		cfg := Config{Settings: member.Settings{Net: treatytest.Next(first, 5, nil).Net, Nation: c.nation}}
		cfg.Siblings = siblingList{nodes: c.previous}
		if got := cfg.uncopied(); got.Previous != c.waits {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// siblingList is a process with a fixed list of other accords.
type siblingList struct {
	NoSiblings
	nodes    []AccordNode
	adjacent bool
}

func (s siblingList) Accords() []AccordNode { return s.nodes }
func (s siblingList) HasAdjacent() bool     { return s.adjacent }
