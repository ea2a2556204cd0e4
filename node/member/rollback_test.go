package member

import (
	"bytes"
	"encoding/binary"
	"log/slog"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"truceline/consensus/finality"
	"truceline/internal/kv"
	"truceline/node/finalize"
	"truceline/node/member/internal/order"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// openAlone opens AUT's node without running it.
func openAlone(t *testing.T, fix *treatytest.Fixture, fs vfs.FS) *Member {
	t.Helper()
	ks := fix.Keys["AUT"]
	n, err := New(Config{
		Settings: Settings{
			Dir: "/data", FS: fs, Net: fix.Net, Nation: "AUT",
			Keys:   Keys{Treaty: ks.Treaty, Cosign: ks.Cosign, Node: ks.Node},
			Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Peers: map[treaty.Nation][]string{},
			Log: slog.New(slog.DiscardHandler),
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// Rolled-back entries must survive a power cut, since a nation may be locked on them. Would catch a layer that is
// discarded, kept only in memory, or kept after its height is certified.
func TestRollbackSavesEntries(t *testing.T) {
	t.Parallel()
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
	rollBack := func() error { return n.rollbacker.rollBackToCertificate(t.Context(), nil) }
	if err := n.group.Reopen(t.Context(), rollBack); err != nil {
		t.Fatal(err)
	}
	if n.ledger.Holds(points[1]) {
		t.Fatal("no entry was discarded, so the test is vacuous")
	}
	after := fs.CrashClone(vfs.CrashCloneCfg{})
	if err := n.closers.closeAll(); err != nil {
		t.Fatal(err)
	}
	n = openAlone(t, fix, after)
	for _, c := range points {
		if held, left := n.abandoned.Has(c); !held || !left {
			t.Errorf("the %d entries up to %s are lost", c.Size, c.Root.Short())
			continue
		}
		_, got, err := n.catchUp.fetchEntries(t.Context(), 0, &treaty.Certificate{Checkpoint: c})
		if err != nil || len(got) != int(c.Size) || !bytes.Equal(bytes.Join(got, nil), bytes.Join(want[:c.Size], nil)) {
			t.Errorf("want %d saved entries, got %d, %v", c.Size, len(got), err)
		}
	}
	other := points[1]
	other.Term++
	if held, _ := n.abandoned.Has(other); held {
		t.Error("a checkpoint of another term matches the saved entries")
	}
	if err := n.abandoned.Prune(1); err != nil {
		t.Fatal(err)
	}
	if held, _ := n.abandoned.Has(points[0]); held {
		t.Error("the entries are kept although their height is certified")
	}
	it, err := n.db.NewIter([]byte(order.AbandonedPrefix), []byte(order.AbandonedEnd))
	if err != nil || it.First() || it.Close() != nil {
		t.Errorf("rows are left on the disk, %v", err)
	}
	if err := n.closers.closeAll(); err != nil {
		t.Fatal(err)
	}
}

// After a power cut, prepared entries exist only in the Raft log. Would catch their loss when a new leader truncates
// that log.
func TestPreparedSurvivesAPowerCut(t *testing.T) {
	t.Parallel()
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
	if err := n.db.Set(finalize.KeyVoted, voted.Encode(), kv.Sync); err != nil {
		t.Fatal(err)
	}
	after := fs.CrashClone(vfs.CrashCloneCfg{})
	if err := n.closers.closeAll(); err != nil {
		t.Fatal(err)
	}
	n = openAlone(t, fix, after)
	if v.Size != 3 || n.ledger.Frontier().Size != 0 {
		t.Fatalf("%d leaves before the power cut and %d after it, want 3 and 0", v.Size, n.ledger.Frontier().Size)
	}
	if held, left := n.abandoned.Has(v); !held || left {
		t.Errorf("saved: %v, diverged from the Raft log: %v; want true, false", held, left)
	}
	if err := n.logs.DeleteRange(2, 4); err != nil {
		t.Fatal(err)
	}
	if _, left := n.abandoned.Has(v); !left {
		t.Error("the truncation of the Raft log went unnoticed")
	}
	if entries, err := n.abandoned.Entries(v); err != nil || len(entries) != 3 {
		t.Errorf("%d prepared entries are left, want 3: %v", len(entries), err)
	}
	if err := n.closers.closeAll(); err != nil {
		t.Fatal(err)
	}
}
