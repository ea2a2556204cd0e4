package member

import (
	"context"
	"encoding/binary"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/finality"
	"truceline/node/finalize"
	"truceline/node/pool"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a leader that keeps everybody busy with copies of one record; and a record left out because a forged one
// of its number came first.
func TestOnlyWhatIsDueIsVerified(t *testing.T) {
	b := newBooks(t)
	old, next, after := b.record("BEL"), b.record("BEL"), b.record("BEL")
	b.certify(2, 1, old)
	b.record("BEL")
	far := b.record("BEL")
	as := *b.fix.Signers["CZE"]
	as.Nation = "BEL"
	forged, err := as.SignRecord(next.Seq, next.Time, &treaty.Remark{Text: "it was not me"})
	if err != nil {
		t.Fatal(err)
	}
	entry := []byte{1}
	for _, r := range []*treaty.Record{old, forged, next, next, next, far, after, old} {
		entry = append(binary.AppendUvarint(entry, uint64(len(r.Raw()))), r.Raw()...)
	}
	o := &order{net: b.fix.Net, pool: pool.New(b.fix.Net), ledger: b.l, log: slog.New(slog.DiscardHandler)}
	due, n := o.due(), 0
	for _, r := range []*treaty.Record{old, forged, next, next, next, far, after, old} {
		if due(r) {
			n++
		}
	}
	if n != 3 {
		t.Errorf("%d records are verified, want 3", n)
	}
	if got := o.records(3, entry); len(got) != 2 || got[0].ID != next.ID || got[1].ID != after.ID {
		t.Errorf("%d records are taken, want 2", len(got))
	}
}

// A certificate that Raft delivers in place of a snapshot comes from a leader who may lie. One that does not hold must
// be refused before anything is asked for; a good one goes on to the finalizer. Catches a Restore that trusts the
// leader.
func TestRestoreRefusesBadCertificate(t *testing.T) {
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
	db, err := pebble.Open("db", &pebble.Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	n := &Member{db: db, log: log, cfg: Config{Net: fix.Net}}
	if err := n.openLedger(); err != nil {
		t.Fatal(err)
	}
	final, err := finalize.New(finalize.Config{
		Net: fix.Net, Nation: "AUT", DB: db, Ledger: n.ledger,
		Pool: pool.New(fix.Net), Timeout: time.Second,
	})
	if err != nil {
		t.Fatal(err)
	}
	o := &order{net: fix.Net, running: t.Context(), log: log, final: final}
	o.allowRestore()
	o.interruptRestore() // whoever is let through to the finalizer finds that Raft is to stop
	restore := func(c treaty.Certificate) error { return o.Restore(treaty.Encode(&c)) }

	if err := restore(good); !errors.Is(err, context.Canceled) {
		t.Fatalf("a good certificate was not handed on: %v", err)
	}
	short, other := good, good
	short.Sigs = good.Sigs[1:]
	other.Checkpoint.Root[0] ^= 1
	if err := restore(short); !errors.Is(err, treaty.ErrNoQuorum) {
		t.Errorf("too few signatures: %v", err)
	}
	if err := restore(other); !errors.Is(err, treaty.ErrBadSignature) {
		t.Errorf("signatures for something else: %v", err)
	}
	if err := o.Restore([]byte("no certificate")); !errors.Is(err, treaty.ErrMalformed) {
		t.Errorf("no certificate at all: %v", err)
	}
}
