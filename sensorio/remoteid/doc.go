// Package remoteid reads and writes Remote ID, the broadcast by which drones identify themselves (ASTM F3411-22a and EN
// 4709-002). Messages have 25 bytes, and are sent alone or several in a pack. docs/integrators/formats.md describes the
// input formats and their interpretation. dronescout.go describes the format of DroneScout receivers.
//
// Reserved values and the standard's "unknown" both decode as unknown. Receiver formats that carry only decoded fields
// are not supported, because they omit the accuracies. Authentication pages are read and written, but not verified.
package remoteid
