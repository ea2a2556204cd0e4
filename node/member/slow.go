package member

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

const (
	// slowSync is how long a sync of the store may take; slowFor is for how long each must take longer before the disk
	// is called slow.
	slowSync, slowFor = time.Second, 3 * time.Second
	// syncEvery is the pause between two syncs that are measured.
	syncEvery = 2 * time.Second
)

// diskLatency tracks how long the store takes to sync.
type diskLatency struct {
	mu    sync.Mutex
	began time.Time     // of the sync under way; zero for none
	took  time.Duration // the last one
	since time.Time     // when the first of those that took too long began; zero for none
	until time.Time     // when the last of them ended
}

// now is how long a sync takes, and whether the disk is slow: every vote and every entry of the order waits for one.
func (s *diskLatency) now() (took time.Duration, slow bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	took, since, until := s.took, s.since, s.until
	if !s.began.IsZero() {
		now := time.Now()
		under := now.Sub(s.began)
		if took = max(took, under); under >= slowSync {
			until = now
			if since.IsZero() {
				since = s.began
			}
		}
	}
	return took, until.Sub(since) >= slowFor && !since.IsZero()
}

// first is when the first of the syncs that take too long began.
func (s *diskLatency) first() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.since.IsZero() {
		return s.began
	}
	return s.since
}

// measure measures one sync.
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
	took, _ := s.now()
	return fmt.Sprintf("this node's disk is slow: a write takes %s; check its health and its other load",
		took.Round(100*time.Millisecond))
}

// measure syncs the store from time to time.
func (n *Member) measure(ctx context.Context) error {
	for {
		if err := n.disk.measure(func() error { return n.db.LogData(nil, pebble.Sync) }); err != nil {
			return fmt.Errorf("sync the store: %w", err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(syncEvery):
		}
	}
}

// diskSlowsLeader reports whether all wait for this node's disk if it leads, and would not for another's: a quorum without
// it has been quick meanwhile. Where most disks are slow another leader is no quicker.
func (n *Member) diskSlowsLeader() bool {
	_, slow := n.disk.now()
	return slow && n.group.Quick(slowSync, n.disk.first()) >= n.cfg.Net.Q
}

// tellSlow tells the operator when the disk becomes slow, and when it is quick again.
func (n *Member) tellSlow(ctx context.Context) error {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	told := false
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		took, slow := n.disk.now()
		n.metrics.sync.Set(took.Seconds())
		switch {
		case slow && !told:
			n.log.Warn(n.disk.String())
		case told && !slow:
			n.log.Info("this node's disk is fast again", slog.Duration("sync", took))
		}
		told = slow
	}
}
