package flight

import (
	"math"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// plot is one fix of something that may fly.
type plot struct {
	source *event.Evidence
	t      treaty.Time
	at     ground.Vec
	noise  float64 // one sigma of the error that differs from plot to plot, metres
	bias   float64 // and of the error that does not: the sensor's survey and north
	height float64 // above the sensor, metres; only if hasHeight
	depth  float64 // from the nearest line, metres, positive on its left
	name   trackName

	hasHeight bool
	continued bool // a later plot has the same name
	side      ground.Side
}

// trackName tells which plots the sensor itself has joined. The zero value joins none.
type trackName struct {
	number     string          // the sensor's own
	trajectory *event.Evidence // for the points of a trajectory without a number
}

func (p *plot) sigma() float64 { return math.Sqrt(num.Sq(p.noise) + num.Sq(p.bias)) }

// sensor holds the plots of one device.
type sensor struct {
	nation   treaty.Nation
	modality treaty.Modality
	reports  []*event.Evidence // until readAll
	plots    []plot
	pose     treaty.Position
	frame    *ground.Frame // at pose; nil before the first plot
}

const (
	// northSigma is how far a radar's north may be off, in radians: 0.2 degree.
	northSigma = 0.0035
	// surveySigma is the least error of a sensor's own position, in metres.
	surveySigma = 5
	// vaguest is the largest error of a plot that is followed, in metres.
	vaguest = 1500
)

// readAll turns the sensor's reports into plots. It allocates them once, as they are most of a picture's memory.
func (s *sensor) readAll() {
	n := len(s.reports)
	for _, e := range s.reports {
		if t := e.Detection.Trajectory; t != nil {
			n += len(t.Points) - 1
		}
	}
	s.plots = make([]plot, 0, n)
	for _, e := range s.reports {
		s.read(e)
	}
	s.reports = nil
}

// read adds the plots of a detection.
func (s *sensor) read(e *event.Evidence) {
	d := e.Detection
	if s.frame == nil || d.Pose.Position != s.pose {
		f := ground.NewFrame(d.Pose.Position)
		s.frame, s.pose = &f, d.Pose.Position
	}
	p := plot{source: e, t: d.Time.Value, bias: surveySigma, name: trackName{number: d.Track()}}
	switch {
	case d.Location != nil:
		s.add(s.located(p, d.Location.Position, locationSigma(d.Location)))
	case d.RangeBearing != nil:
		s.add(s.ranged(p, d.RangeBearing, d.Pose.SigmaMm))
	default:
		if p.name.number == "" {
			p.name.trajectory = e
		}
		for _, q := range d.Trajectory.Points {
			if p.t = q.Time; event.Within(p.t, d.Time.Value, treaty.MaxBehind) {
				s.add(s.located(p, q.Position, float64(q.SigmaMm)/1000))
			}
		}
	}
}

func (s *sensor) add(p plot) {
	if p.sigma() <= vaguest {
		s.plots = append(s.plots, p)
	}
}

func locationSigma(l *treaty.Location) float64 {
	return math.Sqrt(float64(max(l.Covariance.EE, l.Covariance.NN))) / 1000
}

// located completes a plot at a position. A height of exactly zero means that the sensor has none.
func (s *sensor) located(p plot, at treaty.Position, sigma float64) plot {
	p.at, p.noise = surface(at), sigma
	p.height, p.hasHeight = float64(at.HAEmm-s.pose.HAEmm)/1000, at.HAEmm != 0
	return p
}

// ranged completes a plot at a range and bearing. Without an elevation the slant range stands for the distance, and
// the unknown height is one more error.
func (s *sensor) ranged(p plot, r *treaty.RangeBearing, surveyMm int64) plot {
	slant := float64(r.RangeMm) / 1000
	level := slant
	if r.Elevation != nil {
		sin, cos := num.Sincos(float64(r.Elevation.Urad) / 1e6)
		level = num.Mul(slant, cos)
		p.height, p.hasHeight = num.Mul(slant, sin)+float64(num.Sq(level)/ground.Diameter), true
	}
	east, north := num.Sincos(float64(r.Azimuth.Urad) / 1e6)
	p.at = s.frame.Surface(num.Mul(level, east), num.Mul(level, north), p.height)
	p.noise = max(float64(r.SigmaRangeMm)/1000, num.Mul(level, float64(r.Azimuth.SigmaUrad)/1e6))
	p.bias = num.Norm3(num.Mul(level, northSigma), surveySigma, float64(surveyMm)/1000)
	if r.Elevation == nil {
		nearest := math.Sqrt(max(0, num.Sq(slant)-num.Sq(ceiling(p.source.Detection.Class))))
		p.bias = num.Norm3(p.bias, (slant-nearest)/sideSigmas, 0)
	}
	return p
}

// ceiling returns how high something of a class commonly flies at most, in metres.
func ceiling(c treaty.EventClass) float64 {
	switch c {
	case treaty.ClassAircraft:
		return 12_000
	case treaty.ClassMissile, treaty.ClassGlideBomb, treaty.ClassProjectile:
		return 3000
	}
	return 500
}

// position converts a place of this package, at a height above the sensor.
func (s *sensor) position(at ground.Vec, height float64) treaty.Position {
	p := s.frame.Position(s.frame.FromECEF(at))
	p.HAEmm = s.pose.HAEmm + num.Round(float64(height*1000))
	if p.Check() != nil { // a liar's height
		p.HAEmm = 0
	}
	return p
}

// tiles caches the airspace around the places that plots lie in.
type tiles struct {
	atlas *ground.Atlas
	known map[tileKey]*tile
}

type tileKey struct {
	x, y, z int32
	redrawn int
}

type tile struct {
	frame ground.Frame
	air   *ground.Airspace
}

// A tile is a cube of tileSize metres in earth-centred coordinates. Its airspace is exact within tileReach of any point
// in it.
const tileSize, tileReach = 4000, 7000

func newTiles(atlas *ground.Atlas) *tiles { return &tiles{atlas, map[tileKey]*tile{}} }

// redrawn returns how often the map has changed by a time.
func (m *tiles) redrawn(t treaty.Time) int { return len(m.atlas.Redrawn.Between(math.MinInt64, t)) }

func (m *tiles) at(s *sensor, p *plot) *tile {
	cell := func(v float64) int32 { return int32(math.Floor(v / tileSize)) }
	k := tileKey{cell(p.at[0]), cell(p.at[1]), cell(p.at[2]), m.redrawn(p.t)}
	if m.known[k] == nil {
		anchor := s.position(p.at, 0)
		anchor.HAEmm = 0
		t := &tile{frame: ground.NewFrame(anchor)}
		t.air = m.atlas.Airspace(&t.frame, p.t, tileReach)
		if distance(surface(anchor), p.at) > tileSize { // a sensor on the other side of the earth must spoil no tile
			return t
		}
		m.known[k] = t
	}
	return m.known[k]
}

// sideSigmas is how many sigmas a plot must lie from the line to be surely on one side.
const sideSigmas = 3

// place sets the side and the depth of a plot.
func (m *tiles) place(s *sensor, p *plot) {
	t := m.at(s, p)
	p.side, p.depth = t.air.Side(t.frame.FromECEF(p.at), num.Mul(sideSigmas, p.sigma()))
}
