package sight

import (
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// A weapon radar tracks drones and aircraft too, and its feed may give all targets a shell's class. A few seconds of
// any flight fit a ballistic trajectory within the radar's errors, and would lead back to a gun that does not exist. So
// neither the class nor the fit shows a round: the plots must show something that powered flight does not.

const (
	gravityMps2 = 9.81
	// profileSigmas is how far a measured climb or acceleration must exceed its error.
	profileSigmas = 2.5
	// Drones climb at less than droneClimbMps. An aircraft climbs at less than aircraftClimbMps, at less than half
	// its ground speed, and at a ground speed below soundMps.
	droneClimbMps, aircraftClimbMps, soundMps = 40, 120, 340
)

// profile is the parabola that fits the heights of a track. Positive values point upwards.
type profile struct {
	speed             float64 // over the ground, m/s
	climb, climbSigma float64 // mean rate, m/s
	accel, accelSigma float64 // m/s²
}

// profileOf fits a profile to track points by least squares. ok is false if they have fewer than three distinct times.
func profileOf(ps []treaty.TrackPoint) (p profile, ok bool) {
	if len(ps) < 3 {
		return p, false
	}
	n, first, last := float64(len(ps)), ps[0], ps[len(ps)-1]
	var mid, variance, s2, s3 float64
	for i := range ps {
		mid += seconds(ps[i].Time.Sub(first.Time)) / n
		variance += num.Sq(float64(ps[i].SigmaMm)/1000) / n
	}
	fromMid := func(i int) float64 { return seconds(ps[i].Time.Sub(first.Time)) - mid }
	for i := range ps {
		s2, s3 = s2+num.Sq(fromMid(i)), s3+num.Mul(fromMid(i), num.Sq(fromMid(i)))
	}
	var rise, bend, q2 float64
	for i := range ps {
		t, height := fromMid(i), float64(ps[i].Position.HAEmm-first.Position.HAEmm)/1000
		q := num.Sq(t) - num.Mul(s3/s2, t) - s2/n // t², without the part that a straight line explains
		rise, bend, q2 = rise+num.Mul(t, height), bend+num.Mul(q, height), q2+num.Sq(q)
	}
	if !(q2 > 0) {
		return p, false
	}
	first.Position.HAEmm, last.Position.HAEmm = 0, 0
	way := ground.ECEF(last.Position).Sub(ground.ECEF(first.Position))
	return profile{
		speed: num.Norm3(way[0], way[1], way[2]) / seconds(last.Time.Sub(first.Time)),
		climb: rise / s2, climbSigma: math.Sqrt(variance / s2),
		accel: num.Mul(2, bend/q2), accelSigma: num.Mul(2, math.Sqrt(variance/q2)),
	}, true
}

// falls reports whether the track measurably bends under gravity. Half of gravity suffices, because drag straightens a
// shell's fall.
func (p *profile) falls() bool {
	return -p.accel > max(gravityMps2/2, num.Mul(profileSigmas, p.accelSigma))
}

// hasLift reports whether the track measurably lacks the bend of a free fall.
func (p *profile) hasLift() bool {
	return p.accel+gravityMps2 > max(gravityMps2/2, num.Mul(profileSigmas, p.accelSigma))
}

// outclimbsDrones reports whether the track rises faster than a drone can. A steep descent shows nothing, because
// drones and aircraft dive.
func (p *profile) outclimbsDrones() bool {
	return p.climb > max(droneClimbMps, num.Mul(profileSigmas, p.climbSigma))
}

// outclimbsAircraft reports whether the track rises as only a projectile does.
func (p *profile) outclimbsAircraft() bool {
	return p.outclimbsDrones() && (p.climb > min(aircraftClimbMps, p.speed/2) || p.speed > soundMps)
}

// roundGrade says how well a track shows a projectile.
type roundGrade int

const (
	noRound       roundGrade = iota
	possibleRound            // or a climbing aircraft: the track locates a gun, but only a sound proves a shot
	sureRound
)

// gradePoints grades a track by its points alone.
func gradePoints(ps []treaty.TrackPoint) roundGrade {
	switch p, ok := profileOf(ps); {
	case !ok || p.hasLift():
	case p.falls() || p.outclimbsAircraft():
		return sureRound
	case p.outclimbsDrones():
		return possibleRound
	}
	return noRound
}

// gradeTrack grades the trajectory of d. If the radar itself states an origin or an impact, it has recognized a round,
// and the points need only not contradict that. A rocket that still burns does not fall freely, but it outclimbs an
// aircraft.
func gradeTrack(d *treaty.Detection) roundGrade {
	t := d.Trajectory
	if t.Launch == nil && t.Impact == nil || slices.Contains(d.Originals, extrapolated) {
		return gradePoints(t.Points)
	}
	if p, ok := profileOf(t.Points); ok && p.hasLift() && !p.outclimbsAircraft() {
		return noRound
	}
	return sureRound
}
