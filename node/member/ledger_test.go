package member

import (
	"log/slog"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/node/member/internal/tallyledger"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// testLedger is an in-memory ledger of four nations, which the test itself certifies.
type testLedger struct {
	t   *testing.T
	fix *treatytest.Fixture
	db  kv.DB
	l   *ledger.Ledger
	seq map[treaty.Nation]uint64
	h   uint64
}

func newTestLedger(t *testing.T) *testLedger {
	b := &testLedger{t: t, fix: treatytest.New(4), seq: map[treaty.Nation]uint64{}}
	var err error
	if b.db, err = kv.Open(vfs.NewMem(), "db"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = b.db.Close() })
	if b.l, err = ledger.Open(tallyledger.Config(b.db, b.fix.Net, slog.New(slog.DiscardHandler))); err != nil {
		t.Fatal(err)
	}
	return b
}

func (b *testLedger) record(k treaty.Nation) *treaty.Record {
	b.seq[k]++
	r, err := b.fix.Signers[k].SignRecord(b.seq[k], treatytest.Founded.Add(time.Hour), &treaty.Remark{Text: "hear me"})
	if err != nil {
		b.t.Fatal(err)
	}
	return r
}

// certify applies records as one Raft entry, and then certifies and cosigns the ledger.
func (b *testLedger) certify(index, term uint64, rs ...*treaty.Record) {
	b.l.Apply(index, term, rs)
	b.h++
	c := b.l.Frontier()
	cert := &treaty.Certificate{Height: b.h, Step: treaty.StepCommit, Checkpoint: c}
	v := treaty.Vote{Height: b.h, Step: treaty.StepCommit, Checkpoint: c, Prepared: treaty.HashOf([]byte("p"))}
	var cosigs []*treaty.Cosignature
	for _, k := range b.fix.Net.Nations()[:b.fix.Net.Q] {
		raw, err := b.fix.Signers[k].SignVote(v)
		if err != nil {
			b.t.Fatal(err)
		}
		s, _ := treaty.ParseSigned(raw, treaty.MaxVote)
		cert.Sigs = append(cert.Sigs, treaty.VoteSigOf(s, v))
		cosig, err := b.fix.Net.Cosign(k, b.fix.Keys[k].Cosign, c, 1)
		if err != nil {
			b.t.Fatal(err)
		}
		cosigs = append(cosigs, cosig)
	}
	commit := func(stage func(kv.Batch) (*ledger.Staged, error)) {
		batch := b.db.NewBatch()
		st, err := stage(batch)
		if err == nil {
			err = batch.Commit(kv.Sync)
		}
		if err != nil {
			b.t.Fatal(err)
		}
		st.Done()
	}
	commit(func(p kv.Batch) (*ledger.Staged, error) { return b.l.Stage(p, cert) })
	note, err := b.fix.Net.CheckpointNote(cosigs)
	if err != nil {
		b.t.Fatal(err)
	}
	commit(func(p kv.Batch) (*ledger.Staged, error) { return b.l.SetCosigned(p, c.Size, note) })
}
