package remoteid

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math"

	"truceline/treaty"
)

// A DroneScout receiver (BlueMark) publishes one JSON object for each transmission, with all data received from that
// transmitter so far. Its field UASdata is a little-endian memory dump of the reference library's struct ODID_UAS_Data.
// The offsets below come from the vendor's subscriber (BluemarkInnovations/RemoteID-MQTT-subscriber,
// modules/decode.py). The receiver's other objects (status, location, aircraft) and the authentication pages are
// ignored.

// droneScout holds the fields of a DroneScout JSON object that this package reads.
type droneScout struct {
	Data *struct {
		Sensor    string `json:"sensor ID"`
		Timestamp int64  `json:"timestamp"` // ms since 1970
		MAC       string `json:"MAC address"`
		UASdata   []byte `json:"UASdata"` // base64
	} `json:"data"`
}

// The byte offsets of the parts of UASdata, the memory dump that a DroneScout receiver sends. An array of validity
// flags begins at uasValid, with one byte for each part, which is 1 if the part is valid. The flags are in this order:
// two Basic IDs, Location, 16 authentication pages, Self ID, System, Operator ID.
const (
	uasBasicID, uasBasicID2, uasLocation, uasSelfID, uasSystem, uasOperatorID, uasValid = 0, 32, 64, 776, 808, 864, 892
	uasSize                                                                             = uasValid + 22

	validLocation, validSelfID, validSystem, validOperatorID = 2, 19, 20, 21
)

func readDroneScout(b []byte) (h reception, err error) {
	var o droneScout
	if err := json.Unmarshal(b, &o); err != nil {
		return h, fmt.Errorf("%w: DroneScout: %w", treaty.ErrMalformed, err)
	}
	if o.Data == nil {
		return h, nil
	}
	if ms := o.Data.Timestamp; ms <= 0 || ms > 1<<43 || o.Data.Sensor == "" {
		return h, fmt.Errorf("%w: DroneScout: sensor ID and timestamp (ms) are needed: set the receiver's clock",
			treaty.ErrMalformed)
	}
	if n := len(o.Data.UASdata); n < uasSize {
		return h, fmt.Errorf("%w: DroneScout: UASdata of %d bytes, at least %d", treaty.ErrMalformed, n, uasSize)
	}
	h = reception{receiver: o.Data.Sensor, at: treaty.Time(o.Data.Timestamp * 1e6), mac: o.Data.MAC}
	h.messages = uasData(o.Data.UASdata).messages()
	return h, nil
}

// uasData is a memory dump of ODID_UAS_Data, the C struct in which the reference library keeps a drone's messages.
type uasData []byte

func (b uasData) valid(part int) bool { return b[uasValid+part] == 1 }

// code returns the enumeration value at the given offset. It returns 0 (undeclared) if the value exceeds `last`, the
// highest value that the enumeration defines.
func (b uasData) code(at int, last byte) byte {
	return definedOrZero(byte(min(le32(b[at:]), 0xFF)), last)
}

// float returns the float32 at the given offset, multiplied by `unit` and rounded. It returns Unknown if that result is
// outside [low, high].
func (b uasData) float(at int, unit float64, low, high int32) int32 {
	return scaled(float64(math.Float32frombits(le32(b[at:]))), unit, low, high)
}

func (b uasData) double(at int, unit float64, low, high int32) int32 {
	return scaled(math.Float64frombits(binary.LittleEndian.Uint64(b[at:])), unit, low, high)
}

func scaled(v, unit float64, low, high int32) int32 {
	if v = math.Round(v * unit); v >= float64(low) && v <= float64(high) {
		return int32(v)
	}
	return Unknown
}

func (b uasData) place(at int) (lat, lon int32) {
	lat, lon = b.double(at, 1e7, -90e7, 90e7), b.double(at+8, 1e7, -180e7, 180e7)
	if lat == Unknown || lon == Unknown || lat == 0 && lon == 0 {
		return Unknown, Unknown
	}
	return lat, lon
}

func (b uasData) altitude(at int) int32 {
	return b.float(at, 10, 5-altitudeOffsetDm, 0xFFFF*5-altitudeOffsetDm)
}

func (b uasData) messages() (ms []Message) {
	for part, at := range []int{uasBasicID, uasBasicID2} {
		if b.valid(part) {
			ms = append(ms, BasicID{
				Aircraft: b.code(at, 0xF), Type: IDType(b.code(at+4, byte(IDSession))),
				ID: text(b[at+8 : at+28]),
			})
		}
	}
	if at := uasLocation; b.valid(validLocation) {
		l := Location{
			Status: Status(b.code(at, byte(StatusFailure))), TrackDeg: b.float(at+4, 1, 0, 359),
			SpeedCmS: b.float(at+8, 100, 0, maxSpeed), ClimbCmS: b.float(at+12, 100, -maxClimb*50, maxClimb*50),
			PressureDm: b.altitude(at + 32), GeodeticDm: b.altitude(at + 36), AboveGround: b.code(at+40, 1) == 1,
			HeightDm:   b.altitude(at + 44),
			Horizontal: b.code(at+48, lastHorizontal), Vertical: b.code(at+52, lastVertical),
			Pressure: b.code(at+56, lastVertical),
			Speed:    b.code(at+60, lastSpeed), TenthsAccuracy: int32(b.code(at+64, 0xF)),
			Tenths: b.float(at+68, 10, 0, maxTenths),
		}
		l.LatE7, l.LonE7 = b.place(at + 16)
		ms = append(ms, l)
	}
	if at := uasSelfID; b.valid(validSelfID) {
		ms = append(ms, SelfID{Type: b.code(at, 0xFF), Text: text(b[at+4 : at+27])})
	}
	if at := uasSystem; b.valid(validSystem) {
		s := System{
			From: b.code(at, 3), Region: b.code(at+4, 1), Count: le16(b[at+24:]), RadiusM: le16(b[at+26:]),
			CeilingDm: b.altitude(at + 28), FloorDm: b.altitude(at + 32), Category: b.code(at+36, 3),
			Class:      b.code(at+40, 7),
			GeodeticDm: b.altitude(at + 44), Seconds: le32(b[at+48:]),
		}
		s.LatE7, s.LonE7 = b.place(at + 8)
		ms = append(ms, s)
	}
	if at := uasOperatorID; b.valid(validOperatorID) {
		ms = append(ms, OperatorID{Type: b.code(at, 0xFF), ID: text(b[at+4 : at+24])})
	}
	return ms
}
