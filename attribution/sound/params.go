package sound

import (
	"errors"
	"fmt"
)

// Params holds the physical constants and thresholds of the method. None of them was tuned to recorded data.
type Params struct {
	// PathSigma is the travel-time error from walls, trees and slopes, in seconds. The default is a detour of 2.7 m.
	PathSigma float64
	// Turbulence is the standard deviation of a travel time due to turbulence, as a fraction of the travel time.
	Turbulence float64
	// SpeedSigma and WindSigma are the prior standard deviations of the speed of sound (as a fraction) and of the wind
	// (in m/s) without weather reports. MetSpeedSigma and MetWindSigma apply with weather reports.
	SpeedSigma, WindSigma       float64
	MetSpeedSigma, MetWindSigma float64
	// StillWindSigma is the wind's prior standard deviation, in m/s, if stations report a temperature but no wind.
	// CalmWindSigma applies instead if they measured a calm. In aviation, a calm is a wind below 1 m/s (2 knots).
	// CalmWindSigma allows for such a wind, and for a local variation of the same size.
	StillWindSigma, CalmWindSigma float64
	// Temperature is the air temperature assumed without weather reports, in degrees Celsius.
	Temperature float64
	// HearingRange is the range at which a sensor detects a gun, in metres, unless the sensor states its own.
	HearingRange float64
	// NationCap is the most that one nation's arrivals can add to an event's log odds, and QuietCap the most that its
	// silent sensors can subtract, in nats. When the judge leaves out nations to test a finding, the nation with the
	// second strongest evidence may exceed NationCap.
	NationCap, QuietCap float64
	// AcceptScore is the posterior log odds at which a search accepts a set of arrivals as an event. LookScore is the
	// threshold for locating a known event again. It is lower, because a test of one event has fewer chances of a false
	// match than a search of every place and time.
	AcceptScore, LookScore float64
	// EventRate is the prior rate of events per square metre and second. The default is 5 per square kilometre and
	// hour.
	EventRate float64
	// MaxEvents is the most new events that a search finds in one part of the line (see search_partition.go).
	MaxEvents int
}

// DefaultParams returns the parameters that a node uses.
func DefaultParams() Params {
	return Params{
		PathSigma: 0.008, Turbulence: 0.003,
		SpeedSigma: 0.01, WindSigma: 3, MetSpeedSigma: 0.004, MetWindSigma: 1.5, StillWindSigma: 2, CalmWindSigma: 0.7,
		Temperature:  10,
		HearingRange: 15_000, NationCap: 14, QuietCap: 2,
		AcceptScore: 7, LookScore: 2.5, EventRate: 5e-6 / 3600, MaxEvents: 4096,
	}
}

// Validate returns an error that lists every parameter outside its allowed range.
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
