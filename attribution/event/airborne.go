package event

import (
	"time"

	"truceline/treaty"
)

const (
	// AirWatch is how long before a passage the line must have been watched at most.
	AirWatch = 30 * time.Minute
	// StatusLife is how long a radar is taken to work after it has said so.
	StatusLife = 15 * time.Minute
)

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
