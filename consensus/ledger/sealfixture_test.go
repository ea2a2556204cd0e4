package ledger

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/tally"
	"truceline/internal/fsck"
	"truceline/internal/kv"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// realTally adapts the production tally, because pruning depends on the kinds of entries.
type realTally struct{ *tally.State }

func (m realTally) Apply(r *treaty.Record) (bool, [][]byte) {
	res := m.State.Apply(r)
	return res.Taken, res.Derived
}

func (m realTally) Clone() Machine { return realTally{m.State.Clone()} }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// archivingNode opens a ledger with the real tally, whose archive is the root of archiveFS.
func archivingNode(t testing.TB, f *treatytest.Fixture, fs, archiveFS vfs.FS) *node {
	t.Helper()
	n := &node{t: t, f: f, fs: fs, db: openDB(t, fs), cfg: func(c *Config) {
		c.MarkEvery, c.Archive = 0, NewArchive(archiveFS, "/", f.Net.Digest)
		c.New = func() Machine { return realTally{tally.New(f.Net)} }
		c.Load = func(b []byte) (Machine, error) {
			s, err := tally.Decode(f.Net, b)
			return realTally{s}, err
		}
	}}
	t.Cleanup(func() { n.db.Close() })
	n.open()
	return n
}

// sealer fills a ledger with all nations' seals, and with incidents that all nations attest.
type sealer struct {
	*node
	rng      *rand.Rand
	now      treaty.Time
	index    uint64
	seqs     map[treaty.Nation]uint64
	lastSeal map[treaty.Nation]treaty.Hash
	onLeaf   func(Leaf)
}

func newSealer(n *node, onLeaf func(Leaf)) *sealer {
	return &sealer{
		node: n, rng: rand.New(rand.NewPCG(1, 2)), now: treatytest.Founded, index: 1, onLeaf: onLeaf,
		seqs: map[treaty.Nation]uint64{}, lastSeal: map[treaty.Nation]treaty.Hash{},
	}
}

func (s *sealer) submit(k treaty.Nation, body treaty.Body) treaty.Hash {
	s.seqs[k]++
	s.index++
	r := must(s.f.Signers[k].SignRecord(s.seqs[k], s.now, body))
	leaves := s.Apply(s.index, 1, []*treaty.Record{r})
	if len(leaves) == 0 {
		s.t.Fatalf("the tally refuses a %T: %v", body, s.f.Net.Admit(r))
	}
	for _, leaf := range leaves {
		s.onLeaf(leaf)
	}
	return r.ID
}

// seal lets d pass, has every nation seal the last window, and returns references to the seals.
func (s *sealer) seal(d time.Duration) (refs []treaty.Ref) {
	s.now = s.now.Add(d)
	random := func() treaty.Hash { return treaty.HashOf(kv.Uint64(s.rng.Uint64())) }
	for _, k := range s.f.Net.Nations() {
		s.lastSeal[k] = s.submit(k, &treaty.Seal{
			Window: treaty.WindowOf(s.now, s.f.Net.Accord.Policy.Window()) - 1, Count: 1,
			Digest: random(), Root: random(), Prev: s.lastSeal[k],
		})
		refs = append(refs, treaty.Ref{Seal: s.lastSeal[k]})
	}
	return refs
}

func (s *sealer) incident(proposed, attested []treaty.Ref) {
	id := s.submit(s.f.Net.Nations()[0],
		&treaty.Incident{Time: s.now, Class: treaty.ClassMortar, Cites: treaty.NewCites(proposed)})
	for _, k := range s.f.Net.Nations() {
		s.submit(k, &treaty.Attestation{Incident: id, Assessment: treaty.Assessment{
			Finding: treaty.NoBreach, Class: treaty.ClassThunder, Time: s.now, Likelihood: 1,
			Confidence: treaty.ConfidenceLow, Control: treaty.PartyOdds{Neither: treaty.Certain},
			Covariance: treaty.Covariance{EE: 1, NN: 1}, Cites: treaty.NewCites(attested),
		}})
	}
}

func (s *sealer) finalize() *treaty.Certificate {
	c, net := s.Frontier(), s.f.Net.Ledger()
	cert := s.certify(c)
	var cosigs []*treaty.Cosignature
	for _, k := range net.Nations()[:net.Q] {
		cosigs = append(cosigs, must(net.Cosign(k, s.f.Keys[k].Cosign, c, 1)))
	}
	note := must(net.CheckpointNote(cosigs))
	s.settle(func(b kv.Batch) (*Staged, error) { return s.SetCosigned(b, c.Size, note) })
	return cert
}

// sealedLedger is a ledger with eight hours of four nations' seals and a public log, together with its expected
// content.
type sealedLedger struct {
	*sealer
	disk   *vfs.MemFS
	leaves [][]byte
	cited  map[treaty.Hash]bool
	certs  []*treaty.Certificate
}

func withPublicLog(a *treaty.Accord) { a.Policy.Rules, a.Policy.Publish = 2, treaty.PublishFindings }

func newSealedLedger(t *testing.T) *sealedLedger {
	s := &sealedLedger{disk: vfs.NewCrashableMem(), cited: map[treaty.Hash]bool{}}
	n := archivingNode(t, treatytest.NewWith(4, withPublicLog), s.disk, s.disk)
	s.sealer = newSealer(n, func(l Leaf) { s.leaves = append(s.leaves, l.Entry) })
	var minutes [][]treaty.Ref
	for i := range 480 {
		minutes = append(minutes, s.seal(time.Minute))
		if i >= 100 && i%50 == 0 { // cites an earlier tile; only the attestations cite the third seal
			refs := minutes[i-100][:3]
			s.incident(refs[:2], refs)
			for _, r := range refs {
				s.cited[r.Seal] = true
			}
		}
		if i%40 == 39 {
			s.certs = append(s.certs, s.finalize())
		}
	}
	return s
}

// pruneAll prunes until nothing is left to do.
func (n *node) pruneAll(r Retention) error {
	for {
		if more, err := n.Prune(r); err != nil || !more {
			return err
		}
	}
}

func (n *node) findings() []fsck.Finding {
	var report fsck.Report
	cfg := n.Ledger.cfg
	cfg.Archive = nil
	must(Check(cfg, &report, nil))
	return report.Findings
}

// wantAll checks that the store is sound, and that it has the given entries together with its archive.
func (n *node) wantAll(leaves [][]byte) {
	n.t.Helper()
	var got [][]byte
	entries, failed := n.AllEntries(0, n.FinalSize())
	for _, e := range entries {
		got = append(got, bytes.Clone(e))
	}
	if err := failed(); err != nil || !slices.EqualFunc(got, leaves, bytes.Equal) {
		n.t.Fatalf("read %d of %d entries, or other ones: %v", len(got), len(leaves), err)
	}
	if found := n.findings(); len(found) > 0 {
		n.t.Fatalf("fsck: %+v", found)
	}
}
