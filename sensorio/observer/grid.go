package observer

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"truceline/sensorio/sapient"
	"truceline/treaty"
)

var (
	// military matches a reference of the Military Grid Reference System (MGRS): zone, band, square, and equally many
	// digits of easting and of northing.
	military = regexp.MustCompile(`^(?:MGRS:? *)?(\d{1,2}) *([C-HJ-NP-X]) *([A-HJ-NP-Z])([A-HJ-NP-V]) *(\d+)(?: +(\d+))?$`)
	// mercator matches a position in the Universal Transverse Mercator (UTM) grid: zone, band or hemisphere, and
	// easting and northing in metres.
	mercator = regexp.MustCompile(`^(?:UTM:? *)?(\d{1,2}) *([C-HJ-NP-X])[ ,]+(\d{6})(?:[.,]\d+)? *(?:M? *E)?[ ,]+(\d{1,7}|\d{7}[.,]\d+) *(?:M? *N)?$`)
)

// The letters and sizes of the military grid: latitude bands of 8 degrees from 80 S, and squares of 100 km. The letters
// I and O are omitted, because they look like digits.
const (
	bands       = "CDEFGHJKLMNPQRSTUVWX"
	northward   = "ABCDEFGHJKLMNPQRSTUV"
	eastward    = "ABCDEFGHJKLMNPQRSTUVWXYZ"
	squareM     = 100_000
	rowCycleM   = 20 * squareM // the northward letters repeat after this distance
	finestDigit = 5
)

// gridSpot parses an MGRS or UTM grid reference. The boolean result reports whether s looks like such a reference, even
// if it is invalid.
func gridSpot(s string) (p spot, is bool, err error) {
	if m := military.FindStringSubmatch(s); m != nil {
		p, err = parseMGRS(m)
		return p, true, err
	}
	if m := mercator.FindStringSubmatch(s); m != nil {
		p, err = parseUTM(m)
		return p, true, err
	}
	return p, false, nil
}

// inBand reports whether a latitude lies in the given MGRS latitude band, or at most `over` degrees outside it. The
// northernmost band, X, extends to 84 N.
func inBand(lat float64, band string, over float64) bool {
	south := float64(strings.Index(bands, band)*8 - 80)
	north := south + 8
	if band == "X" {
		north = 84
	}
	return lat >= south-over && lat <= north+over
}

// inZone reports whether a longitude is in a UTM zone. It allows for the wider zones of Norway and Svalbard.
func inZone(lon float64, zone int, band string) bool {
	off := math.Abs(math.Mod(lon-float64(zone*6-183)+540, 360) - 180)
	return off < 3.5 || (band == "V" || band == "X") && off < 9
}

func positionOf(lat, lon float64) treaty.Position {
	return treaty.Position{LatE7: int64(math.Round(lat * 1e7)), LonE7: int64(math.Round(lon * 1e7))}
}

func parseMGRS(m []string) (p spot, err error) {
	zone, _ := strconv.Atoi(m[1])
	digits := m[5] + m[6]
	n := len(digits) / 2
	column := strings.Index(eastward, m[3]) - (zone-1)%3*8
	row := strings.Index(northward, m[4])
	if zone%2 == 0 {
		row = (row + 15) % 20 // in even zones, the row letters begin with F instead of A
	}
	switch {
	case zone < 1 || zone > 60 || column < 0 || column > 7:
		return p, fmt.Errorf("%q: zone %s has no square %s%s", m[0], m[1], m[3], m[4])
	case len(digits)%2 != 0 || m[6] != "" && len(m[5]) != n || n < 2 || n > finestDigit:
		return p, fmt.Errorf("%q: a grid reference has 4 to 10 digits, half of them for the easting", m[0])
	}
	width := math.Pow10(finestDigit - n)
	east, _ := strconv.ParseFloat(digits[:n], 64)
	north, _ := strconv.ParseFloat(digits[n:], 64)
	x := float64(column+1)*squareM + (east+0.5)*width
	for y := float64(row)*squareM + (north+0.5)*width; y < 10_000_000; y += rowCycleM {
		lat, lon, err := sapient.UTM(zone, m[2] < "N", x, y)
		if err == nil && inBand(lat, m[2], 0.01) && inZone(lon, zone, m[2]) {
			return spot{Position: positionOf(lat, lon), widthMm: width * 1000}, nil
		}
	}
	return p, fmt.Errorf("%q: square %s%s does not lie in %s%s", m[0], m[3], m[4], m[1], m[2])
}

// parseUTM converts a UTM reference to a position. m holds the submatches of the `mercator` pattern. The letter after
// the zone may name either a latitude band or the hemisphere N or S. The reference is refused if both readings are
// valid.
func parseUTM(m []string) (p spot, err error) {
	zone, _ := strconv.Atoi(m[1])
	x, _ := strconv.ParseFloat(m[3], 64)
	y, _ := strconv.ParseFloat(strings.Replace(m[4], ",", ".", 1), 64)
	var found []spot
	at := func(south, hemisphere bool) {
		lat, lon, err := sapient.UTM(zone, south, x, y)
		if err == nil && (hemisphere || inBand(lat, m[2], 0.01)) && lat >= -80 && lat <= 84 && inZone(lon, zone, m[2]) {
			found = append(found, spot{Position: positionOf(lat, lon)})
		}
	}
	at(m[2] < "N", false)
	if m[2] == "S" || m[2] == "N" && len(found) == 0 {
		at(m[2] == "S", true)
	}
	switch len(found) {
	case 0:
		return p, fmt.Errorf("%q: there is no such place in zone %s%s", m[0], m[1], m[2])
	case 1:
		return found[0], nil
	}
	return p, fmt.Errorf("%q: S may be the band from 32 to 40 degrees north or the southern hemisphere: write latitude and longitude", m[0])
}
