package api_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/messages"
	"truceline/internal/postquantum/pqtest"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// expectProtection checks a verdict's JSON, and its page in every language.
func expectProtection(t *testing.T, w *apitest.World, id treaty.Hash, want view.Protection) view.Verdict {
	t.Helper()
	v := apitest.Get[view.Verdict](t, w, "/v1/verdicts/"+id.String(), 200)
	proof := "/v1/post-quantum/proof/" + id.String()
	has := want == view.PostQuantum
	if v.Protection != want || (v.Links.PostQuantumProof == proof) != has ||
		(w.Request("GET", proof).Code == 200) != has {
		t.Errorf("protection %q with links %+v, want %q", v.Protection, v.Links, want)
	}
	for _, l := range messages.Languages() {
		in, _ := messages.In(l.Code)
		page, key := w.Request("GET", "/verdict/"+id.String()+"?lang="+l.Code).Body.String(), "protection."+string(want)
		if !in.Has(key) || !strings.Contains(page, in.Text(key)) || strings.Contains(page, proof) != has {
			t.Errorf("the page in %s does not show the protection %q", l.Code, want)
		}
	}
	return v
}

func TestPostQuantumProofs(t *testing.T) {
	t.Parallel()
	f := treatytest.NewWith(4, func(a *treaty.Accord) { treatytest.Findings(a); pqtest.AddKeys(a) })
	w := apitest.NewWith(t, f)
	w.World.Night()
	newest := w.Publish()
	v := apitest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts[1]
	expectProtection(t, w, v.ID, view.PostQuantumPending)
	tag := w.Request("GET", "/v1/verdicts/"+v.ID.String()).Header().Get("ETag")

	store, size := w.Server.Views.Notes, newest.Index
	if store.Add(pqtest.Note(w.Net.Ledger(), size, ledgertest.Must(w.Ledger.RootAt(size)))) == nil {
		t.Error("the public server accepts a note of the members' ledger")
	}
	note := pqtest.Note(w.Net, size, ledgertest.Must(w.Ledger.Public().RootAt(size)))
	if err := store.Add(note); err != nil {
		t.Fatal(err)
	}
	if w.Request("GET", "/v1/verdicts/"+v.ID.String()).Header().Get("ETag") == tag {
		t.Error("a cache would keep showing the proof as pending")
	}
	expectProtection(t, w, newest.ID, view.PostQuantumPending)
	v = expectProtection(t, w, v.ID, view.PostQuantum)

	get := func(path string) []byte { return w.Request("GET", path).Body.Bytes() }
	policy := ledgertest.Must(torchwood.ParsePolicy(get(v.Links.PostQuantumPolicy)))
	proof := get(v.Links.PostQuantumProof)
	if err := torchwood.VerifyProof(policy, tlog.RecordHash(get(v.Links.Entry)), proof); err != nil {
		t.Errorf("torchwood refuses the proof: %v", err)
	}
	path := apitest.Get[view.InclusionPath](t, w, fmt.Sprintf("/v1/post-quantum/path/%s?size=%d", v.ID, size), 200)
	if !strings.Contains(string(proof), fmt.Sprintf("index %d\n%s\n\n", path.Index, strings.Join(path.Path, "\n"))) {
		t.Errorf("the path %+v is not that of the proof", path)
	}
	for _, query := range []string{"", "?day=" + w.Now.Date()} {
		if !slices.Equal(get("/v1/post-quantum/checkpoint"+query), note) {
			t.Errorf("checkpoint%s is not the note", query)
		}
	}
	for path, code := range map[string]int{
		"checkpoint?day=1990-01-01":                   http.StatusNotFound,
		"checkpoint?day=yesterday":                    http.StatusBadRequest,
		"proof/" + treaty.HashOf(nil).String():        http.StatusNotFound,
		"proof/nonsense":                              http.StatusBadRequest,
		"path/" + newest.ID.String():                  http.StatusNotFound,
		fmt.Sprintf("path/%s?size=%d", v.ID, size+1):  http.StatusNotFound,
		fmt.Sprintf("path/%s?size=%d", v.ID, v.Index): http.StatusNotFound,
		fmt.Sprintf("path/%s?size=-1", v.ID):          http.StatusBadRequest,
	} {
		if rec := w.Request("GET", "/v1/post-quantum/"+path); rec.Code != code {
			t.Errorf("%s: %d, want %d: %s", path, rec.Code, code, rec.Body)
		}
	}
}

func TestAccordWithoutPostQuantumKeys(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.World.Night()
	expectProtection(t, w, w.Publish().ID, view.Ed25519Only)
	for _, file := range []string{"policy", "checkpoint"} {
		if rec := w.Request("GET", "/v1/post-quantum/"+file); rec.Code != http.StatusNotFound {
			t.Errorf("%s: %d", file, rec.Code)
		}
	}
}
