package sound

import (
	"errors"
	"fmt"
)

// Params are the physical constants of the method. None is fitted to a recording.
type Params struct {
	// PathSigma is what walls, crowns and slopes add to a travel time, seconds: a detour of about 2.7 m.
	PathSigma float64
	// Turbulence is the 1-sigma fluctuation of a travel time, as a part of it.
	Turbulence float64
	// SpeedSigma and WindSigma (m/s) are the priors of the air without weather data, the Met ones with it.
	SpeedSigma, WindSigma       float64
	MetSpeedSigma, MetWindSigma float64
	// StillWindSigma is the wind prior where stations report weather and no wind, CalmWindSigma where they measured a
	// calm: less than 1 m/s (2 knots, as airports have it), and as much again because the air is not the same
	// everywhere.
	StillWindSigma, CalmWindSigma float64
	// Temperature is what is assumed without weather data, degrees Celsius.
	Temperature float64
	// HearingRange is how far a sensor that does not say so hears a gun, metres.
	HearingRange float64
	// NationCap is the most nats that one nation's sensors can add to an event, QuietCap the most its silence takes
	// away. In a run that leaves nations out, the second strongest may add more.
	NationCap, QuietCap float64
	// AcceptScore is the posterior log odds from which on a set of arrivals is an event. LookScore is the same for an
	// assessment, which does not look everywhere but for one event that was found already.
	AcceptScore, LookScore float64
	// EventRate is the prior rate of events, per square metre and second: 5 per square kilometre and hour.
	EventRate float64
	// MaxEvents bounds what one call returns.
	MaxEvents int
}

// DefaultParams are what a node uses.
func DefaultParams() Params {
	return Params{
		PathSigma: 0.008, Turbulence: 0.003,
		SpeedSigma: 0.01, WindSigma: 3, MetSpeedSigma: 0.004, MetWindSigma: 1.5, StillWindSigma: 2, CalmWindSigma: 0.7,
		Temperature:  10,
		HearingRange: 15_000, NationCap: 14, QuietCap: 2,
		AcceptScore: 7, LookScore: 2.5, EventRate: 5e-6 / 3600, MaxEvents: 4096,
	}
}

// Validate reports every constant that is out of its bounds.
func (p Params) Validate() error {
	var errs []error
	for _, v := range []struct {
		name         string
		v, low, high float64
	}{
		{"PathSigma", p.PathSigma, 1e-4, 1},
		{"Turbulence", p.Turbulence, 0, 0.1},
		{"SpeedSigma", p.SpeedSigma, 1e-4, 0.1},
		{"WindSigma", p.WindSigma, 0.01, 30},
		{"MetSpeedSigma", p.MetSpeedSigma, 1e-4, 0.1},
		{"MetWindSigma", p.MetWindSigma, 0.01, 30},
		{"StillWindSigma", p.StillWindSigma, 0.01, 30},
		{"CalmWindSigma", p.CalmWindSigma, 0.01, 30},
		{"Temperature", p.Temperature, -60, 60},
		{"HearingRange", p.HearingRange, 100, 50_000},
		{"NationCap", p.NationCap, 1, 100},
		{"QuietCap", p.QuietCap, 0, 100},
		{"AcceptScore", p.AcceptScore, -10, 100},
		{"LookScore", p.LookScore, -10, 100},
		{"EventRate", p.EventRate, 1e-18, 1},
		{"MaxEvents", float64(p.MaxEvents), 1, 1 << 20},
	} {
		if !(v.v >= v.low && v.v <= v.high) {
			errs = append(errs, fmt.Errorf("%s is %g, must be %g to %g", v.name, v.v, v.low, v.high))
		}
	}
	return errors.Join(errs...)
}
