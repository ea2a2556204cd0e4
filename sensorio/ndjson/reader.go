package ndjson

import (
	"encoding"
	"errors"
	"fmt"

	"truceline/treaty"
)

// reading is the state that all objects of one line share during decoding.
type reading struct {
	texts []byte
	errs  []error // the first error of each field, so that all of a line's errors are reported together
}

// object reads the fields of one JSON object by name.
type object struct {
	*reading
	path   string // prefix for field names in errors, such as "arrival."
	inside []node // the object's fields, each followed by its descendants
}

func (o object) bad(name, format string, args ...any) {
	o.errs = append(o.errs, fmt.Errorf("%s: %s", o.path+name, fmt.Sprintf(format, args...)))
}

// text returns the bytes of a string, a number or a field name.
func (r *reading) text(t text) []byte { return r.texts[t.from:t.to] }

// find returns the node of the named field followed by its descendants, or nil if the field is absent.
func (o object) find(name string) []node {
	for i := 0; i < len(o.inside); {
		n := &o.inside[i]
		end := i + int(n.size)
		if string(o.text(n.name)) == name {
			return o.inside[i:end]
		}
		i = end
	}
	return nil
}

func (o object) has(name string) bool { return o.find(name) != nil }

// get returns the node of the named field followed by its descendants, and marks the field as used. It records an error
// and returns nil if the field is not of kind k, or if the field is absent although `need` is true.
func (o object) get(name string, k kind, need bool) []node {
	n := o.find(name)
	if n == nil {
		if need {
			o.bad(name, "is missing: add it")
		}
		return nil
	}
	n[0].used = true
	if n[0].kind != k {
		o.bad(name, "is %s, must be %s", n[0].kind, k)
		return nil
	}
	return n
}

const (
	required = true
	optional = false
)

// str returns a string field. It copies the bytes, so that the detection does not keep the whole input line in memory.
func (o object) str(name string, need bool) string {
	if n := o.get(name, isString, need); n != nil {
		return string(o.text(n[0].text))
	}
	return ""
}

// word decodes a string field into an enumeration, a time or a digest.
func (o object) word(name string, need bool, v encoding.TextUnmarshaler) {
	if n := o.get(name, isString, need); n != nil {
		if err := v.UnmarshalText(o.text(n[0].text)); err != nil {
			o.bad(name, "%v", err)
		}
	}
}

// num returns a number field in units of 10^-places.
func (o object) num(name string, places int, need bool) int64 {
	n := o.get(name, isNumber, need)
	if n == nil {
		return 0
	}
	v, ok := Decimal(string(o.text(n[0].text)), places)
	if !ok {
		o.bad(name, "%s is too large", o.text(n[0].text))
	}
	return v
}

// count reads a whole number of at most 32 bits.
func (o object) count(name string, need bool) uint32 {
	n := o.get(name, isNumber, need)
	if n == nil {
		return 0
	}
	v, ok := Decimal(string(o.text(n[0].text)), 3)
	if !ok || v%1000 != 0 || v < 0 || v/1000 > 1<<32-1 {
		o.bad(name, "%s is not a whole number from 0 to 4294967295", o.text(n[0].text))
		return 0
	}
	return uint32(v / 1000)
}

func (o object) flag(name string) bool {
	n := o.get(name, isBool, optional)
	return n != nil && n[0].yes
}

// sub returns the named field as an object, and reports whether it is one.
func (o object) sub(name string, need bool) (object, bool) {
	n := o.get(name, isObject, need)
	if n == nil {
		return object{}, false
	}
	return object{path: o.path + name + ".", inside: n[1:], reading: o.reading}, true
}

// list returns the objects in the named array field.
func (o object) list(name string, need bool) (out []object) {
	l := o.get(name, isArray, need)
	for i := 1; i < len(l); i += int(l[i].size) {
		if l[i].kind != isObject {
			o.bad(name, "item %d is %s, must be an object", len(out), l[i].kind)
			break
		}
		out = append(out, object{
			path: fmt.Sprintf("%s[%d].", o.path+name, len(out)), inside: l[i+1 : i+int(l[i].size)], reading: o.reading,
		})
	}
	return out
}

// degrees reads a required field in degrees, and returns it in microradians.
func (o object) degrees(name string) (v int64) {
	n := o.get(name, isNumber, required)
	if n == nil {
		return 0
	}
	nano, fits := Decimal(string(o.text(n[0].text)), 9)
	if fits {
		v, fits = urad(nano)
	}
	if !fits {
		o.bad(name, "%s is too large", o.text(n[0].text))
	}
	return v
}

// angle reads an angle and its standard deviation from the two fields NAME_deg and NAME_sigma_deg.
func (o object) angle(name string) treaty.Angle {
	return treaty.Angle{Urad: o.degrees(name + "_deg"), SigmaUrad: o.degrees(name + "_sigma_deg")}
}

// maybeAngle reads an optional angle from the fields NAME_deg and NAME_sigma_deg. It returns nil if both are absent.
func (o object) maybeAngle(name string) *treaty.Angle {
	if !o.has(name+"_deg") && !o.has(name+"_sigma_deg") {
		return nil
	}
	a := o.angle(name)
	return &a
}

func (o object) position() treaty.Position {
	return treaty.Position{
		LatE7: o.num("lat", 7, required), LonE7: o.num("lon", 7, required),
		HAEmm: o.num("hae_m", 3, optional),
	}
}

func (o object) time(name string) (t treaty.Time) {
	o.word(name, required, &t)
	return t
}

// rejectUnknown records an error for each field that has not been read.
func (o object) rejectUnknown() {
	for i := 0; i < len(o.inside); i += int(o.inside[i].size) {
		if n := &o.inside[i]; !n.used {
			o.bad(string(o.text(n.name)), "is not a field of this form: remove it, or correct its name")
		}
	}
}

func (o object) err() error {
	if len(o.errs) == 0 {
		return nil
	}
	return fmt.Errorf("%w: %w", treaty.ErrMalformed, errors.Join(o.errs...))
}
