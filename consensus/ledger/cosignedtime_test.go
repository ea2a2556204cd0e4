package ledger

import (
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/treaty"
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

// Would catch a public site that claims to be complete while only the members' ledger has its cosignatures.
func TestPublicTimeAwaitsCosignatures(t *testing.T) {
	disk := vfs.NewMem()
	s := newSealer(archivingNode(t, treatytest.NewWith(4, withPublicLog), disk, disk), func(Leaf) {})
	refs := s.seal(90 * time.Second)
	s.incident(refs, refs)
	decided := s.now
	for range 4 {
		s.seal(time.Minute)
	}
	s.finalize()
	p, net := s.Public(), s.f.Net
	if got, want := p.CosignedLedgerTime(), net.Accord.Policy.PublicTime(decided); got != want {
		t.Errorf("without the verdict, the public log ends at %s, want %s", got, want)
	}
	var cosigs []*treaty.Cosignature
	for _, k := range net.Nations()[:net.Q] {
		cosigs = append(cosigs, must(net.Cosign(k, s.f.Keys[k].Cosign, must(p.Due()), 1)))
	}
	err := p.SetCosigned(must(net.CheckpointNote(cosigs)))
	if err != nil || p.CosignedLedgerTime() != p.FinalLedgerTime() {
		t.Errorf("with it, the public log ends at %s, want %s (%v)", p.CosignedLedgerTime(), p.FinalLedgerTime(), err)
	}
}
