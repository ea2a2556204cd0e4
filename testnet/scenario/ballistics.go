package scenario

import (
	"math"
	"math/rand/v2"
)

// projectile holds the ballistic parameters of a heavy weapon's round. The nodes assume the standard G7 drag curve in
// still air. The simulated rounds deliberately have another curve, and rockets have a motor.
type projectile struct {
	areaPerMass       float64    // cross-section per mass in m²/kg, times a factor for the shape
	elevation         [2]float64 // lowest and highest firing elevation in degrees
	burn              float64    // burn time of the motor in seconds; 0 for a shell
	reachM            float64    // range at which a weapon radar detects the round
	calibreM, lengthM float64
}

// projectiles holds the rounds of a 155 mm gun, a 120 mm mortar and a 122 mm rocket launcher.
var projectiles = map[Kind]projectile{
	KindArtillery: {4.0e-4, [2]float64{18, 45}, 0, 30_000, 0.155, 0.8},
	KindMortar:    {8.0e-4, [2]float64{45, 72}, 0, 24_000, 0.12, 0.7},
	KindRocket:    {2.9e-4, [2]float64{20, 45}, 2, 40_000, 0.122, 2.9},
}

const (
	// flightStep is the time between two points of a flight, in seconds.
	flightStep = 0.1
	// topSpeed is the highest muzzle velocity, in m/s.
	topSpeed = 950
)

// dragAt returns the drag coefficient of a boat-tailed shell at a Mach number.
func dragAt(mach float64) float64 {
	switch {
	case mach < 0.9:
		return 0.14
	case mach < 1.1:
		return 0.14 + (mach-0.9)/0.2*0.24
	}
	return max(0.22, 0.38-0.09*(mach-1.1))
}

// fly integrates a round's flight from the origin until it reaches the ground, and returns one point per flightStep.
func (b projectile) fly(azimuth, elevation, speed float64, wind vec) (path []vec) {
	aim := vec{math.Sin(azimuth) * math.Cos(elevation), math.Cos(azimuth) * math.Cos(elevation), math.Sin(elevation)}
	var at, v vec
	push := func(by vec, k float64) { v = vec{v.x + k*by.x, v.y + k*by.y, v.z + k*by.z} }
	if b.burn == 0 {
		push(aim, speed)
	}
	for t := 0.0; at.z >= 0 || t < b.burn; t += flightStep {
		path = append(path, at)
		was := v
		if t < b.burn-flightStep/2 {
			push(aim, speed/b.burn*flightStep)
		}
		air := vec{v.x - wind.x, v.y - wind.y, v.z}
		airspeed := math.Sqrt(air.x*air.x + air.y*air.y + air.z*air.z)
		density, sound := 1.225*math.Exp(-at.z/9000), max(295, 338-at.z/250)
		push(air, -0.5*density*dragAt(airspeed/sound)*b.areaPerMass*airspeed*flightStep)
		push(vec{z: -9.81}, flightStep)
		at = vec{at.x + (was.x+v.x)/2*flightStep, at.y + (was.y+v.y)/2*flightStep, at.z + (was.z+v.z)/2*flightStep}
	}
	return path
}

// lob returns a trajectory from the origin to the given point. If the round falls short, lob raises the elevation. If
// that is not enough, it lowers the drag, as a shell's base-bleed unit would.
func (b projectile) lob(rng *rand.Rand, to, wind vec) []vec {
	want, azimuth := math.Hypot(to.x, to.y), math.Atan2(to.x, to.y)
	elevation := deg * (b.elevation[0] + rng.Float64()*(b.elevation[1]-b.elevation[0]))
	end := func(speed float64) vec {
		path := b.fly(azimuth, elevation, speed, wind)
		return path[len(path)-1]
	}
	short := func(speed float64) bool {
		at := end(speed)
		return math.Hypot(at.x, at.y) < want
	}
	for tries := 0; tries < 40 && short(topSpeed); tries++ {
		if elevation < 40*deg {
			elevation += 5 * deg
		} else {
			b.areaPerMass *= 0.9
		}
	}
	low, high := 20.0, float64(topSpeed)
	for range 14 {
		if middle := (low + high) / 2; short(middle) {
			low = middle
		} else {
			high = middle
		}
	}
	drifted := end(high)
	azimuth += azimuth - math.Atan2(drifted.x, drifted.y)
	return b.fly(azimuth, elevation, high, wind)
}
