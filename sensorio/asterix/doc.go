// Package asterix reads and writes ASTERIX, EUROCONTROL's format for surveillance data. docs/integrators/formats.md
// lists the categories and their interpretation.
//
//	Parse → Record (Get, Values)      the codec, with one table for each category in cat*.go
//	Decoder.Decode → Detection        the interpretation: targets.go, quality.go, status.go
//	Cut, Join                         carry a radar's faults to its later messages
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
package asterix
