package plan

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"truceline/sensorio/sensortable"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// vehicleMastM is the height of an air radar whose mast is not given: that of a vehicle's roof.
const vehicleMastM = 3

// airRadarOf reads an air radar's height and range, in metres. Either cell may be empty.
func airRadarOf(mast, reach string) (mastM, rangeM float64, err error) {
	const highestM, shortestKm, longestKm = 300, 0.1, 30.0
	mastM, ok := number(cmp.Or(mast, fmt.Sprint(vehicleMastM)), "m")
	if !ok || mastM < 0 || mastM > highestM {
		return 0, 0, fmt.Errorf("mast_m %q: write the antenna's height above the ground in metres, from 0 to %d",
			mast, highestM)
	}
	km, ok := number(cmp.Or(reach, fmt.Sprint(scenario.AirRangeM/1000.0)), "km")
	if !ok || km < shortestKm || km > longestKm {
		return 0, 0, fmt.Errorf("range_km %q: write the range against a small drone in kilometres, from %g to %g",
			reach, shortestKm, longestKm)
	}
	return mastM, 1000 * km, nil
}

// dutyOf returns the share of the day in which a weapon radar transmits, or 0 if the cell is empty. A spreadsheet saves
// hours as a number, as a time such as 6:30:00, or as a percentage of the day.
func dutyOf(cell string) (float64, error) {
	if cell == "" {
		return 0, nil
	}
	hours, ok := number(cell, "h")
	if parts := strings.Split(cell, ":"); len(parts) == 2 || len(parts) == 3 {
		parts = append(parts, "0")
		d, err := time.ParseDuration(parts[0] + "h" + parts[1] + "m" + parts[2] + "s")
		hours, ok = d.Hours(), err == nil
	} else if percent, is := number(cell, "%"); is && !ok {
		hours, ok = 24*percent/100, true
	}
	if !ok || hours <= 0 || hours > 24 {
		return 0, fmt.Errorf("transmit_hours %q: write the hours a day, above 0 and up to 24; "+
			"leave out a radar that is never on", cell)
	}
	return hours / 24, nil
}

// number reads a decimal number, which its unit may follow.
func number(cell, unit string) (float64, bool) {
	thousandths, err := sensortable.Thousandths(cell, unit)
	return float64(thousandths) / 1000, err == nil
}

// warnOfRadars names the weapon radars for which the list leaves an optimistic assumption in force.
func (r *Report) warnOfRadars() {
	var always []treaty.SensorID
	for _, radar := range r.field.Sensors.Radars {
		if radar.Duty == 0 {
			always = append(always, radar.ID)
		}
	}
	r.warnOfRows(always, "The plan assumes that weapon radars transmit all day. One that is off tracks no shell, "+
		"so give the hours a day in the column transmit_hours")
}
