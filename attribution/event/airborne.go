package event

import (
	"time"

	"truceline/treaty"
)

const (
	// Lookback is how long before a blast a flight bears on it, as its passage or as its target.
	Lookback = 180 * time.Second
	// SightingLookback is how long before an event the sighting of a person or a vehicle bears on it.
	SightingLookback = 30 * time.Minute
	// LandingWait is how long after a shot its landing may still be heard: 60 s of flight and 50 s of sound.
	LandingWait = 110 * time.Second
)

// Deprecated: no finding depends on how long the line was watched.
const AirWatch, StatusLife = 30 * time.Minute, 15 * time.Minute

// OnGround reports whether a detection is the sighting of a person or a vehicle.
func OnGround(d *treaty.Detection) bool {
	moves := d.Class == treaty.ClassPerson || d.MotionClass() == treaty.ClassVehicle || d.Class == treaty.ClassTank
	return moves && d.Status == nil && d.Arrival == nil
}

// Airborne reports whether a detection places something that may fly. A radar need not say what it has found.
func Airborne(d *treaty.Detection) bool {
	if d.Location == nil && d.RangeBearing == nil && (d.Trajectory == nil || len(d.Trajectory.Points) == 0) {
		return false
	}
	switch d.MotionClass() {
	case treaty.ClassUAV, treaty.ClassAircraft, treaty.ClassMissile, treaty.ClassGlideBomb, treaty.ClassProjectile:
		return true
	case treaty.ClassUndetermined, treaty.ClassOther:
		return d.Modality == treaty.ModalityRadar
	}
	return false
}

// SelfReported reports whether a detection is an unsigned broadcast of the thing itself. A cheap transmitter can claim to
// be anywhere (sensorio/remoteid).
func SelfReported(d *treaty.Detection) bool {
	return d.SelfReported() || d.Modality == treaty.ModalityPassiveRF && d.Trust > treaty.TrustChannel
}

// WatchesAir reports whether a detection is the status or a gap of a sensor that can follow what flies.
func WatchesAir(d *treaty.Detection) bool {
	return (d.Status != nil || d.Gap != nil) &&
		(d.Modality == treaty.ModalityRadar || d.Modality == treaty.ModalityCamera || d.Modality == treaty.ModalityPassiveRF)
}
