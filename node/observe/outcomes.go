package observe

import (
	"encoding/binary"
	"fmt"
	"maps"

	"github.com/cockroachdb/pebble/v2"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Outcomes returns the number of indexed verdicts for each outcome.
func (s *Server) Outcomes() map[treaty.Finding]int { return maps.Clone(*s.outcomes.Load()) }

// countOutcome counts a verdict in the batch that indexes it. The counts are stored so that a start reads no verdict.
func (s *Server) countOutcome(b *pebble.Batch, outcome treaty.Finding) error {
	n, err := s.readOutcome(b, outcome)
	if err != nil {
		return err
	}
	return b.Set(s.key(kindOutcome, []byte{byte(outcome)}), be64(n+1), nil)
}

func (s *Server) readOutcome(db pebble.Reader, outcome treaty.Finding) (uint64, error) {
	v, err := kv.Get(db, s.key(kindOutcome, []byte{byte(outcome)}))
	if err != nil || v == nil {
		return 0, err
	}
	if len(v) != 8 {
		return 0, fmt.Errorf("the observers' index has a count of %d bytes: run truceline node fsck", len(v))
	}
	return binary.BigEndian.Uint64(v), nil
}

// loadOutcomes reads the stored counts for Outcomes.
func (s *Server) loadOutcomes() error {
	counts := map[treaty.Finding]int{}
	for _, outcome := range []treaty.Finding{treaty.Breach, treaty.NoBreach, treaty.Inconclusive} {
		n, err := s.readOutcome(s.cfg.DB, outcome)
		if err != nil {
			return err
		}
		counts[outcome] = int(n)
	}
	s.outcomes.Store(&counts)
	return nil
}
