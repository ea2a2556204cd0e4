package scenario

import (
	"math"
	"sync"
)

// soundPaths holds the travel times and levels of sound between two places on the ground, under one sounding. It
// tabulates each of its azimuths on first use, and interpolates between them. It is safe for concurrent use.
type soundPaths [pathAzimuths]func() *soundPath

const (
	pathAzimuths = 36
	// pathTopM is the height up to which the air refracts sound back to the ground.
	pathTopM = 2500
	// rayLayerM is the thickness of the uniform layers by which travel times approximate the sounding.
	rayLayerM = 5
)

// soundPath is the table for one azimuth.
type soundPath struct {
	rays   []ray
	gainDB []float64 // at each multiple of rangeStepM; see groundGains
}

// newSoundPaths returns the tables for a sounding, or nil if the sounding is empty.
func newSoundPaths(s sounding) *soundPaths {
	if len(s) == 0 {
		return nil
	}
	var paths soundPaths
	for i := range paths {
		speed := func(z float64) float64 { return s.speed(2*math.Pi*float64(i)/pathAzimuths, z) }
		paths[i] = sync.OnceValue(func() *soundPath {
			return &soundPath{returningRays(speed), groundGains(speed, grassAdmittance)}
		})
	}
	return &paths
}

// between interpolates a quantity between the two tables whose azimuths enclose az.
func (p *soundPaths) between(az float64, of func(*soundPath) float64) float64 {
	whole, part := math.Modf((math.Remainder(az, 2*math.Pi)/(2*math.Pi) + 1) * pathAzimuths)
	i := int(whole)
	return (1-part)*of(p[i%pathAzimuths]()) + part*of(p[(i+1)%pathAzimuths]())
}

// travel returns the time of the first arrival, in seconds, over d metres towards az.
func (p *soundPaths) travel(d, az float64) float64 {
	return p.between(az, func(path *soundPath) float64 {
		first := math.Inf(1)
		for _, r := range path.rays {
			first = min(first, r.delayS+d*r.slowness)
		}
		return first
	})
}

// gain returns what refraction and the ground add to the level after d metres towards az, in dB. Beyond the end of the
// table the gain is constant.
func (p *soundPaths) gain(d, az float64) float64 {
	return p.between(az, func(path *soundPath) float64 {
		return path.gainDB[min(int(d/rangeStepM), len(path.gainDB)-1)]
	})
}

// ray is a path that climbs to a layer, follows that layer, and descends. Over d metres it takes delayS + d·slowness.
type ray struct{ slowness, delayS float64 }

// returningRays returns a ray for each layer in which sound is faster than in all layers below, since only such a layer
// turns sound back to the ground. This is the intercept-time method of refraction seismics. It finds the first arrival
// in a profile with several ducts, where a search for one fastest arc does not.
func returningRays(speed func(z float64) float64) (rays []ray) {
	var below []float64
	for z := 0.0; z <= pathTopM; z += rayLayerM {
		r := ray{slowness: 1 / speed(z)}
		if len(rays) == 0 || r.slowness < rays[len(rays)-1].slowness {
			for _, slowness := range below {
				r.delayS += 2 * rayLayerM * math.Sqrt(max(0, slowness*slowness-r.slowness*r.slowness))
			}
			rays = append(rays, r)
		}
		below = append(below, 1/speed(z+rayLayerM/2.0))
	}
	return rays
}
