package judging

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/node/evidence"
	"truceline/treaty"
)

// What the pipeline is shown that the order does not bring it: what came from a peer instead, and after a start the
// past.

// Entries are those final entries of a range that the pipeline has any use for.
func (p *Pipeline) Entries(from, to uint64) (leaves []ledger.Leaf, err error) {
	entries, failed := p.cfg.Ledger.Entries(from, to)
	for i, e := range entries {
		leaf, err := leafOf(i, bytes.Clone(e))
		if err != nil {
			return nil, err
		}
		if leaf.Record == nil || concerns(leaf.Record) {
			leaves = append(leaves, leaf)
		}
	}
	return leaves, failed()
}

func leafOf(i uint64, entry []byte) (ledger.Leaf, error) {
	leaf := ledger.Leaf{Index: i, Entry: entry}
	if treaty.IsDerived(entry) {
		return leaf, nil
	}
	var err error
	if leaf.Record, err = treaty.ParseRecord(entry); err != nil {
		return leaf, fmt.Errorf("ledger entry %d: %w", i, err)
	}
	return leaf, nil
}

// Past is what the pipeline is to be shown after a start, so that incidents still open are answered.
func (p *Pipeline) Past() ([]ledger.Leaf, error) {
	hidden, err := p.cfg.Store.Hidden()
	if err != nil {
		return nil, err
	}
	return past(p.cfg, pastSeals, hidden)
}

// pastSeals is how many of the latest seals with detections the pipeline sees again after a start: the last 10 minutes
// of 40 nations that hear something in every window, which is more than a live search holds.
const pastSeals = 12_000

// past is what a pipeline that has just begun must know of the ledger, in its order: all incidents within the horizon
// with their verdicts and what this nation said of them, the latest seals, those that open incidents cite, and this
// nation's own that it has shown to nobody (hidden). It asks the tally what there is, for anybody can fill the ledger
// with what matters to nobody.
func past(c *Config, latest int, hidden []treaty.Window) (leaves []ledger.Leaf, err error) {
	var ids []treaty.Hash
	c.Tally(func(s *tally.State) {
		ids = s.LatestSeals(latest)
		for _, k := range hidden {
			if id, ok := s.SealAt(c.Nation, k); ok {
				ids = append(ids, id)
			}
		}
		for _, v := range s.Kept() {
			ids = append(ids, v.ID, v.Verdict)
			for _, a := range v.Attestations {
				if a.Nation == c.Nation {
					ids = append(ids, a.Record)
				}
			}
			for _, cited := range v.Incident.Cites {
				if v.Open() {
					ids = append(ids, cited.Seal)
				}
			}
		}
	})
	var at []uint64
	for _, id := range ids {
		if i, final, ok := c.Ledger.Find(id); ok && final { // the rest the order brings again
			at = append(at, i)
		}
	}
	slices.Sort(at)
	for _, i := range slices.Compact(at) {
		raw, err := c.Ledger.Entry(i)
		if err != nil {
			return nil, err
		}
		leaf, err := leafOf(i, raw)
		if err != nil {
			return nil, err
		}
		leaves = append(leaves, leaf)
	}
	return leaves, nil
}

// sealedBatch reads the batch of a seal that the pipeline may not have seen since its start. It returns nil if the
// batch was withheld, or is no evidence under that seal.
func (c *Config) sealedBatch(seal tally.SealView) (*treaty.Batch, error) {
	b, err := c.Store.Batch(seal.Digest)
	if errors.Is(err, evidence.ErrNotFound) || err == nil && (b.Nation != seal.Nation || b.Window != seal.Window) {
		return nil, nil
	}
	index, final, _ := c.Ledger.Find(seal.ID)
	if err != nil || !final { // the order brings what is not final
		return nil, err
	}
	entry, err := c.Ledger.Entry(index)
	if err != nil {
		return nil, err
	}
	leaf, err := leafOf(index, entry)
	if err != nil || !leaf.Record.Seal.Root.IsZero() && leaf.Record.Seal.Root != b.Root() {
		return nil, err
	}
	return b, nil
}
