// Package sapient reads and writes SAPIENT messages (BSI Flex 335 v2): a four-byte little-endian length and a protobuf
// SapientMessage. sapient.proto lists the known fields, and docs/integrators/formats.md has their interpretation.
// Package session implements the exchange, and package network the connections. In these packages a node is a SAPIENT
// node: a sensor (edge node), or a fusion node that receives sensors' reports.
//
// Lengths are bounded before allocation. A missing mandatory field, an unknown enumeration, a duplicate field or a
// number that is not finite is an error. Unknown fields are ignored. A report is rejected if its reference for north,
// its map zone or its height datum cannot be converted.
//
// mode.go decides whether a message is REAL. In doubt it chooses a mode such as TEST, because a wrongful breach is
// worse than a missed one. declarations.go attaches a node's UTM map zone, latency and position to each of its
// messages.
//
// A detection's confidence is detection_confidence times the confidence of its class, and the state "tentative" lowers
// it. Each sub-class has its own confidence, scaled down if together they exceed their parent's. The rest stays with
// the parent, and confidences that lead to the same class add up.
//
// A sensor's status is the field `system`. An entry at warning or error level turns OK into WARNING, and "not
// detecting" is an ERROR. Velocities, signals, files, associated detections, and coverage that does not start at the
// sensor are not read.
//
// A position is in degrees, radians or UTM. The class comes from classification.type and its sub-classes, in any letter
// case.
package sapient
