package thinning

import "truceline/treaty"

// Stream is a Thinner for callers that know all detections in advance, such as the simulator. It reports each result
// with the time at which a node would have produced it.
type Stream struct {
	thinner *Thinner[struct{}]
	now     treaty.Time
}

// NewStream returns a Stream that calls the given function for each detection that is to be sealed.
func NewStream(cfg Config, seal func(at treaty.Time, d *treaty.Detection)) *Stream {
	s := new(Stream)
	s.thinner = New(cfg, Sink[struct{}]{
		Keep:    func(d *treaty.Detection, _ struct{}) { seal(s.now, d) },
		Replace: func(d *treaty.Detection, _ []struct{}) { seal(s.now, d) },
		Drop:    func(struct{}) {},
	})
	return s
}

// Add takes the next detection in the order of arrival. The caller must not change it afterwards.
func (s *Stream) Add(at treaty.Time, d *treaty.Detection) {
	for due := s.thinner.Due(); due != 0 && due <= at; due = s.thinner.Due() {
		s.expire(due)
	}
	s.now = at
	s.thinner.Add(at, d, struct{}{})
}

// Close advances time until all held detections have been decided.
func (s *Stream) Close() {
	for s.thinner.Due() != 0 {
		s.expire(s.thinner.Due())
	}
}

func (s *Stream) expire(at treaty.Time) {
	s.now = at
	s.thinner.Expire(at)
}
