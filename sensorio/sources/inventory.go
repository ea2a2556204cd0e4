package sources

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"go.yaml.in/yaml/v3"

	"truceline/sensorio"
	"truceline/sensorio/inventory"
	"truceline/treaty"
)

// The sets of fields that a sensor's configuration can inherit from the inventory, for Format.Placed and
// Transport.Placed.
var (
	placedAt    = []string{"lat", "lon", "height_m", "pose_sigma_m"}
	placed      = append(placedAt[:4:4], "modality")
	placedTimed = append(placed[:5:5], "time_source", "time_sigma")
)

// Placed returns a copy of specs in which each sensor's omitted fields, such as its position, are filled in from the
// inventory's entry for the given time. If inv is nil, it fills in placeholders, so that [Registry.Check] can validate
// the other fields before the inventory is loaded.
func (r *Registry) Placed(specs []Spec, inv *inventory.Inventory, at treaty.Time) ([]Spec, error) {
	specs = slices.Clone(specs)
	var errs []error
	for i := range specs {
		s := &specs[i]
		var format, transport []string
		if f, err := r.Format(s.Format.Type); err == nil { // Check reports unknown formats
			format = f.Placed
		}
		if t, err := r.Transport(s.Transport.Type); err == nil {
			transport = t.Placed
		}
		for _, p := range []struct {
			part   *TypedOptions
			fields []string
		}{{&s.Format, format}, {&s.Transport, transport}} {
			if p.part.options == nil || len(p.fields) == 0 {
				continue
			}
			options, _ := plain(p.part.options) // cannot fail: UnmarshalYAML has rejected YAML anchors
			p.part.options = options
			for _, name := range place(options, p.fields, inv, at) {
				errs = append(errs, fmt.Errorf("sources: item %d (%q): sensor %q has no place: give lat, lon and pose_sigma_m, or list it in the inventory",
					i+1, s.ID, name))
			}
		}
	}
	return specs, errors.Join(errs...)
}

// place finds each sensor in the YAML tree n, and fills in its missing fields from the inventory. It returns the
// sensors that have a position neither in the YAML nor in the inventory.
func place(n *yaml.Node, fields []string, inv *inventory.Inventory, at treaty.Time) (nowhere []string) {
	for _, c := range n.Content {
		nowhere = append(nowhere, place(c, fields, inv, at)...)
	}
	if n.Kind != yaml.MappingNode {
		return nowhere
	}
	has := map[string]*yaml.Node{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		has[n.Content[i].Value] = n.Content[i+1]
	}
	if has["sensor"] == nil || has["sensor"].Kind != yaml.ScalarNode {
		return nowhere
	}
	s, ok := inv.At(treaty.SensorID(has["sensor"].Value), at)
	if all := inv.Of(treaty.SensorID(has["sensor"].Value)); !ok && len(all) > 0 {
		// The sensor has no entry for the given time. Use its last entry, so that the source can still be built and can
		// read old recordings. datedDecoder rejects any detection for whose time there is no entry.
		s, ok = &all[len(all)-1], true
	}
	stands := has["lat"] != nil || has["lon"] != nil
	switch {
	case inv == nil:
		s = &standIn
	case !ok && !stands:
		return append(nowhere, has["sensor"].Value)
	case !ok:
		return nowhere
	}
	for _, f := range fields {
		v := valueOf(s, f)
		if has[f] != nil || v == "" || stands && slices.Contains(placedAt, f) {
			continue
		}
		n.Content = append(n.Content, &yaml.Node{Kind: yaml.ScalarNode, Value: f},
			&yaml.Node{Kind: yaml.ScalarNode, Value: v})
	}
	return nowhere
}

// standIn supplies valid placeholder values while the inventory is not loaded.
var standIn = inventory.Sensor{
	Modality: treaty.ModalityAcoustic, Pose: treaty.Pose{SigmaMm: 1000},
	Clock: &inventory.Clock{Source: treaty.TimeGNSS, Sigma: 1e6},
}

// valueOf returns a field of an inventory entry as YAML text, or "" if the entry does not have it.
func valueOf(s *inventory.Sensor, field string) string {
	number := func(v int64, unit float64) string { return strconv.FormatFloat(float64(v)/unit, 'f', -1, 64) }
	switch p := s.Pose.Position; field {
	case "lat":
		return number(p.LatE7, 1e7)
	case "lon":
		return number(p.LonE7, 1e7)
	case "height_m":
		return number(p.HAEmm, 1000)
	case "pose_sigma_m":
		return number(s.Pose.SigmaMm, 1000)
	case "modality":
		return s.Modality.String()
	}
	switch {
	case s.Clock == nil:
		return ""
	case field == "time_source":
		return s.Clock.Source.String()
	}
	return s.Clock.Sigma.String()
}

// addListed adds the sensors of the inventory that match one of the given names, up to sensorio.MaxStations in all.
func addListed(
	all []sensorio.Station, names []treaty.SensorID, inv *inventory.Inventory, at treaty.Time, mode treaty.Mode,
) []sensorio.Station {
	all = slices.Clip(all)
	for _, s := range inv.Now(at) {
		covers := func(n treaty.SensorID) bool { return sensorio.Covers(n, s.ID) }
		isSame := func(o sensorio.Station) bool { return o.Sensor == s.ID && o.Mode == mode }
		if len(all) < sensorio.MaxStations && slices.ContainsFunc(names, covers) && !slices.ContainsFunc(all, isSame) {
			all = append(all, sensorio.Station{Sensor: s.ID, Modality: s.Modality, Mode: mode, Pose: s.Pose})
		}
	}
	return all
}
