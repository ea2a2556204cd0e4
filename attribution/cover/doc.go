// Package cover computes where along the contact line fire would reach a verdict, from the microphones' statuses. The
// unit of coverage is a Cell: one kilometre of the line, one kind of fire, and one side.
//
// Its arithmetic is portable, so all nodes get the same result. The e nations that may lie near a place cannot make it
// count as covered unless the honest nations' microphones suffice. If the accord fixes e, their claims cannot take
// coverage away either. Their silence can: a silent nation may be honest, so e of the others may still lie.
//
// Coverage does not prove that there was no fire; `truceline evaluate --only coverage` measures how often a shot is
// missed. Crossings, flights and tanks have no coverage, because a camera's range does not show whether it can read
// markings.
//
// A [Monitor] finds within minutes where sensors are lost, including the radars and cameras that watch for vehicles.
package cover

// FoundHonest and FoundLiars are the minimum percentages of single shots at covered places that get the right verdict.
// FoundHonest applies when all nations are honest, and FoundLiars when e nearby nations lie. `truceline evaluate --only
// coverage` fails if it measures less.
const (
	FoundHonest = 97
	FoundLiars  = 90
)
