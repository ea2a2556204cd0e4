package attribution

import (
	"truceline/attribution/ground"
	"truceline/treaty"
)

// Offset is where b lies from a: metres east, north and up at a, on WGS 84.
func Offset(a, b treaty.Position) (east, north, up float64) { return ground.Offset(a, b) }

// Shifted is the place that lies so many metres east, north and up of a. Offset is its inverse.
func Shifted(a treaty.Position, east, north, up float64) treaty.Position {
	return ground.Shifted(a, east, north, up)
}
