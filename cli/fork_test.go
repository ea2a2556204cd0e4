package cli_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
	"truceline/treaty/accordfile"
	"truceline/treaty/treatytest"
)

// Would catch a prove-fork that cannot decide between checkpoints of two sizes although a node serves the proof, or
// that trusts the node. A proof that is for another ledger or other sizes, truncated or endless must accuse no nation.
func TestProveForkOfTwoSizes(t *testing.T) {
	f := treatytest.New(4)
	ns := f.Net.Nations()
	var trees [2][]tlog.Hash
	reader := func(side int) tlog.HashReader {
		return tlog.HashReaderFunc(func(at []int64) (out []tlog.Hash, _ error) {
			for _, i := range at {
				out = append(out, trees[side][i])
			}
			return out, nil
		})
	}
	for side := range trees {
		for i := range int64(9) {
			leaf := fmt.Sprint(i)
			if i >= 5 {
				leaf += fmt.Sprint(" of side ", side)
			}
			hs, err := tlog.StoredHashes(i, []byte(leaf), reader(side))
			if err != nil {
				t.Fatal(err)
			}
			trees[side] = append(trees[side], hs...)
		}
	}
	root := func(side int, size int64) treaty.Hash {
		h, err := tlog.TreeHash(size, reader(side))
		if err != nil {
			t.Fatal(err)
		}
		return treaty.Hash(h)
	}
	note := func(side int, size int64, by []treaty.Nation) string {
		var cs []*treaty.Cosignature
		for _, k := range by {
			c, err := f.Net.Cosign(k, f.Keys[k].Cosign, treaty.Checkpoint{Size: uint64(size), Root: root(side, size)},
				946684800)
			if err != nil {
				t.Fatal(err)
			}
			cs = append(cs, c)
		}
		b, err := f.Net.CheckpointNote(cs)
		if err != nil {
			t.Fatal(err)
		}
		return save(t, "checkpoint", b)
	}
	// A node on side 1 of the fork, whose responses pass through lie.
	lie := func(b []byte) []byte { return b }
	side := 1
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var small, large int64
		if n, err := fmt.Sscanf(r.URL.Path, "/v1/consistency/%d/%d", &small, &large); n != 2 || err != nil {
			t.Errorf("asked for %s", r.URL.Path)
		}
		p, err := tlog.ProveTree(large, small, reader(side))
		if err != nil {
			t.Error(err)
		}
		_, _ = w.Write(lie(treaty.FormatConsistency(root(side, small), p)))
	}))
	defer node.Close()
	accord := save(t, "accord.yaml", accordfile.Format(f.Net.Accord))
	last := note(1, 9, ns[1:])
	ask := func(name string, small string, code int, want string) {
		t.Helper()
		got, out, errs := run(t, "prove-fork", last, small, "--accord", accord, "--from", node.URL)
		if got != code || !strings.Contains(out+errs, want) || code != 0 && strings.Contains(out+errs, "BEL") {
			t.Errorf("%s: exit %d: %s%s", name, got, out, errs)
		}
	}
	ask("two ledgers", note(0, 7, ns[:3]), 0, "BEL, CZE (2 nations, f+1 is 2)")
	ask("one ledger", note(1, 7, ns[:3]), 1, "NO FORK")
	ask("one ledger up to there", note(0, 4, ns[:3]), 1, "NO FORK")
	honest := note(1, 7, ns[:3])
	side = 0
	ask("a proof of another ledger", honest, 1, "NOT PROVEN")
	side = 1
	for name, l := range map[string]func([]byte) []byte{
		"another root": func(b []byte) []byte {
			h := root(0, 7)
			return append(treaty.FormatConsistency(h, nil), b[45:]...)
		},
		"cut short":     func(b []byte) []byte { return b[:len(b)-45] },
		"nothing":       func([]byte) []byte { return nil },
		"a line twice":  func(b []byte) []byte { return append(b, b[:45]...) },
		"without end":   func(b []byte) []byte { return []byte(strings.Repeat(string(b), 1+treaty.MaxProof/len(b))) },
		"no base64":     func(b []byte) []byte { return append([]byte("*"), b[1:]...) },
		"the end first": func(b []byte) []byte { return append(b[45:len(b):len(b)], b[:45]...) },
	} {
		lie = l
		got, out, errs := run(t, "prove-fork", honest, last, "--accord", accord, "--from", node.URL)
		if got == 0 || strings.Contains(out+errs, "FORK PROVEN") || strings.Contains(out+errs, "BEL") {
			t.Errorf("%s: exit %d: %s%s", name, got, out, errs)
		}
	}
}
