package sensorio

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"truceline/treaty"
)

// People who write down a position swap latitude and longitude, forget a minus sign or drop a digit. To catch such
// errors, the intake checks that an observer's position is near the contact line. The positions of instruments are
// checked against the nation's sensor inventory instead.

// ErrFar rejects an observer's report whose position is implausibly far from the contact line.
var ErrFar = errors.New("far: the place is odd")

// maxFromLineM is the distance from the contact line beyond which an observer cannot see or hear events on it.
const maxFromLineM = 100_000

// placeConfirmed is the media type suffix that exempts a report from the check of its position.
const placeConfirmed = "; place=confirmed"

// ConfirmedPlace returns mediaType with a suffix that tells the intake not to check the report's position. Use it if
// the observer has confirmed the position, or if the position is known to be near the contact line.
func ConfirmedPlace(mediaType string) string { return mediaType + placeConfirmed }

// LineOf returns a function that gives the vertices of the accord's contact line at a given time. For times before the
// first line takes effect, the function returns the first line.
func LineOf(a *treaty.Accord) func(treaty.Time) []treaty.Position {
	return func(at treaty.Time) (vertices []treaty.Position) {
		for _, l := range a.Lines {
			if l.BorderOf == "" && (vertices == nil || l.From <= at) {
				vertices = l.Vertices
			}
		}
		return vertices
	}
}

// checkPlace returns ErrFar if d is an observer's report from an unconfirmed position far from the contact line.
func (c *SourceConfig) checkPlace(r *Raw, d *treaty.Detection) error {
	if c.Line == nil || c.Anywhere || d.Human == nil || r.MediaType == MediaLoss ||
		strings.HasSuffix(r.MediaType, placeConfirmed) {
		return nil
	}
	if odd := OddPlace(c.Line(d.Time.Value), d.Pose.Position); odd != "" {
		return fmt.Errorf("%w: %s Repair the report and send it again. If such places are right, write anywhere: true at source %s in node.yaml, "+
			"then truceline sensor redrive", ErrFar, odd, c.ID)
	}
	return nil
}

// OddPlace returns a warning if p is far from the line, with the likely typing error if it finds one. It returns "" if
// p is near the line.
func OddPlace(line []treaty.Position, p treaty.Position) string {
	far := metresFrom(line, p)
	if far <= maxFromLineM || len(line) == 0 {
		return ""
	}
	odd := fmt.Sprintf("It is %.0f km from the contact line.", far/1000)
	near := func(lat, lon int64) bool {
		q := treaty.Position{LatE7: lat, LonE7: lon}
		return q.Check() == nil && metresFrom(line, q) <= maxFromLineM
	}
	switch {
	case near(p.LonE7, p.LatE7):
		odd += " With latitude and longitude the other way round it would be near."
	case near(p.LatE7, -p.LonE7):
		odd += " With east for west, or west for east, it would be near."
	case near(-p.LatE7, p.LonE7):
		odd += " With north for south, or south for north, it would be near."
	default:
		for _, lat := range withDigitInserted(p.LatE7) {
			if near(lat, p.LonE7) {
				return odd + " A digit of the latitude may be missing."
			}
		}
		for _, lon := range withDigitInserted(p.LonE7) {
			if near(p.LatE7, lon) {
				return odd + " A digit of the longitude may be missing."
			}
		}
	}
	return odd
}

// withDigitInserted returns every coordinate that results from inserting one digit into the whole degrees of the
// coordinate e7. All coordinates are in units of 1e-7 degree.
func withDigitInserted(e7 int64) (out []int64) {
	const degree = 10_000_000
	sign, whole, rest := int64(1), e7/degree, e7%degree
	if e7 < 0 {
		sign, whole, rest = -1, -whole, -rest
	}
	text := strconv.FormatInt(whole, 10)
	for at := range len(text) + 1 {
		for digit := '0'; digit <= '9'; digit++ {
			v, err := strconv.ParseInt(text[:at]+string(digit)+text[at:], 10, 64)
			if err == nil && v <= 180 {
				out = append(out, sign*(v*degree+rest))
			}
		}
	}
	return out
}

// metresFrom returns the distance in metres from p to the nearest point of the given polyline. It is accurate to a few
// percent, which is enough for a plausibility check.
func metresFrom(line []treaty.Position, p treaty.Position) float64 {
	const metre = 6_371_000 * math.Pi / 180
	lat, lon := p.Degrees()
	scale := math.Cos(lat * math.Pi / 180)
	best := math.Inf(1)
	var ax, ay float64 // the previous vertex, in metres from p
	for i, v := range line {
		y, x := v.Degrees()
		x, y = math.Remainder(x-lon, 360)*scale*metre, (y-lat)*metre
		if i == 0 {
			ax, ay = x, y
		}
		u := 0.0
		if l := (x-ax)*(x-ax) + (y-ay)*(y-ay); l > 0 {
			u = min(1, max(0, -(ax*(x-ax)+ay*(y-ay))/l))
		}
		best = min(best, math.Hypot(ax+u*(x-ax), ay+u*(y-ay)))
		ax, ay = x, y
	}
	return best
}
