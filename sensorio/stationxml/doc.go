// Package stationxml reads and writes FDSN StationXML 1.0 to 1.2, the format that describes seismic stations. It keeps
// each channel's codes, period, position, orientation, rate and sensitivity.
//
// Size, depth and counts are bounded, and a document type declaration is refused. An invalid channel is reported and
// left out. Times without an offset are UTC. Elevations are above sea level, so Channel.Pose needs the height of sea
// level (the geoid) above the WGS 84 ellipsoid.
package stationxml
