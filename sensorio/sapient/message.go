package sapient

import (
	"fmt"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"truceline/treaty"
)

// Kind is the type of a SapientMessage's content. Its value is the content's field number.
type Kind int

// The content types of a SapientMessage.
const (
	KindRegistration    Kind = 4
	KindRegistrationAck Kind = 5
	KindStatusReport    Kind = 6
	KindDetectionReport Kind = 7
	KindTask            Kind = 8
	KindTaskAck         Kind = 9
	KindAlert           Kind = 10
	KindAlertAck        Kind = 11
	KindError           Kind = 12
)

// A Message is a parsed SapientMessage. The numbers in the fields' comments are protobuf field numbers.
type Message struct {
	Time              treaty.Time // timestamp (field 1): the time of the content, not of its sending
	Node, Destination string      // node_id (field 2) and destination_id (field 3): UUIDs of version 4
	Kind              Kind
	Body              []byte
	Info              string // additional_information (field 13)
	// Only one of the following fields is set, and Kind tells which.
	Registration    *Registration
	RegistrationAck *RegistrationAck
	Status          *StatusReport
	Detection       *DetectionReport
	Task            *Task
	TaskAck         *TaskAck
	Alert           *Alert
	AlertAck        *AlertAck
	Error           *Error
}

// A DetectionReport is a sensor's report of one object. It holds only the protobuf fields that this package uses.
// Exactly one of RangeBearing and Location is set.
type DetectionReport struct {
	ReportID, ObjectID string // protobuf fields 1 and 2: ULIDs (unique identifiers that sort by time)
	State              string `json:",omitempty"` // field 4: a special case, such as "object lost"
	RangeBearing       *RangeBearing
	Location           *Location
	Confidence         *float64         // field 7: from 0 to 1
	Said               treaty.Mode      // the mode, such as TEST, declared in object_info (field 10), or 0
	Classes            []Classification // field 11
	taxa               []taxon          // the same classifications as Classes, each with its whole tree of sub-classes
	notes              int
	// prediction_location (field 9), unparsed: used only for the impact point in a weapon radar's report of a launch
	prediction []byte
}

// A Classification is one class that a sensor assigns to an object (protobuf message DetectionReportClassification).
type Classification struct {
	Type       string
	Confidence *float64
	// SubClass is the type of the likeliest sub_class, or empty if its probability is below one half.
	SubClass string `json:",omitempty"`
}

// A RangeBearing holds a range and direction as the sensor sent them. System selects their units, and Datum selects the
// north from which the azimuth is measured.
type RangeBearing struct {
	Elevation, Azimuth, Range                *float64
	ElevationError, AzimuthError, RangeError *float64
	System, Datum                            int
}

// A Location holds a position as sent, in the coordinate system that System selects. X is the longitude or easting.
type Location struct {
	X, Y, Z, XError, YError, ZError *float64
	System, Datum                   int
	Zone                            string // utm_zone (field 9): the map zone of X and Y, if not the sensor's own
}

// A StatusReport is a SAPIENT node's periodic report of its health. It holds only the protobuf fields that this package
// uses.
type StatusReport struct {
	ReportID string
	System   int    // 1 OK, 2 warning, 3 error, 5 goodbye
	Info     int    // 1 new, 2 unchanged
	Mode     string // one of the operating modes in the node's registration
	// Place is the node's position: node_location (field 7).
	Place *Location `json:",omitempty"`
	// Coverage (field 12) lists the regions that the node observes, and Obscuration (field 10) its blind regions.
	Coverage, Obscuration []Region `json:",omitempty"`
	// NotDetecting is set if the report's list of status entries (field 11) states that the sensor is not detecting.
	NotDetecting bool `json:",omitempty"`

	place    []byte // the encoded form of Place
	impaired bool   // the list of status entries (field 11) contains a warning or an error
	notes    int
}

// Parse parses one message without its length prefix.
func Parse(b []byte) (Message, error) {
	if len(b) > MaxMessage {
		return Message{}, fmt.Errorf("%w: SAPIENT message of %d bytes, at most %d", treaty.ErrTooLarge, len(b),
			MaxMessage)
	}
	var m Message
	r := reader{name: "SapientMessage"}
	r.each(b, func(v value) {
		switch {
		case v.num == 1:
			r.message(v, "timestamp", func(b []byte) (err error) { m.Time, err = parseTime(b); return err })
		case v.num == 2:
			r.text(v, "node_id", &m.Node)
		case v.num == 3:
			r.text(v, "destination_id", &m.Destination)
		case v.num >= 4 && v.num <= 12:
			if m.Kind != 0 {
				r.bad("content", "has two values: send only one content in each message")
				return
			}
			m.Kind = Kind(v.num)
			if r.once(v, "content", protowire.BytesType) {
				m.Body = v.bytes
			}
		case v.num == 13:
			r.text(v, "additional_information", &m.Info)
		}
	})
	r.require(m.Time != 0, "timestamp")
	r.require(m.Kind != 0, "content")
	if !isUUID4(m.Node) {
		r.bad("node_id", "is not a UUID of version 4 in lower-case or upper-case hexadecimal: correct it")
	}
	if m.Destination != "" && !isUUID4(m.Destination) {
		r.bad("destination_id", "is not a UUID of version 4: correct it or leave it out")
	}
	m.Node, m.Destination = strings.ToLower(m.Node), strings.ToLower(m.Destination)
	if err := r.err(); err != nil {
		return Message{}, err
	}
	if err := m.parseContent(); err != nil {
		return Message{}, err
	}
	return m, nil
}

// Sender returns a message's node_id in lower case, even if other fields are invalid. It returns "" if there is no
// valid node_id.
func Sender(b []byte) (id string) {
	r := reader{name: "SapientMessage"}
	r.each(b, func(v value) {
		if v.num == 2 {
			r.text(v, "node_id", &id)
		}
	})
	if id = strings.ToLower(id); !isUUID4(id) {
		return ""
	}
	return id
}

// parseTime parses a google.protobuf.Timestamp, which must lie between 1970 and 2116.
func parseTime(b []byte) (treaty.Time, error) {
	var sec, nano uint64
	r := reader{name: "timestamp"}
	r.each(b, func(v value) {
		switch v.num {
		case 1:
			if r.once(v, "seconds", protowire.VarintType) {
				sec = v.bits
			}
		case 2:
			if r.once(v, "nanos", protowire.VarintType) {
				nano = v.bits
			}
		}
	})
	if sec < 1 || sec >= (1<<62)/1_000_000_000 || nano >= 1e9 {
		r.bad("seconds", "is %d and nanos %d, must be after 1970 and before 2116: set the node's clock", int64(sec),
			int64(nano))
	}
	if err := r.err(); err != nil {
		return 0, err
	}
	return treaty.Time(sec*1e9 + nano), nil
}

// isUUID4 reports whether s is a UUID of version 4 and variant 10, in the text form of RFC 9562.
func isUUID4(s string) bool {
	if len(s) != 36 || s[14] != '4' || !strings.ContainsRune("89abAB", rune(s[19])) {
		return false
	}
	for i, c := range []byte(s) {
		dash := i == 8 || i == 13 || i == 18 || i == 23
		if dash != (c == '-') || !dash && !strings.ContainsRune("0123456789abcdefABCDEF", rune(c)) {
			return false
		}
	}
	return true
}

// isULID reports whether s is a ULID, a unique identifier that sorts by time. It applies the standard's pattern,
// [0-7][0-9A-HJKMNP-TV-Z]{25}.
func isULID(s string) bool {
	if len(s) != 26 || s[0] < '0' || s[0] > '7' {
		return false
	}
	return strings.Trim(s, "0123456789ABCDEFGHJKMNPQRSTVWXYZ") == ""
}

// IsNodeID reports whether s is a node_id in canonical form: a UUID of version 4 in lower case.
func IsNodeID(s string) bool { return isUUID4(s) && strings.ToLower(s) == s }
