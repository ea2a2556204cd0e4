package cli_test

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"unicode"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/publish/standing"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// liar serves a node's API with some responses replaced, and returns its URL.
func liar(t *testing.T, p *treatytest.Proven, answers map[string]any) string {
	t.Helper()
	honest := observerOf(p)
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if v, ok := answers[r.URL.Path]; ok {
			if b, raw := v.([]byte); raw {
				_, _ = w.Write(b)
				return
			}
			_ = json.NewEncoder(w).Encode(v)
			return
		}
		honest.ServeHTTP(w, r)
	}))
	t.Cleanup(srv.Close)
	return srv.URL
}

// accusing returns the view of p's verdict, falsified to name the other party.
func accusing(p *treatytest.Proven) view.Verdict {
	v := *p.Verdict
	v.Party, v.Exercise, v.Summary = "B", false, "Mortar fire by party B."
	return view.Verdict{ID: p.ID, Index: p.Index, Status: "FINAL", Likelihood: "almost certain", Verdict: &v}
}

// Would catch a node's control characters that reach the terminal, in a hint or in JSON, which by itself escapes only
// those below U+0020.
func TestNodeMovesNoCursor(t *testing.T) {
	p := treatytest.NewProven(4)
	rude := "/v1/misbehaviour?\x1b[2J\n\u009b2J\u202eVERIFIED\U000e0041\x7f"
	at := liar(t, p, map[string]any{"/v1/misbehaviour": view.MisbehaviourList{
		Misbehaviour: []view.Misbehaviour{{
			Accused: "AUT", Kind: treaty.TwoHeads, Text: "x",
			Time: treatytest.Founded,
		}}, Next: rude,
	}})
	for _, more := range [][]string{nil, {"--json"}} {
		code, out, errs := run(t, append([]string{"misbehaviour", "list", "--from", at}, more...)...)
		if i := strings.IndexFunc(out+errs, func(r rune) bool { return r != '\n' && !unicode.IsPrint(r) }); code != 0 || i >= 0 {
			t.Errorf("%v: exit code %d, a control character at %d of %q", more, code, i, out+errs)
		}
		var page view.MisbehaviourList
		if more != nil && (json.Unmarshal([]byte(out), &page) != nil || page.Next != rude) {
			t.Errorf("the JSON says %q now", page.Next)
		}
	}
}

// Would catch output that shows a lying node's accusation under a genuine verdict's id.
func TestShownIsWhatTheIDNames(t *testing.T) {
	p := treatytest.NewProven(4)
	at := liar(t, p, map[string]any{"/v1/verdicts/" + p.ID.String(): accusing(p)})
	for _, more := range [][]string{nil, {"--json"}} {
		_, out, _ := run(t, append([]string{"verdict", "show", p.ID.String(), "--from", at}, more...)...)
		if strings.Contains(out, "party B") || !strings.Contains(out, "party A") || strings.Contains(out, `"exercise": false`) {
			t.Errorf("%v: under the id of a breach by A it shows\n%s", more, out)
		}
	}
	path := "/v1/verdicts/" + p.ID.String()
	at = liar(t, p, map[string]any{path: accusing(p), path + "/entry": treatytest.NewProven(7).Entry})
	if code, out, errs := run(t, "verdict", "show", p.ID.String(), "--from", at); code == 0 || !strings.Contains(errs, "another entry") {
		t.Errorf("another entry than the id's, exit code %d\n%s%s", code, out, errs)
	}
}

// Would catch an export that prints "verified" without the finding, when the node's list had named the other party.
func TestExportSaysWhatItVerified(t *testing.T) {
	p := treatytest.NewProven(4)
	later := treaty.HashOf([]byte("later"))
	old := view.Verdict{
		ID: p.ID, Index: p.Index, Status: "SUPERSEDED", SupersededBy: later, Exercise: true,
		Change: standing.Replaced, ChangedBy: later, Verdict: p.Verdict,
	}
	at := liar(t, p, map[string]any{
		"/v1/verdicts":                  view.VerdictList{Verdicts: []view.Verdict{accusing(p)}},
		"/v1/verdicts/" + p.ID.String(): old,
	})
	code, out, errs := run(t, "verdict", "export", p.ID.String(), "--from", at, "--dir", t.TempDir())
	if code != 0 || !strings.Contains(errs, "BREACH by A of clause 1.2 (EXERCISE)") {
		t.Errorf("exit code %d\n%s%s", code, out, errs)
	}
	if !strings.Contains(errs, later.String()) {
		t.Errorf("a superseded verdict is saved without a word of it\n%s%s", out, errs)
	}
}

// Would catch output that omits a proof's limits: it does not show that its verdict still stands, and holds only if
// the reader trusts the keys.
func TestVerifyStatesItsLimits(t *testing.T) {
	p := treatytest.NewProven(4)
	dir := t.TempDir()
	if err := writeProven(p, dir); err != nil {
		t.Fatal(err)
	}
	files := []string{filepath.Join(dir, "entry"), filepath.Join(dir, "proof"), filepath.Join(dir, "policy")}
	code, out, errs := run(t, append([]string{"verdict", "verify"}, files...)...)
	if code != 0 || !strings.Contains(out, "not whether it still stands") ||
		!strings.Contains(errs, "policy") {
		t.Errorf("exit code %d\n%s%s", code, out, errs)
	}
}

// Would catch a list that is cut off without a note, whose next page skips verdicts, or that does not mark a verdict in
// whose place an earlier one stands.
func TestListSaysWhatItLeavesOut(t *testing.T) {
	p := treatytest.NewProven(4)
	var page view.VerdictList
	for i := range 5 {
		v := accusing(p)
		v.Index = uint64(90 - i)
		page.Verdicts = append(page.Verdicts, v)
	}
	page.Verdicts[0].YieldsTo = treaty.HashOf([]byte("earlier"))
	page.Next = "/v1/verdicts?before=86&limit=5"
	at := liar(t, p, map[string]any{"/v1/verdicts": page})
	_, out, errs := run(t, "verdict", "list", "--limit", "2", "--from", at)
	if !strings.Contains(errs, "lder") {
		t.Errorf("3 verdicts are not shown, and nothing says so\n%s%s", out, errs)
	}
	if !strings.Contains(out, "EARLIER STANDS") {
		t.Errorf("an earlier verdict stands, and nothing says so\n%s", out)
	}
	_, out, _ = run(t, "verdict", "list", "--limit", "2", "--from", at, "--json")
	var got view.VerdictList
	if err := json.Unmarshal([]byte(out), &got); err != nil || len(got.Verdicts) != 2 || !strings.Contains(got.Next, "before=89&") {
		t.Errorf("%d verdicts, and the next page is %q: %v", len(got.Verdicts), got.Next, err)
	}
}

// Would catch an exercise's verdicts that are listed as real, and real ones that are listed as an exercise.
func TestListOfExerciseAndReal(t *testing.T) {
	p := treatytest.NewProven(4)
	for _, exercise := range []bool{false, true} {
		v := accusing(p)
		v.Verdict.Exercise = !exercise
		at := liar(t, p, map[string]any{"/v1/verdicts": view.VerdictList{
			Exercise: exercise,
			Verdicts: []view.Verdict{v},
		}})
		if code, out, errs := run(t, "verdict", "list", "--from", at); code != 3 {
			t.Errorf("exit code %d\n%s%s", code, out, errs)
		}
	}
}

// Would catch a policy that is printed without a warning to compare the fingerprint. A founding document is
// self-signed, so anybody can write one.
func TestPolicyAsksForTheFingerprint(t *testing.T) {
	p := treatytest.NewProven(4)
	file := save(t, "founding.cbor", p.Founding())
	words := strings.Fields(p.Net.Digest.Fingerprint())
	code, out, errs := run(t, "accord", "policy", file)
	if code != 0 || out != string(p.Policy) || !strings.Contains(errs, words[0]) || !strings.Contains(errs, "Compare") {
		t.Errorf("exit code %d: %s", code, errs)
	}
}

// forged returns a verdict that accuses B, with a proof and a policy that verify. They name the accord of p, but use
// invented keys.
func forged(t *testing.T, p *treatytest.Proven) (entry, proof, policy []byte) {
	t.Helper()
	keys := map[treaty.Nation]ed25519.PrivateKey{}
	net, err := treaty.NewNetwork(treatytest.Accord(4, func(a *treaty.Accord) {
		for i, m := range a.Members {
			keys[m.Nation] = ed25519.NewKeyFromSeed(bytes.Repeat([]byte{byte(i + 1)}, 32))
			for k := range m.Keys {
				if m.Keys[k].Role == treaty.RoleCosign {
					m.Keys[k].Public = keys[m.Nation].Public().(ed25519.PublicKey)
				}
			}
		}
	}))
	if err != nil {
		t.Fatal(err)
	}
	v := *p.Verdict
	v.Party, v.Summary = "B", "Mortar fire by party B."
	entry = p.Net.VerdictEntry(&v)
	c := treaty.Checkpoint{Size: 1, Root: treaty.Hash(tlog.RecordHash(entry))}
	var cosigs []*treaty.Cosignature
	for _, k := range net.Nations() {
		s, err := net.Cosign(k, keys[k], c, 946684800)
		if err != nil {
			t.Fatal(err)
		}
		cosigs = append(cosigs, s)
	}
	made, err := net.CheckpointNote(cosigs)
	if err != nil {
		t.Fatal(err)
	}
	// The log's key is derived from the accord's digest, so anybody can sign with it.
	log, err := note.NewVerifier(p.Net.LogVerifierKey())
	if err != nil {
		t.Fatal(err)
	}
	text := p.Net.CheckpointText(c)
	sig := append(binary.BigEndian.AppendUint32(nil, log.KeyHash()), ed25519.Sign(p.Net.LogKey(), []byte(text))...)
	lines := strings.SplitAfter(string(made), "\n")
	lines[4] = "\u2014 " + p.Net.Accord.Origin + " " + base64.StdEncoding.EncodeToString(sig) + "\n"
	policy = []byte(strings.NewReplacer(net.Digest.String(), p.Net.Digest.String(), net.LogVerifierKey(),
		p.Net.LogVerifierKey()).Replace(string(net.Policy())))
	return entry, treaty.FormatProof(0, nil, []byte(strings.Join(lines, ""))), policy
}

// Would catch a forged policy that passes for a genuine accord: a policy can pair any accord's digest with any keys,
// and only the founding document binds the two.
func TestVerifyAgainstTheFoundingDocument(t *testing.T) {
	p := treatytest.NewProven(4)
	entry, proof, policy := forged(t, p)
	files := []string{"verdict", "verify", save(t, "entry", entry), save(t, "proof", proof)}
	code, out, errs := run(t, append(files, save(t, "policy", policy))...)
	if code != 0 || !strings.Contains(out, "BREACH by B") {
		t.Fatalf("this is not a forgery: exit code %d\n%s%s", code, out, errs)
	}
	if !strings.Contains(out, "by the policy's own word") || !strings.Contains(errs, "founding document") {
		t.Errorf("a forged verdict is shown as one under the genuine accord\n%s%s", out, errs)
	}
	founding := save(t, "founding.cbor", p.Founding())
	if code, out, errs = run(t, append(files, founding)...); code != 1 || out != "" || !strings.Contains(errs, "NOT VERIFIED") {
		t.Errorf("the forgery against the founding document: exit code %d\n%s%s", code, out, errs)
	}
	code, out, errs = run(t, "verdict", "verify", founding, save(t, "entry", p.Entry), save(t, "proof", p.Proof(0)))
	if code != 0 || !strings.Contains(out, "BREACH by A") || strings.Contains(out, "by the policy's own word") {
		t.Errorf("the genuine one: exit code %d\n%s%s", code, out, errs)
	}
}

// Would catch output that attributes one nation's proven misbehaviour to another nation, as a lying node claims.
func TestMisbehaviourShownIsWhatTheIDNames(t *testing.T) {
	p := treatytest.NewProven(4)
	r := twoHeads(t, p.Fixture, "BEL", "BEL")
	v := view.Misbehaviour{
		ID: r.ID, Accused: "CZE", Kind: treaty.TwoVotes, Text: "CZE is recorded as having signed two different votes",
		Reporter: "AUT", Time: treatytest.Founded,
	}
	path := "/v1/misbehaviour/" + r.ID.String()
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		if q.URL.Path == path+"/entry" {
			_, _ = w.Write(r.Raw())
			return
		}
		_ = json.NewEncoder(w).Encode(v)
	}))
	defer srv.Close()
	if code, out, errs := run(t, "misbehaviour", "show", r.ID.String(), "--from", srv.URL); code != 3 || strings.Contains(out, "CZE") {
		t.Errorf("exit code %d\n%s%s", code, out, errs)
	}
}

// Would catch output that accuses nations of a fork without warning that anybody could have written the policy.
func TestForkByAPolicy(t *testing.T) {
	p := treatytest.NewProven(4)
	_, proof, policy := forged(t, p)
	_, one, _ := strings.Cut(string(proof), "\n\n")
	p.Verdict.Likelihood--
	_, proof, _ = forged(t, p)
	_, two, _ := strings.Cut(string(proof), "\n\n")
	code, out, errs := run(t, "prove-fork", save(t, "one", []byte(one)), save(t, "two", []byte(two)), "--policy",
		save(t, "policy", policy))
	if code != 0 || !strings.Contains(out, "AUT, BEL, CZE, DNK") || !strings.Contains(errs, "founding document") {
		t.Errorf("exit code %d\n%s%s", code, out, errs)
	}
}
