// Package sapient reads and writes messages of SAPIENT as BSI Flex 335 v2 has them: a four-byte little-endian length
// and a protobuf SapientMessage (clause 4.2). sapient.proto lists every field that is known here. Package session has
// the exchange of messages, package network the connections.
//
// It promises: lengths are bounded before anything is allocated; a mandatory field that we use and that is missing, an
// enumeration that is 0 or unknown, a field that comes twice, and a number that is not finite are errors that say what
// to do; angles come out clockwise from true north and places in WGS 84, and a north, a zone or a datum that cannot be
// converted is refused, never guessed. Fields that are not in sapient.proto are passed over: later versions add some.
//
// Mode is configuration, as SAPIENT has no exercise flag. What a message or its node says of itself can only take REAL
// away (mode.go): words such as exercise, simulated or test, in a status report's mode, in object_info, in
// additional_information, or in a registration's config_data. A maker called "Test Ltd" in config_data therefore makes
// a node's detections TEST until config_data says otherwise: a wrong breach would be worse. A mode that a node has
// declared in its registration alone is known to a session from that registration on. Behind a middleware that does not
// pass registrations on, or did so before this process began, it is not known: say it in the configuration.
//
// What else a node says of all its messages goes with each of them (said.go): its UTM zone, how late its reports may
// be, and where it is, which counts as soon as it has left its surveyed place.
//
// What a message says of itself:
//
//	time     timestamp, UTC to the nanosecond: read, with the registration's maximum_latency as an error
//	place    degrees, radians and UTM, above the ellipsoid: read; above the geoid: with geoid_m, else refused; a UTM zone that
//	         nobody names, and 0/0: refused
//	angle    from true, magnetic, grid or the platform's north: read; refused where the configuration lacks declination or heading
//	unit     coordinate_system: read, and refused where it is missing or new
//	error    as the registration's geometric_error names it: by sigma_per_error
//	kind     classification.type and its first level of sub-classes, by the node's classes; others are UNDETERMINED. A
//	         lost object: passed over
//	track    object_id, of a radar or of a drone: read
//	doubt    the confidence is detection_confidence times that of the class; a class under 0.5 is UNDETERMINED. A state such
//	         as "tentative" lowers it; "predicted" and "false alarm": passed over
//	who      node_id; one that is not configured, as others' behind the same middleware: passed over
//
// Messages of version 1.0 are read as far as they have the same fields; the few that lie elsewhere are marked in
// sapient.proto.
//
// Not here: coverage that does not begin at the sensor, velocities, signals, files and associated detections.
package sapient
