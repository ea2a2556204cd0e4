package status

import (
	"fmt"
	"math"
	"strings"
	"time"

	"truceline/internal/plain"
	"truceline/treaty"
)

// count puts a number before a noun that has a regular plural.
func count[N ~int | ~int64 | ~uint32 | ~uint64](n N, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// list joins names as in "AUT, BEL and CZE".
func list[T ~string](names []T) string {
	last := len(names) - 1
	if last < 1 {
		return plain.List(names)
	}
	return plain.List(names[:last]) + " and " + plain.List(names[last:])
}

// span states a duration in one unit, and rounds long durations more than short ones.
func span(d time.Duration) string {
	switch tenths := d.Round(100 * time.Millisecond); {
	case d < 10*time.Second && tenths != time.Second:
		return fmt.Sprintf("%.2g seconds", tenths.Seconds())
	case d < 2*time.Minute:
		return treaty.SpanWords(d.Round(time.Second))
	case d < 3*time.Hour:
		return treaty.SpanWords(d.Round(time.Minute))
	}
	return treaty.SpanWords(d.Round(time.Hour))
}

// moment states a time so that it can follow "at".
func moment(t time.Time) string {
	if t.Second() != 0 {
		return t.UTC().Format("15:04:05 UTC on 2 January 2006")
	}
	return t.UTC().Format("15:04 UTC on 2 January 2006")
}

func coordinates(p treaty.Position) string {
	lat, lon := p.Degrees()
	ns, ew := "N", "E"
	if lat < 0 {
		ns = "S"
	}
	if lon < 0 {
		ew = "W"
	}
	return fmt.Sprintf("%.4f %s %.4f %s", math.Abs(lat), ns, math.Abs(lon), ew)
}

// prose turns a code such as NO_BREACH into words.
func prose(code fmt.Stringer) string {
	return strings.ToLower(strings.ReplaceAll(code.String(), "_", " "))
}
