package observer_test

import (
	"encoding/json"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/postquantum"
	"truceline/internal/postquantum/pqtest"
	"truceline/node/observe/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func TestProtectionIsVerified(t *testing.T) {
	n, plain := newNode(t)
	shown := func(v view.Verdict) (got view.Verdict, refused string) {
		v.Protection = view.PostQuantum
		path, p := "/v1/verdicts/"+v.ID.String(), page(t, n, nil)
		n.answers[path] = asJSON(v)
		if w := ask(p, path); json.Unmarshal(w.Body.Bytes(), &got) != nil || got.ID != v.ID {
			t.Fatalf("%d %s", w.Code, w.Body)
		}
		return got, strings.Join(p.Report().Refused, "\n")
	}
	if got, refused := shown(plain); got.Protection != view.Ed25519Only || refused == "" {
		t.Errorf("under an accord without keys: %q, refused %q", got.Protection, refused)
	}

	n.f = treatytest.NewWith(4, pqtest.AddKeys)
	v := n.show(*plain.Verdict)
	noteAt := func(size uint64) []byte {
		root, _ := tlog.TreeHash(int64(size), n)
		return pqtest.Note(n.f.Net, size, treaty.Hash(root))
	}
	for name, note := range map[string][]byte{
		"no note":              nil,
		"Ed25519 cosignatures": n.checkpoint(4),
		"an earlier tree":      noteAt(v.Index),
		"another tree":         pqtest.Note(n.f.Net, v.Index+1, treaty.HashOf(nil)),
	} {
		n.answers["/v1/post-quantum/checkpoint"] = note
		got, refused := shown(v)
		if got.Protection != view.PostQuantumPending || got.Links.PostQuantumProof != "" || refused == "" {
			t.Errorf("%s: %q with links %+v, refused %q", name, got.Protection, got.Links, refused)
		}
	}
	n.answers["/v1/post-quantum/checkpoint"] = noteAt(v.Index + 1)
	got, refused := shown(v)
	keys, _ := postquantum.NewLog(n.f.Net)
	p := page(t, n, nil)
	policy := ask(p, got.Links.PostQuantumPolicy).Body.String()
	if got.Protection != view.PostQuantum || policy != string(keys.Policy()) {
		t.Fatalf("the true note: %q, refused %q", got.Protection, refused)
	}
	proof := ask(p, got.Links.PostQuantumProof).Body.Bytes()
	if _, _, err := keys.VerifyEntry(n.f.Net.VerdictEntry(v.Verdict), proof); err != nil {
		t.Errorf("the proof: %v", err)
	}
}
