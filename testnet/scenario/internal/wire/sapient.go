package wire

import (
	"math"

	"google.golang.org/protobuf/encoding/protowire"

	"truceline/sensorio"
	"truceline/sensorio/sapient"
	"truceline/treaty"
)

const sapientNode = "3f1c2b9a-5a6b-4c7d-8e9f-0123456789ab"

type sapientCodec struct{ reports uint64 }

func newSAPIENT(d *treaty.Detection) (codec, sensorio.Decoder) {
	n := sapient.Node{
		Sensor: d.Sensor, Modality: d.Modality, Mode: d.Mode, Trust: d.Trust, TimeSource: d.TimeSource,
		TimeSigmaNs: d.Time.SigmaNs, Pose: d.Pose, SigmaPerError: 1, Confidence: d.Confidence,
		Classes: map[string]treaty.EventClass{},
	}
	for c := treaty.EventClass(1); c.Valid(); c++ {
		n.Classes[c.String()] = c
	}
	return new(sapientCodec), sapient.Decoder{Nodes: map[string]sapient.Node{sapientNode: n}}
}

// fields is a protocol buffer message. The field numbers are those of BSI Flex 335 v2.0.
type fields []byte

func (f fields) number(n protowire.Number, v int64) fields {
	return protowire.AppendVarint(protowire.AppendTag(f, n, protowire.VarintType), uint64(v))
}

func (f fields) bytes(n protowire.Number, b []byte) fields {
	return protowire.AppendBytes(protowire.AppendTag(f, n, protowire.BytesType), b)
}

// measured encodes a SAPIENT range_bearing or location message whose first fields are the given values. The units are
// degrees and metres. Bearings refer to true north, and locations to the ellipsoid.
func measured(values ...float64) (f fields) {
	for i, v := range values {
		f = protowire.AppendTag(f, protowire.Number(i+1), protowire.Fixed64Type)
		f = protowire.AppendFixed64(f, math.Float64bits(v))
	}
	return f.number(7, 1).number(8, 1)
}

// report encodes a SAPIENT detection report with the fields f, and adds its IDs, class and timestamp.
func (c *sapientCodec) report(at treaty.Time, track int, class treaty.EventClass, f fields) []byte {
	c.reports++
	f = f.bytes(1, []byte(sapient.ULID(at, "report", c.reports))).
		bytes(2, []byte(sapient.ULID(1e18, "object", uint64(track)))).
		bytes(11, fields(nil).bytes(1, []byte(class.String())))
	stamp := fields(nil).number(1, int64(at/1e9)).number(2, int64(at%1e9))
	return fields(nil).bytes(1, stamp).bytes(2, []byte(sapientNode)).bytes(7, f)
}

func (c *sapientCodec) plot(d *treaty.Detection, track int) ([]byte, error) {
	r := d.RangeBearing
	return c.report(d.Time.Value, track, d.Class, fields(nil).bytes(5, measured(
		degrees(r.Elevation.Urad), degrees(r.Azimuth.Urad), float64(r.RangeMm)/1000,
		degrees(r.Elevation.SigmaUrad), degrees(r.Azimuth.SigmaUrad), float64(r.SigmaRangeMm)/1000,
	))), nil
}

func (c *sapientCodec) ends(d *treaty.Detection, track int) [][]byte {
	location := func(l *treaty.Location) fields {
		lat, lon := l.Position.Degrees()
		sigma := sigmaOf(l) / (1852 * 60)
		return fields(nil).bytes(6, measured(lon, lat, l.Position.Height(), sigma/math.Cos(lat*math.Pi/180), sigma))
	}
	return [][]byte{
		c.report(d.Time.Value, track, treaty.ClassLaunch, location(d.Trajectory.Launch)),
		c.report(d.Time.Value, track, treaty.ClassImpact, location(d.Trajectory.Impact).bytes(4, []byte("predicted"))),
	}
}
