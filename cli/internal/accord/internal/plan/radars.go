package plan

import (
	"fmt"
	"strings"
	"time"

	"truceline/sensorio/table"
	"truceline/treaty"
)

// clearMastM is the height of a mast that clears the tree belts of `truceline evaluate --only conditions`.
const clearMastM = 15

// takeMast notes an air radar whose mast is low, or of unknown height.
func (s *Sensors) takeMast(radar treaty.SensorID, cell string) error {
	const highestM = 300
	switch metres, ok := number(cell, "m"); {
	case cell == "":
		s.noMast = append(s.noMast, radar)
	case !ok || metres < 0 || metres > highestM:
		return fmt.Errorf("mast_m %q: write the antenna's height above the ground in metres, from 0 to %d",
			cell, highestM)
	case metres < clearMastM:
		s.lowMast = append(s.lowMast, radar)
	}
	return nil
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
	thousandths, err := table.Decimal(strings.TrimSpace(strings.TrimSuffix(strings.ToLower(cell), unit)), 3)
	return float64(thousandths) / 1000, err == nil
}

// warnOfRadars names the radars for which the list leaves an optimistic assumption in force, and those with a low mast.
func (r *Report) warnOfRadars() {
	list := r.field.Sensors
	var always []treaty.SensorID
	for _, radar := range list.Radars {
		if radar.Duty == 0 {
			always = append(always, radar.ID)
		}
	}
	r.warnOfRows(always, "The plan assumes that weapon radars transmit all day. One that is off tracks no shell, "+
		"so give the hours a day in the column transmit_hours")
	r.warnOfRows(list.noMast, "The published accuracy for drones assumes that no trees hide them from the air "+
		"radars. Give each antenna's height above the ground in the column mast_m")
	r.warnOfRows(list.lowMast, fmt.Sprintf("Air radars on masts below %d m lose most low drones behind tree belts. "+
		"Raise them above the trees", clearMastM))
}
