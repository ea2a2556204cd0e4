package worldtest

import (
	"fmt"
	"math"

	"truceline/attribution/ballistic"
	"truceline/attribution/ground"
	"truceline/treaty"
)

// Witness adds a detection of modality m by a new sensor of nation i, which stands at `from`. The detection's time is
// t, with the standard error `sigma`, both in seconds. `set` is called to fill in the measurement.
func (w *World) Witness(
	i int, from ground.Vec, t, sigma float64, m treaty.Modality, set func(d *treaty.Detection),
) treaty.Ref {
	d := w.Base(0, t)
	d.Sensor, d.Modality = treaty.SensorID(fmt.Sprintf("%v-%d-%d", m, i, len(w.Evidence))), m
	d.Time.SigmaNs = int64(sigma * 1e9)
	d.Pose.Position = w.Frame.Position(from)
	set(d)
	w.Add(w.Nation(i), d)
	return w.Evidence[len(w.Evidence)-1].Ref
}

// Angle returns the azimuth from one point to another, as a sensor would report it. `off` is an error that is added to
// the true azimuth, and `sigma` is the standard error that the result states. Both are in radians.
func Angle(from, to ground.Vec, off, sigma float64) treaty.Angle {
	return treaty.Angle{
		Urad:      int64((math.Atan2(to[0]-from[0], to[1]-from[1]) + off) * 1e6),
		SigmaUrad: int64(sigma * 1e6),
	}
}

// Location returns the given point as a reported position, which states an error of sigma metres.
func (w *World) Location(at ground.Vec, sigma float64) *treaty.Location {
	return &treaty.Location{
		Position:   w.Frame.Position(at),
		Covariance: treaty.Covariance{EE: int64(sigma * sigma * 1e6), NN: int64(sigma * sigma * 1e6)},
	}
}

// Radar adds nation i's radar track of a shell. The radar stands at `from`, and the shell is fired at `gun`. The track
// begins at a height of 300 m and lasts `span` seconds. Radar also returns the true impact point.
func (w *World) Radar(i int, from, gun ground.Vec, t, speed, el, az, span float64) (ref treaty.Ref, fall ground.Vec) {
	b := ballistic.Shell{K: 2.1e-4}
	se, ce := math.Sincos(el)
	sa, ca := math.Sincos(az)
	sky := ballistic.World{Latitude: 48 * math.Pi / 180, Height: 200, Air: &ballistic.Air{}, Curve: ballistic.G7()}
	s := ballistic.State{P: gun, V: [3]float64{speed * ce * sa, speed * ce * ca, speed * se}}
	down, err := sky.Fall(s, b, 0)
	if err != nil {
		panic(err)
	}
	ref = w.Witness(i, from, t, 0.01, treaty.ModalityWeaponRadar, func(d *treaty.Detection) {
		d.Class = treaty.ClassProjectile
		d.Trajectory = &treaty.Trajectory{}
		begin, next := 300/s.V[2], s
		for k := range 30 {
			if next, err = sky.At(next, b, begin+span*float64(k)/29); err != nil {
				panic(err)
			}
			at := next
			for x := range 3 {
				at.P[x] += 12 * w.Rand.NormFloat64()
			}
			d.Trajectory.Points = append(d.Trajectory.Points, treaty.TrackPoint{
				Time: w.Start + treaty.Time((t+at.T)*1e9), Position: w.Frame.Position(at.P), SigmaMm: 12_000,
			})
		}
	})
	return ref, down.P
}

// Kinds returns, for each kind of sensor, a function that adds that sensor's detection of one shot. The shot is fired
// at `gun`, at t seconds. `off` is added to the reported bearings, in radians, and `shift` moves the reported positions
// north, in metres.
func Kinds(w *World, gun ground.Vec, t, off, shift float64) map[string]func() treaty.Ref {
	post := ground.Vec{gun[0] - 5000, gun[1] + 500, 0}
	near := ground.Vec{gun[0] - 6000, gun[1], 0}
	sound := math.Hypot(5000, 500) / 338
	moved := ground.Vec{gun[0], gun[1] + shift, gun[2]}
	return map[string]func() treaty.Ref{
		"camera": func() treaty.Ref {
			return w.Witness(1, post, t, 0.05, treaty.ModalityCamera, func(d *treaty.Detection) {
				d.Bearing = &treaty.Bearing{Azimuth: Angle(post, gun, off, 0.01)}
			})
		},
		"direction finder": func() treaty.Ref {
			return w.Witness(1, post, t, 0.5, treaty.ModalityPassiveRF, func(d *treaty.Detection) {
				d.Bearing = &treaty.Bearing{Azimuth: Angle(post, gun, off, 0.02)}
			})
		},
		"array": func() treaty.Ref {
			return w.Witness(1, post, t+sound, 0.05, treaty.ModalityAcoustic, func(d *treaty.Detection) {
				d.Arrival = &treaty.Arrival{
					Phase:       treaty.PhaseMuzzleBlast,
					BackAzimuth: new(Angle(post, gun, off, 0.02)),
				}
			})
		},
		"point of origin": func() treaty.Ref {
			return w.Witness(1, post, t, 1, treaty.ModalityWeaponRadar, func(d *treaty.Detection) {
				d.Location = w.Location(moved, 40)
			})
		},
		"launch point": func() treaty.Ref {
			return w.Witness(1, post, t+4, 1, treaty.ModalityWeaponRadar, func(d *treaty.Detection) {
				d.Trajectory = &treaty.Trajectory{Launch: w.Location(moved, 40)}
			})
		},
		"track": func() treaty.Ref {
			ref, _ := w.Radar(1, ground.Vec{gun[0], gun[1] - 12_000, 0}, moved, t, 500, 0.7, math.Pi, 8)
			return ref
		},
		"range and bearing": func() treaty.Ref {
			return w.Witness(1, post, t, 0.1, treaty.ModalityRadar, func(d *treaty.Detection) {
				r := math.Hypot(5000, 500)
				d.RangeBearing = &treaty.RangeBearing{
					Azimuth: Angle(post, gun, off, 0.01), RangeMm: int64(r * 1000),
					SigmaRangeMm: 50_000,
				}
			})
		},
		"person": func() treaty.Ref {
			return w.Witness(1, near, t+20, 5, treaty.ModalityHuman, func(d *treaty.Detection) {
				d.Human = &treaty.HumanReport{
					Means: "PATROL", Observation: "HEARD", CountMin: 1, CountMax: 1,
					Azimuth:       new(Angle(near, gun, off, 0.03)),
					DistanceMinMm: 4_500_000, DistanceMaxMm: 6_500_000,
				}
			})
		},
		"hot pixel": func() treaty.Ref {
			return w.Witness(1, moved, t+3000, 1, treaty.ModalitySatellite, func(d *treaty.Detection) {
				d.Class = treaty.ClassThermal
				d.Thermal = &treaty.ThermalPixel{
					Position: w.Frame.Position(moved), ScanM: 375, TrackM: 375,
					Satellite: "N20",
				}
			})
		},
		"crater": func() treaty.Ref {
			hole := ground.Vec{gun[0] + 3000, gun[1] - 200, 0}
			return w.Witness(1, hole, t, 600, treaty.ModalityHuman, func(d *treaty.Detection) {
				d.Human = &treaty.HumanReport{
					Means: "PATROL", Observation: "FOUND", CountMin: 1, CountMax: 1,
					Azimuth: new(Angle(hole, gun, off, 0.09)),
				}
			})
		},
		"infrasound": func() treaty.Ref {
			far := ground.Vec{gun[0] - 9000, gun[1], 0}
			return w.Witness(1, far, t+30, 1, treaty.ModalityInfrasound, func(d *treaty.Detection) {
				d.Arrival = &treaty.Arrival{Phase: treaty.PhaseInfrasound, BackAzimuth: new(Angle(far, gun, off, 0.03))}
			})
		},
		"seismic": func() treaty.Ref {
			far := math.Hypot(5000, 500) * (1 + 10*off)
			wave := func(phase treaty.Phase, speed float64) treaty.Ref {
				return w.Witness(1, post, t+far/speed, 0.02, treaty.ModalitySeismic, func(d *treaty.Detection) {
					d.Sensor, d.Arrival = "seismic", &treaty.Arrival{Phase: phase}
				})
			}
			p := wave(treaty.PhaseP, 6500)
			wave(treaty.PhaseS, 3750)
			return p
		},
	}
}
