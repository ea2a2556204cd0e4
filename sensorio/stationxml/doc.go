// Package stationxml reads and writes FDSN StationXML 1.0 to 1.2. It keeps each channel's codes, period, position,
// orientation, rate and sensitivity.
//
// Size, depth and counts are bounded, and a document type declaration is refused. An invalid channel is reported and
// left out. Times without an offset are UTC. Elevations are above sea level, so Channel.Pose needs the geoid's height.
package stationxml
