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
	// A gunner's target was sensed at most targetAfter after the shot. One that the sensors lost is taken to fly on for
	// droneLost or missileLost, on the course of its last lastLeg.
	targetAfter, droneLost, missileLost, lastLeg = 15 * time.Second, 5 * time.Minute, time.Minute, time.Minute
	// targetHistory is how far back a target is followed for its take-off.
	targetHistory = 30 * time.Minute
	// approach is how many seconds before it reaches the line a target is a threat.
	approach = 120
	// A track shorter than glimpse does not show its course. cruiseSpeed, in m/s, is assumed for it.
	glimpse, cruiseSpeed = 10 * time.Second, 30
	// bearingReach is how far away a drone may be of which a sensor gives only the direction, metres.
	bearingReach = 10_000
)

// AirTargets returns how many nations sensed a drone, a bomb or a missile at which a shot from a party's ground may
// have been aimed: within reach metres of the shot, and over that ground or heading for it. party is an index into the
// accord's parties.
//
// Deprecated: the judge no longer asks this, since one liar's copy of a false track is enough for it.
func (j *Finder) AirTargets(ev []*event.Evidence, shot *event.Event, party int, reach float64) int {
	var airborne []*event.Evidence
	for _, e := range ev {
		d, age := e.Detection, shot.Time.Sub(e.Detection.Time.Value)
		if (flies(d.Class) || speeds(d.Class) && d.Arrival == nil) && d.Status == nil && !d.NotFiring && !event.SelfReported(d) &&
			event.Counts(j.accord, d) && age >= -targetAfter && age <= targetHistory {
			airborne = append(airborne, e)
		}
	}
	if len(airborne) == 0 {
		return 0
	}
	s := j.surroundingsOf(shot, party)
	var by []treaty.Nation
	for _, n := range s.tracks(airborne, reach+bearingReach, func(*plot) int { return 0 }) {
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

// threatens reports whether a track may be the target of the shot. Markings do not count: they may be false.
func (s *surroundings) threatens(tr *track, reach float64) bool {
	start, last := &tr.plots[0], tr.last()
	lost := max(0, s.time.Sub(last.t))
	// A shell or a missile that appears after the shot may be its own round.
	if lost > droneLost || start.fast && (lost > missileLost || start.t >= s.time || len(tr.plots) < 2) {
		return false
	}
	leg := tr.plots[slices.IndexFunc(tr.plots, func(p plot) bool { return last.t.Sub(p.t) <= lastLeg }):]
	closing, speed := float64(cruiseSpeed), float64(cruiseSpeed) // a glimpse shows no course: it may head for the shot
	dt := last.t.Sub(leg[0].t)
	hasCourse := dt >= glimpse || start.fast && dt > 0
	if hasCourse {
		speed = last.distance(leg[0].at) / seconds(dt)
	}
	flown := num.Mul(seconds(lost), speed)
	if !s.near(last, reach+flown) && !slices.ContainsFunc(leg, func(p plot) bool { return s.near(&p, reach) }) {
		return false
	}
	from, to, margin := s.depth(&leg[0]), s.depth(last), float64(3*last.sigma())
	if s.depth(start) > margin && to <= s.depth(start)+margin && tr.tookOff() {
		return false // the party's own
	}
	if start.fast && to < from-margin {
		return false // it flies towards the other party
	}
	if hasCourse {
		closing = (to - from) / seconds(dt)
	}
	// A drone may have come over the line and left again within its last leg.
	wasOver := slices.ContainsFunc(leg, func(p plot) bool { return s.depth(&p) > 0 })
	return wasOver || max(from, to, to+num.Mul(approach+seconds(lost), closing)) > -margin
}

// unlocatedDrone reports whether a detection is of a drone without a position, which may be within reach of the shot.
func (s *surroundings) unlocatedDrone(d *treaty.Detection, reach float64) bool {
	if !flies(d.Class) || d.Location != nil || d.RangeBearing != nil || d.Trajectory != nil ||
		s.time.Sub(d.Time.Value) > lastLeg {
		return false
	}
	p := plot{at: s.frame.Local(d.Pose.Position)}
	if b := d.Bearing; b != nil { // the point of the bearing that is nearest to the shot
		sin, cos := num.Sincos(float64(b.Azimuth.Urad) / 1e6)
		along := min(max(0, -p.at.Dot(ground.Vec{sin, cos})), bearingReach)
		p.at[0], p.at[1] = p.at[0]+num.Mul(along, sin), p.at[1]+num.Mul(along, cos)
		p.common = num.Sq(float64(along*float64(b.Azimuth.SigmaUrad)) / 1e6)
	}
	return s.near(&p, reach)
}
