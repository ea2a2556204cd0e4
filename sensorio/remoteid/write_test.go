package remoteid

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"

	"truceline/treaty"
)

// The tests write messages, to read them back.

type writable interface {
	// put encodes the message into b[1:], which must be zero, and returns the message type for the first byte.
	put(b *[Size]byte) (typ byte, err error)
}

// Append appends the encoding of m to `to`. It returns an error if a value does not fit the format.
func Append(to []byte, m Message) ([]byte, error) {
	var b [Size]byte
	typ, err := m.(writable).put(&b)
	if err != nil {
		return to, fmt.Errorf("%w: Remote ID: %w", treaty.ErrMalformed, err)
	}
	b[0] = typ<<4 | version
	return append(to, b[:]...), nil
}

// AppendPack appends the messages ms to `to` as a pack: several messages in one broadcast.
func AppendPack(to []byte, ms []Message) ([]byte, error) {
	if len(ms) < 1 || len(ms) > MaxPack {
		return to, fmt.Errorf("%w: a Remote ID pack of %d messages, must be 1 to %d", treaty.ErrMalformed, len(ms),
			MaxPack)
	}
	out := append(to, typePack<<4|version, Size, byte(len(ms)))
	for _, m := range ms {
		var err error
		if out, err = Append(out, m); err != nil {
			return to, err
		}
	}
	return out, nil
}

func putText(to []byte, what, s string) error {
	if len(s) > len(to) || strings.HasSuffix(s, "\x00") {
		return fmt.Errorf("%s %q: at most %d bytes, and no zeros at the end", what, s, len(to))
	}
	copy(to, s)
	return nil
}

func (m BasicID) put(b *[Size]byte) (byte, error) {
	if m.Type > IDSession || m.Aircraft > 0xF {
		return 0, fmt.Errorf("type %d of a Basic ID, or aircraft %d, is reserved", m.Type, m.Aircraft)
	}
	b[1] = byte(m.Type)<<4 | m.Aircraft
	return typeBasicID, putText(b[2:22], "UAS ID", m.ID)
}

func (m AuthPage) put(b *[Size]byte) (byte, error) {
	data := b[2:]
	if m.Page == 0 {
		data = b[8:]
		b[2], b[3] = m.Last, m.Length
		putLE32(b[4:], m.Seconds)
	}
	if m.Type > 0xF || m.Page > 0xF || len(m.Data) != len(data) ||
		m.Page > 0 && (m.Last != 0 || m.Length != 0 || m.Seconds != 0) {
		return 0, fmt.Errorf("authentication page %d: %d bytes of data, must be %d; length and time are page 0's",
			m.Page, len(m.Data), len(data))
	}
	b[1] = m.Type<<4 | m.Page
	copy(data, m.Data)
	return typeAuth, m.check()
}

func (m SelfID) put(b *[Size]byte) (byte, error) {
	b[1] = m.Type
	return typeSelfID, putText(b[2:], "description", m.Text)
}

func (m OperatorID) put(b *[Size]byte) (byte, error) {
	b[1] = m.Type
	return typeOperatorID, putText(b[2:22], "operator ID", m.ID)
}

func putLE32(b []byte, v uint32) { binary.LittleEndian.PutUint32(b, v) }

func putLE16(b []byte, v int32) { binary.LittleEndian.PutUint16(b, uint16(v)) }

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
