package cot

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"truceline/treaty"
)

// An Event is one Cursor on Target (CoT) message: its type, times and position, and its <detail> element as unparsed
// XML.
type Event struct {
	UID, Type, How string
	// Opex marks the event as o (operation), e (exercise) or s (simulation), optionally followed by -NAME.
	Opex, QoS, Access  string
	Time, Start, Stale treaty.Time
	Point              Point
	// Detail is the XML inside <detail>.
	Detail string
}

// A Point is a WGS-84 position with its height above the ellipsoid and its errors. CoT does not define whether an error
// is one sigma, a 90 % radius or another statistic.
type Point struct {
	LatE7, LonE7 int64
	HAEmm        int64
	HaveHAE      bool
	CEmm, LEmm   int64 // circular and linear error; 0 means unknown
}

const (
	// MaxEvent bounds the encoded size of an event in bytes.
	MaxEvent = 64 << 10
	maxText  = 256 // bounds each attribute of an event, in bytes
	// unknownThresholdM is the smallest height or error, in metres, that means "unknown". Senders write 999999 in
	// protobuf, and 9999999 in XML.
	unknownThresholdM = 999_999
)

func malformed(format string, args ...any) error {
	return fmt.Errorf("%w: CoT: %s", treaty.ErrMalformed, fmt.Sprintf(format, args...))
}

// Dropped reports whether the event asks receivers to delete the object that its uid names ("drop track"). A sender
// asks for that by setting the expiry time, Stale, no later than Start.
func (e *Event) Dropped() bool { return e.Stale <= e.Start }

// Check returns an error unless e has all fields that event.xsd requires, and all are in range.
func (e *Event) Check() error {
	for _, a := range []struct{ name, s string }{
		{"uid", e.UID}, {"type", e.Type}, {"how", e.How}, {"opex", e.Opex}, {"qos", e.QoS}, {"access", e.Access},
	} {
		if len(a.s) > maxText || !utf8.ValidString(a.s) || strings.ContainsFunc(a.s, func(r rune) bool {
			return r < ' ' || r == 0x7f || r >= 0xfffe
		}) {
			return malformed("%s is too long or has characters that XML does not allow", a.name)
		}
	}
	if e.UID == "" || e.Type == "" || e.How == "" {
		return malformed("uid, type and how are required")
	}
	if e.Time <= 0 || e.Start <= 0 || e.Stale <= 0 {
		return malformed("time, start and stale are required")
	}
	if len(e.Detail) > MaxEvent || !utf8.ValidString(e.Detail) {
		return malformed("the detail is too long or not UTF-8")
	}
	p := treaty.Position{LatE7: e.Point.LatE7, LonE7: e.Point.LonE7}
	if err := p.Check(); err != nil {
		return err
	}
	if max(e.Point.CEmm, e.Point.LEmm) >= unknownThresholdM*1000 || min(e.Point.CEmm, e.Point.LEmm) < 0 {
		return malformed("ce or le is negative or over %d m", unknownThresholdM)
	}
	if h := e.Point.HAEmm; h >= unknownThresholdM*1000 || h <= -unknownThresholdM*1000 || !e.Point.HaveHAE && h != 0 {
		return malformed("hae is out of range")
	}
	return nil
}
