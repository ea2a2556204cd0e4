package ledger

import (
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Cosigning stalls for 1,024 certificates, because a liar never cosigns and one honest nation is slow. Then the node
// restarts. Would catch pruning of the note that observers are still served.
func TestThinKeepsTheCosigned(t *testing.T) {
	fullset.InCI(t)
	f := treatytest.New(4)
	n := newNode(t, f, vfs.NewMem())
	h := newHistory(f, 1)
	for certified := 0; certified < 1100; {
		h.grow(t, 1)
		e := h.entries[len(h.entries)-1]
		n.apply(e)
		if e.checkpoint.Size == 0 {
			continue
		}
		n.certify(n.Frontier())
		if n.height() == 5 {
			n.cosign(n.Certified().Checkpoint)
		}
		certified++
	}
	if _, err := n.CosignedAt(n.CosignedSize()); err != nil {
		t.Error(err)
	}
	if err := n.db.Close(); err != nil {
		t.Fatal(err)
	}
	n.db = openDB(t, n.fs)
	if _, err := Open(config(f, n.db)); err != nil {
		t.Errorf("the node never starts again: %v", err)
	}
}

// steps counts the certificates that a node needs to catch up, if each may cover at most the given number of new
// leaves.
func (n *node) steps(most uint64) (count int) {
	n.t.Helper()
	for from, end := uint64(0), n.Certified().Checkpoint.Size; from < end; count++ {
		c, err := n.CertificateUpTo(from + most)
		if err != nil || c.Checkpoint.Size <= from {
			n.t.Fatalf("who has %d of %d leaves finds no certificate within %d more: %v", from, end, most, err)
		}
		from = c.Checkpoint.Size
	}
	return count
}

// Would catch old certificates that are kept so far apart, as after a flood of records, that a returning node cannot
// fetch the entries between two.
func TestThinLeavesSteps(t *testing.T) {
	f := treatytest.New(4)
	n := newNode(t, f, vfs.NewMem())
	h := newHistory(f, 1)
	seqs := make([]uint64, f.Net.N)
	for i := range uint64(keepCertificates + 150) {
		rs := make([]*treaty.Record, 1)
		if i < 150 {
			rs = make([]*treaty.Record, 80)
		}
		for k := range rs {
			rs[k] = h.record(t, seqs)
		}
		n.Apply(i+2, 1, rs)
		n.certify(n.Frontier())
		if i == keepCertificates+100 {
			n.open() // a restart must not change which certificates are kept
		}
	}
	if got := n.steps(keepEvery + 100); got < 3 {
		t.Errorf("%d steps: this tests nothing", got)
	}
}

// Would catch a certificate that covers more entries than a node can fetch at once, as after an outage of finality
// under load.
func TestReach(t *testing.T) {
	f := treatytest.New(4)
	n := &node{t: t, f: f, fs: vfs.NewMem(), db: openDB(t, vfs.NewMem()), cfg: func(c *Config) { c.MaxTentative = 800 }}
	n.open()
	t.Cleanup(func() { n.db.Close() })
	h := newHistory(f, 1)
	seqs := make([]uint64, f.Net.N)
	apply := func(index uint64, records int) {
		rs := make([]*treaty.Record, records)
		for k := range rs {
			rs[k] = h.record(t, seqs)
		}
		n.Apply(index, 1, rs)
	}
	if n.Reach() != 0 || n.Crowded() {
		t.Error("an empty ledger reaches somewhere")
	}
	apply(2, 200)
	if n.Reach() != n.Frontier().Size || n.Crowded() {
		t.Errorf("one entry of the order is %d leaves, and the reach %d", n.Frontier().Size, n.Reach())
	}
	n.certify(n.Frontier())
	final := n.FinalSize()
	for i := range uint64(40) {
		apply(i+3, 8)
	}
	if r := n.Reach(); r <= final+80 || r > final+100 || !slices.ContainsFunc(n.Boundaries(), func(c treaty.Checkpoint) bool { return c.Size == r }) {
		t.Errorf("%d leaves wait, and the reach is %d", n.Frontier().Size-final, r-final)
	}
	if n.Crowded() {
		t.Error("crowded too soon")
	}
	apply(43, 60)
	if !n.Crowded() {
		t.Errorf("%d leaves wait, at most 800 may, and it is not crowded", n.Frontier().Size-final)
	}
}
