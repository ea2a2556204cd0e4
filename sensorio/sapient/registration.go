package sapient

import (
	"cmp"
	"math"
	"time"
)

// A Registration is the message in which a SAPIENT node describes itself when it connects. It holds only the protobuf
// fields that this package uses.
type Registration struct {
	Types      []int         // the node_type of each node_definition (field 1)
	ICD        string        // icd_version (field 2): the version of the standard that the node implements
	Name       string        // protobuf field 3
	Interval   time.Duration // the time between status reports, from status_definition (field 6)
	Statistics []string      // the meaning of each declared error, such as "Standard Deviation" (field 7)
	// Latency is the longest delay between a measurement and its report, over all the sensor's operating modes
	// (maximum_latency in field 7). The latency of the current mode is not used, because the status report that
	// announces a change of mode may arrive late.
	Latency time.Duration
	// Zone is a zone of the UTM map grid, such as 30N. It is the first zone that the sensor declares for its
	// detections, or else the zone that it declares for its own position.
	Zone   string
	Config []string // all texts of config_data (field 10), in order
}

func parseRegistration(b []byte) (*Registration, error) {
	p := new(Registration)
	r := reader{name: "Registration"}
	var types, modes, configs int
	home := "" // the UTM zone of the node's own position
	r.each(b, func(v value) {
		switch v.num {
		case 1:
			r.repeated(v, "node_definition", &types, func(in *reader, b []byte) {
				t := 0
				in.each(b, func(v value) {
					if v.num == 1 {
						in.enum(v, "node_type", 20, &t)
					}
				})
				in.require(t != 0, "node_type")
				p.Types = append(p.Types, t)
			})
		case 2:
			r.text(v, "icd_version", &p.ICD)
		case 3:
			r.text(v, "name", &p.Name)
		case 6:
			r.message(v, "status_definition", func(b []byte) error { return p.statusDefinition(b, &home) })
		case 7:
			r.repeated(v, "mode_definition", &modes, p.modeDefinition)
		case 10:
			r.repeated(v, "config_data", &configs, func(in *reader, b []byte) { p.configData(in, b, 0) })
		}
	})
	p.Zone = cmp.Or(p.Zone, home)
	r.require(types > 0, "node_definition")
	r.require(p.ICD != "", "icd_version")
	r.require(p.Interval > 0, "status_definition.status_interval")
	return p, r.err()
}

// units maps the unit codes of a SAPIENT Duration, from nanoseconds to days, to their lengths.
var units = [...]time.Duration{
	1: time.Nanosecond, time.Microsecond, time.Millisecond, time.Second, time.Minute, time.Hour, 24 * time.Hour,
}

func (p *Registration) statusDefinition(b []byte, zone *string) error {
	r := reader{name: "status_definition"}
	r.each(b, func(v value) {
		switch v.num {
		case 1:
			r.duration(v, "status_interval", time.Millisecond, &p.Interval)
		case 2:
			r.zone(v, "location_definition", zone)
		}
	})
	return r.err()
}

// duration parses a Duration message into *to. The duration must lie between `least` and one day.
func (r *reader) duration(v value, field string, least time.Duration, to *time.Duration) {
	r.message(v, field, func(b []byte) error {
		in := reader{name: field}
		unit, many := 0, (*float64)(nil)
		in.each(b, func(v value) {
			switch v.num {
			case 1:
				in.enum(v, "units", 7, &unit)
			case 3:
				in.single(v, "value", &many)
			}
		})
		in.require(unit != 0, "units")
		in.require(many != nil, "value")
		if err := in.err(); err != nil {
			return err
		}
		d := *many * float64(units[unit])
		if !(d >= float64(least) && d <= 86_400e9) {
			in.bad("value", "is %v times %v, must be %v to 1 day", *many, units[unit], least)
			return in.err()
		}
		*to = time.Duration(math.Round(d))
		return nil
	})
}

// zone parses the zone of the UTM map grid from a LocationType message. An invalid zone is ignored, because sensors
// that do not use UTM write arbitrary text there.
func (r *reader) zone(v value, field string, to *string) {
	r.message(v, field, func(b []byte) error {
		in, text := reader{name: field}, ""
		in.each(b, func(v value) {
			if v.num == 5 {
				in.text(v, "zone", &text)
			}
		})
		if _, err := parseZone(text); err == nil {
			*to = text
		}
		return in.err()
	})
}

// modeDefinition parses the definition of one of the sensor's operating modes. It reads the latency, the UTM map zone,
// and the statistical meaning of the reported errors.
func (p *Registration) modeDefinition(r *reader, b []byte) {
	definitions := 0
	r.each(b, func(v value) {
		switch v.num {
		case 5:
			var most time.Duration
			r.duration(v, "maximum_latency", 0, &most)
			p.Latency = max(p.Latency, most)
		case 10:
			r.repeated(v, "detection_definition", &definitions, p.detectionDefinition)
		}
	})
}

func (p *Registration) detectionDefinition(r *reader, b []byte) {
	zone := ""
	r.each(b, func(v value) {
		switch v.num {
		case 1:
			r.zone(v, "location_type", &zone)
		case 7:
			r.message(v, "geometric_error", func(b []byte) error {
				in, statistic := reader{name: "geometric_error"}, ""
				in.each(b, func(v value) {
					if v.num == 1 {
						in.text(v, "type", &statistic)
					}
				})
				if statistic != "" && len(p.Statistics) < maxRepeated {
					p.Statistics = append(p.Statistics, statistic)
				}
				return in.err()
			})
		}
	})
	p.Zone = cmp.Or(p.Zone, zone)
}

// maxDepth bounds the nesting of config_data.
const maxDepth = 8

func (p *Registration) configData(r *reader, b []byte, depth int) {
	parts := 0
	r.each(b, func(v value) {
		switch {
		case v.num >= 1 && v.num <= 5:
			r.texts(v, "config_data", &p.Config)
		case v.num == 6 && depth == maxDepth:
			r.bad("sub_components", "are more than %d deep: flatten them", maxDepth)
		case v.num == 6:
			r.repeated(v, "sub_components", &parts, func(in *reader, b []byte) { p.configData(in, b, depth+1) })
		}
	})
}
