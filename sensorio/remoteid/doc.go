// Package remoteid reads and writes Remote ID, the broadcast by which drones identify themselves (ASTM F3411-22a and EN
// 4709-002). Messages have 25 bytes, and are sent alone or several in a pack. docs/integrators/formats.md describes the
// input formats and their interpretation. dronescout.go describes the format of DroneScout receivers.
//
// Reserved values and the standard's "unknown" both decode as unknown. Receiver formats that carry only decoded fields
// are not supported, because they omit the accuracies. Authentication pages are read and written, but not verified.
//
// A message gives its time in tenths of a second after the hour. If that is over 2 s ahead or 10 s behind, the time of
// reception replaces it.
//
// The height is that above the ellipsoid; pressure altitude and height above ground are ignored. The horizontal
// accuracy is a 95 % bound. The class is always UAV, and drones on the ground are skipped. The operator's position is a
// separate detection of a person, which is marked if it is only the take-off place.
package remoteid
