package cot

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"truceline/sensorio/textio"
	"truceline/treaty"
)

const (
	maxDepth    = 32
	maxElements = 1024
	maxAttrs    = 64
)

// A pullParser reads XML tokens from UTF-8 text, within limits on depth, elements and attributes. It rejects DTDs and
// custom entities.
type pullParser struct {
	d               *xml.Decoder
	depth, elements int
	text            []byte // the character data that preceded the most recently returned token
}

func newPullParser(b []byte) (*pullParser, error) {
	if len(b) > MaxEvent {
		return nil, fmt.Errorf("%w: an event of %d bytes, at most %d", treaty.ErrTooLarge, len(b), MaxEvent)
	}
	d := xml.NewDecoder(bytes.NewReader(b))
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // b is already UTF-8
	return &pullParser{d: d}, nil
}

// toUTF8 converts an event from its declared encoding to UTF-8. The whole event is converted before parsing, because
// ParseXML extracts the <detail> element by byte offsets.
func toUTF8(b []byte) ([]byte, error) {
	if len(b) > MaxEvent {
		return b, nil // the parser reports the size
	}
	return textio.FromDeclared(b)
}

// next returns the next start or end element, or io.EOF at the end of the input.
func (p *pullParser) next() (xml.Token, error) {
	p.text = p.text[:0]
	for {
		t, err := p.d.Token()
		if errors.Is(err, io.EOF) {
			return nil, io.EOF
		}
		if err != nil {
			return nil, malformed("%v", err)
		}
		switch x := t.(type) {
		case xml.Directive:
			return nil, malformed("a document type definition is not allowed")
		case xml.StartElement:
			p.depth++
			p.elements++
			if p.depth > maxDepth || p.elements > maxElements || len(x.Attr) > maxAttrs {
				return nil, malformed("more than %d levels, %d elements or %d attributes",
					maxDepth, maxElements, maxAttrs)
			}
			for i, a := range x.Attr {
				for _, b := range x.Attr[:i] {
					if a.Name == b.Name {
						return nil, malformed("attribute %s comes twice", a.Name.Local)
					}
				}
			}
			return x, nil
		case xml.EndElement:
			p.depth--
			return x, nil
		case xml.CharData:
			p.text = append(p.text, x...)
			if p.depth == 0 && len(bytes.TrimSpace(x)) > 0 {
				return nil, malformed("text outside of the event")
			}
		}
	}
}

// ParseXML parses one event in XML.
func ParseXML(b []byte) (e Event, err error) {
	b, err = toUTF8(b)
	if err != nil {
		return Event{}, malformed("%v", err)
	}
	p, err := newPullParser(b)
	if err != nil {
		return Event{}, err
	}
	point, detail, detailAt := false, false, int64(-1)
	for {
		t, err := p.next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return Event{}, err
		}
		switch x := t.(type) {
		case xml.StartElement:
			switch {
			case p.depth == 1 && (p.elements > 1 || x.Name.Local != "event"):
				return Event{}, malformed("it is not one <event>")
			case p.depth == 1:
				err = e.attributes(x.Attr)
			case p.depth == 2 && x.Name.Local == "point" && !point:
				point = true
				err = e.Point.attributes(x.Attr)
			case p.depth == 2 && x.Name.Local == "point" && e.Type == freeLine:
				// A gateway for the KrakenSDR direction finder repeats the far end of its line here.
			case p.depth == 2 && x.Name.Local == "detail" && !detail:
				detail, detailAt = true, p.d.InputOffset()
			case p.depth == 2:
				return Event{},
					malformed("<%s> in the event, or a second one; allowed are one <point> and one <detail>",
						x.Name.Local)
			}
			if err != nil {
				return Event{}, err
			}
		case xml.EndElement:
			if p.depth == 1 && x.Name.Local == "detail" && p.d.InputOffset() > detailAt { // not <detail/>
				// The offset is after </detail>: search backwards for the start of that tag.
				end := bytes.LastIndex(b[detailAt:p.d.InputOffset()], []byte("</"))
				e.Detail = string(bytes.TrimSpace(b[detailAt : detailAt+int64(max(end, 0))]))
			}
		}
	}
	if !point {
		return Event{}, malformed("no <point>")
	}
	return e, e.Check()
}

func (e *Event) attributes(as []xml.Attr) error {
	for _, a := range as {
		var err error
		switch a.Name.Local {
		case "version":
			if a.Value != "2" && a.Value != "2.0" {
				err = malformed("version %.10q, only 2.0 is supported", a.Value)
			}
		case "uid":
			e.UID = a.Value
		case "type":
			e.Type = a.Value
		case "how":
			e.How = a.Value
		case "opex":
			e.Opex = a.Value
		case "qos":
			e.QoS = a.Value
		case "access":
			e.Access = a.Value
		case "time":
			err = e.Time.UnmarshalText([]byte(a.Value))
		case "start":
			err = e.Start.UnmarshalText([]byte(a.Value))
		case "stale":
			err = e.Stale.UnmarshalText([]byte(a.Value))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", a.Name.Local, err)
		}
	}
	return nil
}

func (p *Point) attributes(as []xml.Attr) error {
	names := []string{"lat", "lon", "hae", "ce", "le"}
	var v [5]float64
	for i, name := range names {
		found := false
		for _, a := range as {
			if a.Name.Local != name {
				continue
			}
			found = true
			var err error
			if v[i], err = parseFloat(name, a.Value); err != nil {
				return err
			}
		}
		if !found {
			return malformed("<point> has no %s; 9999999 stands for unknown", name)
		}
	}
	return p.set(v[0], v[1], v[2], v[3], v[4])
}

// AppendXML appends e to b as XML, which ParseXML can read. e must pass Check.
func AppendXML(b []byte, e *Event) []byte {
	w := bytes.NewBuffer(b)
	attr := func(name, v string) {
		if v != "" {
			fmt.Fprintf(w, ` %s="`, name)
			_ = xml.EscapeText(w, []byte(v)) // writing to a bytes.Buffer cannot fail
			w.WriteByte('"')
		}
	}
	w.WriteString(`<event version="2.0"`)
	for _, a := range [...][2]string{
		{"uid", e.UID},
		{"type", e.Type},
		{"how", e.How},
		{"time", e.Time.String()},
		{"start", e.Start.String()},
		{"stale", e.Stale.String()},
		{"opex", e.Opex},
		{"qos", e.QoS},
		{"access", e.Access},
	} {
		attr(a[0], a[1])
	}
	w.WriteString("><point")
	lat, lon, hae, ce, le := e.Point.values(9999999)
	for _, a := range [...]struct {
		name string
		v    float64
	}{{"lat", lat}, {"lon", lon}, {"hae", hae}, {"ce", ce}, {"le", le}} {
		attr(a.name, strconv.FormatFloat(a.v, 'f', -1, 64))
	}
	w.WriteString("/><detail>")
	w.WriteString(strings.TrimSpace(e.Detail))
	w.WriteString("</detail></event>")
	return w.Bytes()
}
