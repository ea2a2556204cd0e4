package sapient

import (
	"fmt"
	"strconv"
	"strings"

	"truceline/treaty"
)

// originals keeps the report's values, as the sensor sent them, in d.Originals for audits. It keeps only the values
// that needed conversion: directions, heights and positions that use another reference system than Truceline's, and
// errors that are not one sigma.
func (n *Node) originals(d *treaty.Detection, p *DetectionReport) {
	statistic := ""
	if n.SigmaPerError != 1 {
		statistic = fmt.Sprintf("%.4g sigma", 1/n.SigmaPerError)
	}
	digits := func(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }
	add := func(field string, sent *float64, unit, datum, statistic string) {
		if sent != nil {
			d.AddOriginal(treaty.Original{
				Field: field, Value: digits(*sent) + " " + unit, Datum: datum,
				Statistic: statistic,
			})
		}
	}
	if b := p.RangeBearing; b != nil {
		of, angle, length := "bearing.", [...]string{1: "deg", 2: "rad", 3: "deg", 4: "rad"}[b.System],
			[...]string{1: "m", 2: "m", 3: "km", 4: "km"}[b.System]
		if b.Range != nil {
			of = "range_bearing."
		}
		if b.Datum != 1 {
			add(of+"azimuth_deg", b.Azimuth, angle,
				[...]string{2: "magnetic north", 3: "grid north", 4: "platform's heading"}[b.Datum], "")
		}
		if statistic != "" {
			add(of+"azimuth_sigma_deg", b.AzimuthError, angle, "", statistic)
		}
		if statistic != "" && b.Range != nil {
			add(of+"range_sigma_m", b.RangeError, length, "", statistic)
		}
		return
	}
	l := p.Location
	if l.System == 5 {
		d.AddOriginal(treaty.Original{
			Field: "location.lat", Value: digits(*l.X) + " " + digits(*l.Y),
			Datum: strings.TrimSpace("UTM " + l.Zone),
		})
	}
	if l.Datum == 2 {
		add("location.hae_m", l.Z, "m", "geoid", "")
	}
	// The decoder reads a position's errors in the unit of its coordinates. If a sensor sends coordinates in degrees
	// but means its errors in metres, the position gets a huge uncertainty. Keep the errors as sent, so that an auditor
	// can see why.
	if unit := [...]string{1: "deg", 2: "rad", 5: "m"}[l.System]; unit != "m" || statistic != "" {
		add("location.cov_ee_m2", l.XError, unit, "", statistic)
		if l.XError == nil || l.YError == nil || *l.XError != *l.YError {
			add("location.cov_nn_m2", l.YError, unit, "", statistic)
		}
	}
}
