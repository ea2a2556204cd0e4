package sound

import (
	"slices"

	"truceline/attribution/sight"
	"truceline/treaty"
)

// Track is the flight of a shot's projectile as one radar observed it.
type Track struct {
	Nation treaty.Nation
	// Landing is the predicted point of impact, and Sigma its standard deviation in metres.
	Landing treaty.Position
	Sigma   float64
	// LandsAt is the predicted time of impact. It is 0 if no ballistic trajectory fits the radar's measurements.
	// Landing is then the radar's own estimate.
	LandsAt treaty.Time
}

// trackOf converts the measurement w to a Track. ok is true only if three conditions hold: w predicts a point of
// impact; w was sealed before it could have been copied (Evidence.Independent); and w comes from a weapon-locating
// radar or has a fitted ballistic trajectory.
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

// Tracks returns the radar tracks of projectiles that were launched at the shot's place and time.
func (o *Shot) Tracks() (tracks []Track) {
	for _, w := range o.s.agreeingSights(&o.found.modes[0], false) {
		if t, ok := o.s.trackOf(&w); ok {
			tracks = append(tracks, t)
		}
	}
	return tracks
}

// Trace records that a radar tracked the shot's projectile to an impact that microphones heard, which proves outgoing
// fire.
func (o *Shot) Trace() { o.traced = true }

// Traced locates the shot r.Base again from the radar tracks of the run's nations, and returns nil if that fails. The
// callback `landed` must report whether microphones heard a track's impact, and only such tracks count. One nation's
// radar then suffices, because the sound of the impact rules out a false track.
func (q *Review) Traced(r Run, landed func(Track) bool) *Shot {
	s := q.sceneOf(r.Keep, []gated{})
	s.query.goal = leaveOutRun
	place := &r.Base.Places[0]
	at := s.frame.Local(place.Position)
	f := s.startAt(at[0], at[1], &sight.Line{T: s.seconds(place.Time)})
	agreeing := s.agreeingSights(&mode{state: f.state, cov: place.Cov}, false)
	f.sights = slices.DeleteFunc(agreeing, func(w sight.Line) bool {
		t, ok := s.trackOf(&w)
		return !ok || !landed(t)
	})
	if len(f.sights) == 0 || !s.converge(&f) {
		return nil
	}
	const witnesses = 2 // the radar, and the microphones that heard the impact
	o := s.shot(&found{
		fit: f, score: float64(witnesses * s.p.NationCap), cluster: &cluster{},
		modes: []mode{{weight: 1, state: f.state, cov: f.cov}},
	})
	o.Trace()
	return o
}
