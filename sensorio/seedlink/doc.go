// Package seedlink receives miniSEED records (blocks of seismic samples) from SeedLink servers. It speaks protocol
// version 4 (FDSN), and version 3 as SeisComP and ringserver implement it.
//
//	HELLO -> SLPROTO (4) -> STATION, SELECT, DATA for each station -> END -> packets
//
// A sequence number is saved only after its record is in the raw log, so a crash loses nothing that the server still
// holds. A station that the server refuses is logged, and the others continue. Stations cannot be wildcards, because
// the configuration must name every sender. If Read returns ErrNotConnected, the sensor intake reconnects.
package seedlink
