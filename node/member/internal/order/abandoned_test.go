package order

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Two Raft logs can yield the same ledger. Would catch a second layer that overwrites the first on disk.
func TestSameLedgerFromTwoRaftLogs(t *testing.T) {
	t.Parallel()
	db, err := kv.Open(vfs.NewMem(), "db")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	s, err := OpenAbandoned(db)
	if err != nil {
		t.Fatal(err)
	}
	root := treaty.HashOf([]byte("ledger"))
	old, again := treaty.Checkpoint{Size: 1, Root: root, Index: 9, Term: 2},
		treaty.Checkpoint{Size: 1, Root: root, Index: 5, Term: 3}
	for _, c := range []treaty.Checkpoint{old, again} {
		err := s.Put(ledger.Unfinal{Height: 1, Entries: [][]byte{[]byte("entry")}, Bounds: []treaty.Checkpoint{c}})
		if err != nil {
			t.Fatal(err)
		}
	}
	if s, err = OpenAbandoned(db); err != nil {
		t.Fatal(err)
	}
	for _, c := range []treaty.Checkpoint{old, again} {
		if got, err := s.Entries(c); err != nil || len(got) != 1 {
			t.Errorf("up to entry %d of term %d: %d entries, %v", c.Index, c.Term, len(got), err)
		}
	}
}

// Would catch a hostile leader that evicts a prepared layer by forcing many rollbacks, and unbounded unprepared layers.
func TestPreparedStaysOnDisk(t *testing.T) {
	t.Parallel()
	db, err := kv.Open(vfs.NewMem(), "db")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	s, err := OpenAbandoned(db)
	if err != nil {
		t.Fatal(err)
	}
	at := func(i uint64) treaty.Checkpoint {
		return treaty.Checkpoint{Size: 1, Root: treaty.HashOf([]byte("ledger")), Index: 9, Term: 2 + i}
	}
	s.NotePrepared(1, at(0))
	for i := range uint64(2 * maxLayers) {
		if i == maxLayers { // the prepared flag must survive a restart
			if s, err = OpenAbandoned(db); err != nil {
				t.Fatal(err)
			}
		}
		err := s.Put(ledger.Unfinal{Height: 1, Entries: [][]byte{[]byte("entry")}, Bounds: []treaty.Checkpoint{at(i)}})
		if err != nil {
			t.Fatal(err)
		}
	}
	if held, _ := s.Has(at(0)); !held {
		t.Error("the prepared layer was evicted")
	}
	if held, _ := s.Has(at(1)); len(s.layers) != maxLayers+1 || held {
		t.Errorf("%d layers are kept", len(s.layers))
	}
	for i := range uint64(10) { // the same log grows and is saved again, as after each restart
		u := ledger.Unfinal{Height: 1, Bounds: []treaty.Checkpoint{at(0)}}
		for k := range i + 2 {
			u.Entries = append(u.Entries, []byte("entry"))
			if k > 0 {
				u.Bounds = append(u.Bounds, treaty.Checkpoint{
					Size: k + 1, Root: treaty.HashOf([]byte{byte(k)}),
					Index: 9 + k, Term: 2,
				})
			}
		}
		if err := s.Put(u); err != nil {
			t.Fatal(err)
		}
	}
	if held, _ := s.Has(at(0)); len(s.layers) != maxLayers+1 || !held {
		t.Errorf("%d layers are kept after one log has grown", len(s.layers))
	}
	if err := s.Prune(1); err != nil || len(s.prepared)+len(s.layers) > 0 {
		t.Errorf("%d layers are kept after their height is certified, %v", len(s.layers), err)
	}
}

// Would catch the eviction of a layer that was saved before this nation prepared it.
func TestPreparedLaterStaysOnDisk(t *testing.T) {
	t.Parallel()
	db, err := kv.Open(vfs.NewMem(), "db")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	s, err := OpenAbandoned(db)
	if err != nil {
		t.Fatal(err)
	}
	at := func(i uint64) treaty.Checkpoint {
		return treaty.Checkpoint{Size: 1, Root: treaty.HashOf([]byte("ledger")), Index: 9, Term: 2 + i}
	}
	put := func(i uint64) {
		err := s.Put(ledger.Unfinal{Height: 1, Entries: [][]byte{[]byte("entry")}, Bounds: []treaty.Checkpoint{at(i)}})
		if err != nil {
			t.Fatal(err)
		}
	}
	put(0)                   // Raft reopens, and applies the same entries again
	s.NotePrepared(1, at(0)) // this nation votes for them
	put(0)                   // a second rollback discards them
	for i := range uint64(maxLayers) {
		put(i + 1)
	}
	if held, _ := s.Has(at(0)); !held {
		t.Error("the prepared layer was evicted")
	}
}

// Would catch a layer that is loaded although a power cut interrupted its write, or whose rows are never deleted.
func TestIncompleteLayer(t *testing.T) {
	t.Parallel()
	db, _ := newLedger(t, treatytest.New(4))
	l := abandonedLayer{layerHeader{Height: 1}, []treaty.Checkpoint{{Size: 1, Index: 1, Term: 2}}}
	if err := db.Set(l.row('c', 0), treaty.Encode(&l.bounds[0]), kv.Sync); err != nil {
		t.Fatal(err)
	}
	s, err := OpenAbandoned(db)
	if err != nil || len(s.layers) != 0 {
		t.Fatalf("an incomplete layer was loaded: %v", err)
	}
	if err := s.Prune(1); err != nil {
		t.Fatal(err)
	}
	if row, err := kv.Get(db, l.row('c', 0)); row != nil || err != nil {
		t.Errorf("the incomplete layer was not deleted: %v", err)
	}
}

// Would catch checkpoints from the startup that stay in memory until the next change of leader.
func TestPruneForgetsLoggedCheckpoints(t *testing.T) {
	t.Parallel()
	db, err := kv.Open(vfs.NewMem(), "db")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	s, bounds := &Abandoned{db: db}, []treaty.Checkpoint{{Size: 1, Index: 9, Term: 2}}
	s.SetLogged(bounds)
	if err := s.Put(ledger.Unfinal{Height: 2, Entries: [][]byte{[]byte("entry")}, Bounds: bounds}); err != nil {
		t.Fatal(err)
	}
	for height, want := range []int{1, 1, 0} {
		if err := s.Prune(uint64(height)); err != nil || len(s.logged) != want {
			t.Errorf("after height %d: %d checkpoints, want %d (%v)", height, len(s.logged), want, err)
		}
	}
}
