// Package gmti reads and writes the Ground Moving Target Indicator Format of STANAG 4607 (AEDP-7 edition 3, AEDP-4607
// edition A), in which airborne radars report moving vehicles. docs/integrators/formats.md has the interpretation.
//
// A packet has a header and segments. The package decodes the segments Mission, Dwell (one observation of an area), Job
// Definition, Free Text, Test and Status, and Platform Location, and keeps the bytes of others. Labels such as P7 and
// D32.1 are the standard's field numbers. Numbers stay in the standard's units, so a packet is written back unchanged,
// apart from the padding of texts. A segment whose length does not match its fields is rejected.
//
// The date and the radar's nominal accuracy are sent only occasionally. Cut and Join prepend them to the packets that
// need them, so that each stored message decodes by itself.
//
// A target's position is WGS 84, in full or as differences, and its class becomes the detection's. The probability of a
// person, and any probability below 50 %, lowers the confidence.
//
// A time counts the milliseconds since the mission's day began, in UTC. The error is the target's, the job's, or else
// the configured one. Targets that are not on the ground are skipped, and so are the segments High Range Resolution,
// Group and Processing History.
package gmti
