package asterix

import (
	"fmt"
	"math"
	"slices"

	"truceline/sensorio/internal/belief"
	"truceline/treaty"
)

// applyWarnings applies the warning codes of I048/030, and reports whether the radar considers the plot a real target.
func (p *report) applyWarnings() bool {
	item, ok := p.find("030")
	if !ok {
		return true
	}
	var classes []belief.Candidate
	for _, code := range item.values(nil) {
		switch code.Number {
		case 1, 2, 4, 5, 10, 19, 20, 23: // reflection, side lobe, second time around, angel, phantom, birds, turbine
			return false
		case 3, 7, 9: // split, fixed or low-quality plot
			p.d.Confidence = min(p.d.Confidence, belief.Doubtful)
		case 6:
			classes = append(classes, belief.Candidate{Class: treaty.ClassVehicle, P: 1})
		case 24: // helicopter
			classes = append(classes, belief.Candidate{Class: treaty.ClassAircraft, P: 1})
		default:
			p.unused = append(p.unused, fmt.Sprintf("I048/030 code %d", code.Number))
		}
	}
	belief.Classify(&p.d, classes...)
	return true
}

// The values of element SDS (surveillance data status) in I062/080.
const cooperativeOnly, nonCooperativeOnly = 1, 2

// recentAge is the greatest age of a recent update in I062/290, in quarter seconds: one turn of a slow antenna.
const recentAge = 15 * 4

// hasTransponder reports whether the target of a track of category 062 replies to secondary radar. Such a track need
// not have a Mode A code.
func (r *Record) hasTransponder() bool {
	if r.is("080/SDS", cooperativeOnly) || r.Has("060") || r.Has("380") || r.Has("390") {
		return true
	}
	if r.is("080/SDS", nonCooperativeOnly) {
		return false
	}
	primaryAge, hasPrimaryAge := r.Get("290/PSR")
	for _, kind := range [][2]string{{"SSR", "SSR"}, {"MDS", "MDS"}, {"MLT", "MLAT"}} {
		age, ok := r.Get("290/" + kind[0])
		if ok && !r.anySet("080/"+kind[1]) && (age <= recentAge || hasPrimaryAge && age < primaryAge) {
			return true
		}
	}
	if r.anySet("080/SSR") && r.anySet("080/MDS") {
		return false // any reply is old
	}
	const primaryPlot = 1
	lastPlot, _ := r.Get("340/TYP/TYP")
	return r.anySet("080/PSR") || lastPlot > primaryPlot || slices.ContainsFunc(replyItems, r.Has)
}

// replyItems are the items of category 062 that only a transponder can supply: the flight level, and codes of other
// modes than A.
var replyItems = []string{"136", "110", "120", "340/MDA", "340/MDC"}

// broadcastOnly reports whether a track of category 062 follows the target's own position reports, without a recent
// measurement by any sensor.
func (r *Record) broadcastOnly() bool {
	if r.is("080/SDS", nonCooperativeOnly) {
		return false
	}
	// A set flag in item 080 means that the last update by that kind of sensor is old. Trackers may leave the flag 0
	// for a kind that they lack, so the update ages in item 290 take precedence.
	const never = math.MaxInt32
	broadcast, measured := int64(never), int64(never)
	for _, kind := range []string{"ADS", "ES", "VDL", "UAT"} {
		if age, ok := r.Get("290/" + kind); ok && !r.anySet("080/ADS") {
			broadcast = min(broadcast, age)
		}
	}
	for _, kind := range [][2]string{{"PSR", "PSR"}, {"SSR", "SSR"}, {"MDS", "MDS"}, {"MLT", "MLAT"}} {
		if age, ok := r.Get("290/" + kind[0]); ok && !r.anySet("080/"+kind[1]) {
			measured = min(measured, age)
		}
	}
	if broadcast != never {
		return measured > broadcast+recentAge
	}
	primary := !r.anySet("080/PSR") && !r.is("080/SDS", cooperativeOnly)
	secondary := r.anySet("080/SSR") != r.anySet("080/MDS") // if both flags are 0, the tracker may just not set them
	return r.is("080/ADS", 0) && !primary && !secondary && measured > recentAge
}

// failedValidation reports whether the ground station distrusts a report of category 021.
func (r *Record) failedValidation() bool {
	const suspect, failed = 1, 3
	return r.is("040/CL", suspect) || r.anySet("040/LLC", "040/IPC", "040/NOGO", "040/CPR", "040/LDPJ", "040/RCF") ||
		r.anySet("090/VALSTATE/EP") && r.is("090/VALSTATE/VAL", failed)
}

// surfaceEmitter reports whether an ADS-B emitter category is that of a vehicle or an obstacle.
func surfaceEmitter(category int64) bool { return category >= 20 && category <= 24 }

// is reports whether an element is present and has one of the values.
func (r *Record) is(name string, values ...int64) bool {
	v, ok := r.Get(name)
	return ok && slices.Contains(values, v)
}
