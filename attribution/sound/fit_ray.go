package sound

import (
	"math"

	"truceline/attribution/ground"
	"truceline/attribution/num"
)

// ray is the straight path from a fit's source to the sensor of one arrival. Each iteration of a fit traces its rays
// once, both to select the arrivals and to build the normal equations. The results have the same bits as those of
// scene.predict and scene.sigmaAt.
type ray struct {
	pick, sensor int
	to           ground.Vec // the sensor's position
	timeS        float64
	variance     float64 // of timeS, in s²

	// scene.trace sets these fields.
	lengthM, riseM    float64
	east, north       float64 // components of the unit vector towards the sensor
	speedMps          float64 // of sound along the ray
	residualS, sigmaS float64

	selected bool // the fit uses the arrival
}

// usualRays is the number of rays for which a fit has room on the stack.
const usualRays = 48

// newRays returns a ray for each of the given indices into s.picks. It uses the memory of `rays` if that suffices.
func (s *scene) newRays(rays []ray, set []int) []ray {
	if len(set) > cap(rays) {
		rays = make([]ray, len(set))
	}
	rays = rays[:len(set)]
	for i, p := range set {
		k, y := &s.picks[p], &rays[i]
		y.pick, y.sensor, y.to, y.timeS, y.variance = p, k.sensor, s.sensors[k.sensor].at, k.timeS, num.Sq(k.sigmaS)
	}
	return rays
}

// trace computes the rays' paths and residuals for the state v. Each root and division waits for the previous one of
// its ray. Short loops without unpredictable branches let the processor work on several rays meanwhile.
func (s *scene) trace(v *[stateDim]float64, rays []ray) {
	s.spend(len(rays))
	stillMps := num.Mul(s.air.referenceMps, 1+v[iSpeed])
	for i := range rays {
		y := &rays[i]
		dx, dy, dz := y.to[0]-v[iEast], y.to[1]-v[iNorth], y.to[2]-v[iUp]
		r := num.Norm3(dx, dy, dz)
		if r < 1 {
			r = 1
		}
		y.lengthM, y.riseM, y.east, y.north = r, dz, dx/r, dy/r
	}
	turbulence := s.p.Turbulence
	for i := range rays {
		y := &rays[i]
		y.speedMps = stillMps + num.Mul(v[iWindEast], y.east) + num.Mul(v[iWindNorth], y.north)
		predictedS := v[iTime] + y.lengthM/y.speedMps
		travelS := predictedS - v[iTime]
		if travelS < 0 {
			travelS = 0
		}
		y.residualS, y.sigmaS = y.timeS-predictedS, math.Sqrt(y.variance+num.Sq(num.Mul(turbulence, travelS)))
	}
}

// derive sets d to the partial derivatives of a traced ray's time of arrival.
func (y *ray) derive(referenceMps float64, d *[stateDim]float64) {
	c := y.speedMps
	k := -y.lengthM / num.Sq(c)
	d[iEast], d[iNorth], d[iUp], d[iTime] = -y.east/c, -y.north/c, -(y.riseM/y.lengthM)/c, 1
	d[iSpeed], d[iWindEast], d[iWindNorth] = num.Mul(k, referenceMps), num.Mul(k, y.east), num.Mul(k, y.north)
}

// oneIf returns 1 for true and 0 for false. It compiles without a branch, which saves time where the condition is
// unpredictable.
func oneIf(b bool) int {
	if b {
		return 1
	}
	return 0
}
