package judging

import (
	"log/slog"
	"slices"
	"sync"
	"time"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// A search sees only minutes of evidence, so each breach is assessed again with the earlier sightings of people and
// vehicles. This file caches them, and reads older ones from disk. Thus a node that has restarted, or that judges an
// old shot, uses the same sightings as one that judged the shot at once.

const (
	// oldestSightings bounds the age of the sightings that are read from disk, however long the horizon is.
	oldestSightings = 2 * time.Hour
	// sightingsAfterOutage bounds how much further back they are read while the horizon stands still.
	sightingsAfterOutage = 24 * time.Hour
	// holdOldSightings is how long, in ledger time, sightings that were read from disk stay cached. Old shots tend to
	// be judged in groups, which need the same sightings.
	holdOldSightings = 5 * time.Minute
)

// sightings caches the sightings of people and vehicles. It is safe for concurrent use.
type sightings struct {
	cfg *Config

	recalling sync.Mutex // held during a load from disk, so that no caller sees a partly filled cache

	mu        sync.Mutex
	cache     *search.Sightings
	complete  treaty.Time // the cache has all stored sightings from this time on
	final     treaty.Time // the final ledger time at the last call of sightings.forget
	heldUntil treaty.Time // no sighting is evicted before this ledger time
}

func newSightings(cfg *Config) *sightings {
	return &sightings{cfg: cfg, cache: search.NewSightings(cfg.Net), complete: latestTime}
}

// add keeps the sightings of a revealed batch.
func (s *sightings) add(b search.Batch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cache.Add(b)
}

// retain keeps a batch with sightings on disk for search.KeepSightings, even if the horizon is shorter. A restarted
// node would otherwise forget an intruder.
func (s *sightings) retain(digest treaty.Hash, b *treaty.Batch) {
	policy := s.cfg.Net.Accord.Policy
	longer := search.KeepSightings - policy.Horizon()
	isSighting := func(d treaty.Detection) bool { return attribution.OnGround(&d) }
	if longer <= 0 || !slices.ContainsFunc(b.Detections, isSighting) {
		return
	}
	if err := s.cfg.Store.Cite(digest, b.Window+treaty.Window(longer/policy.Window())+1); err != nil {
		s.cfg.Log.Error("sightings cannot be protected from pruning", slog.Any("error", err))
	}
}

// forget evicts the sightings that have expired at the given final ledger time.
func (s *sightings) forget(final treaty.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.final = final
	if final >= s.heldUntil {
		s.complete = max(s.complete, s.cache.Forget(final))
	}
}

// Sightings returns the sightings of people and vehicles that may bear on an event. It may read the disk for seconds.
func (p *Pipeline) Sightings(e *attribution.Event) attribution.Context {
	return p.finder.sightings.recall(e)
}

func (s *sightings) recall(e *attribution.Event) attribution.Context {
	s.recalling.Lock()
	defer s.recalling.Unlock()
	known := s.load(e.Time)
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.cache.Before(e)
	c.SightingsMissing = !known
	return c
}

// load reads from disk the sightings that an event at t needs and the cache lacks. It returns false if some of them
// have been pruned or cannot be read.
func (s *sightings) load(t treaty.Time) (known bool) {
	depth := min(max(s.cfg.Net.Accord.Policy.Horizon(), search.KeepSightings), oldestSightings)
	now := s.cfg.Ledger.TentativeLedgerTime()
	depth += min(now.Sub(s.cfg.expiredBefore(now))-s.cfg.Net.Accord.Policy.Horizon(), sightingsAfterOutage)
	s.mu.Lock()
	oldest, until := s.final.Add(-depth), s.complete
	if t.Add(-attribution.SightingLookback) < oldest {
		s.mu.Unlock()
		return false
	}
	from := max(0, oldest, t.Add(-attribution.SightingLookback-search.MaxAhead))
	if from < s.final.Add(-search.KeepSightings) {
		s.heldUntil = s.final.Add(holdOldSightings)
	}
	s.cache.KeepFrom(from)
	s.complete = min(until, from)
	s.mu.Unlock()
	if from >= until {
		return true
	}
	length := s.cfg.Net.Accord.Policy.Window()
	if err := s.read(treaty.WindowOf(from, length), treaty.WindowOf(until, length)); err != nil {
		s.cfg.Log.Error("earlier sightings cannot be read: run truceline node fsck", slog.Any("error", err))
		s.mu.Lock()
		s.complete = max(s.complete, until)
		s.mu.Unlock()
		return false
	}
	return true
}

// read adds the stored sightings of the windows `first` to `last` to the cache.
func (s *sightings) read(first, last treaty.Window) error {
	var seals []tally.SealView
	s.cfg.Tally(func(state *tally.State) { seals = state.SealsBetween(first, last) })
	for _, seal := range seals {
		b, err := s.cfg.sealedBatch(seal)
		if err != nil {
			return err
		}
		if b != nil {
			s.add(search.Batch{Batch: b, Seal: seal.ID})
		}
	}
	// The tally has forgotten the seals beyond the horizon. Nothing can cite those batches any more, so a batch's
	// digest can stand in for the id of its seal.
	forgotten := min(last, s.cfg.horizon(s.cfg.Ledger.TentativeLedgerTime()))
	return s.cfg.Store.EachRevealed(first, forgotten, func(digest treaty.Hash, b *treaty.Batch) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if !s.cache.Has(b) {
			s.cache.Add(search.Batch{Batch: b, Seal: digest})
		}
	})
}
