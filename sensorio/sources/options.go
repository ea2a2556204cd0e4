package sources

import (
	"fmt"
	"reflect"
	"strings"
)

// Options are the settings of a format or a transport: a pointer to a struct with yaml tags. The struct includes the
// Config of the format's own package inline, and declares only the options that need a conversion. The comment on each
// option is its text in docs/reference/sources.md.
type Options interface {
	// Validate reports all problems with the settings. It must not access files or the network.
	Validate() error
}

// noDefaults returns options of type T with all fields zero.
func noDefaults[T any, P interface {
	*T
	Options
}]() Options {
	return P(new(T))
}

// An Option is one key that a format or a transport accepts.
type Option struct {
	Key string `json:"key"`
	// In is the path of the keys that contain this one, such as "presence.sensors", or empty at the top level.
	In string `json:"in,omitempty"`
	// Default is empty if the option is required, or if only its comment states the default.
	Default string `json:"default,omitempty"`
}

// ListOptions returns all options of a Format.Options or Transport.Options, which may be nil.
func ListOptions(defaults func() Options) []Option {
	if defaults == nil {
		return nil
	}
	return listOptions(reflect.ValueOf(defaults()).Elem(), "")
}

func listOptions(v reflect.Value, in string) (all []Option) {
	for field, value := range v.Fields() {
		key := field.Tag.Get("yaml")
		switch key {
		case "", "-":
			continue
		case ",inline":
			all = append(all, listOptions(value, in)...)
			continue
		}
		o, element := Option{Key: key, In: in}, field.Type
		if !value.IsZero() {
			o.Default = fmt.Sprint(value)
		}
		all = append(all, o)
		if element.Kind() == reflect.Slice || element.Kind() == reflect.Map {
			element = element.Elem()
		}
		if element.Kind() == reflect.Struct {
			all = append(all, listOptions(reflect.Zero(element), strings.TrimPrefix(in+"."+key, "."))...)
		}
	}
	return all
}
