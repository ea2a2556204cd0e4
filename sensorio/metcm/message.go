package metcm

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"truceline/sensorio/textio"
	"truceline/treaty"
)

// Zones is the number of height zones that the format defines. A message may end after any zone.
const Zones = 32

// maxText bounds a message in bytes. It leaves ample room for white space around the header and the 32 zones.
const maxText = 4 << 10

// Message is one METCM: an artillery weather message, with the wind, temperature and pressure in each layer of air.
type Message struct {
	// Octant is the octant of the globe: 0 to 3 north of the equator and 5 to 8 south of it, each counted westward from
	// Greenwich. The value 9 means that Place is a code name.
	Octant int
	// Place is latitude and longitude in tenths of a degree, three digits each, without the hundreds of the longitude.
	// It is XXXXXX if the position is withheld.
	Place string
	// Day and HourTenths are the start of validity in UTC: the day of the month, and the time in tenths of an hour.
	Day, HourTenths int
	// Hours is the duration of validity: 1 to 8, or 12. The value 0 means until the next message.
	Hours int
	// HeightM is the station's height above mean sea level, in multiples of 10. PressureMb is the pressure there.
	HeightM, PressureMb int
	Zones               []Zone // consecutive, starting with zone 00
}

// A Zone is the weather in one layer of air above the station.
type Zone struct {
	// the direction from which the wind blows, clockwise from true north: 10 to 6400 mils (a full turn) in steps of 10,
	// or 0 if calm
	FromMils   int
	Knots      int
	TempK10    int // virtual temperature (adjusted for humidity), in tenths of a kelvin
	PressureMb int
}

// zoneTopsM holds each zone's upper boundary above the station. Zone 00 is the station itself.
var zoneTopsM = [Zones]int{
	0, 200, 500, 1000, 1500, 2000, 2500, 3000, 3500, 4000, 4500, 5000, 6000, 7000, 8000, 9000, 10_000, 11_000, 12_000,
	13_000, 14_000,
	15_000, 16_000, 17_000, 18_000, 19_000, 20_000, 22_000, 24_000, 26_000, 28_000, 30_000,
}

// A reader consumes fixed-width groups of digits, and collects the errors.
type reader struct {
	rest string
	errs []error
}

func (r *reader) bad(format string, args ...any) {
	r.errs = append(r.errs, fmt.Errorf(format, args...))
}

func (r *reader) num(what string, digits, low, high int) int {
	s := r.rest[:digits]
	r.rest = r.rest[digits:]
	v, err := strconv.Atoi(s)
	if err != nil || strings.Trim(s, "0123456789") != "" || v < low || v > high {
		r.bad("%s %q is not %0*d to %0*d", what, s, digits, low, digits, high)
	}
	return v
}

const (
	head     = "METCM"
	headSize = len(head) + 1 + 18
	zoneSize = 16
)

// Parse reads one message.
func Parse(b []byte) (m Message, err error) {
	if len(b) > maxText {
		return m, fmt.Errorf("%w: a METCM of over %d bytes", treaty.ErrTooLarge, maxText)
	}
	b, err = textio.DecodeMessage(b, "")
	if err != nil {
		return m, fmt.Errorf("METCM: %w", err)
	}
	text := strings.Join(strings.Fields(string(b)), "")
	switch n := len(text) - headSize; {
	case !strings.HasPrefix(text, head):
		return m, fmt.Errorf("%w: a METCM begins with METCM, not with %.20q", treaty.ErrMalformed, b)
	case n < zoneSize || n%zoneSize != 0 || n > Zones*zoneSize:
		return m, fmt.Errorf(
			"%w: a METCM of %d characters: want %d and %d for each of 1 to %d zones; a group is missing or truncated",
			treaty.ErrMalformed, len(text), headSize, zoneSize, Zones,
		)
	}
	r := &reader{rest: text[len(head):]}
	m.Octant = r.num("octant", 1, 0, 9)
	m.Place, r.rest = r.rest[:6], r.rest[6:]
	if m.Octant != 9 && m.Place != unknownPlace {
		if _, _, ok := m.Position(); !ok {
			r.bad("place %q in octant %d: want latitude and longitude in tenths of a degree, or XXXXXX", m.Place,
				m.Octant)
		}
	}
	m.Day, m.HourTenths = r.num("day", 2, 1, 31), r.num("hour in tenths", 3, 0, 239)
	if m.Hours = r.num("hours of validity", 1, 0, 9); m.Hours == 9 {
		m.Hours = 12
	}
	m.HeightM = 10 * r.num("height in tens of metres", 3, 0, 999)
	if m.PressureMb = r.num("pressure without its thousands", 3, 0, 999); m.PressureMb < 500 {
		m.PressureMb += 1000
	}
	for i := 0; r.rest != ""; i++ {
		zone := fmt.Sprintf("zone %02d: ", i)
		r.num(zone+"its number", 2, i, i)
		z := Zone{
			FromMils: 10 * r.num(zone+"wind direction in tens of mils", 3, 0, 640),
			Knots:    r.num(zone+"knots", 3, 0, 400),
			TempK10:  r.num(zone+"tenths of a kelvin", 4, 1500, 3500), PressureMb: r.num(zone+"millibars", 4, 1, 1100),
		}
		if z.Knots > 0 && z.FromMils == 0 {
			r.bad("%sa wind of %d knots has no direction: north is 640", zone, z.Knots)
		}
		if i > 0 && z.PressureMb > m.Zones[i-1].PressureMb {
			r.bad("%sthe pressure rises with height", zone)
		}
		m.Zones = append(m.Zones, z)
	}
	if err := errors.Join(r.errs...); err != nil {
		return m, fmt.Errorf("%w: METCM: %w", treaty.ErrMalformed, err)
	}
	return m, nil
}

const unknownPlace = "XXXXXX"

// Position returns the station's position in 1e-7 degree. ok is false if the message has no valid coordinates.
func (m *Message) Position() (latE7, lonE7 int64, ok bool) {
	if len(m.Place) != 6 || strings.Trim(m.Place, "0123456789") != "" || m.Octant < 0 || m.Octant > 8 || m.Octant == 4 {
		return 0, 0, false
	}
	lat, _ := strconv.ParseInt(m.Place[:3], 10, 64)
	lon, _ := strconv.ParseInt(m.Place[3:], 10, 64)
	quarter := m.Octant % 5 // the 90-degree sector, counted westward from Greenwich
	if far := quarter == 1 || quarter == 2; far && lon < 900 {
		lon += 1000
	}
	if lat > 900 || lon > 1800 || (quarter == 0 || quarter == 3) && lon > 900 {
		return 0, 0, false
	}
	if m.Octant > 4 {
		lat = -lat
	}
	if quarter < 2 {
		lon = -lon
	}
	return lat * 1e6, lon * 1e6, true
}
