package scenario

import (
	"math"
	"slices"
	"time"

	"truceline/treaty"
)

// MoverKind is a kind of target that ground sensors detect.
type MoverKind string

// The kinds of mover.
const (
	MoverVehicle MoverKind = "vehicle"
	MoverPerson  MoverKind = "person"
	MoverTank    MoverKind = "tank"
	MoverDrone   MoverKind = "drone" // exists only from MoverSpec.At until the end of its path
)

// MoverSpec describes a person, vehicle, tank or drone that follows a path. It starts moving at `At`. Before that time
// it waits at the path's first point, and at the end it stays at the last point. A drone exists only while it flies.
type MoverSpec struct {
	ID      string        `yaml:"id"`
	Kind    MoverKind     `yaml:"kind"`
	Side    string        `yaml:"side"` // the owning party
	At      time.Duration `yaml:"at"`
	SpeedMS float64       `yaml:"speed_ms"`
	Path    []Waypoint    `yaml:"path"`
	Strikes bool          `yaml:"strikes"` // the drone explodes at its last point
	// With is the ID of another person or vehicle that this one accompanies. True events, such as a crossing, are
	// generated only for that other one, and stand for both.
	With string `yaml:"with"`
	// Unmarked means that no camera can read the owner from the mover.
	Unmarked bool `yaml:"unmarked"`
	// Count above 1 makes a column, whose members have the IDs ID.1, ID.2 and so on. They start `Every` apart, by
	// default 10 s.
	Count int           `yaml:"count"`
	Every time.Duration `yaml:"every"`
}

// Waypoint is a point of a path. OffM is metres from the line on the mover's own side; below 0 it is beyond the line.
type Waypoint struct {
	AlongKm float64       `yaml:"along_km"`
	OffM    float64       `yaml:"off_m"`
	Wait    time.Duration `yaml:"wait"`
	// SpreadM is the width, along the line, over which the members of a column are spread at this point.
	SpreadM float64 `yaml:"spread_m"`
}

// CoverSpec is a wood or a valley that hides ground targets from all sensors. OffM is a range of distances from the
// line: positive on Side, negative beyond the line.
type CoverSpec struct {
	Side    string     `yaml:"side"`
	AlongKm [2]float64 `yaml:"along_km"`
	OffM    [2]float64 `yaml:"off_m"`
}

// body describes how ground sensors perceive one kind of target, such as a person or a tank.
type body struct {
	class, mistakenFor treaty.EventClass // the true class, and the class reported in error
	fastest            float64           // highest permitted speed in m/s
	// The detection range of each kind of sensor, or 0 if it cannot detect this kind of mover.
	radarM, cameraM, rfM    float64
	radarWrong, cameraWrong float64 // probabilities of misclassification
}

// bodies holds the properties of each kind of target that ground sensors detect. A radar distinguishes a tank from a
// lorry hardly better than by chance. A radar that measures no elevation may take a low drone for a car.
var bodies = map[MoverKind]body{
	MoverVehicle: {treaty.ClassVehicle, treaty.ClassTank, 35, 5000, 3500, 0, 0.10, 0.04},
	MoverPerson:  {treaty.ClassPerson, treaty.ClassVehicle, 4, 3200, 2500, 0, 0.08, 0.02},
	MoverTank:    {treaty.ClassTank, treaty.ClassVehicle, 20, 5500, 4000, 0, 0.45, 0.06},
	MoverDrone:   {treaty.ClassUAV, treaty.ClassVehicle, 60, 3500, 1800, 7000, 0.12, 0.03},
}

const (
	droneUpM = 90 // height at which drones fly
	swayM    = 4  // amplitude of a mover's sideways deviation from a straight leg
	swayLenM = 170
)

// leg is a straight segment of a path. If its two end points are equal, it is a stop.
type leg struct {
	from, to     vec
	begins, ends time.Duration
}

// mover is a person, vehicle, tank or drone being simulated, with the segments of its path and the sensors' detections
// of it.
type mover struct {
	MoverSpec
	body
	legs []leg // contiguous in time, starting at MoverSpec.At
	seen []observation
}

// observation records that a sensor detected a mover or flyer.
type observation struct {
	at           time.Duration
	by           *sensor
	markingsRead bool // a camera read the owner's markings correctly
}

func (t *Terms) mover(m MoverSpec) *mover {
	out := &mover{MoverSpec: m, body: bodies[m.Kind]}
	at := m.At
	var prev vec
	for i, w := range m.Path {
		p := t.toPlane(w.AlongKm, t.onSide(m.Side, w.OffM))
		if i > 0 {
			on := at + seconds(math.Hypot(p.x-prev.x, p.y-prev.y)/m.SpeedMS)
			out.legs = append(out.legs, leg{prev, p, at, on})
			at = on
		}
		out.legs = append(out.legs, leg{p, p, at, at + w.Wait})
		at += w.Wait
		prev = p
	}
	return out
}

// where returns the mover's position, in the scenario's local coordinates, at the given time. It returns false for a
// drone that is not in flight.
func (m *mover) where(at time.Duration) (vec, bool) {
	first, last := m.legs[0], m.legs[len(m.legs)-1]
	if at < first.begins || at > last.ends {
		p := first.from
		if at > last.ends {
			p = last.to
		}
		return p, m.Kind != MoverDrone
	}
	i := 0
	for i+1 < len(m.legs) && m.legs[i].ends < at {
		i++
	}
	l := m.legs[i]
	p, dx, dy := l.from, l.to.x-l.from.x, l.to.y-l.from.y
	if long := math.Hypot(dx, dy); long > 0 {
		f := float64(at-l.begins) / float64(l.ends-l.begins)
		sway := swayM * math.Sin(math.Pi*f) * math.Sin(2*math.Pi*f*long/swayLenM) / long
		p.x += f*dx - sway*dy
		p.y += f*dy + sway*dx
	}
	if m.Kind == MoverDrone {
		p.z = droneUpM
	}
	return p, true
}

// covered reports whether a wood or a valley hides ground targets at p.
func (t *Terms) covered(covers []CoverSpec, p vec) bool {
	along, off := t.fromPlane(p)
	for _, c := range covers {
		if o := t.onSide(c.Side, off); along >= c.AlongKm[0] && along <= c.AlongKm[1] && o >= c.OffM[0] && o <= c.OffM[1] {
			return true
		}
	}
	return false
}

func (s *Scenario) checkMovers(p *problems, seen map[string]bool) {
	length := lineLength(s.Terms.LineKm)
	p.bad(s.moverCount() > maxMovers || len(s.Cover) > 100, "%d movers and %d covers, at most 100 each", s.moverCount(),
		len(s.Cover))
	for i, m := range s.Movers {
		b, known := bodies[m.Kind]
		p.bad(m.ID == "" || len(m.ID) > 16 || seen[m.ID], "mover %d: id %q is missing, too long or used twice", i, m.ID)
		seen[m.ID] = true
		s.checkColumn(p, m)
		p.bad(!known, "mover %s: kind %q: use one of vehicle, person, tank, drone", m.ID, m.Kind)
		p.bad(m.Strikes && m.Kind != MoverDrone, "mover %s: only drones strike", m.ID)
		p.bad(m.With != "" && !slices.ContainsFunc(s.Movers[:i], func(o MoverSpec) bool {
			return o.ID == m.With && o.With == ""
		}),
			"mover %s: with %q names no mover before it that goes by itself", m.ID, m.With)
		p.bad(s.Terms.side(m.Side) < 0, "mover %s: side %q is not a party", m.ID, m.Side)
		p.bad(m.At < 0 || m.At > s.Duration, "mover %s: at %s is outside the night", m.ID, m.At)
		p.bad(len(m.Path) == 0 || len(m.Path) > 100, "mover %s: path has %d points, must be 1 to 100", m.ID,
			len(m.Path))
		p.bad(known && len(m.Path) > 1 && !within(m.SpeedMS, 0.2, b.fastest),
			"mover %s: speed_ms %g, must be 0.2 to %g", m.ID, m.SpeedMS, b.fastest)
		for k, w := range m.Path {
			p.bad(!within(w.AlongKm, 0, length), "mover %s, point %d: along_km %g is outside the line (0 to %.1f)",
				m.ID, k, w.AlongKm, length)
			p.bad(!within(w.OffM, -20_000, 20_000), "mover %s, point %d: off_m %g, must be -20000 to 20000", m.ID, k,
				w.OffM)
			p.bad(w.Wait < 0 || w.Wait > 24*time.Hour, "mover %s, point %d: wait is %s, must be up to 24h", m.ID, k,
				w.Wait)
		}
	}
	for i, c := range s.Cover {
		p.bad(s.Terms.side(c.Side) < 0, "cover %d: side %q is not a party", i, c.Side)
		p.bad(!span(c.AlongKm, length), "cover %d: along_km is from, to; along the line (0 to %.1f)", i, length)
		p.bad(!within(c.OffM[0], -20_000, c.OffM[1]) || !within(c.OffM[1], c.OffM[0], 20_000),
			"cover %d: off_m is from, to; within 20000 m of the line", i)
	}
}
