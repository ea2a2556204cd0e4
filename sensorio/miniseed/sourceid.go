package miniseed

import "strings"

// SourceID names a channel of a seismic station (standard: FDSN Source Identifiers 1.0). Its text form is
// FDSN:NET_STA_LOC_B_S_SS, with the six fields in order. Band, Source and Subsource are the three letters of a
// traditional channel code such as BHZ.
type SourceID struct {
	Network, Station, Location string
	Band, Source, Subsource    string
}

const sidPrefix = "FDSN:"

// maxCode bounds the length of each code in a SourceID.
const maxCode = 8

func (id SourceID) String() string {
	return sidPrefix + strings.Join([]string{id.Network, id.Station, id.Location, id.Band, id.Source, id.Subsource},
		"_")
}

// Channel returns the SEED channel code, or "" unless band, source and subsource are one letter each.
func (id SourceID) Channel() string {
	if len(id.Band) != 1 || len(id.Source) != 1 || len(id.Subsource) != 1 {
		return ""
	}
	return id.Band + id.Source + id.Subsource
}

// ParseSourceID parses an identifier of the form FDSN:NET_STA_LOC_B_S_SS.
func ParseSourceID(s string) (SourceID, error) {
	rest, ok := strings.CutPrefix(s, sidPrefix)
	if !ok || len(rest) > 6*maxCode+5 {
		return SourceID{}, malformed("source identifier %.64q does not begin with %q, or is too long", s, sidPrefix)
	}
	c := strings.Split(rest, "_")
	if len(c) != 6 {
		return SourceID{}, malformed("source identifier %q has %d codes, not network, station, location, band, source and subsource", s, len(c))
	}
	id := SourceID{c[0], c[1], c[2], c[3], c[4], c[5]}
	return id, id.Check()
}

// Check returns an error unless the codes consist of A to Z and 0 to 9. Station and location may also contain '-'.
// Band, source and subsource may be lower case, as some vendors write them. Network and station may be empty, because
// such recordings exist; the caller must then distinguish channels by other means.
func (id SourceID) Check() error {
	for _, c := range []struct {
		name, code string
		dash       bool
		lower      bool
	}{
		{"network", id.Network, false, false},
		{"station", id.Station, true, false},
		{"location", id.Location, true, false},
		{"band", id.Band, false, true},
		{"source", id.Source, false, true},
		{"subsource", id.Subsource, false, true},
	} {
		if len(c.code) > maxCode {
			return malformed("%s code %.64q has more than %d characters", c.name, c.code, maxCode)
		}
		for _, r := range []byte(c.code) {
			if !(r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || c.dash && r == '-' ||
				c.lower && r >= 'a' && r <= 'z') {
				return malformed("%s code %q has a character that is not allowed there", c.name, c.code)
			}
		}
	}
	if id.Source == "" {
		return malformed("the source code is empty")
	}
	return nil
}

// SEED returns the source identifier for the four codes of a version 2 header.
func SEED(network, station, location, channel string) (SourceID, error) {
	if len(channel) != 3 {
		return SourceID{}, malformed("channel %.8q is not three letters", channel)
	}
	if location == "--" { // many tools write the empty location as "--"
		location = ""
	}
	id := SourceID{network, station, location, channel[:1], channel[1:2], channel[2:]}
	return id, id.Check()
}
