package exhibit

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"

	"truceline/internal/kml"
)

const maxXMPDepth, maxXMPValues = 40, 20_000

// parseXMP returns every value in an XMP packet under its path, such as "Regions/RegionList/Name". It exists because
// the library imagemeta drops structures, which hold addresses and the names of faces. After an error it returns the
// values so far.
func parseXMP(packet []byte) (values []Metadata, err error) {
	var open []string
	add := func(name, value string) {
		if value = strings.TrimSpace(value); value == "" {
			return
		}
		path := slices.DeleteFunc(append(slices.Clone(open), name), func(s string) bool { return s == "" })
		if len(path) > 0 {
			values = append(values, Metadata{strings.Join(path, "/"), value})
		}
	}
	decoder := kml.NewDecoder(bytes.TrimRight(packet, "\x00"))
	for len(open) <= maxXMPDepth && len(values) <= maxXMPValues {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			return values, nil
		}
		if err != nil {
			return values, fmt.Errorf("XMP: %w", err)
		}
		switch token := token.(type) {
		case xml.StartElement:
			open = append(open, propertyName(token.Name))
			for _, a := range token.Attr {
				if name := propertyName(a.Name); name != "" || a.Name.Local == "resource" || a.Name.Local == "value" {
					add(name, a.Value)
				}
			}
		case xml.EndElement:
			open = open[:len(open)-1]
		case xml.CharData:
			add("", string(token))
		}
	}
	return values, errors.New("XMP: it has too many values or levels")
}

// syntaxSpaces are the namespaces that only give an XMP packet its structure.
var syntaxSpaces = []string{
	"xmlns", "adobe:ns:meta/", "http://www.w3.org/1999/02/22-rdf-syntax-ns#", "http://www.w3.org/XML/1998/namespace",
}

// propertyName returns a property's name with a capital, as EXIF has it, or "" if the name belongs to the syntax.
func propertyName(name xml.Name) string {
	letters := []rune(printable(name.Local))
	if len(letters) == 0 || name.Local == "xmlns" || slices.Contains(syntaxSpaces, name.Space) {
		return ""
	}
	return strings.ToUpper(string(letters[0])) + string(letters[1:])
}

// withXMP returns the tags together with those XMP properties that they lack.
func (t photoTags) withXMP(values []Metadata) photoTags {
	all := photoTags{}
	for _, v := range slices.Backward(values) {
		all[v.Name] = v.Value
	}
	// DJI's cameras use their own spellings, including "Longtitude".
	lat := cmp.Or(all.text("GPSLatitude"), all.text("GpsLatitude"), all.text("Latitude"))
	lon := cmp.Or(all.text("GPSLongitude"), all.text("GpsLongitude"), all.text("GpsLongtitude"), all.text("Longitude"))
	maps.Copy(all, t)
	hasOwn := math.Abs(t.number("GPSLatitude"))+math.Abs(t.number("GPSLongitude")) > 0
	if !hasOwn && lat+lon != "" {
		all["GPSLatitude"], all["GPSLongitude"] = parseXMPDegrees(lat), parseXMPDegrees(lon)
	}
	if yaw := all.number("GimbalYawDegree"); all["GPSImgDirection"] == nil && math.Abs(yaw) <= 360 {
		all["GPSImgDirection"] = math.Mod(yaw+360, 360)
	}
	return all
}

// parseXMPDegrees reads "-48.5", "48,30.0S" or "48,30,0S". It returns NaN for anything else.
func parseXMPDegrees(text string) (degrees float64) {
	text = strings.ToUpper(text)
	number, unit := strings.TrimRight(text, "NESW"), 1.0
	if number == text && !strings.Contains(text, ".") { // without a hemisphere, a lone comma is a decimal comma
		return parseNumber(text)
	}
	for part := range strings.SplitSeq(number, ",") {
		degrees, unit = degrees+math.Abs(parseNumber(part))/unit, unit*60
	}
	if strings.ContainsAny(text, "-SW") {
		return -degrees
	}
	return degrees
}
