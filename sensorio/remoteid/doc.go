// Package remoteid reads and writes broadcast Remote ID (ASTM F3411-22a and EN 4709-002): messages of 25 bytes, alone
// or in a pack. docs/integrators/formats.md has the input forms and the interpretation, and dronescout.go the form of
// DroneScout receivers.
//
// Reserved values and the standard's "unknown" both decode as unknown. Forms that carry only decoded fields are not
// read, because they lose accuracies. Authentication pages are read and written, but not verified.
package remoteid
