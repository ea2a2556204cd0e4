package member

import (
	"context"
	"encoding/binary"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/finality"
	"truceline/node/peer"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// The nations certify a ledger that lacks a record which this node has applied. Would catch a rollback that drops the
// record, so that all must wait for its author to resend it.
func TestAppendCertifiedKeepsRecords(t *testing.T) {
	fix := treatytest.New(4)
	n, other := openAlone(t, fix, vfs.NewMem()), openAlone(t, fix, vfs.NewMem())
	sign := func(k treaty.Nation) *treaty.Record {
		r, err := fix.Signers[k].SignRecord(1, treatytest.Founded.Add(time.Hour), &treaty.Remark{Text: "keep me"})
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	mine, theirs := sign("BEL"), sign("CZE")
	if _, err := n.pool.Add(mine, time.Now()); err != nil {
		t.Fatal(err)
	}
	for _, l := range n.ledger.Apply(2, 2, []*treaty.Record{mine}) {
		n.pool.Applied(l.Record.Nation, l.Record.Seq)
	}
	other.ledger.Apply(2, 3, []*treaty.Record{theirs})
	c := other.ledger.Frontier()
	cert := &treaty.Certificate{Height: 1, Step: treaty.StepCommit, Checkpoint: c}
	for _, k := range fix.Net.Nations()[:fix.Net.Q] {
		v := treaty.Vote{Height: 1, Step: treaty.StepCommit, Checkpoint: c, Prepared: treaty.HashOf([]byte("proof"))}
		raw, err := fix.Signers[k].SignVote(v)
		if err != nil {
			t.Fatal(err)
		}
		m, err := finality.Open(fix.Net, raw)
		if err != nil {
			t.Fatal(err)
		}
		cert.Sigs = append(cert.Sigs, m.Vote.Sig)
	}
	n.catchUp.fetcher.peers = func() []treaty.Nation { return []treaty.Nation{"BEL"} }
	n.catchUp.fetcher.call = func(context.Context, treaty.Nation, peer.Method, []byte) ([]byte, error) {
		return append(binary.BigEndian.AppendUint16(nil, uint16(len(theirs.Raw()))), theirs.Raw()...), nil
	}
	ctx, stop := context.WithCancel(t.Context())
	var finalizer sync.WaitGroup
	finalizer.Go(func() { _ = n.final.Run(ctx) })
	finalizer.Go(func() { _ = n.final.Reach(ctx, cert) })
	got := <-n.contradicted
	rollBack := func() error { return n.rollbacker.rollBackToCertificate(ctx, &got) }
	if err := n.group.Reopen(ctx, func() error { return n.final.Alone(ctx, rollBack) }); err != nil {
		t.Fatal(err)
	}
	stop()
	finalizer.Wait()
	if n.ledger.FinalSize() != 1 {
		t.Error("the certified entries did not replace the applied ones")
	}
	if n.pool.Held("BEL", 1) == nil {
		t.Error("the discarded record did not return to the pool")
	}
	_, _ = n.closers.closeAll(), other.closers.closeAll()
}
