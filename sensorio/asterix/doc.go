// Package asterix reads and writes ASTERIX, EUROCONTROL's format for surveillance data. docs/integrators/formats.md
// lists the categories and their interpretation.
//
//	Parse → Record (Get, Values)      the codec, with one table for each category in cat*.go
//	Decoder.Decode → Detection        the interpretation: targets.go, quality.go, status.go
//	Cut, JoinFrom                     carry a radar's faults to its later messages
//	Encode ← Value                    for tests, simulators and other systems
//	Watch                             reports sensors that have fallen silent
//
// A message holds data blocks, a block holds records of one category, and a record holds data items such as I048/040
// (category 048, item 040). The record's FSPEC is the bitmap of the items that are present. An item consists of bit
// fields, called elements, or of subfields. FX is the last bit of an octet, and announces another octet.
//
// An unknown item causes an error that names the category, the item and the offset. It does not affect other data
// blocks. Work and memory are bounded by the message's length. Targets that identify themselves by radio are skipped by
// default, because an airliner overhead must not count as evidence of a shot.
//
// # Details of the interpretation
//
// In category 015 a class that the configuration does not list is UNDETERMINED. A road vehicle in 048/030 is a VEHICLE,
// and a helicopter or a transponder's reply is an AIRCRAFT. In category 062, a recent secondary update (080, 290, 340)
// or a flight level (136) shows a reply, even without a Mode A code. Categories 021 and 129 are self-reported, and so
// is a track that only ADS-B updates (062/080, 290): these cannot establish a passage over the line.
//
// A class's probability multiplies the confidence. A tentative track, and a split, fixed, poor or doubtfully associated
// plot, has a confidence of 40 %. The fields SP and RE, and velocities, are not read.
//
// A radar's service messages decide its status. A fault lasts until the radar reports the opposite:
//
//	NOGO                    ERROR; its plots are skipped
//	no primary channel      ERROR
//	no secondary channel    WARNING
//	invalid time source     WARNING; its plots have a time error of at least 1 s
//
// Jamming, a solar storm, a filter on targets, overload and data reduction are a WARNING, whatever the sector, and also
// end 30 s after the last report. A message sets or revokes a fault, or ends a silence, only if its peer may speak for
// that radar. A tracker's status (065) does not affect its tracks.
//
// A time of day is taken on the day nearest to reception. A position is WGS 84, or range and azimuth, or else Cartesian
// (048/042, 062/100). A height counts if it is geometric or measured by a 3D radar, but not if it is a flight level or
// a tracker's assumption.
//
// These are skipped: extrapolated positions, tracks that the sensor doubts or computes from a flight plan, surface
// targets of 021 and 062, and ADS-B reports that fail a check of the station.
package asterix
