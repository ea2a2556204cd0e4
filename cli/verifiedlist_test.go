package cli_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
	"truceline/treaty/accordfile"
	"truceline/treaty/treatytest"
)

// ledgerOf serves entries as a node does, under a checkpoint that all nations signed. show may alter an entry as it is
// served.
func ledgerOf(t *testing.T, f *treatytest.Fixture, entries [][]byte, show func(i int, e []byte) []byte) string {
	t.Helper()
	var hashes []tlog.Hash
	reader := tlog.HashReaderFunc(func(at []int64) (out []tlog.Hash, err error) {
		for _, x := range at {
			out = append(out, hashes[x])
		}
		return out, nil
	})
	for i, e := range entries {
		more, err := tlog.StoredHashes(int64(i), e, reader)
		if err != nil {
			t.Fatal(err)
		}
		hashes = append(hashes, more...)
	}
	root, err := tlog.TreeHash(int64(len(entries)), reader)
	if err != nil {
		t.Fatal(err)
	}
	var cosigs []*treaty.Cosignature
	for _, k := range f.Net.Nations() {
		s, err := f.Net.Cosign(k, f.Keys[k].Cosign,
			treaty.Checkpoint{Size: uint64(len(entries)), Root: treaty.Hash(root)}, 946684800)
		if err != nil {
			t.Fatal(err)
		}
		cosigs = append(cosigs, s)
	}
	note, err := f.Net.CheckpointNote(cosigs)
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/checkpoint" {
			_, _ = w.Write(note)
			return
		}
		if r.URL.Path == "/v1/accord" {
			_, _ = w.Write(accordfile.Format(f.Net.Accord))
			return
		}
		tile, err := torchwood.ParseTilePath(strings.TrimPrefix(r.URL.Path, "/"))
		var b []byte
		switch {
		case err != nil:
		case tile.L >= 0:
			b, err = tlog.ReadTileData(tile, reader)
		default:
			for i := range tile.W {
				at := int(tile.N)*torchwood.TileWidth + i
				if b, err = torchwood.AppendTileEntry(b, show(at, entries[at])); err != nil {
					break
				}
			}
		}
		if err != nil {
			http.Error(w, `{"error":"no tile"}`, http.StatusNotFound)
			return
		}
		_, _ = w.Write(b)
	}))
	t.Cleanup(srv.Close)
	return srv.URL
}

// Would catch a list with --policy that accepts an omitted or substituted verdict, or a shorter ledger than before; and
// a forgery that is reported as an unreachable node.
func TestWholeListLeavesNothingOut(t *testing.T) {
	t.Chdir(t.TempDir()) // the checkpoint file is written here
	p := treatytest.NewProven(4)
	incident := func(seq uint64, amends treaty.Hash) *treaty.Record {
		r, err := p.Signers["AUT"].SignRecord(seq, treatytest.Founded, &treaty.Incident{
			Time: treatytest.Founded, Class: treaty.ClassMortar,
			Cites: treaty.NewCites([]treaty.Ref{{Seal: treaty.HashOf([]byte("seal"))}}), Amends: amends,
		})
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	first := incident(1, treaty.Hash{})
	again := incident(2, first.ID)
	judge := func(about *treaty.Record, o treaty.Finding, amends treaty.Hash) []byte {
		v := *p.Verdict
		if v.Incident, v.Outcome, v.Amends = about.ID, o, amends; o != treaty.Breach {
			v.Party, v.Clause = "", ""
		}
		return p.Net.VerdictEntry(&v)
	}
	open := judge(first, treaty.Inconclusive, treaty.Hash{})
	breach := judge(first, treaty.Breach, treaty.HashOf(open))
	beside := judge(again, treaty.Inconclusive, treaty.Hash{})
	entries := [][]byte{first.Raw(), open, breach, again.Raw(), beside}
	for len(entries) < 300 { // more than one tile
		entries = append(entries, first.Raw())
	}
	entries = append(entries, judge(incident(3, treaty.Hash{}), treaty.Breach, treaty.Hash{}))
	policy := save(t, "policy.txt", p.Policy)

	honest := ledgerOf(t, p.Fixture, entries, func(_ int, e []byte) []byte { return e })
	code, out, errs := run(t, "verdict", "list", "--from", honest, "--policy", policy)
	if code != 0 || strings.Count(out, "BREACH ") != 2 || strings.Count(out, "SUPERSEDED") != 1 ||
		strings.Count(out, "EARLIER STANDS") != 1 ||
		!strings.Contains(errs, "VERIFIED: all 4 verdicts of a ledger of 301 entries, as of 2000-01-01T00:00:00Z") {
		t.Errorf("exit code %d\n%s%s", code, out, errs)
	}
	t.Run("where no file can be written", func(t *testing.T) {
		gone := t.TempDir()
		t.Chdir(gone)
		if err := os.Remove(gone); err != nil {
			t.Fatal(err)
		}
		list := []string{"verdict", "list", "--from", honest, "--policy", policy}
		if code, _, errs := run(t, list...); code != 0 || !strings.Contains(errs, "checkpoint is not saved") {
			t.Errorf("exit code %d\n%s", code, errs)
		}
		if code, _, _ := run(t, append(list, "--checkpoint", "seen")...); code == 0 {
			t.Error("a checkpoint that was asked for is lost in silence")
		}
	})
	if code, _, errs := run(t, "verdict", "list", "--from", honest, "--policy", save(t, "founding.cbor", p.Founding())); code != 0 {
		t.Errorf("against the founding document: exit code %d\n%s", code, errs)
	}
	silent := ledgerOf(t, p.Fixture, entries, func(i int, e []byte) []byte {
		if i == 2 {
			return first.Raw()
		}
		return e
	})
	if code, out, errs := run(t, "verdict", "list", "--from", silent, "--policy", policy); code != 1 || out != "" || !strings.Contains(errs, "NOT VERIFIED") {
		t.Errorf("a breach left out: exit code %d\n%s%s", code, out, errs)
	}
	shorter := ledgerOf(t, p.Fixture, entries[:200], func(_ int, e []byte) []byte { return e })
	if code, out, errs := run(t, "verdict", "list", "--from", shorter, "--policy", policy); code != 1 || out != "" || !strings.Contains(errs, "200 entries, but showed 301 before") {
		t.Errorf("a shorter ledger than before: exit code %d\n%s%s", code, out, errs)
	}
	if code, out, errs := run(t, "verdict", "list", "--from", "http://127.0.0.1:1", "--policy", policy); code != 3 || out != "" || strings.Contains(errs, "VERIFIED") {
		t.Errorf("a node that does not answer: exit code %d\n%s%s", code, out, errs)
	}
	other := save(t, "other.txt", treatytest.New(5).Net.Policy())
	if code, out, errs := run(t, "verdict", "list", "--from", honest, "--policy", other); code != 1 || out != "" {
		t.Errorf("another network's ledger: exit code %d\n%s%s", code, out, errs)
	}
}
