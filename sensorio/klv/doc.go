// Package klv reads the UAS Datalink Local Set of MISB ST 0601, alone or in an MPEG transport stream (STANAG 4609). A
// set is a list of items in key-length-value (KLV) encoding, which describes one video frame of a drone's camera.
// docs/integrators/formats.md has the interpretation.
//
// A set with a wrong checksum is rejected, lengths are checked before allocation, and unknown items keep their bytes.
//
// The package demultiplexes the KLV stream itself, because asticode/go-astits assembles all streams in memory,
// including the video.
//
// A set's time is item 2, with leap seconds (136) and correction (137). The camera's position becomes a status once in
// ten seconds.
//
// The target's position is in items 40 to 42, and heights above the ellipsoid in 75 and 104. Item 77 gives the mode,
// also of the following sets.
package klv
