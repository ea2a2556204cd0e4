package cot

import (
	"encoding/binary"
	"fmt"
	"math"

	"truceline/treaty"
)

// The messages of TAK protocol version 1 have these field numbers:
//
//	TakMessage: takControl=1, cotEvent=2
//	CotEvent:   type=1, access=2, qos=3, opex=4, uid=5, sendTime=6, startTime=7, staleTime=8 (Unix ms),
//	            how=9, lat=10, lon=11, hae=12, ce=13, le=14, detail=15
//	Detail:     xmlDetail=1, followed by typed fields
//
// Only these numbers are taken from TAK; the code is written for this project.

// The wire types of protobuf.
const (
	varint          = 0
	fixed64         = 1
	lengthDelimited = 2
	fixed32         = 5
)

// eachField calls `do` for each field of the protobuf message b.
func eachField(b []byte, do func(number int, kind byte, v uint64, chunk []byte) error) error {
	for n := 0; len(b) > 0; n++ {
		if n == maxElements {
			return malformed("more than %d fields", maxElements)
		}
		tag, k := binary.Uvarint(b)
		if k <= 0 || tag>>3 == 0 || tag>>3 > 1<<29-1 {
			return malformed("protobuf: invalid field tag")
		}
		b = b[k:]
		var v uint64
		var c []byte
		switch size := 0; tag & 7 {
		case varint:
			if v, size = binary.Uvarint(b); size <= 0 {
				return malformed("protobuf: a number is cut off")
			}
			b = b[size:]
		case fixed64:
			if len(b) < 8 {
				return malformed("protobuf: a number is cut off")
			}
			v, b = binary.LittleEndian.Uint64(b), b[8:]
		case fixed32:
			if len(b) < 4 {
				return malformed("protobuf: a number is cut off")
			}
			v, b = uint64(binary.LittleEndian.Uint32(b)), b[4:]
		case lengthDelimited:
			l, k := binary.Uvarint(b)
			if k <= 0 || l > uint64(len(b)-k) {
				return malformed("protobuf: a field is longer than its message")
			}
			c, b = b[k:k+int(l)], b[k+int(l):]
		default:
			return malformed("protobuf: wire type %d", tag&7)
		}
		if err := do(int(tag>>3), byte(tag&7), v, c); err != nil {
			return err
		}
	}
	return nil
}

// ParseProto parses the CoT event in one TakMessage, the protobuf envelope of the Team Awareness Kit (TAK) protocol. It
// returns ErrControl if the message holds only control data and no event.
func ParseProto(b []byte) (e Event, err error) {
	if len(b) > MaxEvent {
		return Event{}, fmt.Errorf("%w: a message of %d bytes, at most %d", treaty.ErrTooLarge, len(b), MaxEvent)
	}
	var event []byte
	seen := false
	if err := eachField(b, func(n int, kind byte, _ uint64, c []byte) error {
		if n == 2 {
			if kind != lengthDelimited || seen {
				return malformed("cotEvent is not a message, or comes twice")
			}
			event, seen = c, true
		}
		return nil
	}); err != nil {
		return Event{}, err
	}
	if !seen {
		return Event{}, ErrControl
	}
	return parseCotEvent(event)
}

func parseCotEvent(b []byte) (e Event, err error) {
	texts := map[int]*string{1: &e.Type, 2: &e.Access, 3: &e.QoS, 4: &e.Opex, 5: &e.UID, 9: &e.How}
	times := map[int]*treaty.Time{6: &e.Time, 7: &e.Start, 8: &e.Stale}
	var at [5]float64 // proto3 omits fields that are 0, and 0 is a valid coordinate, so none is required
	err = eachField(b, func(n int, kind byte, v uint64, c []byte) (err error) {
		want := byte(lengthDelimited)
		switch {
		case texts[n] != nil:
			*texts[n] = string(c)
		case times[n] != nil:
			want = varint
			*times[n], err = timeFromMillis("a time", v)
		case n >= 10 && n <= 14:
			want = fixed64
			at[n-10] = math.Float64frombits(v)
		case n == 15:
			err = eachField(c, func(n int, kind byte, _ uint64, c []byte) error {
				if n == 1 && kind != lengthDelimited {
					return malformed("xmlDetail is not text")
				} else if n == 1 {
					e.Detail = string(c)
				}
				return nil
			})
		default:
			want = kind
		}
		if kind != want {
			return malformed("protobuf: field %d has wire type %d, must have %d", n, kind, want)
		}
		return err
	})
	if err != nil {
		return Event{}, err
	}
	if err := e.Point.set(at[0], at[1], at[2], at[3], at[4]); err != nil {
		return Event{}, err
	}
	if _, err := parseDetail(e.Detail); err != nil { // the detail must be well-formed, because AppendXML copies it
		return Event{}, err
	}
	return e, e.Check()
}

// AppendProto appends e to b as a TakMessage, which ParseProto can read. Times are truncated to milliseconds.
func AppendProto(b []byte, e *Event) []byte {
	var m []byte
	text := func(n int, s string) {
		if s != "" {
			m = binary.AppendUvarint(m, uint64(n)<<3|lengthDelimited)
			m = append(binary.AppendUvarint(m, uint64(len(s))), s...)
		}
	}
	for i, s := range []string{e.Type, e.Access, e.QoS, e.Opex, e.UID} {
		text(i+1, s)
	}
	for i, t := range []treaty.Time{e.Time, e.Start, e.Stale} {
		m = binary.AppendUvarint(binary.AppendUvarint(m, uint64(i+6)<<3|varint), uint64(t)/1_000_000)
	}
	text(9, e.How)
	lat, lon, hae, ce, le := e.Point.values(unknownThresholdM)
	for i, v := range []float64{lat, lon, hae, ce, le} {
		m = binary.LittleEndian.AppendUint64(binary.AppendUvarint(m, uint64(i+10)<<3|fixed64), math.Float64bits(v))
	}
	if e.Detail != "" {
		d := append(binary.AppendUvarint([]byte{1<<3 | lengthDelimited}, uint64(len(e.Detail))), e.Detail...)
		m = append(binary.AppendUvarint(binary.AppendUvarint(m, 15<<3|lengthDelimited), uint64(len(d))), d...)
	}
	return append(binary.AppendUvarint(binary.AppendUvarint(b, 2<<3|lengthDelimited), uint64(len(m))), m...)
}
