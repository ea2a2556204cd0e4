package ledger

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/fsck"
	"truceline/internal/fullset"
	"truceline/internal/kv"
	"truceline/treaty"
)

// fsckOf runs Check and returns its findings. It requires that Check returns a ledger exactly if there are none.
func fsckOf(t *testing.T, cfg Config) []fsck.Finding {
	t.Helper()
	var out fsck.Report
	l, err := Check(cfg, &out, nil)
	if err != nil {
		t.Fatal(err)
	}
	if (l == nil) != (len(out.Findings) > 0) {
		t.Errorf("the ledger %v, and findings %+v", l, out.Findings)
	}
	return out.Findings
}

// damageOf returns a copy of a node's database after applying change to it.
func damageOf(t *testing.T, n *node, change func(b kv.Batch)) kv.DB {
	t.Helper()
	db := openDB(t, vfs.NewMem())
	b := db.NewBatch()
	it, err := n.db.NewIter(nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	for ok := it.First(); ok; ok = it.Next() {
		_ = b.Set(it.Key(), it.Value(), nil)
	}
	if err := it.Close(); err != nil {
		t.Fatal(err)
	}
	change(b)
	if err := b.Commit(kv.Sync); err != nil {
		t.Fatal(err)
	}
	return db
}

// Would catch a flipped, lost or truncated value that Check misses, or for which it proposes another repair than a new
// store.
func TestCheck(t *testing.T) {
	fullset.InCI(t)
	f, _, n, _ := cosignedNode(t)
	if found := fsckOf(t, config(f, n.db)); len(found) > 0 {
		t.Fatalf("a sound ledger: %+v", found)
	}
	rng := rand.New(rand.NewPCG(1, 2))
	var keys, values [][]byte
	it, err := n.db.NewIter(nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	for ok := it.First(); ok; ok = it.Next() {
		keys, values = append(keys, bytes.Clone(it.Key())), append(values, bytes.Clone(it.Value()))
	}
	if err := it.Close(); err != nil {
		t.Fatal(err)
	}
	kept, most := map[byte]int{}, 12
	if testing.Short() {
		most = 4
	}
	for _, i := range rng.Perm(len(keys)) {
		k, v := keys[i], values[i]
		if kept[k[1]]++; kept[k[1]] > most {
			continue
		}
		for _, harm := range []string{"flip", "lose", "cut"} {
			db := damageOf(t, n, func(b kv.Batch) {
				switch harm {
				case "flip":
					bad := bytes.Clone(v)
					bad[rng.IntN(len(v))] ^= 1 << rng.IntN(8)
					_ = b.Set(k, bad, nil)
				case "lose":
					_ = b.Delete(k, nil)
				case "cut":
					_ = b.Set(k, v[:rng.IntN(len(v))], nil)
				}
			})
			found := fsckOf(t, config(f, db))
			// Tally states and intermediate certificates and notes only save work, so losing one is harmless.
			spare := harm == "lose" && (k[1] == kindMark || k[1] == kindCertificate || k[1] == kindNote)
			if len(found) == 0 && !spare {
				t.Errorf("%s %q: not found", harm, k)
			}
			for _, x := range found {
				if x.Repair != fsck.NewStore {
					t.Errorf("%s %q: %+v", harm, k, x)
				}
			}
			if err := db.Close(); err != nil {
				t.Fatal(err)
			}
		}
	}
	if len(kept) != 8 {
		t.Errorf("kinds of key: %v", kept)
	}
}

// The program's tally differs from the one that wrote the ledger. Would catch a repair that discards a sound ledger,
// which would happen on every node at once.
func TestCheckByAnotherTally(t *testing.T) {
	f, _, n, _ := cosignedNode(t)
	cfg := config(f, damageOf(t, n, func(b kv.Batch) { _ = b.Delete(n.store.key(kindMark), nil) }))
	cfg.New = func() Machine { return refusing{newCounter(f.Net)} }
	if found := fsckOf(t, cfg); len(found) != 1 || found[0].Repair != "" {
		t.Errorf("%+v", found)
	}
	if err := cfg.DB.Close(); err != nil {
		t.Fatal(err)
	}
}

// refusing is a tally that takes no record.
type refusing struct{ Machine }

func (refusing) Apply(*treaty.Record) (bool, [][]byte) { return false, nil }

// Release 1 removed a bad entry, and stopped before fetching it again. Would catch a node that can no longer start, or
// that serves a ledger with a missing entry.
func TestLedgerWithAHole(t *testing.T) {
	f, h, n, _ := cosignedNode(t)
	d := &node{t: t, f: f, db: damageOf(t, n, func(b kv.Batch) {
		_ = b.Delete(n.store.numberKey(kindEntry, 3), nil)
		_ = b.Set(n.store.numberKey(kindHole, 3), nil, nil)
	})}
	if found := fsckOf(t, config(f, d.db)); len(found) != 1 || found[0].Key != "entry 3" {
		t.Errorf("found %+v", found)
	}
	d.open()
	if d.FinalSize() != 0 {
		t.Fatalf("%d entries, one of which is missing", d.FinalSize())
	}
	d.apply(h.entries...)
	d.certify(d.Frontier())
	d.open()
	if err := d.Audit(nil); err != nil || d.FinalSize() != uint64(len(h.leaves)) {
		t.Errorf("fetched again it has %d entries of %d: %v", d.FinalSize(), len(h.leaves), err)
	}
	if err := d.db.Close(); err != nil {
		t.Fatal(err)
	}
}
