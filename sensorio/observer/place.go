package observer

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

// A spot is a position together with the precision in which it was written. If the text names only a grid square or a
// whole arc minute, Position is the centre of that area.
type spot struct {
	treaty.Position
	// widthMm is the resolution of the notation on the ground, such as the side of a grid square, or 0 if negligible.
	widthMm      float64
	phoneSigmaMm int64 // the accuracy that a phone reported; 0 if none
}

// ParsePlace parses a position, written as "latitude,longitude" in decimal degrees or in another supported notation,
// such as degrees and minutes, MGRS or UTM.
func ParsePlace(s string) (treaty.Position, error) {
	p, err := spotOf(s)
	return p.Position, err
}

// signs normalizes the many symbols that are typed for degrees, minutes, seconds, minus and space.
var signs = strings.NewReplacer("º", "°", "˚", "°", "′", "'", "’", "'", "‘", "'", "´", "'", "`", "'", "″", `"`, "”", `"`, "“", `"`, "''", `"`, "−", "-", "\u00a0", " ", "\u202f", " ")

var (
	// pairs match the notations for two coordinates in one text, and capture each coordinate.
	pairs = []*regexp.Regexp{
		regexp.MustCompile(`^([^NSEW]*[NSEW])[ ,;]*([^NSEW]+[NSEW])$`),
		regexp.MustCompile(`^([NSEW][^NSEW]+?)[ ,;]*([NSEW][^NSEW]+)$`),
		regexp.MustCompile(`^([^;]+);([^;]+)$`),
		regexp.MustCompile(`^([^ ,]+), +([^ ,]+)$`),
		regexp.MustCompile(`^(-?\d+\.\d+) +(-?\d+\.\d+)$`),
		regexp.MustCompile(`^([^, ]+|[^,]*°[^,]*),([^, ]+|[^,]*°[^,]*)$`),
		regexp.MustCompile(`^(-?\d+,\d+),? +(-?\d+,\d+)$`),
	}
	// fromPhone matches a position as ODK and KoboToolbox write it: latitude, longitude, height and accuracy in metres.
	fromPhone = regexp.MustCompile(`^(-?\d+\.\d+) (-?\d+\.\d+) -?\d+(?:\.\d+)? (\d{1,6}(?:\.\d+)?)$`)
	// scientific matches a number in exponent notation. Spreadsheets drop digits when they use it.
	scientific = regexp.MustCompile(`^-?\d(?:[.,](\d{1,17}))?E([+-]?\d{1,2})$`)
	// angular matches one coordinate: degrees, with optional minutes and seconds.
	angular = regexp.MustCompile(`^(-?)(\d{1,3})(?:[.,](\d{1,15}))?(?: *° *| +|$)(?:(\d{1,2})(?:[.,](\d{1,9}))?(?: *' *| +|$)(?:(\d{1,2})(?:[.,](\d{1,9}))? *"?)?)?$`)
)

// spotOf parses a position given as one text: a pair of coordinates, or a grid reference.
func spotOf(s string) (p spot, err error) {
	text := strings.ToUpper(strings.TrimSpace(signs.Replace(s)))
	if p, is, err := gridSpot(text); is {
		return p, err
	}
	if m := fromPhone.FindStringSubmatch(text); m != nil {
		p, err = spotAt(m[1], m[2])
		p.phoneSigmaMm, _ = ndjson.Decimal(m[3], 3)
		return p, err
	}
	for _, pair := range pairs {
		m := pair.FindStringSubmatch(text)
		if m == nil {
			continue
		}
		lat, lon := m[1], m[2]
		if strings.ContainsAny(lat, "EW") && strings.ContainsAny(lon, "NS") {
			lat, lon = lon, lat
		}
		return spotAt(lat, lon)
	}
	return p, fmt.Errorf("%q is not a place: write latitude and longitude, such as 48.0123, 37.8015 or 48°00'44\"N 37°48'05\"E, or a grid reference, such as 37U DP 10619 18362", s)
}

// spotAt reads a latitude and a longitude.
func spotAt(lat, lon string) (p spot, err error) {
	var errLat, errLon error
	var wide float64
	p.LatE7, p.widthMm, errLat = degreesE7(lat, "NS")
	p.LonE7, wide, errLon = degreesE7(lon, "EW")
	p.widthMm = max(p.widthMm, wide)
	return p, errors.Join(errLat, errLon, p.Check())
}

// minuteMm is the length of one arc minute of latitude on the ground, in millimetres.
const minuteMm = 1_852_000

// degreesE7 parses one coordinate into units of 1e-7 degree, without floating point. `letters` holds the allowed
// hemispheres: "NS" for a latitude, or "EW" for a longitude.
func degreesE7(s, letters string) (v int64, widthMm float64, err error) {
	text := strings.ToUpper(strings.TrimSpace(signs.Replace(s)))
	if m := scientific.FindStringSubmatch(text); m != nil {
		v, ok := ndjson.Decimal(strings.Replace(text, ",", ".", 1), 7)
		power, _ := strconv.Atoi(m[2])
		if strings.Contains(s, "E") { // a capital E suggests a spreadsheet, which has rounded the number
			widthMm = 60 * minuteMm * math.Pow10(power-len(m[1]))
		}
		if ok {
			return v, widthMm, nil
		}
	}
	side := strings.Trim(text, " -0123456789.,°'\"")
	switch {
	case side == "":
	case side == "O":
		return 0, 0, fmt.Errorf("%q: O is east in German and west in French and Spanish: write E or W", s)
	case len(side) != 1 || !strings.ContainsAny(side, "NSEW"):
		return 0, 0, fmt.Errorf("%q are not decimal degrees, such as 48.0123, or degrees and minutes, such as 48°00.7'N", s)
	case !strings.Contains(letters, side):
		return 0, 0, fmt.Errorf("%q is the other coordinate: latitude is north or south, longitude east or west", s)
	}
	text = strings.TrimSpace(strings.TrimPrefix(strings.TrimSuffix(text, side), side))
	m := angular.FindStringSubmatch(text)
	if m == nil || m[3] != "" && m[4] != "" || m[5] != "" && m[6] != "" || side != "" && m[1] != "" {
		return 0, 0, fmt.Errorf("%q are not decimal degrees, such as 48.0123, or degrees and minutes, such as 48°00.7'N", s)
	}
	degrees, _ := ndjson.Decimal(m[2]+"."+m[3]+"0", 7)
	minutes, _ := ndjson.Decimal("0"+m[4]+"."+m[5]+"0", 7)
	seconds, _ := ndjson.Decimal("0"+m[6]+"."+m[7]+"0", 7)
	if minutes >= 60e7 || seconds >= 60e7 {
		return 0, 0, fmt.Errorf("%q: there are 60 minutes in a degree, and 60 seconds in a minute", s)
	}
	v = degrees + (minutes*60+seconds+1800)/3600
	if m[4] != "" && m[5] == "" && m[6] == "" {
		widthMm = minuteMm
	}
	if m[1] != "" || side == "S" || side == "W" {
		v = -v
	}
	return v, widthMm, nil
}

// sigmaMm returns the standard deviation of the position p. It is the accuracy that a phone reported, if there is one.
// Otherwise it combines two errors: `own`, the observer's uncertainty about the position, and the rounding error of the
// notation, such as the size of a grid square.
func (p spot) sigmaMm(own int64) int64 {
	if p.phoneSigmaMm > 0 {
		return p.phoneSigmaMm
	}
	if p.widthMm == 0 {
		return own
	}
	return int64(math.Round(math.Hypot(uniformSigma(p.widthMm), float64(own))))
}
