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
package sapient
