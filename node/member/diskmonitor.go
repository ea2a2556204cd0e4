package member

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/internal/kv"
)

const (
	// The disk counts as slow once every sync has taken at least slowSync for a period of slowFor.
	slowSync, slowFor = time.Second, 3 * time.Second
	// probeInterval is the pause between two measured syncs.
	probeInterval = 2 * time.Second
)

// diskLatency tracks how long the store takes to sync.
type diskLatency struct {
	mu    sync.Mutex
	began time.Time     // the start of the sync in progress, or zero
	took  time.Duration // the duration of the last sync
	since time.Time     // the start of the current series of slow syncs, or zero
	until time.Time     // the end of the last sync
}

// current returns the sync latency, and reports whether the disk is slow. Every vote and Raft entry waits for a sync.
func (s *diskLatency) current() (took time.Duration, slow bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	took, since, until := s.took, s.since, s.until
	if !s.began.IsZero() {
		now := time.Now()
		elapsed := now.Sub(s.began)
		took = max(took, elapsed)
		if elapsed >= slowSync {
			until = now
			if since.IsZero() {
				since = s.began
			}
		}
	}
	return took, until.Sub(since) >= slowFor && !since.IsZero()
}

// slowSince returns the start of the current series of slow syncs.
func (s *diskLatency) slowSince() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.since.IsZero() {
		return s.began
	}
	return s.since
}

// measure calls write, and records its duration.
func (s *diskLatency) measure(write func() error) error {
	s.mu.Lock()
	s.began = time.Now()
	s.mu.Unlock()
	err := write()
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	s.took = now.Sub(s.began)
	switch {
	case s.took < slowSync:
		s.since = time.Time{}
	case s.since.IsZero():
		s.since = s.began
	}
	s.until = now
	s.began = time.Time{}
	return err
}

func (s *diskLatency) String() string {
	took, _ := s.current()
	return fmt.Sprintf("this node's disk is slow: a write takes %s; check its health and its other load",
		took.Round(100*time.Millisecond))
}

// diskMonitor detects a slow disk by timing syncs of the store, and reports it.
type diskMonitor struct {
	db     kv.DB
	quorum int
	// fastPeers counts the Raft followers whose last acknowledgement of entries came after the given time, and took
	// less than the given limit.
	fastPeers   func(limit time.Duration, since time.Time) int
	syncSeconds prometheus.Gauge
	log         *slog.Logger

	latency diskLatency
}

// probe measures a sync of the store at regular intervals, until ctx ends.
func (d *diskMonitor) probe(ctx context.Context) error {
	for {
		if err := d.latency.measure(func() error { return d.db.LogData(nil, kv.Sync) }); err != nil {
			return fmt.Errorf("sync the store: %w", err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(probeInterval):
		}
	}
}

// slowsLeader reports whether this node's disk is slow while a quorum of other nodes has been fast. Only then does
// another leader help: if most disks are slow, so is every leader.
func (d *diskMonitor) slowsLeader() bool {
	_, slow := d.latency.current()
	return slow && d.fastPeers(slowSync, d.latency.slowSince()) >= d.quorum
}

// report exports the sync latency, and logs when the disk becomes slow or recovers.
func (d *diskMonitor) report(ctx context.Context) error {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	reported := false
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		took, slow := d.latency.current()
		d.syncSeconds.Set(took.Seconds())
		switch {
		case slow && !reported:
			d.log.Warn(d.latency.String())
		case reported && !slow:
			d.log.Info("this node's disk is fast again", slog.Duration("sync", took))
		}
		reported = slow
	}
}
