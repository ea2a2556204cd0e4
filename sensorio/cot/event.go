package cot

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"truceline/treaty"
)

// Event is one CoT event: the what, when and where of it, and its detail as the XML it came with.
type Event struct {
	UID, Type, How string
	// Opex is who may be meant by it: o (operation), e (exercise), s (simulation), each perhaps with -NAME.
	Opex, QoS, Access  string
	Time, Start, Stale treaty.Time
	Point              Point
	// Detail is the XML inside <detail>.
	Detail string
}

// Point is WGS-84; heights above the ellipsoid. The errors have no statistic of their own.
type Point struct {
	LatE7, LonE7 int64
	HAEmm        int64
	HaveHAE      bool
	CEmm, LEmm   int64 // circular and linear error, 0: unknown
}

const (
	// MaxEvent bounds one event on the wire.
	MaxEvent = 64 << 10
	maxText  = 256 // each attribute that we use
	// unknownFrom: 999999 (TAK protobuf) and 9999999 (XML) stand for unknown, in metres.
	unknownFrom = 999_999
)

func bad(format string, args ...any) error {
	return fmt.Errorf("%w: CoT: %s", treaty.ErrMalformed, fmt.Sprintf(format, args...))
}

// Dropped reports whether the event removes its uid ("drop track"): it is stale at its start.
func (e *Event) Dropped() bool { return e.Stale <= e.Start }

// Check reports whether e is an event: all that event.xsd requires is there, and in bounds.
func (e *Event) Check() error {
	for _, a := range []struct{ name, s string }{
		{"uid", e.UID}, {"type", e.Type}, {"how", e.How}, {"opex", e.Opex}, {"qos", e.QoS}, {"access", e.Access},
	} {
		if len(a.s) > maxText || !utf8.ValidString(a.s) || strings.ContainsFunc(a.s, func(r rune) bool {
			return r < ' ' || r == 0x7f || r >= 0xfffe
		}) {
			return bad("%s is too long or has characters that XML does not allow", a.name)
		}
	}
	if e.UID == "" || e.Type == "" || e.How == "" {
		return bad("uid, type and how are required")
	}
	if e.Time <= 0 || e.Start <= 0 || e.Stale <= 0 {
		return bad("time, start and stale are required")
	}
	if len(e.Detail) > MaxEvent || !utf8.ValidString(e.Detail) {
		return bad("the detail is too long or not UTF-8")
	}
	p := treaty.Position{LatE7: e.Point.LatE7, LonE7: e.Point.LonE7}
	if err := p.Check(); err != nil {
		return err
	}
	if max(e.Point.CEmm, e.Point.LEmm) >= unknownFrom*1000 || min(e.Point.CEmm, e.Point.LEmm) < 0 {
		return bad("ce or le is negative or over %d m", unknownFrom)
	}
	if h := e.Point.HAEmm; h >= unknownFrom*1000 || h <= -unknownFrom*1000 || !e.Point.HaveHAE && h != 0 {
		return bad("hae is out of range")
	}
	return nil
}
