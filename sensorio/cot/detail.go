package cot

import (
	"cmp"
	"encoding/xml"
	"errors"
	"io"
	"strings"

	"truceline/treaty"
)

// facts are what we use of a detail.
type facts struct {
	mode    treaty.Mode       // EXERCISE or SIMULATED where an element says so, else 0
	parents []string          // uids of <link relation="p-p">: who made the event
	linked  string            // uid of the first <link> of another relation
	made    string            // production_time of the first such link: when a person set the marker
	remarks string            // the text of all <remarks>
	sensor  *xml.StartElement // the last <sensor> that has an azimuth; shape reads it
	others  []string          // the names of the other elements at the top
}

// sensorShape is <sensor azimuth fov>: where it looks, and how wide, in degrees.
type sensorShape struct{ azimuth, fov float64 }

// scan reads a detail within the bounds of an event. What its elements say is judged where it is used: all forms of an
// event carry the same details.
func scan(detail string) (f facts, err error) {
	p, err := newPull([]byte("<d>" + detail + "</d>"))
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
			return f, bad("the detail element is closed too early")
		}
		switch name := strings.ToLower(strings.TrimLeft(x.Name.Local, "_")); {
		case strings.HasPrefix(name, "exercise"):
			f.mode = max(f.mode, treaty.ModeExercise)
		case strings.HasPrefix(name, "simulat"), name == "sim":
			f.mode = treaty.ModeSimulated
		case name == "link" && attr(x, "relation") == "p-p":
			f.parents = append(f.parents, attr(x, "uid"))
			f.made = cmp.Or(f.made, attr(x, "production_time"))
		case name == "link" && f.linked == "" && attr(x, "uid") != "":
			f.linked = attr(x, "uid")
			f.others = append(f.others, x.Name.Local)
		case name == "sensor" && attr(x, "azimuth") != "":
			f.sensor = &x
		case p.depth == 2 && !inRemarks:
			f.others = append(f.others, x.Name.Local)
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

func shape(x xml.StartElement) (s sensorShape, err error) {
	if s.azimuth, err = parseFloat("sensor azimuth", attr(x, "azimuth")); err != nil {
		return s, err
	}
	if s.fov, err = parseFloat("sensor fov", attr(x, "fov")); err != nil {
		return s, err
	}
	if !(s.azimuth >= 0 && s.azimuth <= 360) || !(s.fov > 0 && s.fov <= 360) {
		return s, bad("sensor: azimuth must be 0 to 360 degrees, fov more than 0 and at most 360")
	}
	return s, nil
}

// says whether a detail has an element with this attribute value.
func says(detail, element, name, value string) bool {
	p, err := newPull([]byte("<d>" + detail + "</d>"))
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
