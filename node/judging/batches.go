package judging

import (
	"fmt"
	"log/slog"
	"slices"
	"time"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// batchCollector collects the evidence of all nations. It holds each revealed batch against the seal that the order has
// brought, keeps it on the disk, asks for what is missing, and goes on without what is withheld: so it knows through
// which window all evidence is here. The pipeline's goroutine owns it.
type batchCollector struct {
	cfg     *Config
	arrived func(*orderedSeal, *treaty.Batch) // is told of each batch that is evidence

	seals        map[treaty.Hash]*orderedSeal     // ordered seals with detections within the horizon, by record id
	windows      map[treaty.Window][]*orderedSeal // the same by window
	missing      missingBatches                   // those whose batch is not here yet
	orphans      orphans                          // batches whose seal is not ordered here yet
	through      treaty.Window                    // see completeThrough
	unresponsive map[treaty.Nation]bool           // nations whose last batch had to be waited for in vain
	fetching     map[treaty.Hash]treaty.Nation    // batches being fetched, and from whom
	fetched      chan arrivedBatch                // what came of that, for take
}

// orderedSeal is a seal that the order has brought, and what has become of its batch.
type orderedSeal struct {
	id           treaty.Hash
	nation       treaty.Nation
	window       treaty.Window
	digest       treaty.Hash
	root         treaty.Hash // of the batch's tree; zero under accords whose seals have none
	arrived      bool        // its batch is here
	late         bool
	missingSince time.Time     // when we first missed the batch
	askAfter     time.Duration // how long after that it is asked for next
	givenUp      bool
}

// matches reports whether a batch is the one of this seal's nation and window.
func (s *orderedSeal) matches(b *treaty.Batch) bool {
	return s.nation == b.Nation && s.window == b.Window
}

// arrivedBatch is what a peer has revealed, or answered.
type arrivedBatch struct {
	from treaty.Nation
	want treaty.Hash // digest asked for, zero when it was pushed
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

// knows reports whether a seal was expected before.
func (c *batchCollector) knows(seal treaty.Hash) bool { return c.seals[seal] != nil }

// expect takes an ordered seal with detections in, and its batch if that is here. late: it is not independent evidence.
func (c *batchCollector) expect(r *treaty.Record, late bool) {
	s := &orderedSeal{
		id: r.ID, nation: r.Nation, window: r.Seal.Window, digest: r.Seal.Digest, root: r.Seal.Root,
		late: late,
	}
	c.seals[s.id] = s
	c.windows[s.window] = append(c.windows[s.window], s)
	c.missing[s.digest] = append(c.missing[s.digest], s)
	c.find(s)
}

// take checks a revealed batch against its seal and keeps it, synced, before anything is concluded from it.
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
		// Its seal is not ordered here yet, or it never was, or the batch is here: an honest nation shows it again.
		if have, err := c.cfg.Store.Has(digest); !have || err != nil {
			c.orphans.keep(b.from, digest, b.raw)
		}
		return nil
	}
	parsed, err := treaty.DecodeBatch(b.raw)
	if err == nil && parsed.Accord != c.cfg.Net.Digest {
		err = fmt.Errorf("%w: a batch under another accord", treaty.ErrMalformed)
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
		// Somebody sealed another nation's digest, or a batch of nobody. Whose it is may have its own seal still on the
		// way.
		c.orphans.keep(b.from, digest, b.raw)
		c.orphans.noteOwner(digest, parsed)
		c.use(digest, parsed)
		return nil
	}
	if _, err := c.cfg.Store.PutRevealed(b.raw); err != nil {
		return fmt.Errorf("keep a revealed batch: %w", err)
	}
	c.use(digest, parsed)
	return nil
}

// use uses a batch under the seal of the nation and window that it names. A digest is public before its batch is, so
// anybody can seal it; but the bytes say whose it is, and whatever other seals name it can never be evidence.
func (c *batchCollector) use(digest treaty.Hash, b *treaty.Batch) {
	for _, s := range c.missing[digest] {
		if !s.matches(b) {
			s.givenUp = true
			c.cfg.Log.Warn("a seal names a batch that is not its own; it is not evidence",
				slog.String("nation", string(s.nation)), slog.Uint64("window", uint64(s.window)),
				slog.String("of", string(b.Nation)), slog.Uint64("of_window", uint64(b.Window)))
			continue
		}
		if !s.root.IsZero() && s.root != b.Root() {
			s.givenUp = true
			c.cfg.Log.Warn("a seal's root does not match its batch, so no detection of it can be proved; "+
				"it is not evidence", slog.String("nation", string(s.nation)), slog.Uint64("window", uint64(s.window)))
			continue
		}
		s.arrived = true
		if c.unresponsive[s.nation] {
			delete(c.unresponsive, s.nation)
			c.askAgain(s.nation)
		}
		c.arrived(s, b)
		c.cfg.metrics.revealed.Inc()
	}
	delete(c.missing, digest)
}

// find looks for the batch of an ordered seal among what is here. One that is known to be another's is not read for
// it: anybody can seal its digest, in window after window, and reading costs a thousand times what a seal does.
func (c *batchCollector) find(s *orderedSeal) {
	own, err := c.cfg.Store.HasOf(s.nation, s.window, s.digest)
	own = own || err != nil              // reading it will tell
	have, _ := c.cfg.Store.Has(s.digest) // what cannot be read is asked for
	switch {
	case own && have:
		if b, err := c.cfg.Store.Batch(s.digest); err == nil {
			c.use(s.digest, b)
		}
	case have || c.orphans.belongsToAnother(s):
		s.givenUp = true
		c.missing.remove(s)
		c.cfg.Log.Warn("a seal names a batch that is not its own; it is not evidence",
			slog.String("nation", string(s.nation)), slog.Uint64("window", uint64(s.window)))
	default:
		if raw := c.orphans.take(s.digest); raw != nil {
			if err := c.take(arrivedBatch{from: s.nation, raw: raw}); err != nil {
				c.cfg.Log.Error("a batch cannot be kept", slog.Any("error", err))
			}
		}
	}
}

// forget drops the seals of windows before the first and behind the last that the tally remembers.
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

// prune takes the batches of windows before the first that the tally remembers from the disk.
//
// What no incident can cite any more is not evidence: the tally forgets the seals by the same horizon. What an incident
// cites stays while its case may go on (keep), at most one horizon and one deadline longer. So one nation's batches
// take at most (2 horizons + deadline) / window times 2 MiB of the disk, 14 GiB by the default policy, whatever it
// cites.
func (c *batchCollector) prune(first treaty.Window) {
	if _, err := c.cfg.Store.Prune(first); err != nil {
		c.cfg.Log.Error("old batches cannot be pruned; they only take up disk", slog.Any("error", err))
	}
}

// completeThrough is the last window of which, as of all before it, every batch is here or given up.
func (c *batchCollector) completeThrough() treaty.Window { return c.through }

// batchRef is a batch on the disk.
type batchRef struct {
	seal, digest treaty.Hash
	late         bool
}

// between is what has arrived of the windows from first to last.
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

// unseen returns the seals of the windows from first to last that were ordered before the start, and not replayed.
func (c *batchCollector) unseen(first, last treaty.Window) (seals []tally.SealView) {
	c.cfg.Tally(func(s *tally.State) { seals = s.SealsBetween(first, last) })
	return slices.DeleteFunc(seals, func(s tally.SealView) bool { return c.knows(s.ID) })
}

// keep keeps the cited batches on the disk until a window is beyond the horizon.
func (c *batchCollector) keep(cites treaty.Cites, until treaty.Window) {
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
