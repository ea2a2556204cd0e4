package archive

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// hashes is the reference implementation's storage: all hashes of a tree, in memory.
type hashes []tlog.Hash

func (h hashes) ReadHashes(at []int64) ([]tlog.Hash, error) {
	var out []tlog.Hash
	for _, i := range at {
		out = append(out, h[i])
	}
	return out, nil
}

// TestTree compares the incremental tree's root and tiles with those computed by golang.org/x/mod/sumdb/tlog.
func TestTree(t *testing.T) {
	dir := t.TempDir()
	growing, all := &tree{done: func(t tlog.Tile, b []byte) error { return write(dir, tilePath(t), b) }}, hashes{}
	for n := int64(0); n < 70_000; n++ {
		leaf := tlog.RecordHash(fmt.Append(nil, n))
		stored, err := tlog.StoredHashesForRecordHash(n, leaf, all)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, stored...)
		if err := growing.add(0, leaf); err != nil {
			t.Fatal(err)
		}
		if n > 600 && n%997 != 0 && n < 65_530 {
			continue
		}
		if want, err := tlog.TreeHash(n+1, all); err != nil || growing.root() != want {
			t.Fatalf("%d leaves: the root is another one (%v)", n+1, err)
		}
	}
	if err := growing.finish(); err != nil {
		t.Fatal(err)
	}
	for _, tile := range tlog.NewTiles(8, 0, 70_000) {
		want, err := tlog.ReadTileData(tile, all)
		if err != nil {
			t.Fatal(err)
		}
		// The levels of tlog-tiles match this package's: each hash covers 256 hashes of the level below.
		got, err := Folder(dir)(context.Background(), tilePath(tile), len(want))
		if err != nil || string(got) != string(want) {
			t.Errorf("tile %s is another one (%v)", tilePath(tile), err)
		}
	}
}

func TestSplit(t *testing.T) {
	good := []byte{0, 2, 'a', 'b', 0, 0, 0, 1, 'c'}
	es, err := split(good, 3)
	if err != nil || len(es) != 3 || string(es[0]) != "ab" || string(es[2]) != "c" {
		t.Errorf("%q, %v", es, err)
	}
	for _, n := range []int{2, 4} {
		if _, err := split(good, n); !errors.Is(err, treaty.ErrMalformed) {
			t.Errorf("taken as %d entries: %v", n, err)
		}
	}
}

// Would catch a ledger that is rejected because its accord has unknown, later rules, or whose signatures are then not
// checked.
func TestUnknownRulesAreNotRecounted(t *testing.T) {
	f := treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Rules = treaty.NewestRules + 1 })
	signer := treaty.Signer{Nation: "AUT", Accord: f.Net.Digest, Epoch: f.Net.Accord.Epoch, Key: f.Keys["AUT"].Treaty}
	for _, c := range []struct {
		key  treaty.Nation
		good bool
	}{{"AUT", true}, {"BEL", false}} {
		signer.Key = f.Keys[c.key].Treaty
		r, err := signer.Sign("application/vnd.truceline.novelty-v1+cbor", []byte{0xa0})
		if err != nil {
			t.Fatal(err)
		}
		k := newChecker(f.Net)
		err = errors.Join(k.take(r), k.take([]byte{0x84}), k.finish())
		if (err == nil) != c.good || k.NotRecounted == "" || k.Records["AUT"] != 1 || k.Entries != 2 {
			t.Errorf("signed by %s: %v, %+v", c.key, err, k.Summary)
		}
	}
}

// BenchmarkYear estimates the time to verify a quiet year's ledger of 35 nations, with one seal per nation per minute.
func BenchmarkYear(b *testing.B) {
	fix := treatytest.New(35)
	var entries [][]byte
	prev := map[treaty.Nation]treaty.Hash{}
	window := fix.Net.Accord.Policy.Window()
	bytes := 0
	for minute := range 300 {
		at := treatytest.Founded.Add(time.Duration(minute) * time.Minute)
		for _, k := range fix.Net.Nations() {
			r, err := fix.Signers[k].SignRecord(uint64(minute+1), at,
				&treaty.Seal{Window: treaty.WindowOf(at, window) - 1, Prev: prev[k]})
			if err != nil {
				b.Fatal(err)
			}
			prev[k] = r.ID
			entries, bytes = append(entries, r.Raw()), bytes+len(r.Raw())
		}
	}
	b.ResetTimer()
	for range b.N {
		k, t := newChecker(fix.Net), &tree{}
		for _, e := range entries {
			if err := errors.Join(k.take(e), t.add(0, tlog.RecordHash(e))); err != nil {
				b.Fatal(err)
			}
		}
		if err := k.finish(); err != nil {
			b.Fatal(err)
		}
	}
	const year = 365 * 24 * 60 * 35
	each := b.Elapsed().Seconds() / float64(b.N) / float64(len(entries))
	b.ReportMetric(each*year/60, "min/year")
	b.ReportMetric(float64(bytes)/float64(len(entries))*year/1e9, "GB/year")
}
