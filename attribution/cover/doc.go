// Package cover computes where along the contact line fire would reach a verdict, from the microphones' statuses.
//
// It uses integers only, so all nodes get the same result. Up to e nations near a place cannot change the result by
// false claims or silence.
//
// Coverage does not prove that there was no fire; `truceline evaluate --only coverage` measures how often a shot is
// missed. Crossings, flights and tanks have no coverage, because a camera's range does not show whether it can read
// markings.
package cover

// How many of 100 single shots at covered places get the right verdict at least: with all honest, and with as many
// liars near as a finding must stand without. `truceline evaluate --only coverage` measures it, and misses its must
// where these promise too much.
const (
	FoundHonest = 97
	FoundLiars  = 90
)
