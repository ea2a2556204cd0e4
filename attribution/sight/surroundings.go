package sight

import (
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// surroundings is the map around a shot that was fired from one party's ground.
type surroundings struct {
	frame   ground.Frame // local frame at the shot
	land    *ground.Map
	party   int
	time    treaty.Time
	marginM float64 // three sigmas of the shot's position
}

func (j *Finder) surroundingsOf(shot *event.Event, party int) *surroundings {
	s := &surroundings{frame: ground.NewFrame(shot.Position), party: party, time: shot.Time}
	s.land = j.atlas.At(&s.frame, shot.Time)
	s.marginM = float64(3 * math.Sqrt(float64(max(shot.Covariance.EE, shot.Covariance.NN))/1e6))
	return s
}

// depth returns how far inside the party's ground a plot lies, in metres; it is negative beyond the line.
func (s *surroundings) depth(p *plot) float64 { return s.land.Depth(p.at, s.party) }

// near reports whether a plot may lie within radiusM of the shot, allowing for the errors of both.
func (s *surroundings) near(p *plot, radiusM float64) bool {
	return p.distance(ground.Vec{}) <= radiusM+s.marginM+float64(2*p.sigma())
}

func (p *plot) distance(to ground.Vec) float64 { return num.Norm3(p.at[0]-to[0], p.at[1]-to[1], 0) }
func (p *plot) sigma() float64                 { return math.Sqrt(max(p.ee, p.nn) + p.biasM2) }

// nationTracks holds the tracks of one nation.
type nationTracks struct {
	nation treaty.Nation
	tracks []*track
}

// tracks associates the plots and trajectories in ev into tracks, grouped by nation. It drops plots more than radiusM
// from the shot. The callback `home` returns the index of the party on whose ground a plot lies.
func (s *surroundings) tracks(ev []*event.Evidence, radiusM float64, home func(*plot) int) (out []nationTracks) {
	add := func(n treaty.Nation, tracks ...*track) {
		i := slices.IndexFunc(out, func(x nationTracks) bool { return x.nation == n })
		if i < 0 {
			i, out = len(out), append(out, nationTracks{nation: n})
		}
		out[i].tracks = append(out[i].tracks, tracks...)
	}
	var sensors []*sensor
	bySensor := map[sensorKey]*sensor{}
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
			bySensor[k] = &sensor{nation: e.Nation, frame: s.frame}
			sensors = append(sensors, bySensor[k])
		}
		w := bySensor[k]
		p := w.plotOf(e)
		if isFastFlyer(p.class) {
			p.class, p.fast = treaty.ClassUAV, true
		}
		if s.near(&p, radiusM) {
			w.plots = append(w.plots, p)
		}
	}
	for _, w := range sensors {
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
			fast: isFastFlyer(d.Class) || !isMover(d.Class) && d.Class != treaty.ClassTank,
		})
	}
	return tr
}

// tookOff reports whether a track begins on the ground and climbs. It assumes that the ground is at the height of the
// frame's origin.
func (tr *track) tookOff() bool {
	const lowest, climb = 25, 60 // metres
	first := tr.plots[0].at[2]
	return first <= lowest && slices.ContainsFunc(tr.plots, func(p plot) bool { return p.at[2]-first >= climb })
}
