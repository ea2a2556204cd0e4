// Package klv reads the UAS Datalink Local Set of MISB ST 0601, alone or in an MPEG transport stream (STANAG 4609).
// docs/integrators/formats.md has the interpretation.
//
// A set with a wrong checksum is refused, lengths are checked before allocation, and unknown items keep their bytes.
//
// The package demultiplexes one PID itself, because asticode/go-astits assembles all streams in memory, including the
// video.
package klv
