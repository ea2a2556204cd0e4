package judging

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/node/evidence"
	"truceline/treaty"
)

// This file reads the ledger entries that the pipeline does not receive from Raft: those that were fetched from a peer,
// and those that were ordered before the node started.

// Entries returns the final entries in [from, to) that the pipeline processes.
func (p *Pipeline) Entries(from, to uint64) (leaves []ledger.Leaf, err error) {
	entries, failed := p.cfg.Ledger.Entries(from, to)
	for i, e := range entries {
		leaf, err := leafOf(i, bytes.Clone(e))
		if err != nil {
			return nil, err
		}
		if leaf.Record == nil || isRelevant(leaf.Record) {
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

// Past returns the entries to replay into the pipeline after a start, so that it answers the incidents that are still
// open.
func (p *Pipeline) Past() ([]ledger.Leaf, error) {
	hidden, err := p.cfg.Store.Hidden()
	if err != nil {
		return nil, err
	}
	return past(p.cfg, pastSeals, hidden)
}

// replay processes the past entries, and judges nothing meanwhile. They include this nation's earlier attestations,
// which must be known before it attests again, and seals without which a window would count as complete too early. A
// long replay must not make this nation's seals late, so it seals between chunks.
func (p *Pipeline) replay(ctx context.Context, past []ledger.Leaf) error {
	for chunk := range slices.Chunk(past, 32) {
		if ctx.Err() != nil {
			return nil
		}
		for _, l := range chunk {
			p.ordered(l)
		}
		for range len(p.detections) {
			p.own.add(<-p.detections)
		}
		if err := p.own.seal(ctx); err != nil {
			return err
		}
	}
	return nil
}

// pastSeals is the number of the latest seals with detections that are replayed after a start. It covers 10 minutes of
// 40 nations that detect something in every window, which is more than a live search needs.
const pastSeals = 12_000

// past returns the final entries that a new pipeline needs, in ledger order:
//
//   - all incidents within the horizon, with their verdicts and this nation's attestations;
//   - the latest seals, and those that open incidents cite;
//   - this nation's seals of the hidden windows, which it has not revealed yet.
//
// It selects them through the tally instead of scanning the ledger, which any nation can fill with irrelevant records.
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
		if i, final, ok := c.Ledger.Find(id); ok && final { // skip tentative entries, which Raft delivers again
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

// sealedBatch reads the stored batch of a seal that may predate the node's start. It returns nil if the batch was
// withheld, does not match the seal, or the seal is not final.
func (c *Config) sealedBatch(seal tally.SealView) (*treaty.Batch, error) {
	b, err := c.Store.Batch(seal.Digest)
	if errors.Is(err, evidence.ErrNotFound) || err == nil && (b.Nation != seal.Nation || b.Window != seal.Window) {
		return nil, nil
	}
	index, final, _ := c.Ledger.Find(seal.ID)
	if err != nil || !final { // a tentative seal reaches the pipeline through Raft
		return nil, err
	}
	entry, err := c.Ledger.Entry(index)
	if err != nil {
		return nil, err
	}
	leaf, err := leafOf(index, entry)
	if err != nil || !describes(seal.Count, leaf.Record.Seal.Root, b) {
		return nil, err
	}
	return b, nil
}
