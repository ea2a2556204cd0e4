package ledger

import (
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/treaty/treatytest"
)

// Would catch a site that claims to be complete up to the last certificate, after a restart while cosigning is stalled.
func TestCosignedTimeAfterRestart(t *testing.T) {
	f := treatytest.New(4)
	n, h := newNode(t, f, vfs.NewMem()), newHistory(f, 1)
	h.grow(t, 80)
	n.apply(h.entries[:40]...)
	n.cosign(n.certify(n.Frontier()).Checkpoint)
	cosigned := n.FinalLedgerTime()
	n.apply(h.entries[40:]...)
	n.certify(n.Frontier())
	n.reopen()
	if got := n.CosignedLedgerTime(); got > cosigned || cosigned.Sub(got) > 20*time.Second {
		t.Errorf("the cosigned entries end at %s, and the ledger says %s", cosigned, got)
	}
	n.cosign(n.Certified().Checkpoint)
	if got, want := n.CosignedLedgerTime(), n.FinalLedgerTime(); got != want {
		t.Errorf("with all cosignatures the time is %s, want %s", got, want)
	}
}
