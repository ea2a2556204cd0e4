package sources

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"gopkg.in/yaml.v3"

	"truceline/sensorio"
	"truceline/sensorio/inventory"
	"truceline/sensorio/wav"
	"truceline/treaty"
)

// datedDecoder decodes messages of sensors that the inventory places, each by the configuration of its own time: a
// recording of last month was made where its microphone stood then, and a radar's targets lie around where it was.
type datedDecoder struct {
	sensorio.Decoder // by the configuration of the time now
	now              treaty.Time
	inv              *inventory.Inventory
	placed           []treaty.SensorID
	changes          []treaty.Time // when an entry of one of them begins or ends
	make             func(at treaty.Time) (sensorio.Decoder, error)

	mu   sync.Mutex
	then map[treaty.Time]sensorio.Decoder // by the beginning of the times between two changes
}

// asOf wraps a source's decoder, where one of its sensors has several entries in the inventory, or one that does not
// always hold. given is the source as it was configured, before the inventory was looked at.
func (r *Registry) asOf(given *Spec, f *Format, d sensorio.Decoder, p Params, env Env) sensorio.Decoder {
	m := &datedDecoder{Decoder: d, now: env.At, inv: env.Inventory, then: map[treaty.Time]sensorio.Decoder{}}
	if env.Inventory == nil || given.Format.options == nil || len(f.Placed) == 0 {
		return d
	}
	m.placed = withoutPlace(given.Format.options)
	for _, id := range m.placed {
		for _, s := range env.Inventory.Of(id) {
			m.changes = append(m.changes, s.From)
			if s.Until != 0 {
				m.changes = append(m.changes, s.Until)
			}
		}
	}
	slices.Sort(m.changes)
	if m.changes = slices.Compact(m.changes); len(m.changes) == 0 || len(m.changes) == 1 && m.changes[0] == 0 {
		return d // they have always stood where they stand
	}
	m.make = func(at treaty.Time) (sensorio.Decoder, error) {
		specs, err := r.Placed([]Spec{*given}, env.Inventory, at)
		if err != nil {
			return nil, err
		}
		o, err := specs[0].Format.read("format", f.Options)
		if err != nil {
			return nil, err
		}
		reading, err := f.New(o, p)
		return reading.Decoder, err
	}
	return m
}

// withoutPlace are the sensors under n that leave their place to the inventory.
func withoutPlace(n *yaml.Node) (out []treaty.SensorID) {
	var sensor *yaml.Node
	stands := false
	for i, c := range n.Content {
		out = append(out, withoutPlace(c)...)
		if n.Kind == yaml.MappingNode && i%2 == 0 {
			switch c.Value {
			case "sensor":
				sensor = n.Content[i+1]
			case "lat", "lon":
				stands = true
			}
		}
	}
	if sensor != nil && sensor.Kind == yaml.ScalarNode && !stands {
		out = append(out, treaty.SensorID(sensor.Value))
	}
	return out
}

// since is the last change up to a time.
func (m *datedDecoder) since(t treaty.Time) treaty.Time {
	i, found := slices.BinarySearch(m.changes, t)
	switch {
	case found:
		return t
	case i == 0:
		return -1
	}
	return m.changes[i-1]
}

// Decode decodes by the configuration of the message's time, which is that of its first detection.
func (m *datedDecoder) Decode(r sensorio.Raw) ([]treaty.Detection, error) {
	ds, err := m.Decoder.Decode(r)
	if len(ds) == 0 {
		return ds, err
	}
	if from := m.since(ds[0].Time.Value); from != m.since(m.now) {
		d, wrong := m.of(from, ds[0].Time.Value)
		if wrong != nil {
			return nil, wrong
		}
		ds, err = d.Decode(r)
	}
	errs := []error{err}
	ds = slices.DeleteFunc(ds, func(d treaty.Detection) bool {
		if !slices.Contains(m.placed, d.Sensor) {
			return false
		}
		_, ok := m.inv.At(d.Sensor, d.Time.Value)
		if !ok {
			errs = append(errs, fmt.Errorf("%w: it has no entry for %q at %s: "+
				"add one with the sensor's position at that time", inventory.ErrPlace, d.Sensor, d.Time.Value))
		}
		return !ok
	})
	for i := range ds {
		// Into sound its place was written when it was cut, by the configuration of that day.
		if s, ok := m.inv.At(ds[i].Sensor, ds[i].Time.Value); ok && r.MediaType == wav.MediaType && slices.Contains(m.placed, s.ID) {
			ds[i].Pose = s.Pose
		}
	}
	return ds, errors.Join(errs...)
}

// PassedOver is the format's word for it, which does not hang on where its sensors stood.
func (m *datedDecoder) PassedOver(r sensorio.Raw) string { return sensorio.PassedOver(m.Decoder, r) }

// Unused asks the format's decoder.
func (m *datedDecoder) Unused(r sensorio.Raw) []string { return sensorio.Unused(m.Decoder, r) }

// of is the decoder of the time since a change.
func (m *datedDecoder) of(from, at treaty.Time) (sensorio.Decoder, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if d := m.then[from]; d != nil {
		return d, nil
	}
	d, err := m.make(at)
	if err == nil {
		m.then[from] = d
	}
	return d, err
}

// formatOf is the format's own decoder, for transports that look into it.
func formatOf(d sensorio.Decoder) sensorio.Decoder {
	if m, ok := d.(*datedDecoder); ok {
		return m.Decoder
	}
	return d
}
