package battle

import (
	"math"

	"truceline/treaty"
)

// waypoint is a position at a time in seconds.
type waypoint struct {
	time float64
	at   point
}

// path is a piecewise linear motion through waypoints in ascending order of time.
type path []waypoint

func (p path) begin() float64 { return p[0].time }
func (p path) end() float64   { return p[len(p)-1].time }

// to returns p extended by a straight leg that ends at the given point, with the given speed in m/s.
func (p path) to(at point, speed float64) path {
	last := p[len(p)-1]
	return append(p, waypoint{last.time + at.minus(last.at).length()/speed, at})
}

// wait returns p extended by a stop at its last point.
func (p path) wait(seconds float64) path {
	return append(p, waypoint{p.end() + seconds, p[len(p)-1].at})
}

func (p path) at(time float64) point {
	for i := 1; i < len(p); i++ {
		if a, b := p[i-1], p[i]; time <= b.time {
			return a.at.plus(b.at.minus(a.at).times((time - a.time) / (b.time - a.time)))
		}
	}
	return p[len(p)-1].at
}

// freeFlight returns a ballistic path with quadratic drag, down to the ground. drag is in m²/kg times the air density.
func freeFlight(from point, velocity point, time, drag float64) path {
	const step = 0.05
	p := path{{time, from}}
	for from.up >= 0 {
		slowed := velocity.plus(velocity.times(-drag * velocity.length() * step)).plus(point{up: -9.81 * step})
		from, velocity, time = from.plus(velocity.plus(slowed).times(step/2)), slowed, time+step
		p = append(p, waypoint{time, from})
	}
	return p
}

// lob returns the path of a round that is fired at the given elevation in radians, and lands near target.
func lob(gun, target point, time, elevation float64) path {
	way := target.minus(gun)
	aim := heading(way.azimuth(), math.Cos(elevation)).plus(point{up: math.Sin(elevation)})
	speed := math.Sqrt(9.81 * way.length() / math.Sin(2*elevation))
	var p path
	for range 4 {
		p = freeFlight(gun, aim.times(speed), time, 3e-5)
		speed *= math.Sqrt(way.length() / p.at(p.end()).minus(gun).length())
	}
	return p
}

// target is a moving object whose position sensors measure, with the parameters of its detection.
type target struct {
	path     path
	class    treaty.EventClass
	markings treaty.Party
	reach    float64 // the sensors' detection range in metres
	sigma    float64 // standard deviation of a measured position in metres
	mistaken float64 // share of the measurements that are misclassified as a launch
	// `before` is a time in seconds. A nation that detects the target before this time is noted in field.witnesses as
	// having sensed the attacker. For a flying target, only detections in the last 5 minutes before this time count.
	before float64
}

// plot generates the sensors' position reports of t while it is within their range.
func (f *field) plot(sensors []*sensor, t target) {
	for _, s := range sensors {
		scan := f.between(1.5, 4)
		for time := t.path.begin() + f.between(0, scan); time < t.path.end(); time += scan {
			at := t.path.at(time)
			if at.minus(s.at).length() > t.reach || f.chance(0.1) {
				continue
			}
			d := f.report(s, time, 0.01, t.class)
			d.Location = f.locate(at, t.sigma)
			if f.chance(t.mistaken) {
				d.Class = treaty.ClassLaunch
			}
			if s.modality == treaty.ModalityCamera {
				d.Owner = t.markings
			}
			if time < t.before && (t.class == treaty.ClassPerson || time > t.before-300) {
				f.witnesses[s.nation] = true
			}
		}
	}
}

// track generates weapon radars' tracks, each of which covers 4 to 10 s of path p. `from` is the fraction of the flight
// that has passed when tracking begins. In half of the scenes, the radars also report a launch and an impact: the
// points on the ground below the start and the end of p.
func (f *field) track(radars []*sensor, p path, from float64) {
	extrapolates := f.chance(0.5)
	for _, s := range radars {
		first := p.begin() + (from+f.between(0, 0.1))*(p.end()-p.begin())
		last := min(p.end()-0.5, first+f.between(4, 10))
		if last < first+1 {
			continue
		}
		t := &treaty.Trajectory{}
		for i := range 20 {
			time := first + (last-first)*float64(i)/19
			t.Points = append(t.Points, treaty.TrackPoint{
				Time: moment(time), Position: f.blurred(p.at(time), 15).position(), SigmaMm: 15_000,
			})
		}
		if extrapolates {
			t.Launch, t.Impact = f.locate(onGround(p.at(p.begin())), 50), f.locate(onGround(p.at(p.end())), 80)
		}
		f.report(s, first, 0.01, treaty.ClassProjectile).Trajectory = t
	}
}

func onGround(p point) point { return point{p.e, p.n, 0} }
