package judging

import (
	"fmt"
	"log/slog"
	"slices"
	"time"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// batchCollector collects the batches of all nations. It checks each revealed batch against its ordered seal, stores
// it, fetches missing batches, and gives up on withheld ones. It thereby knows up to which window the evidence is
// complete. Only the pipeline's goroutine uses it.
type batchCollector struct {
	cfg     *Config
	arrived func(*orderedSeal, *treaty.Batch) // called for each batch that is accepted as evidence

	seals        map[treaty.Hash]*orderedSeal     // ordered seals with detections within the horizon, by record id
	windows      map[treaty.Window][]*orderedSeal // the same seals, by window
	missing      missingBatches                   // the seals whose batch has not arrived
	orphans      orphans                          // batches whose seal is not ordered here yet
	through      treaty.Window                    // the last complete window; see completeThrough
	unresponsive map[treaty.Nation]bool           // nations whose last awaited batch timed out
	heldBackAt   time.Time                        // when the nations last appeared to delay their reveals
	recoveredAt  treaty.Time                      // when the last outage's backlogs should all be sealed
	fetching     map[treaty.Hash]treaty.Nation    // batches being fetched, and from whom
	fetched      chan arrivedBatch                // carries the results of those fetches to batchCollector.take
}

// orderedSeal is a seal in the ledger, with the state of its batch.
type orderedSeal struct {
	id           treaty.Hash
	nation       treaty.Nation
	window       treaty.Window
	digest       treaty.Hash
	root         treaty.Hash // the batch's Merkle root; zero under accords whose seals have none
	count        uint32      // the number of detections that the seal states
	arrived      bool        // the batch has arrived and is stored
	earliest     treaty.Time // the time of the arrived batch's earliest measurement
	searchSeq    uint64      // eventSearches.seq after the batch arrived
	late         bool
	missingSince time.Time     // when the batch was first found missing
	askAfter     time.Duration // when to fetch the batch next, counted from missingSince
	givenUp      bool
}

// matches reports whether b names the same nation and window as the seal.
func (s *orderedSeal) matches(b *treaty.Batch) bool {
	return s.nation == b.Nation && s.window == b.Window
}

// describes reports whether a seal's count and Merkle root are those of its batch. The tally rejects every record that
// cites a detection beyond the count, so such a detection must never be evidence.
func describes(count uint32, root treaty.Hash, b *treaty.Batch) bool {
	return len(b.Detections) == int(count) && (root.IsZero() || root == b.Root())
}

// arrivedBatch is an encoded batch that a peer has pushed, or the result of a fetch.
type arrivedBatch struct {
	from treaty.Nation
	want treaty.Hash // the digest that was requested, or zero for a pushed batch
	raw  []byte
	err  error
}

func newBatchCollector(cfg *Config) *batchCollector {
	return &batchCollector{
		cfg: cfg, seals: map[treaty.Hash]*orderedSeal{}, windows: map[treaty.Window][]*orderedSeal{},
		missing: missingBatches{}, orphans: orphans{}, unresponsive: map[treaty.Nation]bool{},
		fetching: map[treaty.Hash]treaty.Nation{}, fetched: make(chan arrivedBatch, 64),
	}
}

// knows reports whether batchCollector.expect has registered the given seal.
func (c *batchCollector) knows(seal treaty.Hash) bool { return c.seals[seal] != nil }

// expect registers an ordered seal with detections, and delivers its batch if that has already arrived. `late` means
// that the seal was ordered after its window closed, so its batch is not independent evidence.
func (c *batchCollector) expect(r *treaty.Record, late bool) {
	s := &orderedSeal{
		id: r.ID, nation: r.Nation, window: r.Seal.Window, digest: r.Seal.Digest, root: r.Seal.Root,
		count: r.Seal.Count, late: late,
	}
	// A window stays open for longer than SealWait only while the network stands still.
	policy, now := &c.cfg.Net.Accord.Policy, c.cfg.Clock()
	if !late && now.Sub(s.window.End(policy.Window())) > policy.SealWait() {
		c.recoveredAt = now.Add(backlogSilence)
	}
	c.seals[s.id] = s
	c.windows[s.window] = append(c.windows[s.window], s)
	c.missing[s.digest] = append(c.missing[s.digest], s)
	c.findLocally(s)
}

// take checks a revealed batch against its seal, and syncs it to disk before delivering it as evidence.
func (c *batchCollector) take(b arrivedBatch) error {
	delete(c.fetching, b.want)
	if b.err != nil || b.raw == nil {
		return nil
	}
	digest := treaty.HashOf(b.raw)
	if !b.want.IsZero() && digest != b.want {
		c.cfg.Log.Warn("a peer answered with the wrong batch", slog.String("from", string(b.from)))
		return nil
	}
	if len(c.missing[digest]) == 0 {
		// No ordered seal awaits this batch. Unless it is a repeat of a stored one, hold it in case its seal follows.
		if have, err := c.cfg.Store.Has(digest); !have || err != nil {
			c.orphans.keep(b.from, digest, b.raw)
		}
		return nil
	}
	parsed, err := treaty.DecodeBatch(b.raw)
	if err == nil && parsed.Accord != c.cfg.Net.Digest {
		err = fmt.Errorf("%w: the batch belongs to another accord", treaty.ErrMalformed)
	}
	if err == nil {
		err = parsed.CheckRules(c.cfg.Net.Accord.Policy)
	}
	if err != nil {
		for _, s := range c.missing[digest] {
			c.cfg.Log.Error("a sealed batch is malformed: it is not used as evidence",
				slog.String("nation", string(s.nation)), slog.Any("error", err))
			s.givenUp = true
		}
		delete(c.missing, digest)
		return nil
	}
	if !slices.ContainsFunc(c.missing[digest], func(s *orderedSeal) bool { return s.matches(parsed) }) {
		// The seals that wait for this digest do not belong to the batch: their authors have copied the digest. Keep
		// the batch, because the seal of its real author may still be ordered.
		c.orphans.keep(b.from, digest, b.raw)
		c.orphans.noteOwner(digest, parsed)
		c.deliver(digest, parsed)
		return nil
	}
	if _, err := c.cfg.Store.PutRevealed(b.raw); err != nil {
		return fmt.Errorf("store a revealed batch: %w", err)
	}
	c.deliver(digest, parsed)
	return nil
}

// deliver passes b on as evidence for the seal whose nation and window match b. Any other seal with the same digest
// stops waiting for a batch. Such seals can exist because a digest is public before its batch is, so any nation can
// copy the digest.
func (c *batchCollector) deliver(digest treaty.Hash, b *treaty.Batch) {
	for _, s := range c.missing[digest] {
		if !s.matches(b) {
			s.givenUp = true
			c.cfg.Log.Warn("a seal names a batch that is not its own; it is not evidence",
				slog.String("nation", string(s.nation)), slog.Uint64("window", uint64(s.window)),
				slog.String("of", string(b.Nation)), slog.Uint64("of_window", uint64(b.Window)))
			continue
		}
		if !describes(s.count, s.root, b) {
			s.givenUp = true
			c.cfg.Log.Warn("a seal's count or root does not match its batch, so its detections cannot be proved; "+
				"it is not evidence", slog.String("nation", string(s.nation)), slog.Uint64("window", uint64(s.window)))
			continue
		}
		s.arrived, s.earliest = true, earliestMeasurement(b)
		if c.unresponsive[s.nation] {
			delete(c.unresponsive, s.nation)
			c.askAgain(s.nation)
		}
		c.arrived(s, b)
		c.cfg.metrics.revealed.Inc()
	}
	delete(c.missing, digest)
}

// earliestMeasurement returns the time of a batch's earliest measurement, or latestTime if it has only status reports.
func earliestMeasurement(b *treaty.Batch) treaty.Time {
	earliest := latestTime
	for i := range b.Detections {
		if d := &b.Detections[i]; d.Status == nil {
			earliest = min(earliest, d.Time.Value)
		}
	}
	return earliest
}

// findLocally looks for the batch of an ordered seal in the store, and among the batches that arrived before their
// seal. It does not read a batch that is known to belong to another seal. A hostile nation could copy that other seal's
// digest in every window, and reading a batch costs a thousand times as much as processing a seal.
func (c *batchCollector) findLocally(s *orderedSeal) {
	own, err := c.cfg.Store.HasOf(s.nation, s.window, s.digest)
	own = own || err != nil              // after an error, read the batch to find out
	have, _ := c.cfg.Store.Has(s.digest) // after an error, the batch counts as missing and is fetched
	switch {
	case own && have:
		if b, err := c.cfg.Store.Batch(s.digest); err == nil {
			c.deliver(s.digest, b)
		}
	case have || c.orphans.belongsToAnother(s):
		s.givenUp = true
		c.missing.remove(s)
		c.cfg.Log.Warn("a seal names a batch that is not its own; it is not evidence",
			slog.String("nation", string(s.nation)), slog.Uint64("window", uint64(s.window)))
	default:
		if raw := c.orphans.take(s.digest); raw != nil {
			if err := c.take(arrivedBatch{from: s.nation, raw: raw}); err != nil {
				c.cfg.Log.Error("a revealed batch cannot be stored", slog.Any("error", err))
			}
		}
	}
}

// forget drops the seals outside the windows `first` to `last`. The tally has forgotten those seals too.
func (c *batchCollector) forget(first, last treaty.Window) {
	for w, seals := range c.windows {
		if w >= first && w <= last {
			continue
		}
		for _, s := range seals {
			delete(c.seals, s.id)
			c.missing.remove(s)
		}
		delete(c.windows, w)
	}
}

// prune deletes the stored batches of windows before `first`, the oldest window that the tally remembers.
//
// No new incident can cite those batches. A batch that is already cited stays while its incident may still be attested
// or amended (see retainCited), which is at most one horizon plus one attestation deadline longer. One nation's batches
// therefore span at most two horizons plus one deadline, with up to 2 MiB for each window. That is 14 GiB under the
// default policy, whatever the nation cites. Batches with sightings can outlast a short horizon (sightings.retain).
func (c *batchCollector) prune(first treaty.Window) {
	if _, err := c.cfg.Store.Prune(first); err != nil {
		c.cfg.Log.Error("old batches cannot be pruned; they only take up disk", slog.Any("error", err))
	}
}

// completeThrough returns the last window up to which every batch has either arrived or been given up.
func (c *batchCollector) completeThrough() treaty.Window { return c.through }

// batchRef identifies a stored batch and its seal.
type batchRef struct {
	seal, digest treaty.Hash
	late         bool
}

// between returns the batches that have arrived for the windows `first` to `last`.
func (c *batchCollector) between(first, last treaty.Window) (refs []batchRef) {
	for w := first; w <= last; w++ {
		for _, s := range c.windows[w] {
			if s.arrived {
				refs = append(refs, batchRef{s.id, s.digest, s.late})
			}
		}
	}
	return refs
}

// unseen returns the seals of the windows `first` to `last` that the collector does not know, because they were ordered
// before the node started and were not replayed.
func (c *batchCollector) unseen(first, last treaty.Window) (seals []tally.SealView) {
	c.cfg.Tally(func(s *tally.State) { seals = s.SealsBetween(first, last) })
	return slices.DeleteFunc(seals, func(s tally.SealView) bool { return c.knows(s.ID) })
}

// retainCited protects the cited batches from pruning until the given window has fallen behind the horizon.
func (c *batchCollector) retainCited(cites treaty.Cites, until treaty.Window) {
	for _, x := range cites {
		s := c.seals[x.Seal]
		if s == nil {
			continue
		}
		if err := c.cfg.Store.Cite(s.digest, until); err != nil {
			c.cfg.Log.Error("a cited batch may be pruned early", slog.Any("error", err))
		}
	}
}
