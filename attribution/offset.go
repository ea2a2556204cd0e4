package attribution

import (
	"truceline/attribution/ground"
	"truceline/treaty"
)

// Offset returns the position of b in metres east, north and up of a, on WGS 84.
func Offset(a, b treaty.Position) (east, north, up float64) { return ground.Offset(a, b) }

// Shifted returns the position at the given metres east, north and up of a. Offset is its inverse.
func Shifted(a treaty.Position, east, north, up float64) treaty.Position {
	return ground.Shifted(a, east, north, up)
}
