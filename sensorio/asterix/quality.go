package asterix

import (
	"fmt"
	"math"
	"slices"

	"truceline/sensorio/internal/confidence"
	"truceline/treaty"
)

// applyWarnings adjusts the detection's confidence and class by the radar's warning codes (item 030 of category 048).
// It reports whether the radar considers the echo a real target.
func (p *report) applyWarnings() bool {
	item, ok := p.find("030")
	if !ok {
		return true
	}
	var classes []confidence.Candidate
	for _, code := range item.values(nil) {
		switch code.Number {
		// False targets: reflection, side lobe, echo of an earlier pulse, atmospheric clutter ("angel"), phantom, birds
		// and wind turbine.
		case 1, 2, 4, 5, 10, 19, 20, 23:
			return false
		case 3, 7, 9: // a doubtful measurement: split in two, stationary or of low quality
			p.d.Confidence = min(p.d.Confidence, confidence.Doubtful)
		case 6:
			classes = append(classes, confidence.Candidate{Class: treaty.ClassVehicle, P: 1})
		case 24: // helicopter
			classes = append(classes, confidence.Candidate{Class: treaty.ClassAircraft, P: 1})
		default:
			p.unused = append(p.unused, fmt.Sprintf("I048/030 code %d", code.Number))
		}
	}
	confidence.Classify(&p.d, classes...)
	p.classified = len(classes) > 0
	return true
}

// The values of the surveillance data status (SDS, in item 080 of category 062) that say which sensors see a track:
// only those that need a signal from the target, or only those that need none.
const cooperativeOnly, nonCooperativeOnly = 1, 2

// recentAge is the greatest age at which a sensor's update of a track counts as recent: 15 s, or one turn of a slow
// antenna. Its unit is a quarter of a second, as for the ages in item 290 of category 062.
const recentAge = 15 * 4

// hasTransponder reports whether the target of a track (category 062) has a transponder that replies to secondary
// radar. It checks several items, because such a track may lack the transponder's identity code (Mode A).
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
		return false // both flags state that the last transponder reply, if there was one, is old
	}
	const primaryPlot = 1
	lastPlot, _ := r.Get("340/TYP/TYP")
	return r.anySet("080/PSR") || lastPlot > primaryPlot || slices.ContainsFunc(replyItems, r.Has)
}

// replyItems lists further items of category 062 that only a transponder can supply: the flight level, the data of the
// military Modes 5 and 2, and the last measured identity code and altitude.
var replyItems = []string{"136", "110", "120", "340/MDA", "340/MDC"}

// broadcastOnly reports whether a track of category 062 follows the target's own position reports, without a recent
// measurement by any sensor.
func (r *Record) broadcastOnly() bool {
	if r.is("080/SDS", nonCooperativeOnly) {
		return false
	}
	// For each kind of sensor, item 080 has a flag that means "the last update from this kind is old". A flag of 0 does
	// not prove a recent update, because a tracking system may also leave it at 0 if it has no such sensor. So check
	// the ages of the updates, in item 290, first.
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
	// Secondary radar (replies of the target's transponder) has two flags that mean "the last update is old". It counts
	// as recent only if exactly one is set. If both are set, all replies are old. If neither is set, the tracking
	// system may simply not use these flags.
	secondary := r.anySet("080/SSR") != r.anySet("080/MDS")
	return r.is("080/ADS", 0) && !primary && !secondary && measured > recentAge
}

// failedValidation reports whether the receiving ground station has marked an aircraft's own position report (ADS-B,
// category 021) as suspect or invalid.
func (r *Record) failedValidation() bool {
	const suspect, failed = 1, 3
	return r.is("040/CL", suspect) || r.anySet("040/LLC", "040/IPC", "040/NOGO", "040/CPR", "040/LDPJ", "040/RCF") ||
		r.anySet("090/VALSTATE/EP") && r.is("090/VALSTATE/VAL", failed)
}

// surfaceEmitter reports whether an emitter category, the type that an ADS-B transmitter declares for itself, is that
// of a vehicle or an obstacle.
func surfaceEmitter(category int64) bool { return category >= 20 && category <= 24 }

// is reports whether the named bit field is present and has one of the given values.
func (r *Record) is(name string, values ...int64) bool {
	v, ok := r.Get(name)
	return ok && slices.Contains(values, v)
}
