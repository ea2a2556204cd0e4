// Package groundradar decides which of a radar's plots may be vehicles, and measures whether the radar is fast and
// precise enough to count them. The count of incursions, `sensor lint` and the node's status share it. It is pure.
package groundradar

import (
	"math"
	"slices"

	"truceline/treaty"
)

const (
	// The ground rises by at most steepestView, as seen from a radar. For an unclassified target it rises by at most
	// highestM in all, or else a distant flock would pass for a column.
	steepestView, highestM = 0.03, 200
	// A location states no error for its height, so heightErrorM is assumed.
	heightErrorM = 50
)

// assumed marks a class that the configuration or the format has supplied.
var assumed = treaty.Original{Field: "class", Value: "unclassified"}

// AssumeVehicle gives the class VEHICLE to a target that its sensor has not classified, and records that.
func AssumeVehicle(d *treaty.Detection) {
	if d.Class = treaty.ClassVehicle; !Unclassified(d) {
		d.AddOriginal(assumed)
	}
}

// Unclassified reports whether a target's own sensor has said nothing about its class.
func Unclassified(d *treaty.Detection) bool {
	return d.Class == treaty.ClassUndetermined && d.Modality == treaty.ModalityRadar ||
		d.Class == treaty.ClassVehicle && slices.Contains(d.Originals, assumed)
}

// AboveGround returns by how many metres a radar's plot clearly lies above any ground that the radar can see. The
// result is at most zero if the plot may be on the ground, or has no height.
func AboveGround(d *treaty.Detection) float64 {
	var rangeM, heightM float64
	switch l, r, radar := d.Location, d.RangeBearing, d.Pose.Position; {
	case d.Modality != treaty.ModalityRadar:
	case l != nil && l.Position.HAEmm != 0 && radar.HAEmm != 0:
		plane := treaty.PlaneAt(radar)
		north, east := plane.Offset(l.Position)
		rangeM = math.Sqrt(float64(north*north+east*east)) / 100
		heightM = float64(l.Position.HAEmm-radar.HAEmm)/1000 - heightErrorM
	case r != nil && r.Elevation != nil:
		rangeM = float64(r.RangeMm) / 1000
		heightM = rangeM * float64(r.Elevation.Urad-r.Elevation.SigmaUrad) / 1e6 // only small angles matter
	}
	if Unclassified(d) {
		return heightM - min(steepestView*rangeM, highestM)
	}
	return heightM - float64(steepestView*rangeM)
}

// ErrorM returns the standard deviation of a plot's position, roughly along the axis of the greatest error.
func ErrorM(d *treaty.Detection) float64 {
	if l := d.Location; l != nil {
		return math.Sqrt(float64(max(l.Covariance.EE, l.Covariance.NN))) / 1000
	}
	r := d.RangeBearing
	return max(float64(r.SigmaRangeMm), float64(r.RangeMm)*float64(r.Azimuth.SigmaUrad)/1e6) / 1000
}
