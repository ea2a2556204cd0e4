package sapient

import (
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"truceline/sensorio/internal/confidence"
)

// maxLocationSize bounds a sensor's encoded position (node_location) in bytes. It is small, because a copy of the
// position is stored with every message of that sensor.
const maxLocationSize = 256

func parseDetection(b []byte) (*DetectionReport, error) {
	d := new(DetectionReport)
	r := reader{name: "DetectionReport"}
	r.each(b, func(v value) {
		switch v.num {
		case 1:
			r.text(v, "report_id", &d.ReportID)
		case 2:
			r.text(v, "object_id", &d.ObjectID)
		case 4:
			r.text(v, "state", &d.State)
		case 5:
			r.message(v, "range_bearing", func(b []byte) (err error) {
				d.RangeBearing, err = parseRangeBearing(b)
				return err
			})
		case 6:
			r.message(v, "location", func(b []byte) (err error) { d.Location, err = parseLocation(b); return err })
		case 7:
			r.single(v, "detection_confidence", &d.Confidence)
		case 8, 10:
			d.parseObjectInfo(&r, v)
		case 9:
			d.prediction = v.bytes
		case 11:
			d.classification(&r, v)
		}
	})
	if !isULID(d.ReportID) {
		r.bad("report_id", "is mandatory and must be a ULID: correct it")
	}
	if !isULID(d.ObjectID) {
		r.bad("object_id", "is mandatory and must be a ULID: correct it")
	}
	const one, two = 1 << 5, 1 << 6
	if at := r.seen & (one | two); at != one && at != two {
		r.bad("location_oneof", "must be exactly one of range_bearing and location")
	}
	if c := d.Confidence; c != nil && (*c < 0 || *c > 1) {
		r.bad("detection_confidence", "is %v, must be 0 to 1", *c)
	}
	if err := r.err(); err != nil {
		return nil, err
	}
	return d, nil
}

// lost reports whether the report announces that the sensor has lost the object. The report's position is then an old
// one, not a new measurement.
func (d *DetectionReport) lost() bool { return strings.Contains(strings.ToLower(d.State), "lost") }

// unobserved reports whether the report's state marks it as predicted, extrapolated or retracted.
func (d *DetectionReport) unobserved() bool {
	state := strings.ToLower(d.State)
	return strings.Contains(state, "predict") || strings.Contains(state, "coast") ||
		strings.Contains(state, "extrapolat") || confidence.StanceOf(state) == confidence.Retracted
}

// parseObjectInfo parses one track_info or object_info entry, and records any mode that it declares.
func (d *DetectionReport) parseObjectInfo(r *reader, v value) {
	if d.notes++; v.typ != protowire.BytesType || d.notes > maxRepeated {
		r.bad("object_info", "must be at most %d messages", maxRepeated)
		return
	}
	var typ, val []byte
	in := reader{name: "object_info"}
	in.each(v.bytes, func(v value) {
		switch {
		case v.num == 1 && in.once(v, "type", protowire.BytesType):
			typ = v.bytes
		case v.num == 2 && in.once(v, "value", protowire.BytesType):
			val = v.bytes
		}
	})
	r.errs = append(r.errs, in.errs...)
	if d.Said == 0 {
		d.Said = modeOfObjectInfo(typ, val)
	}
}

func parseRangeBearing(b []byte) (*RangeBearing, error) {
	p := new(RangeBearing)
	r := reader{name: "range_bearing"}
	names := [...]string{1: "elevation", "azimuth", "range", "elevation_error", "azimuth_error", "range_error"}
	to := [...]**float64{1: &p.Elevation, &p.Azimuth, &p.Range, &p.ElevationError, &p.AzimuthError, &p.RangeError}
	r.each(b, func(v value) {
		switch {
		case int(v.num) < len(to):
			r.double(v, names[v.num], to[v.num])
		case v.num == 7:
			r.enum(v, "coordinate_system", 4, &p.System)
		case v.num == 8:
			r.enum(v, "datum", 4, &p.Datum)
		}
	})
	r.require(p.System != 0, "coordinate_system")
	r.require(p.Datum != 0, "datum")
	return p, r.err()
}

func parseLocation(b []byte) (*Location, error) {
	p := new(Location)
	r := reader{name: "location"}
	names := [...]string{1: "x", "y", "z", "x_error", "y_error", "z_error"}
	to := [...]**float64{1: &p.X, &p.Y, &p.Z, &p.XError, &p.YError, &p.ZError}
	r.each(b, func(v value) {
		switch {
		case int(v.num) < len(to):
			r.double(v, names[v.num], to[v.num])
		case v.num == 7:
			r.enum(v, "coordinate_system", 5, &p.System)
		case v.num == 8:
			r.enum(v, "datum", 2, &p.Datum)
		case v.num == 9:
			r.text(v, "utm_zone", &p.Zone)
		}
	})
	r.require(p.X != nil, "x")
	r.require(p.Y != nil, "y")
	r.require(p.System != 0, "coordinate_system")
	r.require(p.Datum != 0, "datum")
	return p, r.err()
}

func parseStatus(b []byte) (*StatusReport, error) {
	s := new(StatusReport)
	r := reader{name: "StatusReport"}
	r.each(b, func(v value) {
		switch v.num {
		case 1:
			r.text(v, "report_id", &s.ReportID)
		case 2:
			r.enum(v, "system", 5, &s.System)
		case 3:
			r.enum(v, "info", 2, &s.Info)
		case 5:
			r.text(v, "mode", &s.Mode)
		case 7:
			r.message(v, "node_location", func(b []byte) (err error) { s.Place, err = parseLocation(b); return err })
			if s.place = v.bytes; len(s.place) > maxLocationSize {
				r.bad("node_location", "has %d bytes, at most %d", len(s.place), maxLocationSize)
			}
		case 10:
			s.Obscuration = r.region(v, "obscuration", s.Obscuration)
		case 11:
			s.parseStatusEntry(&r, v)
		case 9, 12: // protocol version 1.0 has coverage in field 9
			s.Coverage = r.region(v, "coverage", s.Coverage)
		}
	})
	if !isULID(s.ReportID) {
		r.bad("report_id", "is mandatory and must be a ULID: correct it")
	}
	if s.System == 0 || s.System == 4 {
		r.bad("system", "must be 1 (OK), 2 (warning), 3 (error) or 5 (goodbye)")
	}
	return s, r.err()
}
