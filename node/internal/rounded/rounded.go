// Package rounded formats measurements for the officers' pages, without digits that no sensor supports.
package rounded

import (
	"fmt"
	"math"

	"truceline/treaty"
)

// Length formats a distance to the metre, or from a kilometre on to 100 m.
func Length(mm int64) string {
	if metres := math.Round(float64(mm) / 1e3); metres < 1000 {
		return fmt.Sprintf("%g m", metres)
	}
	return fmt.Sprintf("%g km", math.Round(float64(mm)/1e5)/10)
}

// Position formats a latitude and longitude to about 10 m.
func Position(p treaty.Position) string {
	lat, lon := p.Degrees()
	return fmt.Sprintf("%.4f, %.4f", lat, lon)
}
