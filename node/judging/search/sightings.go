package search

import (
	"slices"
	"time"

	"truceline/attribution"
	"truceline/treaty"
)

// KeepSightings is how long sightings of people and vehicles are retained. It includes a margin for shots that are
// found some minutes late.
const KeepSightings = attribution.SightingLookback + 15*time.Minute

// Sightings holds the sightings of people and vehicles, with the same quota for each nation as a Store. They are kept
// longer than other evidence, because an intruder may fire long after crossing the line. A Sightings is not safe for
// concurrent use.
type Sightings struct{ buffer *buffer }

// NewSightings returns an empty set.
func NewSightings(net *treaty.Network) *Sightings {
	w := newEvidenceBuffer(net)
	w.filter = attribution.OnGround
	return &Sightings{w}
}

// Add stores the sightings in a batch, unless they are older than the retention period.
func (s *Sightings) Add(b Batch) {
	b.Independent = false
	s.buffer.add(b)
}

// Has reports whether the set holds a sighting from the batch.
func (s *Sightings) Has(b *treaty.Batch) bool {
	fromBatch := func(d countedDetection) bool { return d.window == b.Window }
	return slices.ContainsFunc(b.Detections, func(d treaty.Detection) bool {
		return attribution.OnGround(&d) && slices.ContainsFunc(s.buffer.shares[s.buffer.keyOf(b, &d)], fromBatch)
	})
}

// Forget drops the sightings that have expired at the given final ledger time, and returns the start of the period that
// is retained.
func (s *Sightings) Forget(final treaty.Time) (since treaty.Time) {
	s.buffer.forget(final.Add(-KeepSightings))
	return s.buffer.since
}

// KeepFrom extends the retained period back to t until the next Forget, so that Add accepts older sightings again.
func (s *Sightings) KeepFrom(t treaty.Time) { s.buffer.since = min(s.buffer.since, t) }

// Before returns the sightings that precede e and are near enough to affect its assessment.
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
	for _, share := range s.buffer.shares { // map order is harmless: the judge sorts its evidence
		for i := range share {
			if bears(&share[i].Evidence, e.Time) {
				c.Sightings = append(c.Sightings, share[i].Evidence)
			}
		}
	}
	c.Omitted = slices.DeleteFunc(s.buffer.allOmitted(), func(x attribution.Evidence) bool {
		return !bears(&x, e.Time.Add(shareSpan))
	})
	return c
}

// isNear is a cheap prefilter that returns true for any two positions within 20 km of each other, at latitudes up to 70
// degrees. Package attribution applies the exact distances.
func isNear(a, b treaty.Position) bool {
	lat, lon := a.LatE7-b.LatE7, a.LonE7-b.LonE7
	return max(lat, -lat) <= 2_000_000 && max(lon, -lon) <= 6_000_000
}
