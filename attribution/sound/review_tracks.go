package sound

import (
	"slices"

	"truceline/attribution/sight"
	"truceline/treaty"
)

// Track is a shot's round as one radar followed it.
type Track struct {
	Nation treaty.Nation
	// Landing is where it leads, and Sigma the error of that in metres.
	Landing treaty.Position
	Sigma   float64
	// LandsAt is when; 0 if the plots give no flight, and Landing is the radar's own estimate.
	LandsAt treaty.Time
}

// trackOf returns the track of a sight line, if that is a weapon radar's or a free flight, and was sealed in time.
func (s *scene) trackOf(w *sight.Line) (t Track, ok bool) {
	e := s.ev[w.Evidence]
	at, sigma, known := w.Lands()
	if !known || !e.Independent || w.Flight == nil && e.Detection.Modality != treaty.ModalityWeaponRadar {
		return t, false
	}
	t = Track{Nation: e.Nation, Landing: s.frame.Position(at), Sigma: sigma}
	if w.Flight != nil {
		t.LandsAt = w.Flight.LandsAt()
	}
	return t, true
}

// Tracks returns the tracks that begin at the shot.
func (o *Shot) Tracks() (tracks []Track) {
	for _, w := range o.s.agreeing(&o.found.modes[0], false) {
		if t, ok := o.s.trackOf(&w); ok {
			tracks = append(tracks, t)
		}
	}
	return tracks
}

// Trace records that the shot's round was followed to a landing that was heard, which proves outgoing fire.
func (o *Shot) Trace() { o.traced = true }

// Traced returns the doubted shot as the radars of some nations alone show it, or nil. It takes only the tracks for
// which landed is true. The landing then does what a second nation does in Find: it rules out a sensor's error.
func (q *Review) Traced(keep []bool, landed func(Track) bool) *Shot {
	s := q.sceneOf(keep, []gated{})
	s.someLeftOut = true
	place := &q.Doubted.Places[0]
	at := s.frame.Local(place.Position)
	f := s.startAt(at[0], at[1], &sight.Line{T: s.seconds(place.Time)})
	f.sights = slices.DeleteFunc(s.agreeing(&mode{v: f.v, cov: place.Cov}, false), func(w sight.Line) bool {
		t, ok := s.trackOf(&w)
		return !ok || !landed(t)
	})
	if len(f.sights) == 0 || !s.settle(&f) {
		return nil
	}
	const witnesses = 2 // a radar and the microphones
	o := s.shot(&found{
		fit: f, score: float64(witnesses * s.p.NationCap), cluster: &cluster{}, modes: []mode{{weight: 1, v: f.v, cov: f.cov}},
	})
	o.Trace()
	return o
}
