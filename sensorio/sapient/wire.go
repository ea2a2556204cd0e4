package sapient

import (
	"errors"
	"fmt"
	"math"

	"google.golang.org/protobuf/encoding/protowire"

	"truceline/treaty"
)

// A reader parses the fields of one protobuf message, and collects the errors. It rejects a known singular field that
// appears twice, although protobuf would let the last occurrence win. This ensures that two parsers cannot read
// different reports from the same bytes.
type reader struct {
	name string
	seen uint64 // bit n is set once field n has been read
	errs []error
}

// A value is one protobuf field with its undecoded payload.
type value struct {
	num   protowire.Number
	typ   protowire.Type
	bits  uint64
	bytes []byte
}

func (r *reader) bad(field, format string, args ...any) {
	r.errs = append(r.errs, fmt.Errorf("%s.%s %s", r.name, field, fmt.Sprintf(format, args...)))
}

// maxFieldErrors is the number of errors after which parsing stops. A hostile message could otherwise cause an error
// for every two bytes.
const maxFieldErrors = 16

// each calls `visit` for every field of b. It stops at an invalid tag or a protobuf group.
func (r *reader) each(b []byte, visit func(value)) {
	for len(b) > 0 && len(r.errs) < maxFieldErrors {
		num, typ, n := protowire.ConsumeTag(b)
		if n < 0 {
			r.errs = append(r.errs, fmt.Errorf("%s: broken field tag: send it again", r.name))
			return
		}
		b = b[n:]
		v := value{num: num, typ: typ}
		switch typ {
		case protowire.VarintType:
			v.bits, n = protowire.ConsumeVarint(b)
		case protowire.Fixed64Type:
			v.bits, n = protowire.ConsumeFixed64(b)
		case protowire.Fixed32Type:
			var w uint32
			w, n = protowire.ConsumeFixed32(b)
			v.bits = uint64(w)
		case protowire.BytesType:
			v.bytes, n = protowire.ConsumeBytes(b)
		default:
			n = -1
		}
		if n < 0 {
			r.errs = append(r.errs, fmt.Errorf("%s: field %d is cut short or of a kind that proto3 does not have",
				r.name, num))
			return
		}
		b = b[n:]
		visit(v)
	}
}

// once reports whether a singular field has the expected wire type and appears for the first time. If not, it records
// an error.
func (r *reader) once(v value, field string, typ protowire.Type) bool {
	if v.typ != typ {
		r.bad(field, "has wire type %d, must be %d", v.typ, typ)
		return false
	}
	if bit := uint64(1) << v.num; r.seen&bit != 0 {
		r.bad(field, "comes twice: send it once")
		return false
	} else {
		r.seen |= bit
	}
	return true
}

func (r *reader) text(v value, field string, to *string) {
	if r.once(v, field, protowire.BytesType) {
		*to = string(v.bytes)
	}
}

func (r *reader) double(v value, field string, to **float64) {
	if r.once(v, field, protowire.Fixed64Type) {
		r.finite(math.Float64frombits(v.bits), field, to)
	}
}

func (r *reader) single(v value, field string, to **float64) {
	if r.once(v, field, protowire.Fixed32Type) {
		r.finite(float64(math.Float32frombits(uint32(v.bits))), field, to)
	}
}

func (r *reader) finite(f float64, field string, to **float64) {
	if math.IsNaN(f) || math.IsInf(f, 0) {
		r.bad(field, "is not a finite number: leave it out when it is unknown")
		return
	}
	*to = &f
}

// enum parses an enumeration value into *to. `most` is the highest valid value. The caller must reject 0 and any
// unassigned values.
func (r *reader) enum(v value, field string, most uint64, to *int) {
	if !r.once(v, field, protowire.VarintType) {
		return
	}
	if v.bits > most {
		r.bad(field, "is %d, which BSI Flex 335 v2 does not know", v.bits)
		return
	}
	*to = int(v.bits)
}

func (r *reader) message(v value, field string, read func([]byte) error) {
	if r.once(v, field, protowire.BytesType) {
		if err := read(v.bytes); err != nil {
			r.errs = append(r.errs, err)
		}
	}
}

func (r *reader) require(ok bool, field string) {
	if !ok {
		r.bad(field, "is mandatory: send it")
	}
}

func (r *reader) err() error {
	if len(r.errs) == 0 {
		return nil
	}
	return fmt.Errorf("%w: %w", treaty.ErrMalformed, errors.Join(r.errs...))
}
