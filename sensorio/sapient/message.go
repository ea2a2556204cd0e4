package sapient

import (
	"fmt"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"truceline/treaty"
)

// Kind is which content a SapientMessage has: its field number.
type Kind int

// The contents of SapientMessage.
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

// Message is SapientMessage.
type Message struct {
	Time              treaty.Time // timestamp 1: UTC of the content, not of its sending
	Node, Destination string      // node_id 2, destination_id 3: UUID version 4
	Kind              Kind
	Body              []byte
	Info              string // additional_information 13
	// The content of Kind; the others are nil.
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

// DetectionReport is the part of it that is used here. Exactly one of RangeBearing and Location is set.
type DetectionReport struct {
	ReportID, ObjectID string // 1, 2: ULID
	State              string `json:",omitempty"` // 4: a special case, such as "object lost"
	RangeBearing       *RangeBearing
	Location           *Location
	Confidence         *float64         // 7: 0 to 1
	Said               treaty.Mode      // what object_info 10 says of the mode; 0: nothing
	Classes            []Classification // 11
	taxa               []taxon          // Classes with all their sub-classes
	notes              int
	prediction         []byte // 9: read only for a weapon radar's launch
}

// Classification is DetectionReportClassification.
type Classification struct {
	Type       string
	Confidence *float64
	// SubClass is the type of its likeliest sub_class, unless that is less than half sure.
	SubClass string `json:",omitempty"`
}

// RangeBearing holds numbers as sent, in the units of System and from the north of Datum.
type RangeBearing struct {
	Elevation, Azimuth, Range                *float64
	ElevationError, AzimuthError, RangeError *float64
	System, Datum                            int
}

// Location holds numbers as sent: X is the longitude or easting.
type Location struct {
	X, Y, Z, XError, YError, ZError *float64
	System, Datum                   int
	Zone                            string // utm_zone 9: that of x and y, where it is not the node's own
}

// StatusReport is the part of it that is used here.
type StatusReport struct {
	ReportID string
	System   int    // 1 OK, 2 warning, 3 error, 5 goodbye
	Info     int    // 1 new, 2 unchanged
	Mode     string // the node's mode, one of those of its registration
	// Place is where the node is: node_location 7.
	Place *Location `json:",omitempty"`
	// Coverage 12 is where the node senses, Obscuration 10 where it cannot.
	Coverage, Obscuration []Region `json:",omitempty"`
	// NotDetecting: one of status 11 says that the node is not detecting.
	NotDetecting bool `json:",omitempty"`

	place    []byte // Place as it came
	impaired bool   // an entry of status 11 is a warning or an error
	notes    int
}

// Parse reads one message without its frame.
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
				r.bad("content", "has two: send one content a message")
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
	r.need(m.Time != 0, "timestamp")
	r.need(m.Kind != 0, "content")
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
	if err := m.content(); err != nil {
		return Message{}, err
	}
	return m, nil
}

// Sender is the node_id of a message in lower case, also where the rest of it cannot be read; empty: it has none.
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

// parseTime reads google.protobuf.Timestamp, after 1970 and within what a treaty.Time holds.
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

// isUUID4 checks RFC 9562's text form, version 4, variant 10.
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

// isULID checks the standard's [0-7][0-9A-HJKMNP-TV-Z]{25}.
func isULID(s string) bool {
	if len(s) != 26 || s[0] < '0' || s[0] > '7' {
		return false
	}
	return strings.Trim(s, "0123456789ABCDEFGHJKMNPQRSTVWXYZ") == ""
}

// IsNodeID reports whether s is a node_id as it is kept here: a UUID of version 4 in lower case.
func IsNodeID(s string) bool { return isUUID4(s) && strings.ToLower(s) == s }
