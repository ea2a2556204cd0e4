package remoteid

import (
	"encoding/binary"
	"errors"
	"fmt"
)

func le16(b []byte) int32          { return int32(binary.LittleEndian.Uint16(b)) }
func le32(b []byte) uint32         { return binary.LittleEndian.Uint32(b) }
func putLE32(b []byte, v uint32)   { binary.LittleEndian.PutUint32(b, v) }
func putLE16(b []byte, v int32)    { binary.LittleEndian.PutUint16(b, uint16(v)) }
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

func (m Location) put(b *[Size]byte) (byte, error) {
	b[1] = byte(m.Status) << 4
	if m.AboveGround {
		b[1] |= 4
	}
	switch {
	case m.TrackDeg == Unknown:
		b[2] = noTrack
		b[1] |= 2
	case !within(m.TrackDeg, 0, 359):
		return 0, fmt.Errorf("track of %d degrees is out of range", m.TrackDeg)
	default:
		b[2] = byte(m.TrackDeg % 180)
		b[1] |= byte(m.TrackDeg/180) << 1
	}
	switch {
	case m.SpeedCmS == Unknown:
		b[3] = noSpeed
		b[1] |= 1
	case !within(m.SpeedCmS, 0, maxSpeed):
		return 0, fmt.Errorf("speed of %d cm/s is out of range", m.SpeedCmS)
	case m.SpeedCmS <= maxFineSpeed:
		b[3] = byte(m.SpeedCmS / 25)
	default:
		b[3] = byte((m.SpeedCmS - maxFineSpeed) / 75)
		b[1] |= 1
	}
	switch {
	case m.ClimbCmS == Unknown:
		b[4] = noClimb
	case !within(m.ClimbCmS, -maxClimb*50, maxClimb*50):
		return 0, fmt.Errorf("climb of %d cm/s is out of range", m.ClimbCmS)
	default:
		b[4] = byte(int8(m.ClimbCmS / 50))
	}
	if m.Status > StatusFailure || m.Horizontal > lastHorizontal || max(m.Vertical, m.Pressure) > lastVertical ||
		m.Speed > lastSpeed {
		return 0, fmt.Errorf("status %d or an accuracy is reserved", m.Status)
	}
	b[19], b[20] = m.Vertical<<4|m.Horizontal, m.Pressure<<4|m.Speed
	switch {
	case m.Tenths == Unknown:
		putLE16(b[21:], noTenths)
	case !within(m.Tenths, 0, maxTenths) || !within(m.TenthsAccuracy, 0, 0xF):
		return 0, fmt.Errorf("time of %d tenths after the hour, or its accuracy of %d, is out of range",
			m.Tenths, m.TenthsAccuracy)
	default:
		putLE16(b[21:], m.Tenths)
	}
	b[23] = byte(m.TenthsAccuracy)
	return typeLocation, errors.Join(
		putLatLon(b[5:], m.LatE7, m.LonE7), putAltitude(b[13:], m.PressureDm), putAltitude(b[15:], m.GeodeticDm),
		putAltitude(b[17:], m.HeightDm),
	)
}

// parseLatLon parses a latitude and a longitude in 1e-7 degree. It returns Unknown for 0/0 and for values out of range.
func parseLatLon(b []byte) (lat, lon int32) {
	lat, lon = int32(le32(b)), int32(le32(b[4:]))
	if lat == 0 && lon == 0 || !within(lat, -90e7, 90e7) || !within(lon, -180e7, 180e7) {
		return Unknown, Unknown
	}
	return lat, lon
}

func putLatLon(b []byte, lat, lon int32) error {
	switch {
	case lat == Unknown && lon == Unknown:
		return nil
	case !within(lat, -90e7, 90e7) || !within(lon, -180e7, 180e7) || lat == 0 && lon == 0:
		return fmt.Errorf("place %d, %d e-7 degree is out of range", lat, lon)
	}
	putLE32(b, uint32(lat))
	putLE32(b[4:], uint32(lon))
	return nil
}

func altitude(b []byte) int32 {
	if v := le16(b); v != 0 {
		return v*5 - altitudeOffsetDm
	}
	return Unknown
}

func putAltitude(b []byte, dm int32) error {
	switch {
	case dm == Unknown:
		return nil
	case !within(dm, 5-altitudeOffsetDm, 0xFFFF*5-altitudeOffsetDm):
		return fmt.Errorf("altitude of %d dm is out of range", dm)
	}
	putLE16(b, (dm+altitudeOffsetDm)/5)
	return nil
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

func (m System) put(b *[Size]byte) (byte, error) {
	if m.From > 3 || m.Region > 1 || m.Category > 3 || m.Class > 7 || !within(m.Count, 0, 0xFFFF) ||
		!within(m.RadiusM, 0, 2550) {
		return 0, fmt.Errorf("System: a class is reserved, or %d aircraft within %d m are too many or too far", m.Count,
			m.RadiusM)
	}
	b[1], b[12], b[17] = m.Region<<2|m.From, byte(m.RadiusM/10), m.Category<<4|m.Class
	putLE16(b[10:], m.Count)
	putLE32(b[20:], m.Seconds)
	return typeSystem, errors.Join(
		putLatLon(b[2:], m.LatE7, m.LonE7), putAltitude(b[13:], m.CeilingDm), putAltitude(b[15:], m.FloorDm),
		putAltitude(b[18:], m.GeodeticDm),
	)
}
