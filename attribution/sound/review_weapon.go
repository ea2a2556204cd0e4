package sound

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/attribution/sight"
	"truceline/attribution/weapon"
	"truceline/treaty"
)

// missileSpeedMps is a speed that no shell or artillery rocket reaches. A slower missile is classified as a rocket.
const missileSpeedMps = 1400.0

// Missile reports whether the radars of enough nations tracked the projectile at a speed above missileSpeedMps. The
// required number of nations is e (the number that may lie) plus event.Backing.
func (o *Shot) Missile() bool {
	s, f := o.s, o.found
	var by []int
	for _, w := range s.agreeingSights(&f.modes[0], false) {
		if t := s.ev[w.Evidence].Detection.Trajectory; t != nil && sight.SpeedAlong(t.Points) > missileSpeedMps &&
			!slices.Contains(by, w.Nation) {
			by = append(by, w.Nation)
		}
	}
	e := max(treaty.Resilience(len(s.nations)), int(s.bundle.accord.Policy.Resilience))
	return len(by) >= s.bundle.watch.ResilienceOr(e)+event.Backing
}

// classify returns the probability of each class of source. It uses f's arrivals, and the sight lines (bearings, radar
// tracks and the like) that agree with f.
func (s *scene) classify(f *found) weapon.Classes {
	signs := weapon.NewSigns(len(s.nations))
	v := &f.modes[0].state
	for _, p := range f.fit.picks {
		k := &s.picks[p]
		sn := &s.sensors[k.sensor]
		d := s.ev[k.ev].Detection
		dx, dy, dz := sn.at[0]-v[iEast], sn.at[1]-v[iNorth], sn.at[2]-v[iUp]
		signs.Hear(s.nations[sn.nation], max(1, num.Norm3(dx, dy, dz)), event.Signature(d))
		signs.Call(sn.nation, d)
	}
	for _, w := range s.agreeingSights(&f.modes[0], f.impact) {
		d := s.ev[w.Evidence].Detection
		switch {
		case len(f.fit.picks) > 0 && sight.OnlySeen(d):
		case w.Flight != nil:
			signs.FollowPath(w.Nation, w.Flight.Speed, w.Flight.Elevation)
		default:
			signs.Call(w.Nation, d)
		}
	}
	return signs.Classes()
}
