package klv

import (
	"math"
)

// Tag is the number of a metadata item in the standard MISB ST 0601.
type Tag uint32

// The tags that this package knows. Angles are in degrees, and lengths in metres.
const (
	Checksum         Tag = 1
	TimeStamp        Tag = 2 // microseconds since 1970
	MissionID        Tag = 3
	PlatformHeading  Tag = 5
	PlatformPitch    Tag = 6
	PlatformRoll     Tag = 7
	PlatformName     Tag = 10
	SensorName       Tag = 11
	SensorLatitude   Tag = 13
	SensorLongitude  Tag = 14
	SensorAltitude   Tag = 15 // above mean sea level
	HorizontalView   Tag = 16
	VerticalView     Tag = 17
	SensorAzimuth    Tag = 18 // relative to the platform
	SensorElevation  Tag = 19
	SensorRoll       Tag = 20
	SlantRange       Tag = 21
	FrameLatitude    Tag = 23
	FrameLongitude   Tag = 24
	FrameElevation   Tag = 25
	TargetLatitude   Tag = 40
	TargetLongitude  Tag = 41
	TargetElevation  Tag = 42 // above mean sea level
	TargetCE90       Tag = 45
	TargetLE90       Tag = 46
	Flags            Tag = 47
	Security         Tag = 48 // a nested set of security markings, defined in the standard MISB ST 0102
	Version          Tag = 65
	VMTI             Tag = 74 // video moving target indicator: a nested set, defined in ST 0903
	SensorHeight     Tag = 75 // above the ellipsoid
	OperationalMode  Tag = 77
	Amendment        Tag = 101 // a nested set of post-flight corrections to this set (standard MISB ST 1607)
	CovarianceMatrix Tag = 102 // defined in the standard MISB ST 1010
	SensorHeightHigh Tag = 104 // above the ellipsoid like SensorHeight, but with a range of up to 40 km
	LeapSeconds      Tag = 136 // added to TimeStamp to get UTC
	CorrectionOffset Tag = 137 // a post-flight clock correction in microseconds, added to TimeStamp
)

// The bits of Flags.
const (
	LaserOn      = 0x01
	AutoTrackOn  = 0x02
	ImageInvalid = 0x20
)

// A field describes how a number is encoded: as an integer of `size` bytes, whose range maps linearly to the values
// from `low` to `high`. If those values are symmetric around 0, the integer is signed, and the most negative integer
// means "out of range".
type field struct {
	size      int
	low, high float64
}

// fields describes the items of fixed size (ST 0601.19, section 8). Those without a range are integers or bit flags.
var fields = map[Tag]field{
	TimeStamp: {size: 8}, Flags: {size: 1}, OperationalMode: {size: 1},
	PlatformHeading: {2, 0, 360}, PlatformPitch: {2, -20, 20}, PlatformRoll: {2, -50, 50},
	SensorLatitude: {4, -90, 90}, SensorLongitude: {4, -180, 180}, SensorAltitude: {2, -900, 19000},
	HorizontalView: {2, 0, 180}, VerticalView: {2, 0, 180},
	SensorAzimuth: {4, 0, 360}, SensorElevation: {4, -180, 180}, SensorRoll: {4, 0, 360}, SlantRange: {4, 0, 5e6},
	FrameLatitude: {4, -90, 90}, FrameLongitude: {4, -180, 180}, FrameElevation: {2, -900, 19000},
	TargetLatitude: {4, -90, 90}, TargetLongitude: {4, -180, 180}, TargetElevation: {2, -900, 19000},
	TargetCE90: {2, 0, 4095}, TargetLE90: {2, 0, 4095}, SensorHeight: {2, -900, 19000},
}

// integer decodes b as a big-endian integer, in two's complement if `signed` is true.
func integer(b []byte, signed bool) (v int64) {
	if signed && len(b) > 0 && b[0] >= 0x80 {
		v = -1
	}
	for _, c := range b {
		v = v<<8 | int64(c)
	}
	return v
}

// Number returns the scaled value of item t. ok is false if the item is absent, empty, marked as out of range, or not a
// scaled number.
func (s Set) Number(t Tag) (v float64, ok bool) {
	f, b := fields[t], s.Bytes(t)
	if b == nil || f.high == 0 {
		return 0, false
	}
	steps := float64(int64(1)<<(8*f.size) - 1)
	if f.low == -f.high {
		n := integer(b, true)
		return float64(n) * (f.high - f.low) / (steps - 1), n != -1<<(8*f.size-1)
	}
	return f.low + float64(integer(b, false))*(f.high-f.low)/steps, true
}

// extendedHeight returns the sensor's height above the ellipsoid from item 104, in metres. The item is an integer of
// variable length that maps to the range -900 to 40,000 m (the encoding IMAPB of MISB ST 1201). If its highest bit is
// set, it holds a special value instead of a height, and ok is false.
func (s Set) extendedHeight() (m float64, ok bool) {
	b := s.Bytes(SensorHeightHigh)
	if len(b) < 2 || len(b) > 8 || b[0] >= 0x80 {
		return 0, false
	}
	return math.Ldexp(float64(integer(b, false)), 17-8*len(b)) - 900, true
}

// Number returns item t with the value v, clamped to the item's range.
func Number(t Tag, v float64) Item {
	f := fields[t]
	v = min(max(v, f.low), f.high)
	steps := float64(int64(1)<<(8*f.size) - 1)
	n := int64(math.Round((v - f.low) * steps / (f.high - f.low)))
	if f.low == -f.high {
		n = int64(math.Round(v * (steps - 1) / (f.high - f.low)))
	}
	return integerItem(t, n)
}

// integerItem returns item t with the unscaled value n.
func integerItem(t Tag, n int64) Item {
	b := make([]byte, fields[t].size)
	for i := range b {
		b[i] = byte(n >> (8 * (len(b) - 1 - i)))
	}
	return Item{t, b}
}
