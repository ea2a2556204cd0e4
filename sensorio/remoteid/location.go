package remoteid

import (
	"encoding/binary"
)

func le16(b []byte) int32          { return int32(binary.LittleEndian.Uint16(b)) }
func le32(b []byte) uint32         { return binary.LittleEndian.Uint32(b) }
func within(v, low, hi int32) bool { return v >= low && v <= hi }

// Status is an aircraft's operational status.
type Status byte

// The operational statuses. Values from 5 are reserved.
const (
	StatusUndeclared Status = iota
	StatusGround
	StatusAirborne
	StatusEmergency
	StatusFailure // the Remote ID system itself has failed
)

// Location is the Location/Vector message: an aircraft's position and velocity. Any number may be Unknown.
type Location struct {
	Status   Status
	TrackDeg int32 // 0 to 359, clockwise from true north
	// SpeedCmS is the ground speed in cm/s. Its resolution is 25 cm/s up to 6,375 cm/s, and 75 cm/s above that. The
	// maximum, 25,425, means that speed or more. ClimbCmS is the vertical speed, in steps of 50 cm/s within ±6,200.
	SpeedCmS, ClimbCmS int32
	LatE7, LonE7       int32 // either both are Unknown or neither is
	// The heights are in decimetres, in steps of 5. PressureDm is the pressure altitude, and GeodeticDm the height
	// above the ellipsoid. HeightDm is above the ground if AboveGround is set, and otherwise above the take-off point.
	PressureDm, GeodeticDm, HeightDm int32
	AboveGround                      bool
	// Each of these fields is a code for the accuracy of one measurement: the position, the height, the pressure
	// altitude and the speed. The code 0 means unknown. horizontalMm maps the codes of Horizontal to error radii.
	Horizontal, Vertical, Pressure, Speed byte
	// Tenths is the time in tenths of a second after the full UTC hour. TenthsAccuracy is its accuracy in the same
	// unit, or 0 if unknown.
	Tenths, TenthsAccuracy int32
}

const (
	lastHorizontal, lastVertical, lastSpeed = 12, 6, 4

	maxTenths = 36_000
	noTenths  = 0xFFFF
	// The encoded values that mean "unknown". Read as numbers, they would be the highest speed, a climb of 63 m/s, and
	// a direction of 361 degrees.
	noSpeed          = 0xFF
	noClimb          = 126
	noTrack          = 181
	maxClimb         = 124
	maxFineSpeed     = 255 * 25 // the highest speed, in cm/s, that is encoded in steps of 25 cm/s
	maxSpeed         = maxFineSpeed + 254*75
	altitudeOffsetDm = 10_000 // encoded altitudes count from -1,000 m, which itself means unknown
)

func parseLocation(b *[Size]byte) Message {
	m := Location{
		Status: Status(definedOrZero(b[1]>>4, byte(StatusFailure))), AboveGround: b[1]&4 != 0,
		TrackDeg: Unknown, SpeedCmS: int32(b[3]) * 25, ClimbCmS: Unknown,
		PressureDm: altitude(b[13:]), GeodeticDm: altitude(b[15:]), HeightDm: altitude(b[17:]),
		Horizontal: definedOrZero(b[19]&0xF, lastHorizontal), Vertical: definedOrZero(b[19]>>4, lastVertical),
		Pressure: definedOrZero(b[20]>>4, lastVertical), Speed: definedOrZero(b[20]&0xF, lastSpeed),
		Tenths: le16(b[21:]), TenthsAccuracy: int32(b[23] & 0xF),
	}
	m.LatE7, m.LonE7 = parseLatLon(b[5:])
	if b[2] < 180 {
		m.TrackDeg = int32(b[2]) + 180*int32(b[1]>>1&1)
	}
	if b[1]&1 != 0 {
		m.SpeedCmS = maxFineSpeed + int32(b[3])*75
		if b[3] == noSpeed {
			m.SpeedCmS = Unknown
		}
	}
	if v := int32(int8(b[4])); within(v, -maxClimb, maxClimb) {
		m.ClimbCmS = v * 50
	}
	if m.Tenths > maxTenths {
		m.Tenths = Unknown
	}
	return m
}

// parseLatLon parses a latitude and a longitude in 1e-7 degree. It returns Unknown for 0/0 and for values out of range.
func parseLatLon(b []byte) (lat, lon int32) {
	lat, lon = int32(le32(b)), int32(le32(b[4:]))
	if lat == 0 && lon == 0 || !within(lat, -90e7, 90e7) || !within(lon, -180e7, 180e7) {
		return Unknown, Unknown
	}
	return lat, lon
}

func altitude(b []byte) int32 {
	if v := le16(b); v != 0 {
		return v*5 - altitudeOffsetDm
	}
	return Unknown
}

// System is the System message: the operator's position and the category of the flight. Any number may be Unknown.
type System struct {
	From         byte  // the position's source: 0 take-off point, 1 live, 2 fixed, 3 unknown
	Region       byte  // the classification scheme of Category and Class: 0 undeclared, 1 European Union
	LatE7, LonE7 int32 // the operator's position; either both are Unknown or neither is
	Count        int32 // the number of aircraft that fly together as a group
	RadiusM      int32 // the radius of the area in which the group of aircraft flies, in steps of 10 m
	CeilingDm    int32 // the top of the flight area, above the ellipsoid; FloorDm is its bottom
	FloorDm      int32
	Category     byte // the EU category of the flight: 1 open, 2 specific, 3 certified
	Class        byte // 1 to 7 stand for the EU classes C0 to C6
	GeodeticDm   int32
	Seconds      uint32 // the time since 2019-01-01, or 0 if unknown
}

func parseSystem(b *[Size]byte) Message {
	m := System{
		From: b[1] & 3, Region: definedOrZero(b[1]>>2&7, 1), Count: le16(b[10:]), RadiusM: int32(b[12]) * 10,
		CeilingDm: altitude(b[13:]), FloorDm: altitude(b[15:]), Category: definedOrZero(b[17]>>4, 3),
		Class:      definedOrZero(b[17]&0xF, 7),
		GeodeticDm: altitude(b[18:]), Seconds: le32(b[20:]),
	}
	m.LatE7, m.LonE7 = parseLatLon(b[2:])
	return m
}
