package event

import (
	"time"

	"truceline/treaty"
)

const (
	// Lookback is how long before a shot a flying object may have been seen, and still be its target.
	Lookback = 180 * time.Second
	// StrikeLookback is how far back a flight is traced from its strike. The tally keeps passages for ten minutes.
	StrikeLookback = 570 * time.Second
	// SightingLookback is how long before an event a sighting of a person or a vehicle may be related to the event.
	SightingLookback = 30 * time.Minute
	// LandingWait is the longest time from a shot until its impact is heard: 60 s of flight and 50 s of sound travel.
	LandingWait = 110 * time.Second
)

// OnGround reports whether a detection is the sighting of a person or a vehicle.
func OnGround(d *treaty.Detection) bool {
	moves := d.Class == treaty.ClassPerson || d.MotionClass() == treaty.ClassVehicle || d.Class == treaty.ClassTank
	return moves && d.Status == nil && d.Arrival == nil
}

// Airborne reports whether a detection locates an object that may be flying. An unclassified radar target counts.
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

// SelfReported reports whether a detection is an unsigned broadcast by the object itself, such as a drone's Remote ID.
// A cheap transmitter can claim any position.
func SelfReported(d *treaty.Detection) bool {
	return d.SelfReported() || d.Modality == treaty.ModalityPassiveRF && d.Trust > treaty.TrustChannel
}

// WatchesAir reports whether a detection is a status message or a report of lost input from a sensor that can track
// flying objects.
func WatchesAir(d *treaty.Detection) bool {
	return (d.Status != nil || d.Gap != nil) &&
		(d.Modality == treaty.ModalityRadar || d.Modality == treaty.ModalityCamera ||
			d.Modality == treaty.ModalityPassiveRF)
}
