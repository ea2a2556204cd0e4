// Package cot reads and writes Cursor on Target events (MITRE public release, event.xsd, Case 11-3895): XML and TAK
// protocol version 1 (protobuf), over TCP and TLS, as a server and as a client; datagrams come by package datagram.
//
// It promises: strict and bounded decoding (size, depth, attributes; no DTD, no entities but XML's own five); what a
// sender marks as exercise or simulation, by opex, how, type or detail, is never REAL; "unknown" (9999999 in XML,
// 999999 in protobuf) stays unknown; ce and le become one sigma by the statistic that the configuration names, for TAK
// does not define it; a sender speaks for the sensors it is bound to and for no other; over a stream the sender is held
// back when the raw log is slow.
//
// What an event says of itself:
//
//	time     start, with its offset: read; without one: refused. A person's marker that is sent again (production_time) was
//	         true at some time since it was set: read
//	         stale before start drops a track: passed over
//	place    the point in WGS 84, hae above the ellipsoid: read; 0/0: refused. <sensor azimuth fov>, clockwise from true
//	         north, where the event lies at its station: read; elsewhere it is the camera of what was found: passed over
//	error    ce: read, by the station's statistic. Without one: place_sigma_m, 100 m for what a person has set on the map, and
//	         refused of machines. le: passed over
//	kind     the type (class.go): read; friends, chat, and what has not happened: passed over
//	doubt    predicted (how m-p, start after time) and transcribed (h-t) events, and remarks of hearsay or a false alarm:
//	         passed over. Remarks that hedge: UNDETERMINED
//	track    the uid of what flies: read
//	who      the uid and its parents: read; who is no station: passed over
//
// CoT has no acknowledgement: what was sent and not yet kept when this node dies is lost. It does not decide what an
// event means for the agreement, and a weapon that somebody saw is reported as a vehicle, never as fire.
package cot
