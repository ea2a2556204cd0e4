package judge

import (
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// A radar extrapolates a distant gun's position and firing time from a few seconds of track, and can be off by more
// than its stated error. Different radars' tracks of one projectile then form two events.

// sameRound returns the higher-scoring events that may be the same shot as e. It returns nil unless e was located from
// radar tracks. Two events are different shots if one radar has a separate track for each.
func (q *examination) sameRound(e *event.Event) (twins []event.Event) {
	if !locatedByTracks(e) {
		return nil
	}
	for _, o := range q.blasts() {
		surer := o.Score > e.Score || o.Score == e.Score && o.Time < e.Time
		window := sameshot.RoundWindow + time.Duration(int64(3*max(e.TimeSigma, o.TimeSigma)))
		if surer && o.Act == 0 && !o.Impact && event.Within(o.Time, e.Time, window) &&
			event.Match(e.Members, treaty.NewCites(o.Members)) < sameshot.MinOverlap &&
			groundDistanceM(o.Position, e.Position) <= sameshot.PlaceRadius(varianceM2(e)+varianceM2(&o)) &&
			!q.trackedBoth(e, &o) {
			twins = append(twins, o)
		}
	}
	return twins
}

// locatedByTracks reports whether e was located from radar tracks, and not from sound.
func locatedByTracks(e *event.Event) bool {
	return slices.ContainsFunc(e.Members, func(r treaty.Ref) bool { return slices.Contains(e.Tracks, r) })
}

// varianceM2 returns the sum of the east and north variances of an event's position.
func varianceM2(e *event.Event) float64 {
	c := e.PlaceCovariance()
	return float64(c.EE+c.NN) / 1e6
}

// trackedBoth reports whether one radar has a separate track for each of the two events.
func (q *examination) trackedBoth(a, b *event.Event) bool {
	var ofA, ofB []*event.Evidence
	for _, x := range q.scene.Sounds.Lookup(slices.Concat(a.Members, b.Tracks)) {
		switch {
		case x.Detection.Trajectory == nil:
		case slices.Contains(a.Members, x.Ref):
			ofA = append(ofA, x)
		case slices.Contains(b.Tracks, x.Ref):
			ofB = append(ofB, x)
		}
	}
	return slices.ContainsFunc(ofA, func(x *event.Evidence) bool {
		return slices.ContainsFunc(ofB, func(y *event.Evidence) bool {
			return x.Nation == y.Nation && x.Detection.Sensor == y.Detection.Sensor
		})
	})
}
