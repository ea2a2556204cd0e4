package flight

import (
	"math"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// plot is one measured position of an object that may be flying.
type plot struct {
	source *event.Evidence
	t      treaty.Time
	at     ground.Vec
	noise  float64 // sigma of the random error, metres
	bias   float64 // sigma of the systematic error (sensor's position and north alignment), metres
	height float64 // above the sensor, metres; valid only if hasHeight is set
	depth  float64 // distance from the nearest line, metres, positive on its left
	name   trackName

	hasHeight bool
	continued bool // set if the sensor assigned a later plot to the same track
	side      ground.Side
}

// trackName identifies the track to which the sensor itself assigned a plot. The zero value means none.
type trackName struct {
	number     string          // the sensor's track number
	trajectory *event.Evidence // the source detection; it identifies the track if there is no number
}

func (p *plot) sigma() float64 { return math.Sqrt(num.Sq(p.noise) + num.Sq(p.bias)) }

// sensor holds the plots of one device.
type sensor struct {
	nation   treaty.Nation
	modality treaty.Modality
	reports  []*event.Evidence // raw detections, until readAll converts them
	plots    []plot
	pose     treaty.Position
	frame    *ground.Frame // local frame at the sensor's position; nil before the first plot
}

const (
	// northSigmaRad is the error of a radar's north alignment: 0.2 degree.
	northSigmaRad = 0.0035
	// surveySigmaM is the smallest error of a sensor's own position.
	surveySigmaM = 5
	// maxPlotSigmaM is the largest position error that a plot may have. Less accurate plots are discarded.
	maxPlotSigmaM = 1500
)

// readAll turns the sensor's reports into plots. It allocates all plots at once, because they take most of a Picture's
// memory.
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
	p := plot{source: e, t: d.Time.Value, bias: surveySigmaM, name: trackName{number: d.Track()}}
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
	if p.sigma() <= maxPlotSigmaM {
		s.plots = append(s.plots, p)
	}
}

func locationSigma(l *treaty.Location) float64 {
	return math.Sqrt(float64(max(l.Covariance.EE, l.Covariance.NN))) / 1000
}

// located fills in the plot p from a reported position. A height of exactly zero means that the sensor does not measure
// height.
func (s *sensor) located(p plot, at treaty.Position, sigma float64) plot {
	p.at, p.noise = surface(at), sigma
	p.height, p.hasHeight = float64(at.HAEmm-s.pose.HAEmm)/1000, at.HAEmm != 0
	return p
}

// ranged completes a plot from a range and bearing. If the sensor measured no elevation, the slant range is used as the
// ground range, and the error that the unknown height may cause is added to the plot's bias.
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
	p.bias = num.Norm3(num.Mul(level, northSigmaRad), surveySigmaM, float64(surveyMm)/1000)
	if r.Elevation == nil {
		nearest := math.Sqrt(max(0, num.Sq(slant)-num.Sq(ceilingM(p.source.Detection.Class))))
		p.bias = num.Norm3(p.bias, (slant-nearest)/sideSigmas, 0)
	}
	return p
}

// ceilingM returns the greatest height at which an object of class c commonly flies.
func ceilingM(c treaty.EventClass) float64 {
	switch c {
	case treaty.ClassAircraft:
		return 12_000
	case treaty.ClassMissile, treaty.ClassGlideBomb, treaty.ClassProjectile:
		return 3000
	}
	return 500
}

// position converts a surface point and a height above the sensor to a geodetic position.
func (s *sensor) position(at ground.Vec, height float64) treaty.Position {
	p := s.frame.Position(s.frame.FromECEF(at))
	p.HAEmm = s.pose.HAEmm + num.Round(float64(height*1000))
	if p.Check() != nil { // only a liar reports an impossible height
		p.HAEmm = 0
	}
	return p
}

// tiles caches excerpts of the map, one for each cube of space (tile) that contains a plot.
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

// A tile is a cube with edges of tileSizeM in earth-centred coordinates. Its excerpt of the map is exact within
// tileReachM of a point in the cube, which is far enough to cover the whole cube.
const tileSizeM, tileReachM = 4000, 7000

func newTiles(atlas *ground.Atlas) *tiles { return &tiles{atlas, map[tileKey]*tile{}} }

// redrawn returns how many times the map has changed up to t.
func (m *tiles) redrawn(t treaty.Time) int { return len(m.atlas.Redrawn.Between(math.MinInt64, t)) }

func (m *tiles) at(s *sensor, p *plot) *tile {
	cell := func(v float64) int32 { return int32(math.Floor(v / tileSizeM)) }
	k := tileKey{cell(p.at[0]), cell(p.at[1]), cell(p.at[2]), m.redrawn(p.t)}
	if m.known[k] == nil {
		anchor := s.position(p.at, 0)
		anchor.HAEmm = 0
		t := &tile{frame: ground.NewFrame(anchor)}
		t.air = m.atlas.Airspace(&t.frame, p.t, tileReachM)
		// `anchor`, the origin of the tile's frame, was computed in the sensor's frame. It is inaccurate if the sensor
		// is on the far side of the earth. Do not cache such a tile, because other sensors would use it.
		if distance(surface(anchor), p.at) > tileSizeM {
			return t
		}
		m.known[k] = t
	}
	return m.known[k]
}

// sideSigmas is how many sigmas from the line a plot must lie to be clearly on one side.
const sideSigmas = 3

// place sets on which side of the nearest line a plot lies, and how far from it.
func (m *tiles) place(s *sensor, p *plot) {
	t := m.at(s, p)
	p.side, p.depth = t.air.Side(t.frame.FromECEF(p.at), num.Mul(sideSigmas, p.sigma()))
}
