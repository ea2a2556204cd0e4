// Package miniseed reads and writes miniSEED, the seismologists' format for blocks of samples, which it calls records.
// It supports version 2 (SEED manual 2.4, chapter 8) and version 3 (FDSN). Samples can be 16-bit or 32-bit integers,
// IEEE floats, or compressed as differences (Steim 1 and Steim 2).
//
// Lengths are checked before allocation. A record is refused if its CRC is wrong, if it is longer than MaxRecord, or if
// its compressed differences do not add up to the last sample that it states. A Reader reports and skips data that it
// cannot read. The optional header blocks (blockettes) for events and calibrations are ignored.
//
// A record's time is that of its first sample, with any correction that was not yet applied.
package miniseed
