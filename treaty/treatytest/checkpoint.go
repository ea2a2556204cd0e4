package treatytest

import (
	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
)

// Ledger returns the cosigned checkpoint of a ledger with the given entries, and each entry's inclusion proof.
func (f *Fixture) Ledger(entries [][]byte) (checkpoint []byte, proofs []tlog.RecordProof) {
	must := func(err error) {
		if err != nil {
			panic(err)
		}
	}
	var hashes []tlog.Hash
	reader := tlog.HashReaderFunc(func(at []int64) (found []tlog.Hash, err error) {
		for _, x := range at {
			found = append(found, hashes[x])
		}
		return found, nil
	})
	for i, e := range entries {
		more, err := tlog.StoredHashes(int64(i), e, reader)
		must(err)
		hashes = append(hashes, more...)
	}
	size := int64(len(entries))
	root, err := tlog.TreeHash(size, reader)
	must(err)
	for i := range size {
		p, err := tlog.ProveRecord(size, i, reader)
		must(err)
		proofs = append(proofs, p)
	}
	var signed []*treaty.Cosignature
	for _, k := range f.Net.Nations()[:f.Net.Q] {
		c, err := f.Net.Cosign(k, f.Keys[k].Cosign, treaty.Checkpoint{Size: uint64(size), Root: treaty.Hash(root)},
			946684800)
		must(err)
		signed = append(signed, c)
	}
	checkpoint, err = f.Net.CheckpointNote(signed)
	must(err)
	return checkpoint, proofs
}

// CoverageDay is the start of the day after the test accords' founding.
var CoverageDay = treaty.DayOf(Founded) + treaty.Time(treaty.CoverageDay)

// Coverage returns a signed coverage report on CoverageDay for each nation in the given map. Each nation reports that
// the whole line was covered against artillery for its number of hours.
func (f *Fixture) Coverage(hours map[treaty.Nation]uint8) (records [][]byte) {
	for _, k := range f.Net.Nations() {
		h, speaks := hours[k]
		if !speaks {
			continue
		}
		c := treaty.Coverage{Day: CoverageDay, Class: treaty.ClassArtillery}
		for range f.Net.Accord.CoveragePieces(CoverageDay) {
			c.Hours = append(c.Hours, h)
		}
		r, err := f.Signers[k].SignRecord(1, c.Due(), c.Remark())
		if err != nil {
			panic(err)
		}
		records = append(records, r.Raw())
	}
	return records
}

// Note returns a checkpoint that the first q nations cosigned at the given Unix time. `log` selects the log, and is
// f.Net or f.Net.Ledger().
func (f *Fixture) Note(log *treaty.Network, c treaty.Checkpoint, unix uint64) []byte {
	var cosigs []*treaty.Cosignature
	for _, k := range log.Nations()[:log.Q] {
		cosig, err := log.Cosign(k, f.Keys[k].Cosign, c, unix)
		if err != nil {
			panic(err)
		}
		cosigs = append(cosigs, cosig)
	}
	note, err := log.CheckpointNote(cosigs)
	if err != nil {
		panic(err)
	}
	return note
}

// Findings is like Consulting, but also sets rules 2 and a public log.
func Findings(a *treaty.Accord) {
	Consulting(a)
	a.Policy.Rules, a.Policy.Publish = 2, treaty.PublishFindings
}
