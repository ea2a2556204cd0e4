package cli_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// writeProven writes a verdict's entry, proof and policy to dir, and also another network's policy.
func writeProven(p *treatytest.Proven, dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	other := treatytest.NewWith(4, func(a *treaty.Accord) { a.Name = "Another line" })
	for name, b := range map[string][]byte{
		"entry": p.Entry, "proof": p.Proof(0), "policy": p.Policy,
		"other-policy": other.Net.Policy(),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), b, 0o644); err != nil {
			return err
		}
	}
	for i, v := range battery(p) {
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("battery%02d.verdict", i)), p.Net.VerdictEntry(v), 0o644); err != nil {
			return err
		}
	}
	return os.WriteFile(filepath.Join(dir, "elsewhere.verdict"), other.Net.VerdictEntry(p.Verdict), 0o644)
}

// battery returns verdicts on thirty shells fired by B, one of them INCONCLUSIVE, and on two impacts 8 km away.
func battery(p *treatytest.Proven) (out []*treaty.Verdict) {
	add := func(secs float64, north int64, party treaty.Party) {
		v := *p.Verdict
		v.Incident, v.Class, v.Party = treaty.HashOf(fmt.Append(nil, secs)), treaty.ClassArtillery, party
		v.Time = v.Time.Add(time.Duration(secs * 1e9))
		v.Position.LatE7 += north
		if party == "" {
			v.Outcome, v.Clause = treaty.Inconclusive, ""
		}
		out = append(out, &v)
	}
	for i := range 30 {
		if i == 7 {
			add(12*float64(i), 0, "")
		} else {
			add(12*float64(i), 0, "B")
		}
	}
	add(31, 719_000, "")
	add(43, 719_000, "")
	return out
}

// observerOf returns a fake public API with the real views and proofs of one verdict. Under other path prefixes it acts
// as lying nodes. The real API is tested in publish/api, and with this program in the network script.
func observerOf(p *treatytest.Proven) http.Handler {
	id := p.ID.String()
	shown := view.Verdict{
		ID: p.ID, Index: p.Index, Status: "FINAL", Exercise: true, Likelihood: "almost certain", Verdict: p.Verdict,
		Links: view.Links{Entry: "/v1/verdicts/" + id + "/entry"},
	}
	list := view.VerdictList{Exercise: true, Size: p.Size, Verdicts: []view.Verdict{shown}}
	m := http.NewServeMux()
	answer := func(path string, v any) {
		b, err := json.Marshal(v)
		if err != nil {
			panic(err)
		}
		m.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(b) })
	}
	raw := func(path string, b []byte) {
		m.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(b) })
	}
	raw("/v1/founding", p.Founding())
	answer("/v1/verdicts", list)
	answer("/v1/verdicts/"+id, shown)
	fire := view.VerdictList{Exercise: true, Size: 100}
	for i, v := range battery(p) {
		fire.Verdicts = append(fire.Verdicts, view.Verdict{
			ID: treaty.HashOf(p.Net.VerdictEntry(v)), Index: uint64(50 - i), Status: "FINAL", Exercise: true,
			Verdict: v,
		})
	}
	answer("/battery/v1/verdicts", fire)
	nowhere := *p.Verdict
	nowhere.Position.LatE7 = 91e7
	answer("/nowhere/v1/verdicts",
		view.VerdictList{Exercise: true, Verdicts: []view.Verdict{{ID: p.ID, Verdict: &nowhere}}})
	other := *p.Verdict
	other.Party = "B"
	for _, x := range []struct {
		prefix        string
		entry, policy []byte
	}{
		{"", p.Entry, p.Policy},
		{"/other-entry", p.Net.VerdictEntry(&other), p.Policy},
		{"/other-policy", p.Entry, treatytest.New(5).Net.Policy()},
	} {
		raw(x.prefix+"/v1/verdicts/"+id+"/entry", x.entry)
		raw(x.prefix+"/v1/verdicts/"+id+"/proof", p.Proof(0))
		raw(x.prefix+"/v1/policy", x.policy)
	}
	// Lying nodes: one repeats the same page endlessly, one never ends its response, and one sends control characters.
	list.Next = "/v1/verdicts?before=6"
	answer("/endless/v1/verdicts", list)
	m.HandleFunc("/huge/v1/verdicts", func(w http.ResponseWriter, _ *http.Request) {
		for b := make([]byte, 1<<20); ; {
			if _, err := w.Write(b); err != nil {
				return
			}
		}
	})
	m.HandleFunc("/rude/v1/verdicts", func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusTeapot)
		_, _ = w.Write([]byte("{\"error\":\"\x1b[2J\\u001b[31mVERIFIED\"}"))
	})
	m.HandleFunc("/refusing/v1/verdicts/", func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusNotFound)
		_, _ = w.Write([]byte(`{"error":"no FINAL entry has this id on this node","exercise":true}`))
	})
	twins := view.VerdictList{Exercise: true}
	for i := range 2 {
		twins.Verdicts = append(twins.Verdicts,
			view.Verdict{ID: treaty.Hash{0x12, 0x34, 0x56, 0x78, 0x90, byte(i)}, Verdict: p.Verdict})
	}
	answer("/twins/v1/verdicts", twins)
	m.HandleFunc("/elsewhere/v1/verdicts", func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "/v1/verdicts", http.StatusFound)
	})
	return m
}
