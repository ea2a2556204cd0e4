// Package crater computes the area from which the round that made a crater can have been fired. A crater shows a
// direction but no distance, so the area is a sector that reaches as far as the weapon does. The package is pure.
package crater

import (
	"cmp"
	"math"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// DefaultSigmaDeg is the standard error that is assumed for a back azimuth (the direction from a crater to the weapon)
// if none is given.
const DefaultSigmaDeg = 5

const radiansPerDegree = math.Pi / 180

// A Sector is the area from which the round that made one crater can have been fired.
type Sector struct {
	Crater       treaty.Position `json:"crater"`
	AzimuthDeg   float64         `json:"azimuth_deg"`
	HalfWidthDeg float64         `json:"half_width_deg"`
	NearM        float64         `json:"near_m"`
	FarM         float64         `json:"far_m"`
}

// NewSector returns the sector within two standard errors of a back azimuth (the direction from the crater to the
// weapon). Pass zero for sigmaDeg, `class` or calibreMm if the value is unknown.
func NewSector(at treaty.Position, azimuthDeg, sigmaDeg float64, class treaty.EventClass, calibreMm uint32) Sector {
	near, far := weaponRange(class, calibreMm)
	return Sector{at, azimuthDeg, min(180, 2*cmp.Or(sigmaDeg, DefaultSigmaDeg)), near, far}
}

// weaponRange returns generous limits of a weapon's range in metres, since narrow ones could exclude the true origin.
// An unknown weapon may be anything from a nearby mortar to a gun.
func weaponRange(class treaty.EventClass, calibreMm uint32) (near, far float64) {
	atMost := func(mm uint32) bool { return calibreMm > 0 && calibreMm <= mm }
	switch {
	case class == treaty.ClassMortar && atMost(82):
		return 80, 6000
	case class == treaty.ClassMortar:
		return 80, 10_000
	case class == treaty.ClassTank:
		return 100, 12_000
	case class == treaty.ClassArtillery && atMost(122):
		return 1000, 22_000
	case class == treaty.ClassArtillery, class == treaty.ClassRocketArtillery && atMost(122):
		return 1000, 40_000
	case class == treaty.ClassRocketArtillery:
		return 1000, 120_000
	}
	return 80, 30_000
}

// Ballistic reports whether a class of weapon flies straight, so that its crater points at its origin.
func Ballistic(class treaty.EventClass) bool {
	return class != treaty.ClassMissile && class != treaty.ClassUAV && class != treaty.ClassAircraft
}

// Deviation returns the angle between the back azimuth and a place, and reports whether the place is in the sector.
func (s Sector) Deviation(p treaty.Position) (degrees float64, inside bool) {
	east, north, up := ground.Offset(s.Crater, p)
	degrees = math.Abs(math.Remainder(num.Atan2(east, north)/radiansPerDegree-s.AzimuthDeg, 360))
	distance := num.Norm3(east, north, up)
	return degrees, degrees < s.HalfWidthDeg && distance > s.NearM && distance < s.FarM
}

// point returns a point of the sector, in local coordinates centred on the crater. `across` selects the direction, from
// -1 at one edge of the sector to 1 at the other.
func (s Sector) point(across, distance float64) ground.Vec {
	sin, cos := num.Sincos(num.Mul(s.AzimuthDeg+num.Mul(across, s.HalfWidthDeg), radiansPerDegree))
	return ground.Vec{num.Mul(sin, distance), num.Mul(cos, distance)}
}

// Outline returns the sector's boundary as an open ring.
func (s Sector) Outline() []treaty.Position {
	const steps = 8
	frame := ground.NewFrame(s.Crater)
	ring := make([]treaty.Position, 2*(steps+1))
	for i := range steps + 1 {
		across := float64(2*i-steps) / steps
		ring[i], ring[len(ring)-1-i] = frame.Position(s.point(across, s.FarM)), frame.Position(s.point(across, s.NearM))
	}
	for i := range ring {
		ring[i].HAEmm = 0
	}
	return ring
}

// Shares returns the fractions of the sector's area that the accord's first party, its second party and neither party
// held at the time t. They are not probabilities of who fired.
func (s Sector) Shares(atlas *ground.Atlas, t treaty.Time) (shares [3]float64) {
	const rays, rings = 15, 100
	var points []ground.Vec
	var areas []float64
	for ring := range rings {
		distance := s.NearM + (s.FarM-s.NearM)*float64(2*ring+1)/(2*rings)
		for ray := range rays {
			points = append(points, s.point(float64(2*ray+1-rays)/rays, distance))
			areas = append(areas, 2*distance/(s.NearM+s.FarM)/(rays*rings))
		}
	}
	frame := ground.NewFrame(s.Crater)
	for i, spot := range atlas.At(&frame, t).Points(nil, points, areas) {
		for side := range shares {
			shares[side] += num.Mul(areas[i], spot.Odds[side])
		}
	}
	return shares
}
