// Package miniseed reads and writes miniSEED records of version 2 (SEED manual 2.4, chapter 8) and version 3 (FDSN). It
// supports 16-bit and 32-bit integers, IEEE floats, Steim 1 and Steim 2.
//
// Lengths are checked before allocation. A Steim payload that does not end at its stored last sample is refused, and so
// is a record with a wrong CRC. A Reader reports and skips data that it cannot read. Event and calibration blockettes
// are ignored, and records longer than MaxRecord are refused.
package miniseed
