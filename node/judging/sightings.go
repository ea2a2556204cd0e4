package judging

import (
	"log/slog"
	"slices"
	"sync"
	"time"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/treaty"
)

// Fire may be an intruder's long after the sensors saw him come over the line. A search sees only minutes of evidence,
// so a breach is assessed again with the earlier sightings of people and vehicles. They are cached here, and read from
// the disk where the cache does not reach: a node that has restarted, or that judges an old shot, has the same
// sightings as one that judged it at once.

const (
	// keepSightings is how long sightings stay in the cache. It also covers a shot that is found some minutes late.
	keepSightings = attribution.SightingLookback + 15*time.Minute
	// oldestSightings bounds how far back they are read, whatever the horizon.
	oldestSightings = 2 * time.Hour
	// holdOldSightings is the ledger time for which older ones stay once they were read: late shots come in runs.
	holdOldSightings = 5 * time.Minute
)

// sightings holds the sightings of people and vehicles, within the same share for each nation as the evidence of a
// search. The pipeline's goroutine calls add and forget, and that of the jobs calls recall.
type sightings struct {
	cfg *Config

	mu        sync.Mutex
	window    *evidenceWindow
	complete  treaty.Time // from then on the cache has all sightings that are on the disk
	final     treaty.Time // ledger time
	heldUntil treaty.Time // nothing is forgotten before that ledger time
}

func newSightings(cfg *Config) *sightings {
	s := &sightings{cfg: cfg, window: newEvidenceWindow(cfg.Net), complete: latestTime}
	s.window.only = attribution.OnGround
	return s
}

// add keeps the sightings of a revealed batch.
func (s *sightings) add(seal treaty.Hash, b *treaty.Batch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.window.add(seal, b, false)
}

// forget drops what is too old at a final ledger time.
func (s *sightings) forget(final treaty.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.final = final
	if final >= s.heldUntil {
		s.window.forget(final.Add(-keepSightings))
		s.complete = max(s.complete, s.window.since)
	}
}

// recall returns the sightings that may bear on an event. It may read the disk for seconds.
func (s *sightings) recall(e *attribution.Event) (c attribution.Context) {
	from := e.Time.Add(-attribution.SightingLookback)
	c.SightingsMissing = !s.load(e.Time)
	s.mu.Lock()
	defer s.mu.Unlock()
	bears := func(x *attribution.Evidence, until treaty.Time) bool {
		d := x.Detection
		at := d.Pose.Position
		if d.Location != nil {
			at = d.Location.Position
		}
		return d.Time.Value >= from && d.Time.Value <= until && isNear(at, e.Position, 1)
	}
	for _, share := range s.window.shares {
		for i := range share {
			if bears(&share[i].Evidence, e.Time) {
				c.Sightings = append(c.Sightings, share[i].Evidence)
			}
		}
	}
	c.Omitted = slices.DeleteFunc(s.window.allOmitted(), func(x attribution.Evidence) bool {
		return !bears(&x, e.Time.Add(shareSpan))
	})
	return c
}

// load completes the cache for an event at t, and reports whether all sightings that it needs are still known.
func (s *sightings) load(t treaty.Time) (known bool) {
	policy := s.cfg.Net.Accord.Policy
	depth := min(policy.Horizon(), oldestSightings)
	s.mu.Lock()
	oldest, until := s.final.Add(-depth), s.complete
	// An accord with a horizon of minutes keeps no evidence for the whole lookback, and must still find breaches.
	if t.Add(-min(attribution.SightingLookback, depth/2)) < oldest {
		s.mu.Unlock()
		return false
	}
	from := max(0, oldest, t.Add(-attribution.SightingLookback-maxAheadOfWindow))
	if from < s.final.Add(-keepSightings) {
		s.heldUntil = s.final.Add(holdOldSightings)
	}
	s.window.since, s.complete = min(s.window.since, from), min(until, from)
	s.mu.Unlock()
	if from >= until {
		return true
	}
	var seals []tally.SealView
	s.cfg.Tally(func(state *tally.State) {
		seals = state.SealsBetween(treaty.WindowOf(from, policy.Window()), treaty.WindowOf(until, policy.Window()))
	})
	for _, seal := range seals {
		b, err := s.cfg.sealedBatch(seal)
		if err != nil {
			s.cfg.Log.Error("earlier sightings cannot be read: run truceline node fsck", slog.Any("error", err))
			s.mu.Lock()
			s.complete = max(s.complete, until)
			s.mu.Unlock()
			return false
		}
		if b != nil {
			s.add(seal.ID, b)
		}
	}
	return true
}

// isNear reports whether two places may be within so many times 20 km of each other, up to 70 degrees of latitude.
// Attribution decides what is near; this bound only saves work.
func isNear(a, b treaty.Position, times int64) bool {
	lat, lon := a.LatE7-b.LatE7, a.LonE7-b.LonE7
	return max(lat, -lat) <= times*2_000_000 && max(lon, -lon) <= times*6_000_000
}
