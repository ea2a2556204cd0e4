// Package asterix reads and writes ASTERIX, EUROCONTROL's format of surveillance data, for the categories that see what
// happens on a contact line: 015 (radars of any kind, passive radar, cameras), 034 and 048 (one radar), 062 and 065
// (the tracks of many), 205 (direction finders), and what aircraft and drones say of themselves, 021 and 129. A message
// is one or more data blocks.
//
//	Parse → Record (Get, Values)      the codec: one table a category, cat*.go
//	Decoder.Decode → Detection        what a record means: targets.go, status.go
//	Encode ← Value                    for tests, simulators and other nations' systems
//	Watch                             says which sensor has fallen silent
//
// What a report says of itself:
//
//	time     the time of day, UTC to 1/128 s: read, on the day next to its reception; over 6 hours from it: refused. A FINAL
//	         recording has no date either: received says it
//	place    WGS 84: read. Range and azimuth are from the sensor's own north and zero, which the configuration gives
//	height   geometric, above the ellipsoid, and what a 3D radar measures above the sea: read; flight levels: passed over
//	track    its number: read
//	unit     fixed by each item (NM, ft, parts of a turn): read
//	error    read where the category has one, else the sensor's: without either refused
//	kind     the classes of category 015, by the configuration; the rest by what answers or says who it is
//	doubt    a class's probability lowers the confidence, and under 50 % it is UNDETERMINED; a tentative track is 40 % sure
//
// It promises: every item of a category's edition, by its standard name; an item that is not in the table is an error
// that names category, item and offset, and costs no other data block its reports; work and memory bounded by the
// length of a message; a time of day gets the day that is next to its reception, and none where that is not clear; what
// a report says of simulations, tests and field monitors can only take REAL away. Categories 129 and 205 have no such
// word: there the configuration alone says.
//
// What reports nothing that happened becomes no detection: places that are extrapolated, tracks that their own sensor
// doubts, and, unless the configuration asks for them, targets that tell by radio who they are. Most of these are
// airliners, and an airliner overhead at the time of a shot must not stand beside it as a witness.
//
// It does not read what makers put into SP and RE, nor categories 001 and 002, and it takes no network and no recording
// apart: datagrams and files come from elsewhere.
package asterix
