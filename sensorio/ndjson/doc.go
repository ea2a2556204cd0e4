// Package ndjson reads and writes the canonical text form of a detection: one JSON object on each line.
// docs/integrators/line-format.md defines the fields.
//
// Decode(Encode(d)) equals d. The reader bounds length and depth before parsing, and converts decimals without floating
// point.
package ndjson
