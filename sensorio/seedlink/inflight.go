package seedlink

import (
	"context"
	"fmt"

	"truceline/sensorio"
)

// key is a station's name in the book.
func (s *Source) key(station string) string { return fmt.Sprintf("%d %s", s.version, station) }

// place is where a station's stream goes on.
type place struct {
	seq   uint64
	known bool
	safe  bool // the record seq itself need not come again
}

// resume is behind what was handed out, or before that, behind what the book says.
func (s *Source) resume(station string) place {
	s.mu.Lock()
	defer s.mu.Unlock()
	key := s.key(station)
	if l := s.lines[key]; l != nil {
		return place{l.last, true, true}
	}
	if seq, ok := s.cfg.Book.get(key); ok {
		return place{seq, true, true}
	}
	seq, ok := s.again[key]
	return place{seq, ok, false}
}

// hand notes that a record is handed out, and is how it is acknowledged.
func (s *Source) hand(p packet) sensorio.Ack {
	key := s.key(p.station)
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.lines[key]
	if l == nil {
		l = &line{}
		s.lines[key] = l
	}
	l.last = p.seq
	l.flight = append(l.flight, record{seq: p.seq})
	s.flying++
	number, round := l.base+len(l.flight)-1, s.round
	return func(_ context.Context, err error) error { return s.landed(key, number, round, err) }
}

// landed takes an acknowledgement. The book moves over what is safe without a hole.
func (s *Source) landed(key string, number, round int, err error) error {
	s.mu.Lock()
	if round != s.round {
		s.mu.Unlock()
		return nil // it was asked for again since
	}
	if err != nil {
		s.lost = fmt.Errorf("a record was not kept and is to be sent again: %w", err)
		s.mu.Unlock()
		return nil
	}
	l := s.lines[key]
	l.flight[number-l.base].done = true
	n := 0
	for n < len(l.flight) && l.flight[n].done {
		n++
	}
	if n == 0 {
		s.mu.Unlock()
		return nil
	}
	safe := l.flight[n-1].seq
	l.flight, l.base, s.flying = l.flight[n:], l.base+n, s.flying-n
	s.mu.Unlock()
	return s.cfg.Book.set(key, safe)
}

// waiting says why no more may be read: a record was not kept, or too many are in flight.
func (s *Source) waiting() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lost == nil && s.flying >= maxFlight {
		return fmt.Errorf("%d records are not acknowledged", s.flying)
	}
	return s.lost
}

// forget begins a connection: where a record was not kept, with what the book says, else with what was handed out.
func (s *Source) forget() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lost != nil {
		for key, l := range s.lines {
			if len(l.flight) > 0 {
				s.again[key] = l.flight[0].seq
			}
		}
		s.lines, s.lost, s.flying = map[string]*line{}, nil, 0
		s.round++
	}
}
