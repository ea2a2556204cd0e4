package cot

import (
	"cmp"
	"encoding/xml"
	"errors"
	"io"
	"strings"

	"truceline/treaty"
)

// detailFields holds the parts of an event's <detail> that the decoder uses.
type detailFields struct {
	mode    treaty.Mode // EXERCISE or SIMULATED if an element marks the event so, else 0
	parents []string    // the uids of the event's producers, from its parent links: <link relation="p-p">
	linked  string      // the uid in the first <link> element that does not name a producer
	// productionTime is when a person placed the map marker. It comes from the first <link> that names a producer.
	productionTime string
	remarks        string            // the text of all <remarks>
	sensor         *xml.StartElement // the last <sensor> that has an azimuth
	vertices       []string          // the points of a drawn shape: <link point="lat,lon">
	bearing        string            // the value of <bearing>
	unread         []string          // the names of the other top-level elements
}

// A sensorView is the direction and the field of view of a <sensor> element, in degrees.
type sensorView struct{ azimuth, fov float64 }

// parseDetail parses the content of a CoT event's <detail> element, within the same size limits as a whole event. It
// checks only the syntax, because it runs for both XML and protobuf events. The decoder validates the values that it
// uses.
func parseDetail(detail string) (f detailFields, err error) {
	p, err := newPullParser([]byte("<d>" + detail + "</d>"))
	if err != nil {
		return f, err
	}
	inRemarks := false
	for {
		t, err := p.next()
		if errors.Is(err, io.EOF) {
			return f, nil
		}
		if err != nil {
			return f, err
		}
		if inRemarks {
			f.remarks += string(p.text) + " "
		}
		x, ok := t.(xml.StartElement)
		inRemarks = ok && x.Name.Local == "remarks"
		if !ok {
			continue
		}
		if p.depth == 1 && p.elements > 1 {
			return f, malformed("the detail element is closed too early")
		}
		if point := attr(x, "point"); x.Name.Local == "link" && point != "" {
			f.vertices = append(f.vertices, point)
		} else if x.Name.Local == "bearing" {
			f.bearing = attr(x, "value")
		}
		switch name := strings.ToLower(strings.TrimLeft(x.Name.Local, "_")); {
		case strings.HasPrefix(name, "exercise"):
			f.mode = max(f.mode, treaty.ModeExercise)
		case strings.HasPrefix(name, "simulat"), name == "sim":
			f.mode = treaty.ModeSimulated
		case name == "link" && attr(x, "relation") == "p-p":
			f.parents = append(f.parents, attr(x, "uid"))
			f.productionTime = cmp.Or(f.productionTime, attr(x, "production_time"))
		case name == "link" && f.linked == "" && attr(x, "uid") != "":
			f.linked = attr(x, "uid")
			f.unread = append(f.unread, x.Name.Local)
		case name == "sensor" && attr(x, "azimuth") != "":
			f.sensor = &x
		case p.depth == 2 && !inRemarks:
			f.unread = append(f.unread, x.Name.Local)
		}
	}
}

func attr(x xml.StartElement, name string) string {
	for _, a := range x.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

func parseSensorView(x xml.StartElement) (s sensorView, err error) {
	if s.azimuth, err = parseFloat("sensor azimuth", attr(x, "azimuth")); err != nil {
		return s, err
	}
	if s.fov, err = parseFloat("sensor fov", attr(x, "fov")); err != nil {
		return s, err
	}
	if !(s.azimuth >= 0 && s.azimuth <= 360) || !(s.fov > 0 && s.fov <= 360) {
		return s, malformed("sensor: azimuth must be 0 to 360 degrees, fov more than 0 and at most 360")
	}
	return s, nil
}

// hasAttribute reports whether the XML text `detail` contains the given element with an attribute of the given name and
// value.
func hasAttribute(detail, element, name, value string) bool {
	p, err := newPullParser([]byte("<d>" + detail + "</d>"))
	for err == nil {
		var t xml.Token
		if t, err = p.next(); err == nil {
			if x, ok := t.(xml.StartElement); ok && x.Name.Local == element && attr(x, name) == value {
				return true
			}
		}
	}
	return false
}
