package treatytest

import (
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
)

// Proven is a ledger that contains one verdict, with the data to prove it. It is built without running nodes.
type Proven struct {
	*Fixture
	ID      treaty.Hash
	Verdict *treaty.Verdict
	Index   uint64 // the verdict's index among the ledger's Size entries
	Size    uint64
	Entry   []byte
	Policy  []byte
	record  tlog.RecordProof
	cosigs  []*treaty.Cosignature
}

// NewProven returns a ledger with one verdict, cosigned by all of n nations.
func NewProven(n int) *Proven {
	p := &Proven{Fixture: New(n), Index: 5, Size: 11}
	p.Verdict = &treaty.Verdict{
		Incident: treaty.HashOf([]byte("incident")), Outcome: treaty.Breach, Party: "A", Clause: "1.2",
		Class: treaty.ClassMortar,
		Time:  Founded.Add(time.Hour), Position: treaty.Position{LatE7: 480100000, LonE7: 380000000},
		Likelihood: 990_000, Confidence: treaty.ConfidenceHigh, Attesters: p.Net.Nations(),
		Dissents: []treaty.Dissent{},
		Missing:  []treaty.Nation{}, Independent: p.Net.Nations()[:3],
		Modalities: []treaty.Modality{treaty.ModalityAcoustic},
		Resilience: 1, Reasons: []treaty.Reason{}, LedgerTime: Founded.Add(2 * time.Hour), Exercise: true,
		Summary: "Mortar fire by party A.",
	}
	p.Entry = p.Net.VerdictEntry(p.Verdict)
	p.ID = treaty.HashOf(p.Entry)
	p.Policy = p.Net.Policy()
	var hashes []tlog.Hash
	reader := tlog.HashReaderFunc(func(at []int64) ([]tlog.Hash, error) {
		out := make([]tlog.Hash, len(at))
		for i, x := range at {
			out[i] = hashes[x]
		}
		return out, nil
	})
	for i := range int64(p.Size) {
		leaf := []byte{byte(i)}
		if uint64(i) == p.Index {
			leaf = p.Entry
		}
		more, err := tlog.StoredHashes(i, leaf, reader)
		if err != nil {
			panic(err)
		}
		hashes = append(hashes, more...)
	}
	root, err := tlog.TreeHash(int64(p.Size), reader)
	if err != nil {
		panic(err)
	}
	if p.record, err = tlog.ProveRecord(int64(p.Size), int64(p.Index), reader); err != nil {
		panic(err)
	}
	for _, k := range p.Net.Nations() {
		c, err := p.Net.Cosign(k, p.Keys[k].Cosign, treaty.Checkpoint{Size: p.Size, Root: treaty.Hash(root)}, 946684800)
		if err != nil {
			panic(err)
		}
		p.cosigs = append(p.cosigs, c)
	}
	return p
}

// Proof returns the verdict's tlog-proof with the cosignatures of the first n nations, or of all if n is 0.
func (p *Proven) Proof(n int) []byte {
	if n == 0 {
		n = len(p.cosigs)
	}
	note, err := p.Net.CheckpointNote(p.cosigs[:n])
	if err != nil {
		panic(err)
	}
	return treaty.FormatProof(p.Index, p.record, note)
}
