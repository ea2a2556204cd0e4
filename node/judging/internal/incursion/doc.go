// Package incursion counts the vehicles and people that leave a party's ground for the other side.
//
//	detections ──Queue──► plots ──one sensor──► tracks ──gates──► passes ──all nations──► Count
//
// Gates run parallel to the line, every 250 m. A pass is one track crossing one gate, so short pieces of track suffice.
// A sensor's count at a gate is the passes forwards less the passes back, and a nation's count is that of its best
// sensor. The edge is where a party's ground ends: the line, or the rim of a buffer. Inner gates lie at least 500 m
// inside the ground that the group leaves, and outer gates beyond the edge. An incursion needs a count at one gate of
// each kind.
//
// "An honest nation counted n" means that n remains after the highest counts of the possible liars are discarded.
//
// A group is not counted if it has waited within 500 m of the edge for over an hour, or on foot for three days. A
// restart forgets a group that is not yet an incursion.
//
// The package is pure. Its results depend on when evidence arrived, so two nodes can differ slightly. The tally takes
// the medians.
package incursion
