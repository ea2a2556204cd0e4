package sight

import (
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// surroundings is the land around a shot on one party's ground.
type surroundings struct {
	frame ground.Frame // at the shot
	land  *ground.Map
	party int
	time  treaty.Time
	slack float64 // three sigmas of the shot's position, metres
}

func (j *Finder) surroundingsOf(shot *event.Event, party int) *surroundings {
	s := &surroundings{frame: ground.NewFrame(shot.Position), party: party, time: shot.Time}
	s.land = j.atlas.At(&s.frame, shot.Time)
	s.slack = float64(3 * math.Sqrt(float64(max(shot.Covariance.EE, shot.Covariance.NN))/1e6))
	return s
}

// depth returns how far inside the party's ground a plot lies, in metres; it is negative beyond the line.
func (s *surroundings) depth(p *plot) float64 { return s.land.Depth(p.at, s.party) }

// near reports whether a plot may lie within some metres of the shot.
func (s *surroundings) near(p *plot, metres float64) bool {
	return p.distance(ground.Vec{}) <= metres+s.slack+float64(2*p.sigma())
}

func (p *plot) distance(to ground.Vec) float64 { return num.Norm3(p.at[0]-to[0], p.at[1]-to[1], 0) }
func (p *plot) sigma() float64                 { return math.Sqrt(max(p.ee, p.nn) + p.common) }

// sighted is the tracks of one nation.
type sighted struct {
	nation treaty.Nation
	tracks []*track
}

// tracks joins the plots and trajectories of some detections into tracks, by nation. Plots farther from the shot than
// within metres are dropped. home is that of watcher.follow.
func (s *surroundings) tracks(ev []*event.Evidence, within float64, home func(*plot) int) (out []sighted) {
	add := func(n treaty.Nation, tracks ...*track) {
		i := slices.IndexFunc(out, func(x sighted) bool { return x.nation == n })
		if i < 0 {
			i, out = len(out), append(out, sighted{nation: n})
		}
		out[i].tracks = append(out[i].tracks, tracks...)
	}
	var watchers []*watcher
	bySensor := map[sensorKey]*watcher{}
	for _, e := range ev {
		d := e.Detection
		if d.Trajectory != nil && len(d.Trajectory.Points) > 0 {
			add(e.Nation, s.trackOf(d))
		}
		if d.Location == nil && d.RangeBearing == nil {
			continue
		}
		k := sensorKey{e.Nation, d.Sensor}
		if bySensor[k] == nil {
			bySensor[k] = &watcher{nation: e.Nation, frame: s.frame}
			watchers = append(watchers, bySensor[k])
		}
		w := bySensor[k]
		p := w.plotOf(e)
		if speeds(p.class) {
			p.class, p.fast = treaty.ClassUAV, true
		}
		if s.near(&p, within) {
			w.plots = append(w.plots, p)
		}
	}
	for _, w := range watchers {
		w.plots = w.plots[max(0, len(w.plots)-maxTracked):]
		add(w.nation, w.follow(home)...)
	}
	return out
}

// trackOf returns a trajectory as a track.
func (s *surroundings) trackOf(d *treaty.Detection) *track {
	tr := new(track)
	for _, p := range d.Trajectory.Points {
		variance := num.Sq(float64(p.SigmaMm) / 1000)
		tr.plots = append(tr.plots, plot{
			t: p.Time, at: s.frame.Local(p.Position), ee: variance, nn: variance, class: d.Class, owner: d.Owner,
			fast: speeds(d.Class) || !moves(d.Class) && d.Class != treaty.ClassTank,
		})
	}
	return tr
}

// tookOff reports whether a track begins on the ground and climbs. The ground is as high as the frame's origin.
func (tr *track) tookOff() bool {
	const lowest, climb = 25, 60 // metres
	first := tr.plots[0].at[2]
	return first <= lowest && slices.ContainsFunc(tr.plots, func(p plot) bool { return p.at[2]-first >= climb })
}
