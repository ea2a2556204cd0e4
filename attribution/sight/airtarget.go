package sight

import (
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

const (
	// The target of a shot must be detected at most targetAfter later than the shot. A lost track is extrapolated for
	// up to droneLost if it is a drone's, and missileLost if it is a missile's. The extrapolation follows the course
	// that the track had during its final period of length lastLeg.
	targetAfter, droneLost, missileLost, lastLeg = 15 * time.Second, 5 * time.Minute, time.Minute, time.Minute
	// targetHistory is how far back a target is tracked to find its take-off.
	targetHistory = 30 * time.Minute
	// A flying object counts as a threat if it will reach the line within approachS seconds.
	approachS = 120
	// A track shorter than minCourseSpan gives no course, and cruiseSpeedMps is assumed for it.
	minCourseSpan, cruiseSpeedMps = 10 * time.Second, 30
	// bearingReachM is the greatest assumed range of a drone for which a sensor reports only a bearing.
	bearingReachM = 10_000
)

// AirTargets returns how many nations detected a possible target of a shot from a party's ground. A target is a drone,
// a bomb or a missile that is over that party's ground or heading for it, within `reach` metres of the shot. `party` is
// an index into the accord's parties.
//
// Deprecated: the judge no longer uses it, because one liar can create a target by copying a radar's false track.
func (j *Finder) AirTargets(ev []*event.Evidence, shot *event.Event, party int, reach float64) int {
	var airborne []*event.Evidence
	for _, e := range ev {
		d, age := e.Detection, shot.Time.Sub(e.Detection.Time.Value)
		if (flies(d.Class) || isFastFlyer(d.Class) && d.Arrival == nil) && d.Status == nil && !d.NotFiring &&
			!event.SelfReported(d) && event.Counts(j.accord, d) && age >= -targetAfter && age <= targetHistory {
			airborne = append(airborne, e)
		}
	}
	if len(airborne) == 0 {
		return 0
	}
	s := j.surroundingsOf(shot, party)
	var by []treaty.Nation
	for _, n := range s.tracks(airborne, reach+bearingReachM, func(*plot) int { return 0 }) {
		if slices.ContainsFunc(n.tracks, func(tr *track) bool { return s.threatens(tr, reach) }) {
			by = append(by, n.nation)
		}
	}
	for _, e := range airborne {
		if s.unlocatedDrone(e.Detection, reach) {
			by = append(by, e.Nation)
		}
	}
	slices.Sort(by)
	return len(slices.Compact(by))
}

// threatens reports whether a track may be the target of the shot. It ignores the owner's markings on the object,
// because they may be false.
func (s *surroundings) threatens(tr *track, reach float64) bool {
	start, last := &tr.plots[0], tr.last()
	lost := max(0, s.time.Sub(last.t))
	// A shell or a missile that first appears after the shot is not a target: it may be the shot's own projectile.
	if lost > droneLost || start.fast && (lost > missileLost || start.t >= s.time || len(tr.plots) < 2) {
		return false
	}
	leg := tr.plots[slices.IndexFunc(tr.plots, func(p plot) bool { return last.t.Sub(p.t) <= lastLeg }):]
	// A track too short for a course is assumed to head for the shot.
	closing, speed := float64(cruiseSpeedMps), float64(cruiseSpeedMps)
	dt := last.t.Sub(leg[0].t)
	hasCourse := dt >= minCourseSpan || start.fast && dt > 0
	if hasCourse {
		speed = last.distance(leg[0].at) / seconds(dt)
	}
	flown := num.Mul(seconds(lost), speed)
	if !s.near(last, reach+flown) && !slices.ContainsFunc(leg, func(p plot) bool { return s.near(&p, reach) }) {
		return false
	}
	from, to, margin := s.depth(&leg[0]), s.depth(last), float64(3*last.sigma())
	if s.depth(start) > margin && to <= s.depth(start)+margin && tr.tookOff() {
		return false // the party's own drone, which took off from its ground
	}
	if start.fast && to < from-margin {
		return false // a munition that flies towards the other party
	}
	if hasCourse {
		closing = (to - from) / seconds(dt)
	}
	// A drone may have come over the line and left again during the final part of its track.
	wasOver := slices.ContainsFunc(leg, func(p plot) bool { return s.depth(&p) > 0 })
	return wasOver || max(from, to, to+num.Mul(approachS+seconds(lost), closing)) > -margin
}

// unlocatedDrone reports whether d detects a drone that may be within reach of the shot, but gives no position for it.
func (s *surroundings) unlocatedDrone(d *treaty.Detection, reach float64) bool {
	if !flies(d.Class) || d.Location != nil || d.RangeBearing != nil || d.Trajectory != nil ||
		s.time.Sub(d.Time.Value) > lastLeg {
		return false
	}
	p := plot{at: s.frame.Local(d.Pose.Position)}
	if b := d.Bearing; b != nil { // use the point on the bearing that is nearest to the shot
		sin, cos := num.Sincos(float64(b.Azimuth.Urad) / 1e6)
		along := min(max(0, -p.at.Dot(ground.Vec{sin, cos})), bearingReachM)
		p.at[0], p.at[1] = p.at[0]+num.Mul(along, sin), p.at[1]+num.Mul(along, cos)
		p.biasM2 = num.Sq(float64(along*float64(b.Azimuth.SigmaUrad)) / 1e6)
	}
	return s.near(&p, reach)
}
