package search

import (
	"slices"
	"time"

	"truceline/attribution"
	"truceline/treaty"
)

// KeepSightings is how long sightings are needed. It also covers a shot that is found some minutes late.
const KeepSightings = attribution.SightingLookback + 15*time.Minute

// Sightings holds the sightings of people and vehicles, within the same share for each nation as a Store. Fire may be
// an intruder's long after the sensors saw him come over the line. It is not safe for concurrent use.
type Sightings struct{ window *window }

// NewSightings returns an empty set.
func NewSightings(net *treaty.Network) *Sightings {
	w := newWindow(net)
	w.only = attribution.OnGround
	return &Sightings{w}
}

// Add keeps the sightings of a batch, unless they are forgotten already.
func (s *Sightings) Add(b Batch) {
	b.Independent = false
	s.window.add(b)
}

// Forget drops what is too old at a final ledger time, and returns from when on sightings are kept.
func (s *Sightings) Forget(final treaty.Time) (since treaty.Time) {
	s.window.forget(final.Add(-KeepSightings))
	return s.window.since
}

// KeepFrom lets Add take older sightings again, until the next Forget.
func (s *Sightings) KeepFrom(t treaty.Time) { s.window.since = min(s.window.since, t) }

// Before returns the sightings that may bear on an event.
func (s *Sightings) Before(e *attribution.Event) (c attribution.Context) {
	from := e.Time.Add(-attribution.SightingLookback)
	bears := func(x *attribution.Evidence, until treaty.Time) bool {
		d := x.Detection
		at := d.Pose.Position
		if d.Location != nil {
			at = d.Location.Position
		}
		return d.Time.Value >= from && d.Time.Value <= until && isNear(at, e.Position)
	}
	for _, share := range s.window.shares { // the judge sorts its evidence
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

// isNear reports whether two places may be within 20 km of each other, up to 70 degrees of latitude. Attribution decides
// what is near; this bound only saves work.
func isNear(a, b treaty.Position) bool {
	lat, lon := a.LatE7-b.LatE7, a.LonE7-b.LonE7
	return max(lat, -lat) <= 2_000_000 && max(lon, -lon) <= 6_000_000
}
