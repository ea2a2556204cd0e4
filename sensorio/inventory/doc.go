// Package inventory reads a nation's list of sensors, with their positions, periods, orientations and clocks. Seismic
// channels may come from StationXML. docs/integrators/README.md shows the file.
//
// The entries of one sensor never overlap in time. A sensor's stated position is checked against the entry for that
// time.
package inventory
