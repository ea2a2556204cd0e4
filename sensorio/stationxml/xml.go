package stationxml

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"

	"golang.org/x/text/encoding/htmlindex"

	"truceline/sensorio/textio"
	"truceline/treaty"
)

const (
	namespace = "http://www.fdsn.org/xml/station/1"
	maxFile   = 64 << 20
	maxDepth  = 24 // a real document needs 8 levels, down to the coefficients of a filter
)

// The parts of the StationXML schema that this package reads and writes.
type (
	document struct {
		XMLName  xml.Name  `xml:"http://www.fdsn.org/xml/station/1 FDSNStationXML"`
		Version  string    `xml:"schemaVersion,attr"`
		Source   string    `xml:"Source"`
		Created  string    `xml:"Created"`
		Networks []network `xml:"Network"`
	}
	network struct {
		Code     string    `xml:"code,attr"`
		Stations []station `xml:"Station"`
	}
	station struct {
		Code      string    `xml:"code,attr"`
		Latitude  number    `xml:"Latitude"`
		Longitude number    `xml:"Longitude"`
		Elevation number    `xml:"Elevation"`
		Site      site      `xml:"Site"`
		Channels  []channel `xml:"Channel"`
	}
	site struct {
		Name string `xml:"Name"`
	}
	channel struct {
		Code      string    `xml:"code,attr"`
		Location  string    `xml:"locationCode,attr"`
		Begin     string    `xml:"startDate,attr,omitempty"`
		End       string    `xml:"endDate,attr,omitempty"`
		Latitude  *number   `xml:"Latitude"`
		Longitude *number   `xml:"Longitude"`
		Elevation *number   `xml:"Elevation"`
		Depth     *number   `xml:"Depth"`
		Azimuth   *number   `xml:"Azimuth,omitempty"`
		Dip       *number   `xml:"Dip,omitempty"`
		Rate      *number   `xml:"SampleRate,omitempty"`
		Response  *response `xml:"Response,omitempty"`
	}
	number struct {
		Text  string `xml:",chardata"`
		Unit  string `xml:"unit,attr,omitempty"`
		Datum string `xml:"datum,attr,omitempty"` // only for latitude and longitude
		Plus  string `xml:"plusError,attr,omitempty"`
		Minus string `xml:"minusError,attr,omitempty"`
	}
	response struct {
		Sensitivity *sensitivity `xml:"InstrumentSensitivity"`
	}
	sensitivity struct {
		Value     number `xml:"Value"`
		Frequency number `xml:"Frequency"`
		Input     units  `xml:"InputUnits"`
		Output    units  `xml:"OutputUnits"`
	}
	units struct {
		Name string `xml:"Name"`
	}
)

// A tokenFilter skips elements of other namespaces, rejects DTDs, and enforces the limits on depth and channels.
type tokenFilter struct {
	xml.TokenReader
	depth int
	skip  int // the depth of the foreign element being skipped, or 0
	// parts counts the networks, stations and channels. Their number is limited, because each takes more memory once
	// parsed than it does as XML text.
	parts int
}

// Token implements xml.TokenReader.
func (g *tokenFilter) Token() (xml.Token, error) {
	for {
		t, err := g.TokenReader.Token()
		if err != nil {
			return t, err
		}
		switch e := t.(type) {
		case xml.Directive:
			return nil, malformed("a document type: entities are not read here, remove it")
		case xml.StartElement:
			if g.depth++; g.depth > maxDepth {
				return nil, malformed("elements more than %d deep", maxDepth)
			}
			if g.skip == 0 && e.Name.Space != namespace {
				g.skip = g.depth
			}
			if name := e.Name.Local; name == "Network" || name == "Station" || name == "Channel" {
				if g.parts++; g.parts > maxChannels {
					return nil, fmt.Errorf("%w: StationXML: more than %d networks, stations and channels: ask for fewer", treaty.ErrTooLarge, maxChannels)
				}
			}
		case xml.EndElement:
			g.depth--
			if g.skip > g.depth {
				g.skip = 0
				continue
			}
		}
		if g.skip == 0 {
			return t, nil
		}
	}
}

// Decode reads a StationXML document.
func Decode(r io.Reader) (*Inventory, error) { return decode(r, maxFile) }

func decode(r io.Reader, maxBytes int64) (*Inventory, error) {
	limited := &io.LimitedReader{R: &tagLimiter{Reader: r}, N: maxBytes + 1}
	var d document
	raw := xml.NewDecoder(textio.NewReader(limited))
	raw.CharsetReader = charsetReader
	dec := xml.NewTokenDecoder(&tokenFilter{TokenReader: raw})
	err := dec.Decode(&d)
	if err == nil {
		err = checkEnd(dec)
	}
	switch {
	case limited.N == 0:
		return nil, fmt.Errorf("%w: StationXML of more than %d bytes", treaty.ErrTooLarge, maxBytes)
	case errors.Is(err, treaty.ErrMalformed), errors.Is(err, treaty.ErrTooLarge):
		return nil, err
	case err != nil:
		return nil, malformed("%v", err)
	case !strings.HasPrefix(d.Version, "1."):
		return nil, malformed("schema version %.20q, versions 1.0 to 1.2 are read", d.Version)
	}
	return d.inventory()
}

// A tagLimiter bounds the length of each XML tag. The limit must apply to the raw bytes: encoding/xml allocates all
// attributes of a tag, at many times the size of their text, before tokenFilter can inspect the tag.
type tagLimiter struct {
	io.Reader
	inside int // bytes since the last <, 0 outside of a tag
}

const maxTag = 64 << 10

// Read implements io.Reader.
func (t *tagLimiter) Read(b []byte) (int, error) {
	n, err := t.Reader.Read(b)
	for rest := b[:n]; len(rest) > 0; {
		if t.inside == 0 {
			i := bytes.IndexByte(rest, '<')
			if i < 0 {
				break
			}
			rest, t.inside = rest[i:], 1
		}
		i := bytes.IndexByte(rest, '>')
		if i < 0 {
			t.inside += len(rest)
			break
		}
		rest, t.inside = rest[i+1:], 0
	}
	if t.inside > maxTag {
		return 0, fmt.Errorf("%w: StationXML: a tag or comment of more than %d bytes", treaty.ErrTooLarge, maxTag)
	}
	return n, err
}

// charsetReader converts a document from its declared encoding to UTF-8. UTF-16 is passed through, because decode has
// already converted it by its byte-order mark.
func charsetReader(name string, in io.Reader) (io.Reader, error) {
	if strings.HasPrefix(strings.ToLower(name), "utf-16") {
		return in, nil
	}
	e, err := htmlindex.Get(name)
	if err != nil {
		return nil, malformed("encoding %.40q is not known: save the document in UTF-8", name)
	}
	return e.NewDecoder().Reader(in), nil
}

// checkEnd returns an error if anything other than white space and comments follows the root element.
func checkEnd(dec *xml.Decoder) error {
	for {
		t, err := dec.Token()
		switch c, text := t.(xml.CharData); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case text && len(bytes.TrimSpace(c)) == 0:
		default:
			if _, comment := t.(xml.Comment); !comment {
				return malformed("something follows the document")
			}
		}
	}
}

// Encode writes a document that Decode reads back.
func (inv *Inventory) Encode(w io.Writer) error {
	d, err := inv.document()
	if err != nil {
		return err
	}
	if _, err := io.WriteString(w, xml.Header); err != nil {
		return err
	}
	e := xml.NewEncoder(w)
	e.Indent("", " ")
	if err := e.Encode(d); err != nil {
		return err
	}
	return e.Close()
}
