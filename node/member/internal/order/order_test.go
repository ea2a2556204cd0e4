package order

import (
	"context"
	"encoding/binary"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/finality"
	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/node/finalize"
	"truceline/node/member/internal/tallyledger"
	"truceline/node/pool"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func newLedger(t *testing.T, fix *treatytest.Fixture) (kv.DB, *ledger.Ledger) {
	t.Helper()
	db, err := kv.Open(vfs.NewMem(), "db")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	l, err := ledger.Open(tallyledger.Config(db, fix.Net, slog.New(slog.DiscardHandler)))
	if err != nil {
		t.Fatal(err)
	}
	return db, l
}

// Would catch a leader that wastes the followers' processors with copies of one record, and a record that is skipped
// because a forgery with its sequence number came first.
func TestOnlyRecordsInSequenceAreVerified(t *testing.T) {
	t.Parallel()
	fix := treatytest.New(4)
	_, l := newLedger(t, fix)
	record := func(seq uint64) *treaty.Record {
		r, err := fix.Signers["BEL"].SignRecord(seq, treatytest.Founded.Add(time.Hour), &treaty.Remark{Text: "x"})
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	old, next, after, far := record(1), record(2), record(3), record(5)
	l.Apply(2, 1, []*treaty.Record{old})
	as := *fix.Signers["CZE"]
	as.Nation = "BEL"
	forged, err := as.SignRecord(next.Seq, next.Time, &treaty.Remark{Text: "it was not me"})
	if err != nil {
		t.Fatal(err)
	}
	entry := []byte{1}
	for _, r := range []*treaty.Record{old, forged, next, next, next, far, after, old} {
		entry = append(binary.AppendUvarint(entry, uint64(len(r.Raw()))), r.Raw()...)
	}
	a := NewApplier(t.Context(), Config{
		Net: fix.Net, Pool: pool.New(fix.Net), Ledger: l, Log: slog.New(slog.DiscardHandler),
	})
	due, n := a.sequenceFilter(), 0
	for _, r := range []*treaty.Record{old, forged, next, next, next, far, after, old} {
		if due(r) {
			n++
		}
	}
	if n != 3 {
		t.Errorf("%d records are verified, want 3", n)
	}
	if got := a.Records(3, entry); len(got) != 2 || got[0].ID != next.ID || got[1].ID != after.ID {
		t.Errorf("%d records are accepted, want 2", len(got))
	}
}

// Would catch a Restore that passes a leader's certificate to the finalizer without verifying it.
func TestRestoreRefusesBadCertificate(t *testing.T) {
	t.Parallel()
	fix := treatytest.New(4)
	c := treaty.Checkpoint{Size: 3, Root: treaty.HashOf([]byte("root")), Index: 1, Term: 1}
	v := treaty.Vote{Height: 1, Step: treaty.StepCommit, Checkpoint: c, Prepared: treaty.HashOf([]byte("prepared"))}
	good := treaty.Certificate{Height: 1, Step: v.Step, Checkpoint: c}
	for _, k := range fix.Net.Nations()[:fix.Net.Q] {
		raw, err := fix.Signers[k].SignVote(v)
		if err != nil {
			t.Fatal(err)
		}
		msg, err := finality.Open(fix.Net, raw)
		if err != nil {
			t.Fatal(err)
		}
		good.Sigs = append(good.Sigs, msg.Vote.Sig)
	}
	log := slog.New(slog.DiscardHandler)
	db, l := newLedger(t, fix)
	final, err := finalize.New(finalize.Config{
		Net: fix.Net, Nation: "AUT", DB: db, Ledger: l,
		Pool: pool.New(fix.Net), Timeout: time.Second,
	})
	if err != nil {
		t.Fatal(err)
	}
	a := NewApplier(t.Context(), Config{Net: fix.Net, Log: log, Finalizer: final})
	a.InterruptRestore() // a certificate that reaches the finalizer now fails with context.Canceled
	restore := func(c treaty.Certificate) error { return a.Restore(treaty.Encode(&c)) }

	if err := restore(good); !errors.Is(err, context.Canceled) {
		t.Fatalf("a valid certificate did not reach the finalizer: %v", err)
	}
	short, other := good, good
	short.Sigs = good.Sigs[1:]
	other.Checkpoint.Root[0] ^= 1
	if err := restore(short); !errors.Is(err, treaty.ErrNoQuorum) {
		t.Errorf("too few signatures: %v", err)
	}
	if err := restore(other); !errors.Is(err, treaty.ErrBadSignature) {
		t.Errorf("signatures of another checkpoint: %v", err)
	}
	if err := a.Restore([]byte("no certificate")); !errors.Is(err, treaty.ErrMalformed) {
		t.Errorf("no certificate at all: %v", err)
	}
}
