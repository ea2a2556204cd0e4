package sources

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"go.yaml.in/yaml/v3"

	"truceline/sensorio"
	"truceline/sensorio/inventory"
	"truceline/sensorio/wav"
	"truceline/treaty"
)

// datedDecoder decodes each message with the sensor positions that the inventory gives for the message's own time. A
// recording from last month is thus placed where its microphone stood then, even if it has moved since.
type datedDecoder struct {
	sensorio.Decoder // the decoder for the sensor positions that are valid at the time `now`
	now              treaty.Time
	inv              *inventory.Inventory
	placed           []treaty.SensorID
	// changes are the sorted times at which an inventory entry begins or ends, for the sensors that take their
	// positions from the inventory.
	changes []treaty.Time
	make    func(at treaty.Time) (sensorio.Decoder, error)

	mu sync.Mutex
	// byPeriod caches a decoder for each period in which no sensor's position changes. The key is the period's start.
	byPeriod map[treaty.Time]sensorio.Decoder
}

// asOf returns a decoder that uses the sensor positions that were valid at each message's own time. It returns d itself
// unless one of the source's sensors has inventory entries that are limited in time. `given` is the source as
// configured, before positions were filled in from the inventory.
func (r *Registry) asOf(given *Spec, f *Format, d sensorio.Decoder, p Params, env Env) sensorio.Decoder {
	m := &datedDecoder{Decoder: d, now: env.At, inv: env.Inventory, byPeriod: map[treaty.Time]sensorio.Decoder{}}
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
		return d // no position depends on the time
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

// withoutPlace returns the sensors in the YAML tree n that have neither "lat" nor "lon". These sensors take their
// positions from the inventory.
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

// periodStart returns the latest time, at or before t, at which an inventory entry of one of the sensors began or
// ended. It returns -1 if there is none.
func (m *datedDecoder) periodStart(t treaty.Time) treaty.Time {
	i, found := slices.BinarySearch(m.changes, t)
	switch {
	case found:
		return t
	case i == 0:
		return -1
	}
	return m.changes[i-1]
}

// Decode decodes r with the sensor positions that were valid at the time of the message's first detection.
func (m *datedDecoder) Decode(r sensorio.Raw) ([]treaty.Detection, error) {
	ds, err := m.Decoder.Decode(r)
	if len(ds) == 0 {
		return ds, err
	}
	if from := m.periodStart(ds[0].Time.Value); from != m.periodStart(m.now) {
		d, wrong := m.decoderFor(from, ds[0].Time.Value)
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
		// A message of recorded sound contains the microphone's position as it was configured when the file was read.
		// Replace it with the position at the time of the recording.
		if s, ok := m.inv.At(ds[i].Sensor, ds[i].Time.Value); ok && r.MediaType == wav.MediaType && slices.Contains(m.placed, s.ID) {
			ds[i].Pose = s.Pose
		}
	}
	return ds, errors.Join(errs...)
}

// PassedOver returns the wrapped decoder's reason for skipping a message, which does not depend on positions.
func (m *datedDecoder) PassedOver(r sensorio.Raw) string { return sensorio.PassedOver(m.Decoder, r) }

// Unused returns the parts of a message that the wrapped decoder does not use.
func (m *datedDecoder) Unused(r sensorio.Raw) []string { return sensorio.Unused(m.Decoder, r) }

// decoderFor returns the decoder for one period in which no sensor's position changes, and builds it on first use.
// `from` is the start of the period, and `at` is any time within it.
func (m *datedDecoder) decoderFor(from, at treaty.Time) (sensorio.Decoder, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if d := m.byPeriod[from]; d != nil {
		return d, nil
	}
	d, err := m.make(at)
	if err == nil {
		m.byPeriod[from] = d
	}
	return d, err
}

// formatOf unwraps a datedDecoder, for transports that need the format's concrete decoder.
func formatOf(d sensorio.Decoder) sensorio.Decoder {
	if m, ok := d.(*datedDecoder); ok {
		return m.Decoder
	}
	return d
}
