package site_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func bytes64(b []byte) string { return strings.Trim(string(ledgertest.Must(json.Marshal(b))), `"`) }

// same reports whether two JSON texts have equal values.
func same(a, b []byte) bool {
	var x, y any
	return json.Unmarshal(a, &x) == nil && json.Unmarshal(b, &y) == nil &&
		bytes.Equal(ledgertest.Must(json.Marshal(x)), ledgertest.Must(json.Marshal(y)))
}

func scripts(t *testing.T, c console) {
	c.open(serve(t, apitest.New(t)) + "/allegation")
	c.wait("words.plural")
	browserWritesAlike(c)
	browserVerifies(t, c)
	browserComparesLedgers(t, c)
	browserReadsEveryField(c)
	browserNamesActsAlike(c)
	browserKnowsWhatStands(c)
	browserReadsAllAccords(t, c)
	browserReadsVectors(t, c)
}

// Would catch a browser that disagrees with truceline verdict verify.
func browserVerifies(t *testing.T, c console) {
	p, other := treatytest.NewProven(7), treatytest.NewProven(4)
	doc, digest := p.Founding(), p.Net.Digest.String()
	flip := func(b []byte, at int) []byte { b = bytes.Clone(b); b[at] ^= 1; return b }
	proof, entry := p.Proof(0), p.Entry
	hash := bytes.Index(proof, []byte("index 5\n")) + 12
	lie := *p.Verdict
	lie.Party = "B"
	accusing := p.Net.VerdictEntry(&lie)
	for _, x := range []struct {
		name              string
		founding          []byte
		fingerprint       string
		entry, proof      []byte
		id                treaty.Hash
		want, words, last string
	}{
		{name: "as it is"},
		{name: "a quorum", proof: p.Proof(5)},
		{name: "by the words", fingerprint: p.Net.Digest.Spoken()},
		{name: "another founding document", founding: other.Founding(), want: "verify.accord"},
		{
			name: "a founding document that a nation has not signed", founding: p.Founding(p.Net.Nations()[1:]...),
			want: "verify.founding", words: "AUT",
		},
		{name: "a founding document that is damaged", founding: flip(doc, len(doc)-3), want: "verify.founding"},
		{name: "an accord that is damaged", founding: flip(doc, 30), want: "verify.accord"},
		{name: "no founding document", founding: []byte("{}"), want: "verify.encoding"},
		{name: "a verdict that is damaged", entry: flip(entry, len(entry)-4), want: "verify.damaged"},
		{name: "another verdict under its id", entry: accusing, want: "verify.damaged"},
		{name: "another verdict with its own id", entry: accusing, id: treaty.HashOf(accusing), want: "verify.proof"},
		{name: "another network's verdict", entry: other.Entry, id: other.ID, want: "verify.origin"},
		{name: "no verdict", entry: []byte{0xa0}, id: treaty.HashOf([]byte{0xa0}), want: "verify.kind"},
		{name: "a wrong root", proof: flip(proof, hash), want: "verify.proof"},
		{
			name: "another place", proof: bytes.Replace(proof, []byte("index 5"), []byte("index 4"), 1),
			want: "verify.proof",
		},
		{
			name: "beyond the end", proof: bytes.Replace(proof, []byte("index 5"), []byte("index 11"), 1),
			want: "verify.proof",
		},
		{name: "a checkpoint of another size", proof: bytes.Replace(proof, []byte("\n11\n"), []byte("\n12\n"), 1), want: "verify.quorum", words: `"a":0`},
		{name: "too few signatures", proof: p.Proof(0)[:bytes.LastIndex(p.Proof(5), []byte("\u2014"))], want: "verify.quorum", words: `"a":4,"needed":5,"of":7`},
		{name: "another network's proof", proof: other.Proof(0), want: "verify.quorum"},
		{name: "no proof", proof: []byte("not found"), want: "verify.encoding"},
	} {
		if x.founding == nil {
			x.founding = doc
		}
		if x.fingerprint == "" {
			x.fingerprint = p.Net.Digest.Fingerprint()
		}
		if x.entry == nil {
			x.entry = entry
		}
		if x.proof == nil {
			x.proof = proof
		}
		if x.id.IsZero() {
			x.id = p.ID
		}
		got := c.eval(fmt.Sprintf(`await (async () => {
			const net = await verify.founding(%s, verify.fingerprint(%s)), entry = %s;
			await verify.accordOf(entry, %s);
			const verdict = verify.verdict(net, entry);
			const { index, checkpoint } = await verify.proof(entry, %s, (note) => verify.checkpoint(net, note));
			return { verdict, index, size: checkpoint.size, signers: checkpoint.signers.length, time: checkpoint.time };
		})()`, js(x.founding), js(x.fingerprint), js(x.entry), js(x.id), js(string(x.proof))))
		want := ledgertest.Must(json.Marshal(map[string]any{
			"verdict": p.Verdict, "index": p.Index, "size": p.Size,
			"signers": bytes.Count(x.proof, []byte("\u2014")) - 1, "time": "2000-01-01T00:00:00Z",
		}))
		switch {
		case x.want == "" && !same(got, want):
			t.Errorf("%s:\n%s\nwant\n%s", x.name, got, want)
		case x.want != "" && (!strings.HasPrefix(string(got), `"!Error: `+x.want+" ") || !strings.Contains(strings.ReplaceAll(string(got), `\`, ""), x.words)):
			t.Errorf("%s: %s, want %s %s", x.name, got, x.want, x.words)
		}
	}
	for _, typed := range []string{"", digest[:63], digest + "0", strings.Repeat("g", 64)} {
		if got := c.eval("verify.fingerprint(" + js(typed) + ")"); string(got) != `""` {
			t.Errorf("%q is read as the fingerprint %s", typed, got)
		}
	}
}

// Would catch a browser that wrongly accepts one ledger as a prefix of another, at sizes with differently shaped Merkle
// trees.
func browserComparesLedgers(t *testing.T, c console) {
	var hashes []tlog.Hash
	reader := tlog.HashReaderFunc(func(at []int64) ([]tlog.Hash, error) {
		out := make([]tlog.Hash, len(at))
		for i, x := range at {
			out[i] = hashes[x]
		}
		return out, nil
	})
	const most = 20
	for i := range int64(most) {
		hashes = append(hashes, ledgertest.Must(tlog.StoredHashes(i, []byte{byte(i)}, reader))...)
	}
	root := func(n int64) treaty.Hash { return treaty.Hash(ledgertest.Must(tlog.TreeHash(n, reader))) }
	type pair struct {
		Small, Large int64
		A, B         string
		Proof        string
		Want         string
	}
	var pairs []pair
	for large := int64(2); large <= most; large++ {
		for small := int64(1); small < large; small++ {
			p := string(treaty.FormatConsistency(root(small), ledgertest.Must(tlog.ProveTree(large, small, reader))))
			a, b := root(small), root(large)
			pairs = append(pairs, pair{small, large, bytes64(a[:]), bytes64(b[:]), p, "true"})
			b[3] ^= 1
			pairs = append(pairs, pair{small, large, bytes64(a[:]), bytes64(b[:]), p, "verify.proof"})
			a[3] ^= 1
			b[3] ^= 1
			pairs = append(pairs, pair{small, large, bytes64(a[:]), bytes64(b[:]), p, "false"})
		}
	}
	got := c.eval(`await (async () => {
		const wrong = [], b = (s) => Uint8Array.from(atob(s), (c) => c.charCodeAt(0));
		for (const p of ` + js(pairs) + `) {
			const got = await verify.begins({ size: p.Small, root: b(p.A) }, { size: p.Large, root: b(p.B) }, p.Proof).catch((e) => "verify." + e.reason);
			if (String(got) !== p.Want) wrong.push([p.Small, p.Large, got, p.Want]);
		}
		return wrong;
	})()`)
	if string(got) != "[]" {
		t.Errorf("size, larger size, answer, want: %s", got)
	}
}
