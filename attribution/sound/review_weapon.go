package sound

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/attribution/sight"
	"truceline/attribution/weapon"
	"truceline/treaty"
)

// missileSpeed is what no gun's shell and no artillery rocket reaches, m/s; a missile the size of a large rocket is as
// fast as that, and stays one.
const missileSpeed = 1400.0

// Missile reports whether enough nations' radars saw it fly faster than guns and rockets do.
func (o *Shot) Missile() bool {
	s, f := o.s, o.found
	var by []int
	for _, w := range s.agreeing(&f.modes[0], false) {
		if t := s.ev[w.Evidence].Detection.Trajectory; t != nil && sight.SpeedAlong(t.Points) > missileSpeed && !slices.Contains(by, w.Nation) {
			by = append(by, w.Nation)
		}
	}
	return len(by) >= s.from.watch.ResilienceOr(treaty.Resilience(len(s.nations)))+event.Backing
}

// classify says what an event was, by the arrivals that it is fitted to and by all else that agrees with it.
func (s *scene) classify(f *found) weapon.Classes {
	signs := weapon.NewSigns(len(s.nations))
	v := &f.modes[0].v
	for _, p := range f.fit.picks {
		k := &s.picks[p]
		sn := &s.sensors[k.sensor]
		d := s.ev[k.ev].Detection
		dx, dy, dz := sn.at[0]-v[nX], sn.at[1]-v[nY], sn.at[2]-v[nZ]
		signs.Hear(s.nations[sn.nation], max(1, num.Norm3(dx, dy, dz)), event.Signature(d))
		signs.Call(sn.nation, d)
	}
	for _, w := range s.agreeing(&f.modes[0], f.impact) {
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
