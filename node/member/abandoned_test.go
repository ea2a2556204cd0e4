package member

import (
	"bytes"
	"encoding/binary"
	"log/slog"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"truceline/consensus/finality"
	"truceline/consensus/ledger"
	"truceline/node/finalize"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// openAlone opens AUT's node on a disk; nothing runs.
func openAlone(t *testing.T, fix *treatytest.Fixture, fs vfs.FS) *Member {
	t.Helper()
	ks := fix.Keys["AUT"]
	n, err := New(Config{
		Dir: "/data", FS: fs, Net: fix.Net, Nation: "AUT",
		Keys:   Keys{Treaty: ks.Treaty, Cosign: ks.Cosign, Node: ks.Node},
		Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Peers: map[treaty.Nation][]string{},
		Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// What a node has applied must survive that it takes the order again, and a power cut right after it: somebody may be
// locked on it, and then nothing else ever becomes final. It must go when the height is settled. Catches a layer that
// is thrown away at once, one that is only in memory, one that is half there, and a disk that fills up.
func TestThrownAwayIsPutAside(t *testing.T) {
	fix := treatytest.New(4)
	fs := vfs.NewCrashableMem()
	n := openAlone(t, fix, fs)
	var want [][]byte
	var points []treaty.Checkpoint
	for i := range uint64(3) {
		r, err := fix.Signers["BEL"].SignRecord(i+1, treatytest.Founded.Add(time.Hour), &treaty.Remark{Text: "keep me"})
		if err != nil {
			t.Fatal(err)
		}
		for _, l := range n.ledger.Apply(i+1, 2, []*treaty.Record{r}) {
			want = append(want, l.Entry)
		}
		points = append(points, n.ledger.Frontier())
	}
	if err := n.group.Reopen(t.Context(), func() error { return n.rollBackToCertificate(t.Context(), nil) }); err != nil {
		t.Fatal(err)
	}
	if n.ledger.Holds(points[1]) {
		t.Fatal("nothing was thrown away: this tests nothing")
	}
	after := fs.CrashClone(vfs.CrashCloneCfg{})
	if err := n.close(); err != nil {
		t.Fatal(err)
	}
	n = openAlone(t, fix, after)
	for _, c := range points {
		if held, left := n.abandoned.has(c); !held || !left {
			t.Errorf("the %d entries up to %s are lost", c.Size, c.Root.Short())
			continue
		}
		_, got, err := n.fetchLedger(t.Context(), 0, &treaty.Certificate{Checkpoint: c})
		if err != nil || len(got) != int(c.Size) || !bytes.Equal(bytes.Join(got, nil), bytes.Join(want[:c.Size], nil)) {
			t.Errorf("of %d entries %d are there, %v", c.Size, len(got), err)
		}
	}
	other := points[1]
	other.Term++
	if held, _ := n.abandoned.has(other); held {
		t.Error("a checkpoint of another order is taken for this one")
	}
	whole := n.abandoned.layers[0]
	if err := n.abandoned.settled(1); err != nil {
		t.Fatal(err)
	}
	if held, _ := n.abandoned.has(points[0]); held {
		t.Error("it is kept although the height is settled")
	}
	if it, err := n.db.NewIter(&pebble.IterOptions{LowerBound: []byte(abandonedPrefix), UpperBound: []byte(abandonedEnd)}); err != nil || it.First() || it.Close() != nil {
		t.Errorf("rows are left on the disk, %v", err)
	}
	// the power went while it was written
	if err := n.db.Set(whole.row('c', 0), treaty.Encode(&points[0]), pebble.Sync); err != nil {
		t.Fatal(err)
	}
	s, err := openAbandonedEntries(n.db)
	if err != nil || len(s.layers) != 0 {
		t.Errorf("half a layer is taken for one: %v", err)
	}
	if err := s.settled(1); err != nil {
		t.Fatal(err)
	}
	if _, closer, err := n.db.Get(whole.row('c', 0)); err == nil {
		t.Errorf("half a layer stays on the disk for ever: %v", closer.Close())
	}
	if err := n.close(); err != nil {
		t.Fatal(err)
	}
}

// The same records ordered again, alike, are the same ledger at other entries of the order. Catches a second layer that
// takes the place of the first on the disk: after a power cut nobody would have what the lock is on.
func TestSameLedgerOfTwoOrders(t *testing.T) {
	db, err := pebble.Open("db", &pebble.Options{FS: vfs.NewMem(), Logger: quiet{}})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	s, err := openAbandonedEntries(db)
	if err != nil {
		t.Fatal(err)
	}
	root := treaty.HashOf([]byte("ledger"))
	old, again := treaty.Checkpoint{Size: 1, Root: root, Index: 9, Term: 2},
		treaty.Checkpoint{Size: 1, Root: root, Index: 5, Term: 3}
	for _, c := range []treaty.Checkpoint{old, again} {
		if err := s.put(ledger.Unfinal{Height: 1, Entries: [][]byte{[]byte("entry")}, Bounds: []treaty.Checkpoint{c}}); err != nil {
			t.Fatal(err)
		}
	}
	if s, err = openAbandonedEntries(db); err != nil {
		t.Fatal(err)
	}
	for _, c := range []treaty.Checkpoint{old, again} {
		if got, err := s.entries(c); err != nil || len(got) != 1 {
			t.Errorf("up to entry %d of term %d: %d entries, %v", c.Index, c.Term, len(got), err)
		}
	}
}

// A node prepares a checkpoint; then its power fails. What it has applied is in Raft's log alone now, and the next
// leader may overwrite that before it is applied again. Catches what somebody may be locked on going with it.
func TestPreparedSurvivesAPowerCut(t *testing.T) {
	fix := treatytest.New(4)
	fs := vfs.NewCrashableMem()
	n := openAlone(t, fix, fs)
	for i := range uint64(3) {
		r, err := fix.Signers["BEL"].SignRecord(i+1, treatytest.Founded.Add(time.Hour), &treaty.Remark{Text: "keep me"})
		if err != nil {
			t.Fatal(err)
		}
		entry := append(binary.AppendUvarint([]byte{1}, uint64(len(r.Raw()))), r.Raw()...)
		if err := n.logs.StoreLog(&raft.Log{Index: i + 2, Term: 2, Type: raft.LogCommand, Data: entry}); err != nil {
			t.Fatal(err)
		}
		n.ledger.Apply(i+2, 2, []*treaty.Record{r})
	}
	v := n.ledger.Frontier()
	voted := finality.State{Height: 1, Prepared: &finality.Cast{Checkpoint: v}}
	if err := n.db.Set(finalize.KeyVoted, voted.Encode(), pebble.Sync); err != nil {
		t.Fatal(err)
	}
	after := fs.CrashClone(vfs.CrashCloneCfg{})
	if err := n.close(); err != nil {
		t.Fatal(err)
	}
	n = openAlone(t, fix, after)
	if v.Size != 3 || n.ledger.Frontier().Size != 0 {
		t.Fatalf("%d leaves before and %d after: this tests nothing", v.Size, n.ledger.Frontier().Size)
	}
	if held, left := n.abandoned.has(v); !held || left {
		t.Errorf("put aside %v, taken for another order's than Raft's log %v", held, left)
	}
	if err := n.logs.DeleteRange(2, 4); err != nil {
		t.Fatal(err)
	}
	if _, left := n.abandoned.has(v); !left {
		t.Error("the order has left it, and nobody knows")
	}
	if entries, err := n.abandoned.entries(v); err != nil || len(entries) != 3 {
		t.Errorf("of what was prepared %d entries are left: %v", len(entries), err)
	}
	if err := n.close(); err != nil {
		t.Fatal(err)
	}
}

// Would catch a liar that leads, has its order thrown away again and again, and so drives out what somebody is locked
// on; and a disk that fills up with what nobody can be locked on.
func TestPreparedStaysOnDisk(t *testing.T) {
	db, err := pebble.Open("db", &pebble.Options{FS: vfs.NewMem(), Logger: quiet{}})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	s, err := openAbandonedEntries(db)
	if err != nil {
		t.Fatal(err)
	}
	at := func(i uint64) treaty.Checkpoint {
		return treaty.Checkpoint{Size: 1, Root: treaty.HashOf([]byte("ledger")), Index: 9, Term: 2 + i}
	}
	s.prepare(1, at(0))
	for i := range uint64(2 * maxLayers) {
		if i == maxLayers { // after a restart the disk says which
			if s, err = openAbandonedEntries(db); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.put(ledger.Unfinal{Height: 1, Entries: [][]byte{[]byte("entry")}, Bounds: []treaty.Checkpoint{at(i)}}); err != nil {
			t.Fatal(err)
		}
	}
	if held, _ := s.has(at(0)); !held {
		t.Error("what was prepared is gone")
	}
	if held, _ := s.has(at(1)); len(s.layers) != maxLayers+1 || held {
		t.Errorf("%d layers are kept", len(s.layers))
	}
	for i := range uint64(10) { // the same order, longer each time: after every start, for instance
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
		if err := s.put(u); err != nil {
			t.Fatal(err)
		}
	}
	if held, _ := s.has(at(0)); len(s.layers) != maxLayers+1 || !held {
		t.Errorf("%d layers are kept of orders of which one has grown", len(s.layers))
	}
	if err := s.settled(1); err != nil || len(s.mine)+len(s.layers) > 0 {
		t.Errorf("%d layers are kept when the height is settled, %v", len(s.layers), err)
	}
}

// A layer that was put aside before this nation prepared a checkpoint of it must stay too.
func TestPreparedLaterStaysOnDisk(t *testing.T) {
	db, err := pebble.Open("db", &pebble.Options{FS: vfs.NewMem(), Logger: quiet{}})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	s, err := openAbandonedEntries(db)
	if err != nil {
		t.Fatal(err)
	}
	at := func(i uint64) treaty.Checkpoint {
		return treaty.Checkpoint{Size: 1, Root: treaty.HashOf([]byte("ledger")), Index: 9, Term: 2 + i}
	}
	put := func(i uint64) {
		if err := s.put(ledger.Unfinal{Height: 1, Entries: [][]byte{[]byte("entry")}, Bounds: []treaty.Checkpoint{at(i)}}); err != nil {
			t.Fatal(err)
		}
	}
	put(0)              // Raft is opened again, and brings the same entries
	s.prepare(1, at(0)) // now it is voted for
	put(0)              // and thrown away
	for i := range uint64(maxLayers) {
		put(i + 1)
	}
	if held, _ := s.has(at(0)); !held {
		t.Error("what was prepared is gone")
	}
}
