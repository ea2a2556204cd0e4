package scenario

import (
	"slices"
	"time"

	"truceline/treaty"
)

// Destruction destroys all nations' sensors in a stretch of the line. From `At` on they send nothing, and no node
// reports a gap for them.
type Destruction struct {
	At      time.Duration `yaml:"at"`
	AlongKm [2]float64    `yaml:"along_km"`
	// Side is the party on whose ground the sensors stand. If it is empty, both sides lose their sensors.
	Side string `yaml:"side"`
	// Kinds limits the loss to these modalities. If it is empty, sensors of all kinds are lost.
	Kinds []treaty.Modality `yaml:"kinds"`
}

// destroyed reports whether sensor x is destroyed at the given time.
func (s *Scenario) destroyed(x *sensor, at time.Duration) bool {
	return slices.ContainsFunc(s.Destroyed, func(d Destruction) bool {
		return at >= d.At && within(x.along/1000, d.AlongKm[0], d.AlongKm[1]) &&
			(d.Side == "" || s.Terms.side(d.Side) == x.side) &&
			(len(d.Kinds) == 0 || slices.Contains(d.Kinds, x.modality))
	})
}

// reports tells whether a measurement that sensor x makes at the given time reaches its node.
func (p *player) reports(x *sensor, at time.Duration) bool {
	return !p.silent(x.nation, at) && !p.s.destroyed(x, at)
}

// dropDestroyed removes the reports of destroyed sensors. Removing them last leaves the other sensors' random errors
// unchanged. No attack on the ground reaches a satellite.
func (p *player) dropDestroyed() {
	if len(p.s.Destroyed) > 0 {
		p.out = slices.DeleteFunc(p.out, func(r report) bool {
			return r.d.Thermal == nil && p.s.destroyed(r.x, r.real)
		})
	}
}

func (s *Scenario) checkDestroyed(p *problems) {
	length := lineLength(s.Terms.LineKm)
	p.bad(len(s.Destroyed) > 100, "destroyed has %d entries, at most 100", len(s.Destroyed))
	for i, d := range s.Destroyed {
		p.bad(d.At < 0 || d.At > s.Duration, "destroyed %d: at %s is outside the night", i, d.At)
		p.bad(!span(d.AlongKm, length), "destroyed %d: along_km is from, to; along the line (0 to %.1f)", i, length)
		p.bad(d.Side != "" && s.Terms.side(d.Side) < 0,
			"destroyed %d: side %q is not a party: name one, or leave it out for both sides", i, d.Side)
	}
}
