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
//
//   - A sensor is lost if it has missed three statuses, and been silent for two minutes. The Monitor learns each
//     sensor's interval, up to 15 minutes.
//   - A kilometre has lost coverage if more than e nations have fewer sensors that reach it, and e+2 nations reached it
//     but no longer do, also without up to e nations. For vehicles, radars and cameras count up to 10 km. For fire it
//     also suffices that it had full coverage, which the return of e nations would not restore.
//   - A sector is blind if 5 km have lost coverage, with gaps of at most 2 km.
package cover

// FoundHonest and FoundLiars are the minimum percentages of single shots at covered places that get the right verdict.
// FoundHonest applies when all nations are honest, and FoundLiars when e nearby nations lie. `truceline evaluate --only
// coverage` fails if it measures less.
const (
	FoundHonest = 97
	FoundLiars  = 90
)
