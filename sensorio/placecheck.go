package sensorio

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"truceline/treaty"
)

// A person who writes down where he stood swaps latitude and longitude, forgets a minus or loses a digit. Instruments
// are held against the inventory; people's reports against the contact line, which they watch.

// ErrFar: a report that a person wrote is of a place where nobody watches the line.
var ErrFar = errors.New("far: the place is odd")

// farM is how far from the contact line nobody sees or hears what happens there.
const farM = 100_000

// placeConfirmed ends the media type of a report whose author was asked about its place.
const placeConfirmed = "; place=confirmed"

// ConfirmedPlace is the media type of a report whose author has said that its place is right, or was not asked since it
// is near the line.
func ConfirmedPlace(mediaType string) string { return mediaType + placeConfirmed }

// LineOf tells the vertices of an accord's contact line at a time. Before the first line and after the last it tells
// those.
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

// checkPlace holds what a person reports against the line.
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

// OddPlace says what is odd about a place that is far from the line, and what it may be meant to be; "": nothing is.
func OddPlace(line []treaty.Position, p treaty.Position) string {
	far := metresFrom(line, p)
	if far <= farM || len(line) == 0 {
		return ""
	}
	odd := fmt.Sprintf("It is %.0f km from the contact line.", far/1000)
	near := func(lat, lon int64) bool {
		q := treaty.Position{LatE7: lat, LonE7: lon}
		return q.Check() == nil && metresFrom(line, q) <= farM
	}
	switch {
	case near(p.LonE7, p.LatE7):
		odd += " With latitude and longitude the other way round it would be near."
	case near(p.LatE7, -p.LonE7):
		odd += " With east for west, or west for east, it would be near."
	case near(-p.LatE7, p.LonE7):
		odd += " With north for south, or south for north, it would be near."
	default:
		for _, lat := range withDigit(p.LatE7) {
			if near(lat, p.LonE7) {
				return odd + " A digit of the latitude may be missing."
			}
		}
		for _, lon := range withDigit(p.LonE7) {
			if near(p.LatE7, lon) {
				return odd + " A digit of the longitude may be missing."
			}
		}
	}
	return odd
}

// withDigit are the coordinates that become this one when a digit before the point is lost.
func withDigit(e7 int64) (out []int64) {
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

// metresFrom is how far a place is from the nearest point of a line; to some percent, which is enough for a question.
func metresFrom(line []treaty.Position, p treaty.Position) float64 {
	const metre = 6_371_000 * math.Pi / 180
	lat, lon := p.Degrees()
	scale := math.Cos(lat * math.Pi / 180)
	best := math.Inf(1)
	var ax, ay float64 // from the place to the vertex before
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
