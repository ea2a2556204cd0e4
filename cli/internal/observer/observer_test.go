package observer_test

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/cli/internal/observer"
	"truceline/node/observe/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// node is a fake public API over a ledger in memory, whose responses a test can replace.
type node struct {
	t       *testing.T
	mu      sync.Mutex // guards answers while a page reads in the background
	f       *treatytest.Fixture
	entries [][]byte
	hashes  []tlog.Hash
	size    int64
	answers map[string][]byte // replacement responses, by path
}

// unknown is the error for a path that the fake node does not have.
type unknown string

func (u unknown) Error() string { return "there is no " + string(u) }
func (unknown) Code() int       { return http.StatusNotFound }

func (n *node) ReadHashes(at []int64) ([]tlog.Hash, error) {
	out := make([]tlog.Hash, len(at))
	for i, x := range at {
		out[i] = n.hashes[x]
	}
	return out, nil
}

func (n *node) add(entry []byte) uint64 {
	n.t.Helper()
	h, err := tlog.StoredHashes(int64(len(n.entries)), entry, n)
	if err != nil {
		n.t.Fatal(err)
	}
	n.entries, n.hashes = append(n.entries, entry), append(n.hashes, h...)
	n.size = int64(len(n.entries))
	return uint64(n.size - 1)
}

func (n *node) checkpoint(signers int) []byte {
	n.t.Helper()
	root, err := tlog.TreeHash(n.size, n)
	if err != nil {
		n.t.Fatal(err)
	}
	var cs []*treaty.Cosignature
	for _, k := range n.f.Net.Nations() {
		c, err := n.f.Net.Cosign(k, n.f.Keys[k].Cosign,
			treaty.Checkpoint{Size: uint64(n.size), Root: treaty.Hash(root)}, 946684800)
		if err != nil {
			n.t.Fatal(err)
		}
		cs = append(cs, c)
	}
	note, err := n.f.Net.CheckpointNote(cs)
	if err != nil {
		n.t.Fatal(err)
	}
	lines := bytes.SplitAfter(note, []byte("\n"))
	return bytes.Join(lines[:5+signers], nil)
}

func (n *node) ReadTiles(_ context.Context, want []tlog.Tile) (out [][]byte, err error) {
	for _, t := range want {
		if t.L >= 0 {
			b, err := tlog.ReadTileData(t, n)
			if err != nil {
				return nil, err
			}
			out = append(out, b)
			continue
		}
		var b []byte
		for _, e := range n.entries[t.N*torchwood.TileWidth:][:t.W] {
			if b, err = torchwood.AppendTileEntry(b, e); err != nil {
				return nil, err
			}
		}
		out = append(out, b)
	}
	return out, nil
}

func (n *node) SaveTiles([]tlog.Tile, [][]byte)                      {}
func (n *node) ReadEndpoint(context.Context, string) ([]byte, error) { panic("nobody asks for it") }

func (n *node) Open(context.Context, string, string) (io.ReadCloser, error) {
	return io.NopCloser(bytes.NewReader(n.answers["stream"])), nil
}

func (n *node) Get(_ context.Context, path string, limit int) ([]byte, error) {
	n.mu.Lock()
	b, ok := n.answers[path]
	n.mu.Unlock()
	if !ok && path == "/checkpoint" {
		b, ok = n.checkpoint(4), true
	}
	if !ok || len(b) > limit {
		return nil, unknown(path)
	}
	return b, nil
}

func asJSON(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return b
}

// show adds a verdict to the ledger and to the node's responses.
func (n *node) show(v treaty.Verdict) view.Verdict {
	entry := n.f.Net.VerdictEntry(&v)
	shown := view.Verdict{ID: treaty.HashOf(entry), Index: n.add(entry), Status: "FINAL", Verdict: &v}
	at := "/v1/verdicts/" + shown.ID.String()
	n.answers[at], n.answers[at+"/entry"] = asJSON(shown), entry
	return shown
}

func newNode(t *testing.T) (*node, view.Verdict) {
	p := treatytest.NewProven(4)
	n := &node{t: t, f: p.Fixture, answers: map[string][]byte{}}
	for i := range 300 {
		n.add([]byte{byte(i), byte(i >> 8)})
	}
	v := n.show(*p.Verdict)
	n.add([]byte("after"))
	n.answers["/v1/network"] = asJSON(view.Network{
		Accord: n.f.Net.Digest, Name: "Another name", N: 99,
		Members: []view.Member{{Nation: "BEL", Name: "X", Connected: true}},
	})
	return n, v
}

func page(t *testing.T, n *node, seen []byte) *observer.Page {
	t.Helper()
	p, err := observer.New(observer.Config{
		Net: n.f.Net, Node: n, Address: "http://node.example",
		Memory: observer.Memory{Seen: seen},
	})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func ask(h http.Handler, path string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, http.NoBody))
	return w
}

// Would catch a page that serves an accusation that is not in the ledger, rejects a true one, or does not report a
// rejection.
func TestOnlyWhatHolds(t *testing.T) {
	n, v := newNode(t)
	lie := *v.Verdict
	lie.Party = "B"
	accusing := v
	accusing.Verdict = &lie
	forged := n.f.Net.VerdictEntry(&lie) // a valid id, but not in the ledger
	ghost := view.Verdict{ID: treaty.HashOf(forged), Index: v.Index, Verdict: &lie}
	n.answers["/v1/verdicts/"+ghost.ID.String()+"/entry"] = forged
	n.answers["/v1/verdicts/"+ghost.ID.String()] = asJSON(ghost)
	beyond := ghost
	beyond.Index = 5000
	superseded := v
	superseded.SupersededBy = n.show(lie).ID // that verdict does not amend this one
	later := lie
	later.Amends = v.ID
	true2 := v
	true2.SupersededBy = n.show(later).ID
	for _, x := range []struct {
		name    string
		say     view.Verdict
		party   treaty.Party // "" if the verdict must be rejected
		refusal string
	}{
		{"the truth", v, "A", ""},
		{"another party under its id", accusing, "A", ""},
		{"what no ledger has", ghost, "", "has a different entry at index 300"},
		{"beyond the end", beyond, "", "is beyond the ledger"},
		{"superseded by a verdict on something else", superseded, "", "its successor does not supersede it"},
		{"superseded", true2, "A", ""},
	} {
		h := page(t, n, nil)
		n.answers["/v1/verdicts?limit=3"] = asJSON(view.VerdictList{
			Verdicts: []view.Verdict{x.say},
			Next:     "https://node.example/",
		})
		var list view.VerdictList
		w := ask(h, "/v1/verdicts?limit=3")
		if err := json.Unmarshal(w.Body.Bytes(), &list); err != nil || w.Code != http.StatusOK {
			t.Fatalf("%s: %d %s", x.name, w.Code, w.Body)
		}
		refused := strings.Join(h.Report().Refused, "\n")
		if x.party == "" && (len(list.Verdicts) > 0 || !strings.Contains(refused, x.refusal)) {
			t.Errorf("%s: shown %+v, refused %q", x.name, list.Verdicts, refused)
		}
		if x.party != "" && (len(list.Verdicts) != 1 || list.Verdicts[0].Verdict.Party != x.party || refused != "") {
			t.Errorf("%s: %s, refused %q", x.name, w.Body, refused)
		}
		if list.Next != "" || len(list.Verdicts) == 1 &&
			(list.Verdicts[0].Status == "SUPERSEDED") != (x.name == "superseded") {
			t.Errorf("%s: %s", x.name, w.Body)
		}
	}
	n.answers["/v1/network"] = asJSON(view.Network{Accord: treaty.HashOf(nil)})
	if w := ask(page(t, n, nil), "/v1/network"); w.Code != http.StatusBadGateway {
		t.Errorf("a node of another accord: %d %s", w.Code, w.Body)
	}
}

// Would catch a downloaded file that lacks a listed verdict or has one that is not in the ledger, and a dossier that
// accuses the wrong party.
func TestFiles(t *testing.T) {
	n, v := newNode(t)
	record, err := n.f.Signers["AUT"].SignRecord(1, treatytest.Founded,
		&treaty.Remark{About: v.Verdict.Incident, Text: "We saw the same."})
	if err != nil {
		t.Fatal(err)
	}
	said := view.Record{
		ID: record.ID, Index: n.add(record.Raw()), Nation: "BEL", Time: treatytest.Founded,
		Remark: &treaty.Remark{Text: "A lie"},
	}
	n.answers["/v1/incidents/"+v.Verdict.Incident.String()+
		"?limit=500"] = asJSON(view.Incident{Records: []view.Record{said, said}})
	lie := *v.Verdict
	lie.Party = "B"
	accusing, ghost := v, v
	accusing.Verdict, ghost.ID = &lie, treaty.HashOf(nil)
	n.answers["/v1/verdicts?party=A"] = asJSON(view.VerdictList{
		Verdicts: []view.Verdict{accusing},
		Next:     "/v1/verdicts?party=A&before=3",
	})
	n.answers["/v1/verdicts?party=A&before=3"] = asJSON(view.VerdictList{Verdicts: []view.Verdict{accusing}})
	n.answers["/v1/verdicts?"] = asJSON(view.VerdictList{Verdicts: []view.Verdict{v, ghost}})
	h := page(t, n, nil)
	for path, want := range map[string]string{
		"/v1/verdicts.csv?party=A&lang=en": "Breach by Northern side", "/v1/verdicts.geojson?party=A": v.ID.String(),
		"/verdict/" + v.ID.String() + "?lang=en": "We saw the same.",
	} {
		w := ask(h, path)
		if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), want) ||
			strings.Contains(w.Body.String(), "Breach by Southern side") || strings.Contains(w.Body.String(), "A lie") {
			t.Errorf("%s: %d, want %q in\n%s", path, w.Code, want, w.Body)
		}
		if strings.Contains(path, "party") && strings.Count(w.Body.String(), v.ID.String()) < 2 {
			t.Errorf("%s: the second page is missing\n%s", path, w.Body)
		}
	}
	if w := ask(h, "/v1/verdicts.csv"); w.Code != http.StatusBadGateway {
		t.Errorf("a file without a verdict that does not hold: %d\n%s", w.Code, w.Body)
	}
	if w := ask(h, "/report/2026-12-20?lang=de"); w.Header().Get("Location") != "http://node.example/report/2026-12-20?lang=de" {
		t.Errorf("a report leads to %s", w.Header().Get("Location"))
	}
}

// Would catch a served proof, checkpoint or tile that other tools cannot verify, or that differs from the node's
// ledger.
func TestProofsHold(t *testing.T) {
	n, v := newNode(t)
	h := page(t, n, nil)
	at := "/v1/verdicts/" + v.ID.String()
	entry, proof := ask(h, at+"/entry").Body.Bytes(), ask(h, at+"/proof").Body.Bytes()
	if size, index, err := treaty.VerifyEntry(entry, proof, ask(h, "/v1/policy").Body.Bytes()); err != nil || index != v.Index || size != 302 {
		t.Errorf("entry %d of %d: %v", index, size, err)
	}
	want, err := n.ReadTiles(t.Context(),
		[]tlog.Tile{{H: 8, L: 0, N: 1, W: 46}, {H: 8, L: -1, N: 1, W: 46}, {H: 8, L: 1, N: 0, W: 1}})
	if err != nil {
		t.Fatal(err)
	}
	for i, path := range []string{"/tile/0/001.p/46", "/tile/entries/001.p/46", "/tile/1/000.p/1"} {
		if got := ask(h, path); !bytes.Equal(got.Body.Bytes(), want[i]) {
			t.Errorf("%s: %d, %d bytes, want %d", path, got.Code, got.Body.Len(), len(want[i]))
		}
	}
	for _, path := range []string{
		"/tile/0/001", "/tile/entries/001.p/47", "/tile/2/000.p/1", "/tile/x",
		"/v1/consistency/5/303", "/v1/verdicts/" + treaty.HashOf(nil).String(),
	} {
		if w := ask(h, path); w.Code != http.StatusNotFound {
			t.Errorf("%s: %d", path, w.Code)
		}
	}
	large := ask(h, "/checkpoint").Body.Bytes()
	n.size = 100
	small := n.checkpoint(4)
	if f, err := treaty.CheckFork(small, large, n.f.Net.Policy(), ask(h, "/v1/consistency/100/302").Body.Bytes()); err != nil || !f.Consistent {
		t.Errorf("%+v, %v", f, err)
	}
	n.size = 302
	n.entries = slices.Clone(n.entries)
	n.entries[260] = []byte("changed")
	if w := ask(page(t, n, nil), "/v1/network"); w.Code != http.StatusOK {
		t.Fatal(w.Body)
	}
	h = page(t, n, large)
	if w := ask(h, "/tile/entries/001.p/46"); w.Code != http.StatusBadGateway || len(h.Report().Refused) != 1 {
		t.Errorf("a changed entry is passed on: %d, refused %q", w.Code, h.Report().Refused)
	}
}

// Would catch a page that accepts a shorter ledger than before, a forked one, or one that too few nations signed.
func TestLedgerOnlyGrows(t *testing.T) {
	n, _ := newNode(t)
	seen := n.checkpoint(4)
	other, _ := newNode(t)
	other.add([]byte("and"))
	other.add([]byte("another"))
	other.entries, other.hashes = nil, nil
	for i := range 310 {
		other.add([]byte{1, byte(i)})
	}
	short, _ := newNode(t)
	short.size = 200
	few, _ := newNode(t)
	few.add([]byte("more"))
	few.answers["/checkpoint"] = few.checkpoint(2)
	longer, _ := newNode(t)
	longer.add([]byte("more"))
	for _, x := range []struct {
		name string
		node *node
		size uint64
		want string
	}{
		{"it grows", longer, 303, ""},
		{"it is shorter", short, 302, "200 entries, but showed 302 before"},
		{"it is another", other, 302, "there are two conflicting ledgers"},
		{"too few signed it", few, 302, "checkpoint"},
	} {
		h := page(t, x.node, seen)
		w := ask(h, "/v1/network")
		r := h.Report()
		if refused := strings.Join(r.Refused, "\n"); w.Code != http.StatusOK || r.Size != x.size || (refused == "") != (x.want == "") || !strings.Contains(refused, x.want) {
			t.Errorf("%s: %d, %+v", x.name, w.Code, r)
		}
	}
	if _, err := observer.New(observer.Config{Net: treatytest.New(5).Net, Node: n, Memory: observer.Memory{Seen: seen}}); err == nil {
		t.Error("another network's checkpoint is taken for this one's")
	}
}

// Would catch a streamed verdict that is relayed unverified, and a page that takes the accord's texts from the node.
func TestStreamAndNetwork(t *testing.T) {
	n, v := newNode(t)
	lie := *v.Verdict
	lie.Party = "B"
	accusing, ghost := v, v
	accusing.Verdict, ghost.ID = &lie, treaty.HashOf(nil)
	n.answers["stream"] = []byte("retry: 3000\n\nid: 1\nevent: verdict\ndata: " + string(asJSON(accusing)) +
		"\n\nid: 2\nevent: verdict\ndata: " + string(asJSON(ghost)) + "\n\n: still here\n\n")
	got := ask(page(t, n, nil), "/v1/stream").Body.String()
	if strings.Count(got, "data: ") != 1 || !strings.Contains(got, `"party":"A"`) || !strings.Contains(got, ": still here") {
		t.Errorf("the stream is\n%s", got)
	}
	var net struct {
		view.Network
		Checked observer.Report
	}
	if err := json.Unmarshal(ask(page(t, n, nil), "/v1/network").Body.Bytes(), &net); err != nil {
		t.Fatal(err)
	}
	if net.Name != n.f.Net.Accord.Name || net.N != 4 || len(net.Members) != 4 || !net.Members[1].Connected ||
		net.Members[1].Name != "Nation BEL" || net.Checked.Size != 302 || net.Checked.Signers != 4 {
		t.Errorf("%+v", net)
	}
}
