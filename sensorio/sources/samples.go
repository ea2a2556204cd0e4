package sources

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"truceline/sensorio"
	"truceline/treaty"
)

// SampleOfFormat returns an example source for node.yaml that uses the format f, with the simplest transport that can
// carry it.
func (r *Registry) SampleOfFormat(f *Format) string {
	for i := range r.Transports {
		t := &r.Transports[i]
		if t.Name == "file" && f.Files {
			return sample(f, &Transport{Sample: cmp.Or(f.SampleTransport, t.Sample)})
		}
	}
	for i := range r.Transports {
		if t := &r.Transports[i]; carries(t, f) {
			return sample(f, t)
		}
	}
	return "# for truceline sensor inspect and replay\n" + "format: " + f.Sample
}

// SampleOfTransport returns an example source for node.yaml that uses the transport t, with the first format that it
// can carry.
func (r *Registry) SampleOfTransport(t *Transport) string {
	for i := range r.Formats {
		if f := &r.Formats[i]; carries(t, f) {
			return sample(f, t)
		}
	}
	return "transport: " + t.Sample
}

func sample(f *Format, t *Transport) string {
	options, _ := ParsePart(f.Sample) // a test parses every sample
	var names []string
	for _, sensor := range options.configuredSensors() {
		names = append(names, fmt.Sprintf("%q", sensor))
	}
	sensors := "[" + cmp.Or(strings.Join(names, ", "), fmt.Sprintf("%q", cmp.Or(f.SampleSensors, "east:*"))) + "]"
	id, identity := f.Name+"-1", "{trust: network, sensors: "+sensors+"}"
	if t.ID != "" {
		id, identity = t.ID, `{peers: {"192.0.2.7": `+sensors+"}}"
	}
	s := fmt.Sprintf("- id: %s\n  format: %s\n  transport: %s\n  identity: %s", id, f.Sample, t.Sample, identity)
	if f.NeedsMode {
		s += "\n  mode: REAL"
	}
	return s
}

// configuredSensors returns the sensors that a format's options name.
func (p *TypedOptions) configuredSensors() (all []treaty.SensorID) {
	var visit func(n *yaml.Node)
	visit = func(n *yaml.Node) {
		for i, child := range n.Content {
			switch isValue := n.Kind == yaml.MappingNode && i%2 == 1; {
			case isValue && n.Content[i-1].Value == "sensor" && child.Value != "":
				all = append(all, treaty.SensorID(child.Value))
			case isValue && n.Content[i-1].Value == "keys": // the format signed lists its keys by sensor
				for k := 0; k < len(child.Content); k += 2 {
					all = append(all, treaty.SensorID(child.Content[k].Value))
				}
			default:
				visit(child)
			}
		}
	}
	if p.options != nil {
		visit(p.options)
	}
	return all
}

// Refused returns the sensors that the source's format names, but its identity does not admit. `built` is the result of
// Registry.Build for s.
func (s *Spec) Refused(built *sensorio.SourceConfig) []treaty.SensorID {
	admitted := built.Sensors
	for _, b := range built.Bindings {
		admitted = slices.Concat(admitted, b.Sensors)
	}
	if len(admitted) == 0 {
		return nil
	}
	return slices.DeleteFunc(s.Format.configuredSensors(), func(sensor treaty.SensorID) bool {
		return slices.ContainsFunc(admitted, func(listed treaty.SensorID) bool { return sensorio.Covers(listed, sensor) })
	})
}
