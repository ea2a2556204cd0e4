package seedlink

import (
	"context"
	"fmt"

	"truceline/sensorio"
)

// key returns the key under which a station's sequence number is saved: the protocol version and the station's ID.
func (s *Source) key(station string) string { return fmt.Sprintf("%d %s", s.version, station) }

// A resumePoint is the sequence number at which a station's stream resumes.
type resumePoint struct {
	seq    uint64
	known  bool
	stored bool // the record numbered seq was already delivered, so it can be skipped if the server repeats it
}

// resume returns the sequence number at which a station's stream resumes. It takes the first of these that exists:
//   - the number of the last miniSEED record that Read returned;
//   - the number that was saved to disk (see Book);
//   - the number of the first record that could not be stored.
func (s *Source) resume(station string) resumePoint {
	s.mu.Lock()
	defer s.mu.Unlock()
	key := s.key(station)
	if l := s.queues[key]; l != nil {
		return resumePoint{l.last, true, true}
	}
	if seq, ok := s.cfg.Book.get(key); ok {
		return resumePoint{seq, true, true}
	}
	seq, ok := s.firstUnstored[key]
	return resumePoint{seq, ok, false}
}

// trackRecord adds a record to its station's queue of unacknowledged records, and returns its Ack.
func (s *Source) trackRecord(p packet) sensorio.Ack {
	key := s.key(p.station)
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.queues[key]
	if l == nil {
		l = &stationQueue{}
		s.queues[key] = l
	}
	l.last = p.seq
	l.unacked = append(l.unacked, record{seq: p.seq})
	s.inFlight++
	number, round := l.base+len(l.unacked)-1, s.generation
	return func(_ context.Context, err error) error { return s.acknowledge(key, number, round, err) }
}

// acknowledge handles the Ack of one of a station's miniSEED records. It advances the station's saved sequence number
// only as far as all earlier records are stored too.
func (s *Source) acknowledge(key string, number, round int, err error) error {
	s.mu.Lock()
	if round != s.generation {
		s.mu.Unlock()
		return nil // a stale Ack: the record has since been requested again
	}
	if err != nil {
		s.storeErr = fmt.Errorf("a record was not kept, and will be requested again: %w", err)
		s.mu.Unlock()
		return nil
	}
	l := s.queues[key]
	l.unacked[number-l.base].done = true
	n := 0
	for n < len(l.unacked) && l.unacked[n].done {
		n++
	}
	if n == 0 {
		s.mu.Unlock()
		return nil
	}
	safe := l.unacked[n-1].seq
	l.unacked, l.base, s.inFlight = l.unacked[n:], l.base+n, s.inFlight-n
	s.mu.Unlock()
	return s.cfg.Book.set(key, safe)
}

// checkInFlight returns an error if reading must stop: a record could not be stored, or too many are unacknowledged.
func (s *Source) checkInFlight() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.storeErr == nil && s.inFlight >= maxInFlight {
		return fmt.Errorf("%d records are not acknowledged", s.inFlight)
	}
	return s.storeErr
}

// rewindAfterLoss prepares for a new connection. If a miniSEED record could not be stored, it forgets all
// unacknowledged records. Each station then resumes from its saved sequence number, instead of from the last record
// that Read returned, so the server resends the lost record.
func (s *Source) rewindAfterLoss() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.storeErr != nil {
		for key, l := range s.queues {
			if len(l.unacked) > 0 {
				s.firstUnstored[key] = l.unacked[0].seq
			}
		}
		s.queues, s.storeErr, s.inFlight = map[string]*stationQueue{}, nil, 0
		s.generation++
	}
}
